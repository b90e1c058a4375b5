import type { Database as Item, PostgresMember as Member, PostgresBackup as Backup, PostgresStatus as Status, PostgresLock as Lock, PostgresSession as Session, PostgresStatement as Statement, PostgresTableRows as TableRows } from "@console/api";
import { list, pathOf } from "@console/node";
import type { PageOf } from "@console/pages";
import { Empty, ErrorNotice, Facts, Mark, Notice, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { usePolled, useRequest } from "@console/request";
import { bytes, count, exactly, several } from "@console/text";

const REFRESH = 2000;

const health = ({ state }: Status) => (state === "READY" ? "well" : state === "UNAVAILABLE" ? "bad" : "look");
const finished = (backup?: Backup | null) => (backup ? exactly(backup.finishedMillis) : "no backup");

const DATABASES: Column<Status>[] = [
  { title: "Database", class: "name", cell: (row) => <a href={link("postgres", { database: row.name })}>{row.name}</a> },
  {
    title: "State",
    cell: (row) => (
      <>
        <Mark state={health(row)} />
        {row.state.toLowerCase()}
      </>
    ),
  },
  { title: "Home", cell: (row) => row.home },
  { title: "Survives", cell: (row) => row.survive },
  { title: "Primary", cell: (row) => row.primary },
  { title: "Timeline", cell: (row) => row.timeline },
  { title: "Last backup", cell: (row) => finished(row.lastBackup) },
];
const MEMBERS: Column<Member>[] = [
  { title: "Node", class: "name", cell: (row) => row.node },
  { title: "Region", cell: (row) => row.region },
  { title: "State", cell: (row) => row.activity },
  { title: "Votes", cell: (row) => (row.votes ? "yes" : "no") },
  { title: "WAL position", class: "n", cell: (row) => row.position },
  { title: "Lag", class: "n", cell: (row) => (row.lagBytes === null ? "" : bytes(row.lagBytes)) },
];
const TABLES: Column<TableRows>[] = [
  { title: "Table", class: "name", cell: (row) => row.name },
  { title: "Estimated rows", class: "n", cell: (row) => count(row.rows) },
];
const milliseconds = (millis: number) => (millis < 1000 ? `${millis.toFixed(1)} ms` : `${count(Math.round(millis / 1000))} s`);
const SESSIONS: Column<Session>[] = [
  { title: "Process", class: "name", cell: (row) => `${row.pid} on ${row.node}` },
  { title: "User", cell: (row) => row.user },
  { title: "Database", cell: (row) => row.database },
  { title: "Client", cell: (row) => [row.client, row.application].filter(Boolean).join(", ") },
  { title: "State", cell: (row) => row.state },
  { title: "For", class: "n", cell: (row) => milliseconds(row.millis) },
  { title: "Query", class: "wrap", cell: (row) => <code>{row.query}</code> },
];
const LOCKS: Column<Lock>[] = [
  { title: "Process", class: "name", cell: (row) => `${row.pid} on ${row.node}` },
  { title: "Object", cell: (row) => row.object },
  { title: "Mode", cell: (row) => row.mode },
  { title: "State", cell: (row) => (row.waitsFor ? `waits for ${row.waitsFor}` : "granted") },
];
const STATEMENTS: Column<Statement>[] = [
  { title: "Statement", class: "wrap", cell: (row) => <code>{row.query}</code> },
  { title: "Node", cell: (row) => row.node },
  { title: "Calls", class: "n", cell: (row) => count(row.calls) },
  { title: "Mean", class: "n", cell: (row) => milliseconds(row.meanMillis) },
  { title: "Total", class: "n", cell: (row) => milliseconds(row.totalMillis) },
];

function Listed<T>({ title, about, columns, rows = [] }: { title: string; about: string; columns: Column<T>[]; rows?: T[] }) {
  if (rows.length === 0) return null;
  return (
    <Section title={title} about={about}>
      <Table name={title} columns={columns} rows={rows} id={(row) => `${rows.indexOf(row)}`} />
    </Section>
  );
}

function Database({ name }: { name: string }) {
  const requested = useRequest<Item>(pathOf("databases", name), {}, REFRESH);
  if (!requested.value?.status) return <ErrorNotice requested={requested} />;
  const { status, backups, contents, activity } = requested.value.status;
  const problem = status.reason || status.backupError;
  return (
    <>
      <Section title={name} about={`PostgreSQL ${status.major}`}>
        {problem && <Notice state={health(status) === "bad" ? "bad" : "look"}>{problem}</Notice>}
        <Facts
          facts={[
            ["A commit waits for", several(status.quorum - 1, "standby")],
            ["Size", contents ? bytes(contents.bytes) : ""],
            ["Restorable from", finished(backups[0])],
            ...Object.entries(requested.value.spec?.parameters ?? {}),
            ["Other databases", contents?.otherDatabases?.join(", ") ?? ""],
            ["Pending restart", contents?.pendingRestart.join(", ") ?? ""],
          ]}
        />
      </Section>
      <Section title="Replicas">
        <Table name="Replicas" columns={MEMBERS} rows={status.members} id={(row) => row.node} />
      </Section>
      <Listed title="Sessions" about="the active ones first" columns={SESSIONS} rows={activity?.sessions} />
      <Listed title="Locks" about="the awaited ones first" columns={LOCKS} rows={activity?.locks} />
      <Listed title="Slowest statements" about="by their mean time" columns={STATEMENTS} rows={activity?.statements} />
      <Listed title="Tables" about="the largest first" columns={TABLES} rows={contents?.tables} />
    </>
  );
}

function Databases() {
  const requested = usePolled("list", (signal) => list<Item>("databases", signal), REFRESH);
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const all = requested.value.flatMap((each) => each.status?.status ?? []);
  const selected = all.find((each) => each.name === place.value.query.get("database")) ?? all[0];
  if (!selected) {
    return (
      <>
        <Problems />
        <Empty title="No databases yet" command="meridian sql create shop">
          Install PostgreSQL 15 or newer on the nodes, then:
        </Empty>
      </>
    );
  }
  const ready = all.filter((each) => health(each) === "well").length;
  return (
    <>
      <Summary state={ready === all.length ? "well" : "look"} title={`${ready} of ${several(all.length, "database")} ready`} />
      <ErrorNotice requested={requested} />
      <Section title="Databases">
        <Table name="Databases" columns={DATABASES} rows={all} id={(row) => row.name} />
      </Section>
      <Database name={selected.name} />
    </>
  );
}

export const page: PageOf = { name: "postgres", title: "PostgreSQL", group: "Data", view: Databases };
