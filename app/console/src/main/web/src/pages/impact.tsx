import type { Group } from "@console/api";
import { useRequest } from "../request";
import { Command, Section } from "../pieces/pieces";
import { type Column, Listing } from "../pieces/table";
import { several } from "../text";

/** Each request makes all components check their replicas. */
const REFRESH = 15000;
const NAMES_MAX = 4;

const TONES = { CONTINUES: "dim", NONE: "dim", UNKNOWN: "is-warn", RECENT_WRITES: "is-warn", STOPS: "is-bad", DATA: "is-bad" };
type Verdict = keyof typeof TONES;

function verdict(value: Verdict) {
  return <span class={TONES[value]}>{value.toLowerCase().replace("_", " ")}</span>;
}

const COLUMNS: Column<Group>[] = [
  { title: "If it fails", class: "name", cell: (group) => group.region },
  {
    title: "Resources",
    cell: ({ resources }) => (resources.length > NAMES_MAX ? several(resources.length, "resource") : resources.join(", ")),
  },
  { title: "Service", cell: (group) => verdict(group.impact.availability) },
  { title: "Loss", cell: (group) => verdict(group.impact.loss) },
  { title: "Reason", class: "mid", cell: (group) => group.impact.reasons.map((reason) => <div key={reason}>{reason}</div>) },
];

export function RegionImpact() {
  const requested = useRequest<{ groups: Group[] }>("v1/regions/impact", {}, REFRESH);
  return (
    <Section title="What stops and what is lost">
      <Listing
        name="Impact of a region's failure"
        requested={requested}
        columns={COLUMNS}
        rows={(report) => report.groups}
        id={(group) => [group.region, group.resources[0]].join()}
        more={(group) => <p>{group.resources.join(", ")}</p>}
      />
      <Command text="meridian region list" />
    </Section>
  );
}
