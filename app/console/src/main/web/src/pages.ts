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
  /** In the address. */
  name: string;
  title: string;
  group: "" | "Cluster" | "Data" | "Traffic";
  view: ComponentType;
  /** What the user has to be allowed to see any of it; see {@link may}. */
  needs?: string;
  /** Parts of it that are pages of their own: `show` in the address, and the title. */
  tabs?: readonly (readonly [show: string, title: string])[];
}

/** Those that the user may see. */
export function pagesSeen(): readonly PageOf[] {
  return pages.filter((page) => page.needs === undefined || may(page.needs));
}

/** All there are, in the order of the rail. */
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
