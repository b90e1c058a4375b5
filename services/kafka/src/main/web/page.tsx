import type { KafkaPartition as Partition, Topic } from "@console/api";
import { cluster } from "@console/live";
import { list } from "@console/node";
import { usePolled } from "@console/request";
import type { PageOf } from "@console/pages";
import { Problems } from "@console/pieces/summary";
import { Command, Empty, Facts, Mark, Section } from "@console/pieces/pieces";
import { type Column, Listing, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { count, shell } from "@console/text";
import { Groups } from "./groups";
import { Messages } from "./messages";

const REFRESH = 5000;

const partitionsOf = (topic: Topic) => topic.status?.partitions ?? [];
const underReplicated = (topic: Topic) => partitionsOf(topic).filter((each) => each.inSync.length < each.replicas.length).length;
const replicas = (topic: Topic) => partitionsOf(topic)[0]?.replicas.length ?? 0;
const messages = (topic: Topic) => partitionsOf(topic).reduce((sum, each) => sum + (each.end ?? NaN) - (each.begin ?? NaN), 0);

const COLUMNS: Column<Topic>[] = [
  {
    title: "Topic",
    class: "name",
    by: (topic) => topic.name,
    cell: (topic) => (
      <>
        <Mark state={underReplicated(topic) ? "look" : "well"} />
        <a href={link("kafka", { topic: topic.name })}>{topic.name}</a>
      </>
    ),
  },
  {
    title: "State",
    by: underReplicated,
    cell: (topic) =>
      underReplicated(topic) ? <span class="is-warn">{underReplicated(topic)} under-replicated partitions</span> : "",
  },
  { title: "Partitions", class: "n", by: (topic) => partitionsOf(topic).length, cell: (topic) => count(partitionsOf(topic).length) },
  { title: "Replicas", class: "n mid", by: replicas, cell: replicas },
  {
    title: "Messages",
    class: "n",
    by: (topic) => messages(topic) || 0,
    cell: (topic) => messages(topic) >= 0 && count(messages(topic)),
  },
];

const PARTITIONS: Column<Partition>[] = [
  { title: "Partition", cell: (each) => each.partition },
  { title: "Leader", cell: (each) => each.leader ?? <span class="is-bad">none</span> },
  { title: "Replicas", cell: (each) => each.replicas.join(", ") },
  {
    title: "Out of sync",
    cell: (each) => {
      const lacking = each.replicas.filter((replica) => !each.inSync.includes(replica));
      return lacking.length > 0 && <span class="is-warn">{lacking.join(", ")}</span>;
    },
  },
  { title: "Start offset", class: "n mid", cell: (each) => each.begin !== null && count(each.begin) },
  { title: "End offset", class: "n mid", cell: (each) => each.end !== null && count(each.end) },
];

function Details({ topic }: { topic: Topic }) {
  return (
    <>
      <Table
        name="Partitions"
        columns={PARTITIONS}
        rows={partitionsOf(topic)}
        id={(each) => String(each.partition)}
      />
      <Facts facts={Object.entries(topic.status?.settings ?? {}).map(([key, value]) => [key, <code>{value}</code>] as const)} />
      <Command text={`meridian kafka topic consume ${shell(topic.name)} --count 10`} />
    </>
  );
}

function Topics() {
  const topic = place.value.query.get("topic");
  return (
    <>
      <Problems />
      {place.value.query.get("show") === "groups" ? <Groups /> : topic ? <Messages key={topic} topic={topic} /> : <AllTopics />}
    </>
  );
}

function AllTopics() {
  // Kafka starts with its first client, and listing its topics would be one.
  const state = cluster.value?.nodes.find((node) => node.id === cluster.value?.seenFrom)?.components?.kafka?.state;
  const isUnused = state === "idle" || state === "disabled";
  const requested = usePolled(state && !isUnused ? "topics" : undefined, (signal) => list<Topic>("topics", signal), REFRESH);
  if (isUnused) {
    return (
      <Empty title="Kafka is not in use yet" command="meridian kafka topic create orders">
        It starts when a client connects. Create the first topic:
      </Empty>
    );
  }
  return (
    <Section title="Topics" about={requested.value && count(requested.value.length)}>
      <Listing
        name="Topics"
        requested={requested}
        columns={COLUMNS}
        rows={(value) => value}
        id={(topic) => topic.name}
        more={(topic) => <Details topic={topic} />}
        empty={
          <Empty title="No topics yet" command="meridian kafka topic create orders">
            Create the first one:
          </Empty>
        }
      />
    </Section>
  );
}

export const page: PageOf = {
  name: "kafka",
  title: "Kafka",
  group: "Data",
  view: Topics,
  tabs: [
    ["", "Topics"],
    ["groups", "Groups"],
  ],
};
