import type { Cluster, Node } from "../types";
import { useRequest } from "../request";
import { cluster, now } from "../live";
import { Summary } from "../pieces/summary";
import { Command, Facts, Mark, Section } from "../pieces/pieces";
import { type Column, Table } from "../pieces/table";
import { place } from "../place";
import { bytes, count, duration, exactly, several, when } from "../text";
import { type Effect, type Region, regionsOf, without } from "../topology";
import { RegionImpact } from "./impact";
import { Residencies } from "./residency";
import { RegionMap } from "./map";
import { RoundTrips } from "./roundtrips";
import { Shards } from "./shards";
import { PaxosSpace, type Space, Spaces } from "./spaces";

const REFRESH = 3000;

export function Regions() {
  const whole = cluster.value;
  const spaces = useRequest<{ spaces: Space[] }>("v1/regions", {}, REFRESH).value?.spaces ?? [];
  if (!whole) return null;
  const regions = regionsOf(whole.nodes);
  // In a single region, show the effect of each node's loss.
  const units = regions.length > 1 ? regions : whole.nodes.map((node) => ({ name: node.id, nodes: [node] }));
  const what = regions.length > 1 ? "region" : "node";
  return (
    <>
      <Loss whole={whole} spaces={spaces} units={units} what={what} />
      <div class="grid">
        <RegionMap whole={whole} regions={regions} />
        {regions.length > 1 && <RegionImpact />}
        {regions.length > 1 && <Residencies />}
        {spaces.length > 1 && <Spaces spaces={spaces} />}
        {spaces.map((space) => space.group.paxos && <PaxosSpace key={space.name} space={space} />)}
        {spaces.map((space) => space.shards.length > 0 && <Shards key={space.name} name={space.name} shards={space.shards} />)}
        <RoundTrips whole={whole} regions={regions} />
        <FailureEffects whole={whole} units={units} what={what} />
        <Nodes whole={whole} />
      </div>
    </>
  );
}

interface LossProps {
  whole: Cluster;
  units: readonly Region[];
  what: string;
}

function Loss({ whole, units, what, spaces }: LossProps & { spaces: Space[] }) {
  if (spaces.length > 1) return <SurvivalGoals spaces={spaces} />;
  if (without(whole, []) === "stops") {
    return (
      <Summary state="bad" title="Writes are unavailable.">
        {whole.group.canLose}
      </Summary>
    );
  }
  const fatal = units.filter((unit) => unit.nodes.some(isUp) && without(whole, unit.nodes) === "stops");
  const names = fatal.map((unit) => unit.name);
  const title =
    fatal.length === 0
      ? `The default space tolerates the loss of any one ${what}.`
      : fatal.length > 2
        ? `Losing any of ${fatal.length} ${what}s now would stop writes.`
        : `Losing ${names.join(" or ")} now would stop writes.`;
  return (
    <Summary state={fatal.length === 0 ? "well" : "look"} title={title}>
      {whole.group.canLose}
    </Summary>
  );
}

function SurvivalGoals({ spaces }: { spaces: Space[] }) {
  const names = (some: Space[]): string => some.map((space) => space.name).join(", ");
  const stopped = spaces.filter((space) => space.group.spareVoters < 0);
  const weak = spaces.filter((space) => !space.keepsPromise);
  if (stopped.length > 0) {
    return (
      <Summary state="bad" title={`Writes to ${names(stopped)} are unavailable from this node.`}>
        Writes need more than half of a space's voters.
      </Summary>
    );
  }
  return (
    <Summary
      state={weak.length > 0 ? "look" : "well"}
      title={weak.length > 0 ? `Another loss could stop ${names(weak)}.` : "Every space meets its survival goal."}
    >
      Only voters that respond and have caught up are counted.
    </Summary>
  );
}

function isUp(node: Node): boolean {
  return node.state === "up";
}

const EFFECTS: Record<Effect, { text: string; tone?: string }> = {
  "goes on": { text: "writes continue", tone: "dim" },
  pauses: { text: "writes pause for an election" },
  stops: { text: "writes stop", tone: "is-bad" },
};

function FailureEffects({ whole, units, what }: LossProps) {
  const columns: Column<Region>[] = [
    { title: what === "region" ? "Region" : "Node", class: "name", cell: (unit) => unit.name },
    {
      title: "Votes",
      class: "n",
      cell: (unit) => unit.nodes.filter((node) => whole.group.voters.includes(node.id)).length,
    },
    {
      title: "Effect",
      cell: (unit) => {
        const fate = without(whole, unit.nodes);
        return (
          <span class={EFFECTS[fate].tone}>
            {fate === "stops" && <Mark state="bad" />}
            {EFFECTS[fate].text}
          </span>
        );
      },
    },
  ];
  return (
    <Section class="w5" title={`If a ${what} fails now`}>
      <Table name="Effect of a failure" columns={columns} rows={units} id={(unit) => unit.name} />
      <p class="note">{several(whole.group.voters.length, "node")} vote in the default space. Writes need more than half of them.</p>
    </Section>
  );
}

