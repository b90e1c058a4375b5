import type { Greeting } from "@console/api";
import { list } from "@console/node";
import { usePolled } from "@console/request";
import type { Node } from "@console/types";
import { cluster } from "@console/live";
import type { PageOf } from "@console/pages";
import { Problems } from "@console/pieces/summary";
import { Section } from "@console/pieces/pieces";
import { type Column, Listing, Table } from "@console/pieces/table";
import { count } from "@console/text";

function served(node: Node): number {
  return (node.components?.greeting?.details as { served?: number } | undefined)?.served ?? 0;
}

const COLUMNS: Column<Node>[] = [
  { title: "Node", class: "name", cell: (node) => node.id },
  { title: "Served", class: "n", by: served, cell: (node) => count(served(node)) },
];

const GREETINGS: Column<Greeting>[] = [
  { title: "Name", class: "name", cell: (greeting) => greeting.name },
  { title: "Text", cell: (greeting) => greeting.spec?.text },
];

function Greetings() {
  const requested = usePolled("greetings", (signal) => list<Greeting>("greetings", signal));
  return (
    <>
      <Problems />
      <Section title="Greetings">
        <Listing name="Greetings" requested={requested} columns={GREETINGS} rows={(all) => all} id={(greeting) => greeting.name} />
      </Section>
      <Section title="Nodes">
        <Table name="Nodes" columns={COLUMNS} rows={cluster.value?.nodes ?? []} id={(node) => node.id} />
      </Section>
    </>
  );
}

export const page: PageOf = { name: "greetings", title: "Greetings", group: "Data", view: Greetings };
