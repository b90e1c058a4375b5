import type { BackupItem as Item, BackupStatus as Status } from "@console/api";
import type { PageOf } from "@console/pages";
import { Empty, ErrorNotice, Facts, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { useRequest } from "@console/request";
import { bytes, count, duration, exactly } from "@console/text";

const REFRESH = 2000;

const ITEMS: Column<Item>[] = [
  { title: "Name", class: "name", cell: (row) => row.name },
  { title: "Kind", cell: (row) => row.kind },
  { title: "As of", cell: (row) => exactly(row.asOfMillis) },
  { title: "Content", cell: (row) => row.summary },
  { title: "Size", class: "n", cell: (row) => bytes(row.bytes) },
];

function Task({ status: { task, progress } }: { status: Status }) {
  if (!task || (!task.running && !task.error)) return null;
  const total = progress.totalBytes > progress.bytes ? ` of about ${bytes(progress.totalBytes)}` : "";
  return (
    <Section title={`${task.running ? "Running" : "Failed"} ${task.kind.endsWith("BACKUP") ? "backup" : "restore"}`}>
      <Facts
        facts={[
          ["Node", task.node],
          ["Progress", task.running ? bytes(progress.bytes) + total : ""],
          ["Item", progress.item],
          ["Error", task.error],
        ]}
      />
    </Section>
  );
}

function Backups() {
  const requested = useRequest<Status>("v1/backups/status", {}, REFRESH);
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const status = requested.value;
  const last = status.lastGood;
  if (!last) {
    return (
      <>
        <Problems />
        <Task status={status} />
        <Empty title="This cluster has no good backup" command="meridian backup now">
          Set backup.to in the nodes' configuration. The schedule then starts one, or:
        </Empty>
      </>
    );
  }
  return (
    <>
      <Summary state={status.task?.error ? "look" : "well"} title={`Last good backup: ${exactly(last.startedMillis)}`} />
      <Task status={status} />
      <Section title="Backup">
        <Facts
          facts={[
            ["Name", last.name],
            ["Location", last.location],
            ["Size", bytes(last.bytes)],
            ["Uploaded", bytes(last.uploadedBytes)],
            ["Duration", duration(last.finishedMillis - last.startedMillis)],
            ["Encrypted", last.encrypted ? "yes" : "no"],
          ]}
        />
      </Section>
      <Section title="Items" about={`${last.largest.length} of ${count(last.items)}, largest first`}>
        <Table name="Items" columns={ITEMS} rows={last.largest} id={(row) => `${row.kind} ${row.name}`} />
      </Section>
    </>
  );
}

export const page: PageOf = { name: "backups", title: "Backups", group: "Cluster", view: Backups };