/** A percentage, highlighted above its limit. */
function Share({ of, part, limit }: { of: number; part: number; limit: number }) {
  const share = part / of;
  return <span class={share > limit ? "is-warn" : undefined}>{Math.round(share * 100)} %</span>;
}

const NODES: Column<Node>[] = [
  {
    title: "Node",
    class: "name",
    by: (node) => node.id,
    cell: (node) => (
      <>
        <Mark state={node.state === "up" ? "well" : node.state === "down" ? "bad" : "look"} word={node.state} />
        {node.id}
      </>
    ),
  },
  { title: "Region", class: "mid", by: (node) => node.region, cell: (node) => node.region },
  {
    title: "Role",
    by: (node) => (isUp(node) ? node.role : ""),
    cell: (node) => {
      if (isUp(node)) return <span class={node.role === "leader" ? undefined : "dim"}>{node.role}</span>;
      const since = node.since ? ` since ${when(node.since, now.value)}` : "";
      if (node.state === "down") return <span class="is-bad">down{since}</span>;
      return <span class="is-warn">unreachable{since}</span>;
    },
  },
  {
    title: "Keys",
    class: "n mid",
    by: (node) => node.databaseBytes ?? 0,
    cell: (node) => isUp(node) && node.databaseBytes !== undefined && bytes(node.databaseBytes),
  },
  {
    title: "Disk free",
    class: "n",
    by: (node) => node.disk?.free ?? 0,
    cell: (node) => isUp(node) && node.disk && bytes(node.disk.free),
  },
  {
    title: "Heap",
    class: "n wide",
    by: (node) => (node.heap ? node.heap.used / node.heap.max : 0),
    cell: (node) => isUp(node) && node.heap && <Share part={node.heap.used} of={node.heap.max} limit={0.95} />,
  },
  {
    title: "CPU",
    class: "n wide",
    by: (node) => node.cpu ?? 0,
    cell: (node) => isUp(node) && node.cpu !== undefined && <Share part={node.cpu} of={100} limit={0.9} />,
  },
  {
    title: "Up",
    class: "n mid",
    by: (node) => node.uptimeMillis ?? 0,
    cell: (node) => isUp(node) && node.uptimeMillis !== undefined && duration(node.uptimeMillis),
  },
];

function Details({ node, whole }: { node: Node; whole: Cluster }) {
  const components = Object.entries(node.components ?? {});
  return (
    <div class="cols">
      <Facts
        facts={[
          ["Zone", node.zone],
          ["Version", node.version],
          ["Data", node.data && <code>{node.data}</code>],
          [
            "Keys",
            node.databaseBytes !== undefined &&
              node.quotaBytes !== undefined &&
              `${bytes(node.databaseBytes)} of ${bytes(node.quotaBytes)}`,
          ],
          [
            "Log applied",
            node.applied !== undefined &&
              `${count(node.applied)} of ${count(Math.max(node.applied, whole.group.committed))}`,
          ],
          ["Certificate", node.certificateDaysLeft !== undefined && `${node.certificateDaysLeft} days left`],
          ["Since", node.since && exactly(node.since)],
        ]}
      />
      <Facts facts={components.map(([name, component]) => [name, component.summary] as const)} />
      <div>
        {node.console && isUp(node) && (
          <p>
            <a href={node.console}>Open this node's console</a>
          </p>
        )}
        {!isUp(node) && (
          <>
            <p class="dim">If it is lost permanently, remove it from the cluster:</p>
            <Command text={`meridian member remove ${node.id}`} />
          </>
        )}
      </div>
    </div>
  );
}

function Nodes({ whole }: { whole: Cluster }) {
  const requested = place.value.query.get("node") ?? undefined;
  return (
    <Section title="Nodes" about={`${whole.nodes.filter(isUp).length} of ${whole.nodes.length} up`}>
      <Table
        key={requested}
        name="Nodes"
        columns={NODES}
        rows={regionsOf(whole.nodes).flatMap((region) => region.nodes)}
        id={(node) => node.id}
        opened={requested}
        more={(node) => <Details node={node} whole={whole} />}
      />
      <Command text="meridian status" />
    </Section>
  );
}
