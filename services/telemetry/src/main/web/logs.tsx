import type { TelemetryLogRecord } from "@console/api";
import { Empty, Facts, Mark, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { ATTRIBUTE, change, currentRange, type Filter, Filters, Loaded, originFacts, param, params, REGION, SERVICE, Time, useSearch, view } from "./search";

const LIMIT = 100;
const TAIL_REFRESH = 2000;
const BODY_SHOWN = 300;
const FILTERS: Filter[] = [
  { name: "text", title: "Contains" },
  { name: "level", title: "Minimum level", options: ["", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"].map((level) => [level, level.toLowerCase() || "any"]) },
  SERVICE,
  { name: "instance", title: "Instance" },
  REGION,
  ATTRIBUTE,
  { name: "trace", title: "Trace id" },
  { name: "span", title: "Span id" },
];

const traceLink = ({ traceId, spanId }: TelemetryLogRecord, text: string) => traceId && <a href={view("traces", { trace: traceId, span: spanId })}>{text}</a>;
const markOf = (level: string) => (/^(error|fatal)/i.test(level) ? <Mark state="bad" /> : /^warn/i.test(level) && <Mark state="look" />);

const COLUMNS: Column<TelemetryLogRecord>[] = [
  { title: "Time", class: "regular", cell: (row) => <Time micros={row.micros} /> },
  { title: "Level", cell: ({ level }) => [markOf(level), level.toLowerCase()] },
  { title: "Service", class: "mid", cell: (row) => row.origin.service },
  { title: "Message", class: "message", cell: ({ body }) => (body.length > BODY_SHOWN ? `${body.slice(0, BODY_SHOWN)}…` : body) },
  { title: "Trace", class: "mid", cell: (row) => <code>{traceLink(row, row.traceId.slice(0, 8))}</code> },
];

function Records({ records }: { records: TelemetryLogRecord[] }) {
  // Records have no ids. These are stable when newer records arrive, so an expanded row stays open.
  const groups = Map.groupBy(records, ({ micros }) => micros);
  const id = (row: TelemetryLogRecord) => `${row.micros}-${groups.get(row.micros)?.indexOf(row)}`;
  const details = (row: TelemetryLogRecord) => (
    <Facts facts={[["Message", row.body.length > BODY_SHOWN && row.body], ...originFacts(row.origin), ["Trace", traceLink(row, row.traceId)], ...Object.entries(row.attributes)]} />
  );
  const empty = <Empty title="No matching log records">Remove a filter, or select a longer range. New records appear after a few seconds.</Empty>;
  return <Table name="Logs" columns={COLUMNS} rows={records} id={id} more={details} empty={empty} />;
}

export function Logs({ app }: { app: string }) {
  const live = param("live") !== "";
  const before = Number(param("before"));
  // Records become visible late and out of order, so the live tail repeats the whole search.
  const query = { ...params(...FILTERS.map(({ name }) => name)), limit: LIMIT, ...(before > 0 && { to: before }) };
  const requested = useSearch<TelemetryLogRecord[]>(app, "logs", query, live ? TAIL_REFRESH : 0);
  const last = requested.value?.[LIMIT - 1];
  // Pages overlap by a millisecond, so no record is skipped unless that millisecond has more than a page.
  const older = last && Math.min(Math.floor(last.micros / 1000) + 1, (before || Infinity) - 1);
  const actions = (
    <>
      <button type="button" class="btn" onClick={() => change(live ? { live: "" } : { live: true, before: "", from: "", to: "" })}>
        {live ? "Pause" : "Live tail"}
      </button>
      <button type="button" class="btn" disabled={!before} onClick={() => change({ before: "" })}>
        Newest
      </button>
      <button type="button" class="btn" disabled={!older} onClick={() => change({ ...currentRange(), before: older, live: "" })}>
        Older
      </button>
    </>
  );
  return (
    <>
      <Filters filters={FILTERS} submitted={requested.again} />
      <Section title="Logs" about={live ? <span class="live">live, the newest first</span> : "the newest first"} end={actions}>
        <Loaded requested={requested}>{(records) => <Records records={records} />}</Loaded>
      </Section>
    </>
  );
}
