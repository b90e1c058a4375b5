import type { Node } from "@console/types";
import { cluster } from "@console/live";
import type { PageOf } from "@console/pages";
import { Summary } from "@console/pieces/summary";
import { Command, Empty, Mark, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { place } from "@console/place";
import { bytes, count, several } from "@console/text";
import { Keys } from "./keys";

/** A node's cache status. Each shard has one primary and its replicas. */
interface CacheDetails {
  listen: string;
  /** No client has connected yet, so there is no primary. */
  idle?: boolean;
  /** Only the primary knows its replicas. */
  shards: { owner: string; copies: number }[];
  keys: number;
  bytes: number;
  hits: number;
  misses: number;
  evicted: number;
}

interface Row {
  node: Node;
  cache: CacheDetails;
}

function rowsOf(nodes: readonly Node[]): Row[] {
  return nodes.flatMap((node) => {
    const cache = node.components?.cache?.details as Partial<CacheDetails> | undefined;
    return node.state === "up" && cache?.listen ? [{ node, cache: cache as CacheDetails }] : [];
  });
}

function owned({ node, cache }: Row): { copies: number }[] {
  return cache.shards.filter(({ owner }) => owner === node.id);
}

function role(row: Row): string {
  const all = row.cache.shards.length;
  const own = owned(row).length;
  return own === all ? "answers" : own === 0 ? "replica" : `primary of ${own} of ${several(all, "shard")}`;
}

const COLUMNS: Column<Row>[] = [
  {
    title: "Node",
    class: "name",
    by: ({ node }) => node.id,
    cell: ({ node }) => (
      <>
        <Mark state={node.components?.cache?.healthy ? "well" : "look"} />
        {node.id}
      </>
    ),
  },
  { title: "Role", cell: (row) => (owned(row).length > 0 ? role(row) : <span class="dim">{role(row)}</span>) },
  { title: "Port", class: "mid", cell: ({ cache }) => <code>{cache.listen}</code> },
  { title: "Keys", class: "n", by: ({ cache }) => cache.keys, cell: ({ cache }) => count(cache.keys) },
  { title: "Memory", class: "n", by: ({ cache }) => cache.bytes, cell: ({ cache }) => bytes(cache.bytes) },
  { title: "Evictions", class: "n mid", by: ({ cache }) => cache.evicted, cell: ({ cache }) => count(cache.evicted) },
];

function hits(rows: Row[]): string {
  const found = rows.reduce((sum, { cache }) => sum + cache.hits, 0);
  const requested = rows.reduce((sum, { cache }) => sum + cache.misses, found);
  return requested === 0
    ? "No lookups yet."
    : `Hit rate: ${Math.round((found / requested) * 100)} %.`;
}

/** The primaries and the number of replicas. */
function State({ rows }: { rows: Row[] }) {
  if (rows.every(({ cache }) => cache.idle)) {
    return <Summary title="The cache is not in use.">It starts when a client connects to any node.</Summary>;
  }
  const shards = rows[0]?.cache.shards.length ?? 0;
  const primaries = rows.filter((row) => owned(row).length > 0);
  const served = primaries.flatMap(owned);
  if (served.length < shards) {
    return (
      <Summary
        state="look"
        title={shards === 1 ? "The cache has no primary." : `${shards - served.length} of ${shards} shards have no primary.`}
      >
        Primaries are assigned once the cluster has a leader.
      </Summary>
    );
  }
  const copies = Math.min(...served.map((shard) => shard.copies));
  const who = primaries.length === 1 ? `${primaries[0]?.node.id} is the primary` : `${primaries.length} nodes are primaries`;
  return (
    <Summary title={`${who}, with ${several(copies, "replica")} on other nodes.`}>
      {hits(rows)} Clients may connect to any node.
    </Summary>
  );
}

function Cache() {
  const rows = rowsOf(cluster.value?.nodes ?? []);
  if (!cluster.value) return null;
  if (rows.length === 0) {
    return (
      <Empty title="The cache is disabled on all nodes">
        Set cache.listen in the configuration to enable it.
      </Empty>
    );
  }
  if (place.value.query.get("show") === "keys") return <Keys />;
  return (
    <>
      <State rows={rows} />
      <Section title="Nodes">
        <Table name="Caches" columns={COLUMNS} rows={rows} id={({ node }) => node.id} />
        <Command text={`redis-cli -p ${rows[0]?.cache.listen.split(":").at(-1)} info`} />
      </Section>
    </>
  );
}

export const page: PageOf = {
  name: "cache",
  title: "Cache",
  group: "Data",
  view: Cache,
  tabs: [
    ["", "Nodes"],
    ["keys", "Keys"],
  ],
};
