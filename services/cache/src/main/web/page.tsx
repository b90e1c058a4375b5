import type { Node } from "@console/answers";
import { cluster } from "@console/live";
import type { PageOf } from "@console/pages";
import { Answer } from "@console/pieces/answer";
import { Command, Empty, Mark, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { bytes, count, several } from "@console/text";

/** What a node says of its cache. The owner of a shard answers for its keys, others keep copies. */
interface CacheDetails {
  listen: string;
  /** No client has connected yet, so there is no primary. */
  idle?: boolean;
  /** The copies are known by the owner alone. */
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
  return own === all ? "answers" : own === 0 ? "keeps copies" : `answers for ${own} of ${several(all, "shard")}`;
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
  const asked = rows.reduce((sum, { cache }) => sum + cache.misses, found);
  return asked === 0
    ? "Nobody has asked it for anything yet."
    : `${Math.round((found / asked) * 100)} % of what it was asked for was there.`;
}

/** Who answers, and how many nodes could go on for them. */
function State({ rows }: { rows: Row[] }) {
  if (rows.every(({ cache }) => cache.idle)) {
    return <Answer title="The cache is not in use.">It starts when a client connects to any node.</Answer>;
  }
  const shards = rows[0]?.cache.shards.length ?? 0;
  const answering = rows.filter((row) => owned(row).length > 0);
  const served = answering.flatMap(owned);
  if (served.length < shards) {
    return (
      <Answer
        state="look"
        title={shards === 1 ? "No node owns the cache now." : `Nobody owns ${shards - served.length} of ${shards} shards now.`}
      >
        Somebody will again as soon as a node leads the cluster.
      </Answer>
    );
  }
  const copies = Math.min(...served.map((shard) => shard.copies));
  const who = answering.length === 1 ? `${answering[0]?.node.id} answers` : `${answering.length} nodes share the keys`;
  return (
    <Answer title={`${who}, with ${several(copies, "copy", "copies")} on other nodes.`}>
      {hits(rows)} Clients may connect to any node.
    </Answer>
  );
}

function Cache() {
  const rows = rowsOf(cluster.value?.nodes ?? []);
  if (!cluster.value) return null;
  if (rows.length === 0) {
    return (
      <Empty title="No node offers a cache">
        The section cache of the configuration says where Redis clients find it.
      </Empty>
    );
  }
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

export const page: PageOf = { name: "cache", title: "Cache", group: "Data", view: Cache };
