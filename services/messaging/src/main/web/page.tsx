import type { MessagingClientStatus as Client, MessagingSubscribed as Subscribed, MessagingNodeStatus as Node } from "@console/api";
import type { PageOf } from "@console/pages";
import { ErrorNotice, Section } from "@console/pieces/pieces";
import { Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { useRequest } from "@console/request";
import { bytes, count, several } from "@console/text";

const LOAD = {
  connections: "Connections",
  subscriptions: "Subscriptions",
  receivedRate: "In per second",
  deliveredRate: "Out per second",
  slowConsumers: "Slow consumers",
  dropped: "Dropped",
};

type Located<T> = T & { node: string; region: string };

const REFRESH = 2000;

const total = (nodes: Node[], key: string) => nodes.reduce((sum, { load }) => sum + load[key as keyof typeof LOAD], 0);
const located = <T,>(nodes: Node[], rows: (node: Node) => T[]) =>
  nodes.flatMap((each) => rows(each).map((row) => ({ ...row, node: each.node, region: each.region })));

const SUBJECTS: Column<Located<Subscribed>>[] = [
  { title: "Subject", class: "name", cell: (row) => row.subject },
  { title: "Queue group", cell: (row) => row.queue },
  { title: "Region", cell: (row) => row.region },
  { title: "Node", cell: (row) => row.node },
  { title: "Subscriptions", class: "n", cell: (row) => count(row.subscriptions) },
];
const CLIENTS: Column<Located<Client>>[] = [
  { title: "Client", class: "name", cell: (row) => row.address },
  { title: "Name", cell: (row) => row.name },
  { title: "User", cell: (row) => row.user },
  { title: "Node", cell: (row) => row.node },
  { title: "Pending", class: "n", cell: (row) => bytes(row.pendingBytes) },
  { title: "Published", class: "n", cell: (row) => count(row.published) },
  { title: "Delivered", class: "n", cell: (row) => count(row.delivered) },
];

function Messaging() {
  const requested = useRequest<Node[]>("v1/messaging/top", {}, REFRESH);
  const nodes = requested.value;
  if (!nodes) return <ErrorNotice requested={requested} />;
  const within = (region: string) => nodes.filter((each) => each.region === region);
  const regions: Column<string>[] = [
    { title: "Region", class: "name", cell: (region) => region },
    ...Object.entries(LOAD).map(([key, title]): Column<string> => ({ title, class: "n", cell: (region) => count(total(within(region), key)) })),
  ];
  return (
    <>
      <Summary
        state="well"
        title={`${several(total(nodes, "subscriptions"), "subscription")} on ${several(total(nodes, "connections"), "connection")}`}
      />
      <ErrorNotice requested={requested} />
      <Section title="Regions" about="slow consumers and dropped messages since the nodes started">
        <Table name="Regions" columns={regions} rows={[...new Set(nodes.map((each) => each.region))]} id={(region) => region} />
      </Section>
      <Section title="Subjects" about="each node's most subscribed, without inboxes">
        <Table name="Subjects" columns={SUBJECTS} rows={located(nodes, (each) => each.subjects)} id={(row) => `${row.node} ${row.subject} ${row.queue}`} />
      </Section>
      <Section title="Clients" about="each node's slowest and busiest">
        <Table name="Clients" columns={CLIENTS} rows={located(nodes, (each) => each.clients)} id={(row) => `${row.node} ${row.id}`} />
      </Section>
    </>
  );
}

export const page: PageOf = { name: "messaging", title: "Messaging", group: "Traffic", view: Messaging };
