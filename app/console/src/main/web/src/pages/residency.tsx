import type { ResidencyReport } from "@console/api";
import { useRequest } from "../request";
import { Command, Section } from "../pieces/pieces";
import { type Column, Listing } from "../pieces/table";

/** Each request makes all nodes list what they store. */
const REFRESH = 15000;

const TONES = { YES: "dim", UNKNOWN: "is-warn", NO: "is-bad" };

const COLUMNS: Column<ResidencyReport>[] = [
  { title: "Resource", class: "name", cell: (report) => report.resource },
  { title: "Residency", cell: ({ residency }) => (residency.regions.join(", ") || "anywhere") + (residency.strict ? " (strict)" : "") },
  { title: "Stored in", cell: (report) => report.storedIn.join(", ") },
  { title: "Complies", cell: (report) => <span class={TONES[report.complies]}>{report.complies.toLowerCase()}</span> },
  { title: "Reason", class: "mid", cell: (report) => report.reason },
];

export function Residencies() {
  const requested = useRequest<ResidencyReport[]>("v1/regions/residency", {}, REFRESH);
  // Only root may ask.
  if (requested.error?.status === 403) return null;
  return (
    <Section title="Where data is stored">
      <Listing name="Residencies" requested={requested} columns={COLUMNS} rows={(all) => all} id={(report) => report.resource} />
      <Command text="meridian region residency" />
    </Section>
  );
}
