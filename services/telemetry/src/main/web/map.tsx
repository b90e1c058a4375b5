import type { TelemetryCallMap, TelemetryCalls, TelemetryParty } from "@console/api";
import { type Edge, Graph, type Vertex } from "@console/pieces/graph";
import { Choice, Empty, Mark, Section } from "@console/pieces/pieces";
import { Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { count, duration, several } from "@console/text";
import { callersFirst, crossesRegions, idOf, totalOf } from "./layout";
import { change, isFailing, Loaded, param, percent, period, useSearch, view } from "./search";

const MODES = [["", "By region"], ["merged", "Merged"]] as const;

const nameOf = ({ name, region }: TelemetryParty) => (region ? `${name} (${region})` : name);

/** Only services have spans, so other parties link to the traces of those who call them. */
function linkTo({ kind, name, region }: TelemetryParty, caller?: TelemetryParty): string {
  if (kind === "service") return view("", { service: name, region });
  return view("traces", kind === "topic" ? { attribute: `messaging.destination.name=${name}` } : { service: caller?.name });
}

const CALLS: Column<TelemetryCalls>[] = [
  { title: "From", class: "wrap", by: ({ from }) => nameOf(from), cell: ({ from }) => <a href={linkTo(from)}>{nameOf(from)}</a> },
  { title: "To", class: "name", by: ({ to }) => nameOf(to), cell: ({ from, to }) => <a href={linkTo(to, from)}>{nameOf(to)}</a> },
  { title: "Kind", class: "mid", cell: (row) => row.to.kind + (crossesRegions(row) ? ", cross-region" : "") },
  { title: "Calls", class: "n", by: (row) => row.count, cell: (row) => count(row.count) },
  { title: "Errors", class: "n", by: (row) => row.errors / row.count, cell: (row) => [isFailing(row.errors, row.count) && <Mark state="bad" word="High" />, percent(row.errors / row.count)] },
  { title: "Mean latency", class: "n mid", by: (row) => row.meanMillis, cell: (row) => duration(row.meanMillis) },
];

function CallGraph({ calls }: { calls: TelemetryCalls[] }) {
  const shown = (party: TelemetryParty) => (param("regions") ? { ...party, region: "" } : party);
  const key = (party: TelemetryParty) => idOf(shown(party));
  const parties = new Map(calls.flatMap(({ from, to }) => [from, to]).map((party) => [key(party), shown(party)]));
  const incoming = Map.groupBy(calls, ({ to }) => key(to));

  function vertex(id: string): Vertex {
    const party = parties.get(id) as TelemetryParty;
    const received = incoming.get(id) ?? [];
    const total = totalOf(received);
    const failing = isFailing(total.errors, total.count);
    const figures = `${several(total.count, "call")}, ${failing ? `${percent(total.errors / total.count)} failed` : duration(total.meanMillis)}`;
    return {
      id,
      inputs: [...new Set(received.map(({ from }) => key(from)))],
      lines: [party.name, party.kind + (party.region && ` in ${party.region}`), total.count ? figures : ""],
      state: failing ? "bad" : "well",
      href: linkTo(party, received[0]?.from),
      rounded: party.kind !== "service",
    };
  }
  function edge(from: string, to: string): Edge {
    const between = incoming.get(to)?.filter((each) => key(each.from) === from) ?? [];
    const total = totalOf(between);
    return {
      title: `${several(total.count, "call")}, ${count(total.errors)} failed, mean ${duration(total.meanMillis)}`,
      state: isFailing(total.errors, total.count) ? "bad" : "well",
      dashed: between.some(crossesRegions),
    };
  }
  return <Graph name="Map of calls" vertices={callersFirst(calls.map(({ from, to }) => [key(from), key(to)])).map(vertex)} describe={edge} />;
}

function Calls({ calls, range }: TelemetryCallMap) {
  if (calls.length === 0) return <Empty title="No calls in this time range">Calls appear when services propagate the trace context, or trace their clients.</Empty>;
  const [all, crossing] = [totalOf(calls), totalOf(calls.filter(crossesRegions))];
  return (
    <>
      <Summary title={`${crossing.count ? percent(crossing.count / all.count) : "None"} of ${several(all.count, "call")} crossed regions`}>
        {several(all.errors, "call")} failed. The map is based on the spans from {period(range)}.
      </Summary>
      <Section title="Map" about="dashed calls cross regions" end={<Choice name="Regions" options={MODES} chosen={param("regions")} choose={(regions) => change({ regions })} />}>
        <CallGraph calls={calls} />
      </Section>
      <Section title="Calls">
        <Table name="Calls" columns={CALLS} rows={calls} id={({ from, to }) => idOf(from) + idOf(to)} />
      </Section>
    </>
  );
}

export function CallMap({ app }: { app: string }) {
  return <Loaded requested={useSearch<TelemetryCallMap>(app, "calls")}>{(map) => <Calls {...map} />}</Loaded>;
}
