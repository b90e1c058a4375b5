import type { Node } from "@console/types";
import { cluster } from "@console/live";
import type { PageOf } from "@console/pages";
import { Problems } from "@console/pieces/summary";
import { Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { count } from "@console/text";

function served(node: Node): number {
  return (node.components?.greeting?.details as { served?: number } | undefined)?.served ?? 0;
}

const COLUMNS: Column<Node>[] = [
  { title: "Node", class: "name", cell: (node) => node.id },
  { title: "Served", class: "n", by: served, cell: (node) => count(served(node)) },
];

function Greetings() {
  return (
    <>
      <Problems />
      <Section title="Nodes">
        <Table name="Nodes" columns={COLUMNS} rows={cluster.value?.nodes ?? []} id={(node) => node.id} />
      </Section>
    </>
  );
}

export const page: PageOf = { name: "greetings", title: "Greetings", group: "Data", view: Greetings };
