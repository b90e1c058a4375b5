import type { Database as Item, PostgresMember as Member, PostgresBackup as Backup, PostgresStatus as Status, PostgresTableRows as TableRows } from "@console/api";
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

function Database({ name }: { name: string }) {
  const requested = useRequest<Item>(pathOf("databases", name), {}, REFRESH);
  if (!requested.value?.status) return <ErrorNotice requested={requested} />;
  const { status, backups, contents } = requested.value.status;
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
            ["Pending restart", contents?.pendingRestart.join(", ") ?? ""],
          ]}
        />
      </Section>
      <Section title="Replicas">
        <Table name="Replicas" columns={MEMBERS} rows={status.members} id={(row) => row.node} />
      </Section>
      {contents && contents.tables.length > 0 && (
        <Section title="Tables" about="the largest first">
          <Table name="Tables" columns={TABLES} rows={contents.tables} id={(row) => row.name} />
        </Section>
      )}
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
