import type { ComponentType } from "preact";
import { componentPages } from "./components";
import { may } from "./node";
import { Access } from "./pages/access";
import { Audit } from "./pages/audit";
import { Configuration } from "./pages/configuration";
import { Keys } from "./pages/keys/keys";
import { Overview } from "./pages/overview";
import { Regions } from "./pages/regions";

export interface PageOf {
  /** The name in the URL. */
  name: string;
  title: string;
  group: "" | "Cluster" | "Data" | "Traffic";
  view: ComponentType;
  /** The permission that the page requires; see {@link may}. */
  needs?: string;
  /** Returns whether the console opens on this page, instead of the overview. */
  isFirst?: () => Promise<boolean>;
  /** Its tabs: the URL's `show` parameter and the title. */
  tabs?: readonly (readonly [show: string, title: string])[];
  /** The URL's parameters that are kept when the tab changes. */
  shared?: readonly string[];
}

/** The pages that the user may see. */
export function pagesSeen(): readonly PageOf[] {
  return pages.filter((page) => page.needs === undefined || may(page.needs));
}

/** All pages, in navigation order. */
export const pages: readonly PageOf[] = [
  { name: "", title: "Overview", group: "", view: Overview },
  { name: "regions", title: "Regions", group: "Cluster", view: Regions },
  { name: "access", title: "Access", group: "Cluster", view: Access, needs: "access" },
  { name: "audit", title: "Audit", group: "Cluster", view: Audit, needs: "audit" },
  { name: "configuration", title: "Configuration", group: "Cluster", view: Configuration, needs: "config" },
  { name: "keys", title: "Keys", group: "Data", view: Keys, needs: "keys" },
  // A session may see such a page only if the node has its component.
  ...componentPages.map((page) => ({ ...page, needs: page.name })),
];
