import type { SpacesReplica as Replica, SpacesSpaceStatus } from "@console/api";
import { Command, Mark, Section } from "../pieces/pieces";
import { type Column, Table } from "../pieces/table";
import { count } from "../text";

export type Space = SpacesSpaceStatus;

function leader(space: Space): string {
  if (!space.group.leader) return space.group.paxos ? "leaderless" : "none";
  return space.shards.length > 1 ? "one for each shard" : `${space.group.leader} in ${space.group.replicas.find((each) => each.node === space.group.leader)?.region}`;
}

const COLUMNS: Column<Space>[] = [
  {
    title: "Space",
    class: "name",
    cell: (space) => (
      <>
        <Mark state={space.keepsPromise ? "well" : space.group.spareVoters < 0 ? "bad" : "look"} />
        {space.name}
      </>
    ),
  },
  { title: "Home", class: "mid", cell: (space) => space.group.home },
  { title: "Survival goal", class: "wide", cell: (space) => <span class="dim">{space.survive}</span> },
  { title: "Read leases", class: "wide", cell: (space) => <span class="dim">{space.readLeases ? "on" : ""}</span> },
  { title: "Leader", cell: leader },
  { title: "Voters", class: "mid", cell: (space) => space.voters + (space.move && `; ${space.move}`) },
  {
    title: "Tolerates loss of",
    cell: (space) => <span class={space.keepsPromise ? undefined : "is-warn"}>{space.tolerates}</span>,
  },
];

const PROPOSERS: Column<Replica>[] = [
  {
    title: "Node",
    class: "name",
    cell: (each) => (
      <>
        <Mark state={each.ready ? "well" : "bad"} />
        {each.node} {each.region}
      </>
    ),
  },
  { title: "Role", class: "mid", cell: (each) => (each.voter ? "acceptor" : "proposer") },
  { title: "Writes", class: "n", cell: (each) => count(each.proposer.proposals) },
  { title: "Round trips per write", class: "n", cell: (each) => each.proposer.proposals > 0 && (each.proposer.rounds / each.proposer.proposals).toFixed(2) },
  { title: "Conflicts", class: "n mid", cell: (each) => count(each.proposer.conflicts) },
  { title: "Failed", class: "n mid", cell: (each) => count(each.proposer.failures) },
];

export function PaxosSpace({ space }: { space: Space }) {
  return (
    <Section title={`Paxos space ${space.name}`} about={space.group.paxos?.joint ? "an acceptor is being replaced" : `epoch ${space.group.paxos?.epoch}`}>
      <Table name={`Nodes of ${space.name}`} columns={PROPOSERS} rows={space.group.replicas} id={(each) => each.node} />
      <Command text={`meridian space show ${space.name}`} />
    </Section>
  );
}

export function Spaces({ spaces }: { spaces: Space[] }) {
  return (
    <Section title="Spaces">
      <Table name="Spaces" columns={COLUMNS} rows={spaces} id={(space) => space.name} />
      <Command text="meridian space list" />
    </Section>
  );
}
