import type { TelemetrySpan } from "@console/api";
import { Meter } from "@console/pieces/chart";
import { Empty, Mark, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { duration, several } from "@console/text";
import { ATTRIBUTE, type Filter, Filters, Loaded, param, params, REGION, SERVICE, Time, useSearch, view } from "./search";

const LIMIT = 100;
const FILTERS: Filter[] = [
  SERVICE,
  { name: "operation", title: "Operation" },
  REGION,
  { name: "slower", title: "Slower than (ms)" },
  { name: "errors", title: "Status", options: [["", "any"], ["true", "failed"]] },
  ATTRIBUTE,
  { name: "trace", title: "Or open a trace", hint: "trace id" },
];

function Found({ spans }: { spans: TelemetrySpan[] }) {
  if (spans.length === 0) return <Empty title="No matching traces">One span must pass all filters. Remove a filter, or select a longer range.</Empty>;
  const longest = Math.max(...spans.map((span) => span.durationMillis));
  const columns: Column<TelemetrySpan>[] = [
    { title: "Operation", class: "name", by: (row) => row.name, cell: (row) => <a href={view("traces", { trace: row.traceId })}>{row.name || "unnamed"}</a> },
    { title: "Service", class: "mid", by: (row) => row.origin.service, cell: (row) => row.origin.service },
    { title: "Region", class: "mid", cell: (row) => row.origin.region },
    { title: "Start", class: "mid", by: (row) => row.startMicros, cell: (row) => <Time micros={row.startMicros} /> },
    { title: "Duration", by: (row) => row.durationMillis, cell: (row) => <Meter share={row.durationMillis / longest} text={duration(row.durationMillis)} /> },
    { title: "Status", cell: (row) => row.failed && [<Mark state="bad" />, "failed"] },
    { title: "Trace", class: "wide", cell: (row) => <code title={row.traceId}>{row.traceId.slice(0, 8)}</code> },
  ];
  return (
    <Section title={spans.length < LIMIT ? several(spans.length, "trace") : `The newest ${LIMIT} traces`} about="with the longest matching span of each">
      <Table name="Traces" columns={columns} rows={spans} id={(row) => row.traceId} />
    </Section>
  );
}

export function Traces({ app }: { app: string }) {
  const query = { ...params("service", "operation", "region", "errors", "attribute"), slowerThanMillis: param("slower"), limit: LIMIT };
  // The list is not refreshed, because rows would move while they are being read.
  const requested = useSearch<TelemetrySpan[]>(app, "traces", query, 0);
  return (
    <>
      <Filters filters={FILTERS} submitted={requested.again} />
      <Loaded requested={requested}>{(spans) => <Found spans={spans} />}</Loaded>
    </>
  );
}
