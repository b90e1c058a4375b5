import type { SpacesShard as Shard } from "@console/api";
import { Meter } from "../pieces/chart";
import { Command, Mark, Section } from "../pieces/pieces";
import { type Column, Table } from "../pieces/table";
import { bytes, count, several } from "../text";

const voters = (shard: Shard) => shard.group.replicas.filter((each) => each.voter);

function Replicas({ shard }: { shard: Shard }) {
  return (
    <>
      {voters(shard).map(({ node, ready }) => (
        <span key={node} class={!ready ? "is-bad" : node === shard.group.leader ? undefined : "dim"}>
          {node === shard.group.leader ? <b>{node}</b> : node}{" "}
        </span>
      ))}
    </>
  );
}

export function Shards({ name, shards }: { name: string; shards: Shard[] }) {
  const largest = Math.max(1, ...shards.map((shard) => shard.bytes));
  const busiest = Math.max(1, ...shards.map((shard) => shard.requestsPerSecond));
  const columns: Column<Shard>[] = [
    {
      title: "Keys",
      class: "name",
      cell: (shard) => (
        <>
          <Mark state={!shard.group.leader ? "bad" : voters(shard).every((each) => each.ready) ? "well" : "look"} />
          {shard.range}
        </>
      ),
    },
    { title: "Shard", class: "n wide", cell: (shard) => shard.number },
    {
      title: "Size",
      by: (shard) => shard.bytes,
      cell: (shard) => shard.bytes >= 0 && <Meter share={shard.bytes / largest} text={bytes(shard.bytes)} />,
    },
    {
      title: "Requests/s",
      class: "mid",
      by: (shard) => shard.requestsPerSecond,
      cell: (shard) => <Meter share={shard.requestsPerSecond / busiest} text={count(shard.requestsPerSecond)} />,
    },
    { title: "Home", class: "wide", cell: (shard) => shard.group.home },
    { title: "Replicas", cell: (shard) => <Replicas shard={shard} /> },
    { title: "State", class: "mid", cell: (shard) => shard.activity || <span class="dim">ready</span> },
  ];
  return (
    <Section title={`Space ${name}`} about={`${several(shards.length, "shard")}; leaders in bold`}>
      <Table name={`Shards of ${name}`} columns={columns} rows={shards} id={(shard) => String(shard.number)} />
      <Command text={`meridian space show ${name}`} />
    </Section>
  );
}
