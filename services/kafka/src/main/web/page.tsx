import { useRequest } from "@console/request";
import type { PageOf } from "@console/pages";
import { Problems } from "@console/pieces/summary";
import { Command, Empty, Facts, Mark, Section, ErrorNotice } from "@console/pieces/pieces";
import { type Column, Listing, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { count, shell } from "@console/text";
import { Groups } from "./groups";
import { Messages } from "./messages";

const REFRESH = 5000;

interface Topic {
  name: string;
  partitions: number;
  replicas: number;
  messages?: number;
  underReplicated?: number;
  internal?: boolean;
}

interface Partition {
  partition: number;
  leader: string | number | null;
  replicas: (string | number)[];
  inSync: (string | number)[];
  begin?: number;
  end?: number;
}

interface TopicDetails {
  partitions: Partition[];
  settings?: { key: string; value: string }[];
}

const COLUMNS: Column<Topic>[] = [
  {
    title: "Topic",
    class: "name",
    by: (topic) => topic.name,
    cell: (topic) => (
      <>
        <Mark state={topic.underReplicated ? "look" : "well"} />
        <a href={link("kafka", { topic: topic.name })}>{topic.name}</a>
      </>
    ),
  },
  {
    title: "State",
    by: (topic) => topic.underReplicated ?? 0,
    cell: (topic) =>
      topic.underReplicated ? <span class="is-warn">{topic.underReplicated} under-replicated partitions</span> : "",
  },
  { title: "Partitions", class: "n", by: (topic) => topic.partitions, cell: (topic) => count(topic.partitions) },
  { title: "Replicas", class: "n mid", by: (topic) => topic.replicas, cell: (topic) => topic.replicas },
  {
    title: "Messages",
    class: "n",
    by: (topic) => topic.messages ?? 0,
    cell: (topic) => topic.messages !== undefined && count(topic.messages),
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
  { title: "Start offset", class: "n mid", cell: (each) => each.begin !== undefined && count(each.begin) },
  { title: "End offset", class: "n mid", cell: (each) => each.end !== undefined && count(each.end) },
];

function Details({ topic }: { topic: Topic }) {
  const requested = useRequest<TopicDetails>("kafka/topic", { name: topic.name }, REFRESH);
  return (
    <>
      <ErrorNotice requested={requested} />
      <Table
        name="Partitions"
        columns={PARTITIONS}
        rows={requested.value?.partitions}
        id={(each) => String(each.partition)}
      />
      <Facts facts={(requested.value?.settings ?? []).map(({ key, value }) => [key, <code>{value}</code>] as const)} />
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
  const requested = useRequest<{ topics: Topic[] }>("kafka/topics", {}, REFRESH);
  // Kafka starts with its first client; opening this page does not start it.
  if (requested.error?.status === 404) {
    return (
      <Empty title="Kafka is not in use yet" command="meridian kafka topic create orders">
        It starts when a client connects. Create the first topic:
      </Empty>
    );
  }
  return (
    <Section title="Topics" about={requested.value && count(requested.value.topics.filter((topic) => !topic.internal).length)}>
      <Listing
        name="Topics"
        requested={requested}
        columns={COLUMNS}
        rows={(value) => value.topics.filter((topic) => !topic.internal)}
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
