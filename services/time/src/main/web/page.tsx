import type { Node, Series, State } from "@console/types";
import { useRequest } from "@console/request";
import { cluster, now } from "@console/live";
import type { PageOf } from "@console/pages";
import { Summary } from "@console/pieces/summary";
import { Command, Empty, Mark, Section, ErrorNotice } from "@console/pieces/pieces";
import { Recorder } from "@console/pieces/recorder";
import { type Column, Table } from "@console/pieces/table";
import { say } from "@console/text";

const REFRESH = 15_000;

type Seconds = number | null;

interface Source {
  server: string;
  mark: string;
  stratum: number;
  offsetSeconds: Seconds;
  delaySeconds: Seconds;
  boundSeconds: Seconds;
  sinceAnswerSeconds: Seconds;
  error: string;
}

interface Peer {
  node: string;
  offsetSeconds: Seconds;
  boundSeconds: Seconds;
  agrees: boolean;
}

/** A node's time status. */
interface TimeDetails {
  state: string;
  reason: string;
  boundSeconds: Seconds;
  outvoted: boolean;
  sources: Source[];
  peers: Peer[];
  served: { listen: string; answered: number; refused: number } | null;
}

interface Row {
  node: Node;
  time: TimeDetails;
}

function rowsOf(nodes: readonly Node[]): Row[] {
  return nodes.flatMap((node) => {
    const time = node.components?.time?.details as TimeDetails | undefined;
    return time?.state ? [{ node, time }] : [];
  });
}

function amount(value: Seconds | undefined): string {
  return typeof value === "number" ? say(value, "s") : "unknown";
}

function signed(value: Seconds): string {
  return typeof value === "number" ? `${value < 0 ? "−" : "+"}${say(Math.abs(value), "s")}` : "unknown";
}

const WORDS: Record<string, { state: State; word: string }> = {
  chosen: { state: "well", word: "selected" },
  agrees: { state: "well", word: "" },
  lies: { state: "bad", word: "falseticker" },
  unusable: { state: "look", word: "unreachable" },
};

function wordsOf(source: Source): { state: State; word: string } {
  const known = WORDS[source.mark] ?? { state: "look", word: source.mark };
  return { state: known.state, word: source.error || known.word };
}

const SOURCES: Column<Source>[] = [
  {
    title: "Server",
    class: "name",
    cell: (source) => (
      <>
        <Mark state={wordsOf(source).state} />
        {source.server}
      </>
    ),
  },
  {
    title: "State",
    class: "name",
    cell: (source) => {
      const { state, word } = wordsOf(source);
      return <span class={state === "bad" ? "is-bad" : state === "look" ? "is-warn" : "dim"}>{word}</span>;
    },
  },
  { title: "Stratum", class: "n wide", cell: (source) => source.stratum || "" },
  { title: "Offset", class: "n mid", cell: (source) => signed(source.offsetSeconds) },
  { title: "Round trip", class: "n mid", cell: (source) => amount(source.delaySeconds) },
  { title: "Error bound", class: "n", cell: (source) => amount(source.boundSeconds) },
];

const NODES: Column<Row>[] = [
  {
    title: "Node",
    class: "name",
    by: ({ node }) => node.id,
    cell: ({ node, time }) => (
      <>
        <Mark state={time.outvoted ? "bad" : "well"} />
        {node.id}
      </>
    ),
  },
  {
    title: "Error bound",
    class: "n",
    by: ({ time }) => time.boundSeconds ?? Number.MAX_VALUE,
    cell: ({ time }) => amount(time.boundSeconds),
  },
  { title: "Status", class: "name", cell: ({ time }) => <span class="dim">{time.reason || time.state}</span> },
  {
    title: "Servers",
    class: "n mid",
    cell: ({ time }) =>
      time.sources.length > 0 &&
      `${time.sources.filter((each) => WORDS[each.mark]?.state === "well").length} of ${time.sources.length} agree`,
  },
];

const PEERS: Column<Peer>[] = [
  { title: "Compared with", class: "name", cell: (peer) => peer.node },
  { title: "Offset", class: "n", cell: (peer) => signed(peer.offsetSeconds) },
  { title: "Uncertainty", class: "n", cell: (peer) => amount(peer.boundSeconds) },
  { title: "", cell: (peer) => !peer.agrees && <span class="is-warn">disagrees with the majority</span> },
];

/** Without servers the nodes compare their clocks. */
function Sources({ time }: { time: TimeDetails }) {
  if (time.sources.length === 0 && time.peers.length > 0) {
    return <Table name="Other nodes" columns={PEERS} rows={time.peers} id={(peer) => peer.node} />;
  }
  return (
    <Table
      name="Servers"
      columns={SOURCES}
      rows={time.sources}
      id={(source) => source.server}
      empty={<p class="dim">No time servers are configured.</p>}
    />
  );
}

/** The history of the serving node's error bound. */
function Bound({ node }: { node: string }) {
  const history = useRequest<{ points: [at: number, offset: number, bound?: number][] }>("time/history", {}, REFRESH);
  const points = history.value?.points ?? [];
  const first = points[0];
  const last = points.at(-1);
  const known = points.some(([, , bound]) => bound !== undefined);
  if (!first || !last || !known) return <ErrorNotice requested={history} />;
  const series: Series = {
    name: "bound",
    title: "Error bound",
    unit: "s",
    points: points.map(([at, , bound]) => [at * 1000, bound ?? null]),
  };
  return (
    <Section title={`The clock of ${node}`}>
      <Recorder
        series={[series]}
        events={cluster.value?.events ?? []}
        from={first[0] * 1000}
        to={last[0] * 1000}
        now={now.value}
      />
    </Section>
  );
}

function Time() {
  const whole = cluster.value;
  if (!whole) return null;
  const rows = rowsOf(whole.nodes);
  const here = rows.find(({ node }) => node.id === whole.seenFrom);
  const outvoted = rows.filter(({ time }) => time.outvoted).map(({ node }) => node.id);
  const noServers = rows.every(({ time }) => time.sources.length === 0);
  const bound = here?.time.boundSeconds;
  return (
    <>
      {outvoted.length > 0 ? (
        <Summary state="bad" title={`The time on ${outvoted.join(" and ")} disagrees with the majority.`}>
          Check the machine's clock and its time servers.
        </Summary>
      ) : typeof bound === "number" ? (
        <Summary title={`The time is accurate to ${amount(bound)}.`}>
          {here?.time.reason && `On ${here.node.id}: ${here.time.reason}.`}
        </Summary>
      ) : (
        <Summary
          state={noServers ? "well" : "look"}
          title={noServers ? "The nodes agree on the time." : "The clock error is unknown."}
        >
          {noServers
            ? "Without time servers the clock error is unknown. Configure them in time.servers."
            : "The time servers are unreachable or disagree."}
        </Summary>
      )}
      <div class="grid">
        <Section title="Nodes">
          <Table
            name="Nodes"
            columns={NODES}
            rows={rows}
            id={({ node }) => node.id}
            opened={noServers ? undefined : whole.seenFrom}
            more={({ time }) => <Sources time={time} />}
            empty={<Empty title="No node reports a time status" />}
          />
          <Command text="meridian time" />
        </Section>
        {here && <Bound node={here.node.id} />}
      </div>
    </>
  );
}

export const page: PageOf = { name: "time", title: "Time", group: "Cluster", view: Time };
