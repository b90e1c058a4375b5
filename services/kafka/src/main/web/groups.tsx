import type { KafkaGroup as Group, KafkaProgress as Progress } from "@console/api";
import { pathOf } from "@console/node";
import { useRequest } from "@console/request";
import { Command, Empty, Section, ErrorNotice } from "@console/pieces/pieces";
import { type Column, Listing, Table } from "@console/pieces/table";
import { count, shell } from "@console/text";

const REFRESH = 5000;

const COLUMNS: Column<Group>[] = [
  { title: "Group", class: "name", by: (group) => group.name, cell: (group) => group.name },
  { title: "State", by: (group) => group.state, cell: (group) => <span class="dim">{group.state}</span> },
  { title: "Kind", class: "mid", by: (group) => group.type, cell: (group) => <span class="dim">{group.type}</span> },
  {
    title: "Lag",
    class: "n",
    by: (group) => group.lag ?? 0,
    cell: (group) => group.lag !== null && count(group.lag),
  },
];

const PROGRESS: Column<Progress>[] = [
  { title: "Topic", class: "name", by: (each) => each.topic, cell: (each) => each.topic },
  { title: "Partition", class: "n", by: (each) => each.partition, cell: (each) => each.partition },
  { title: "Committed offset", class: "n", by: (each) => each.position, cell: (each) => count(each.position) },
  { title: "of", class: "n mid", by: (each) => each.end, cell: (each) => count(each.end) },
  { title: "Lag", class: "n", by: (each) => each.lag, cell: (each) => count(each.lag) },
];

function Details({ group }: { group: Group }) {
  const requested = useRequest<Progress[]>(pathOf("consumer-groups", group.name), {}, REFRESH);
  const isEmpty = requested.error?.status === 404;
  return (
    <>
      {!isEmpty && <ErrorNotice requested={requested} />}
      <Table
        name="Committed offsets"
        columns={PROGRESS}
        rows={isEmpty ? [] : requested.value}
        id={(each) => `${each.topic} ${each.partition}`}
        empty={<p class="dim">No committed offsets.</p>}
      />
      <Command text={`meridian kafka group show ${shell(group.name)}`} />
    </>
  );
}

/** Consumer groups and their lag. */
export function Groups() {
  const requested = useRequest<Group[]>("v1/consumer-groups", {}, REFRESH);
  const none = (
    <Empty title="No consumer groups yet" command="meridian kafka topic consume orders --group billing">
      Members of a group share the messages of a topic:
    </Empty>
  );
  if (requested.error?.status === 404) return none;
  return (
    <Section title="Groups">
      <Listing
        name="Groups"
        requested={requested}
        columns={COLUMNS}
        rows={(value) => value}
        id={(group) => group.name}
        more={(group) => <Details group={group} />}
        empty={none}
      />
    </Section>
  );
}
