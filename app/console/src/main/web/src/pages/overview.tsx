import { useState } from "preact/hooks";
import type { Cluster, Component, History, Node } from "../types";
import { useRequest } from "../request";
import { cluster, now } from "../live";
import { Summary } from "../pieces/summary";
import { Choice, Empty, Mark, Section, ErrorNotice } from "../pieces/pieces";
import { Recorder } from "../pieces/recorder";
import { link, place } from "../place";
import { DAY, duration, say, when } from "../text";
import { type Region, regionsOf, roundTrip } from "../topology";

const HOUR = DAY / 24;
const SPANS = { "1 h": HOUR, "3 h": 3 * HOUR, "24 h": DAY, "7 d": 7 * DAY };
type Span = keyof typeof SPANS;
const TITLES: Record<Span, string> = {
  "1 h": "Last hour",
  "3 h": "Last 3 hours",
  "24 h": "Last 24 hours",
  "7 d": "Last 7 days",
};
const REFRESH = 15_000;
const FEW = 5;

export function Overview() {
  const whole = cluster.value;
  if (!whole) return null;
  return (
    <>
      <Summary state={whole.answer.state} title={whole.answer.title}>
        {whole.answer.text}
      </Summary>
      <div class="grid">
        <Nodes whole={whole} />
        <Lately whole={whole} />
        <Components components={whole.components} />
      </div>
    </>
  );
}

/** A node's state, with text only if it is unhealthy. */
function NodeState({ node }: { node: Node }) {
  if (node.state === "up")
    return <span>{node.role === "leader" ? "leader" : node.role === "learner" ? "learner" : ""}</span>;
  const since = node.since ? ` since ${when(node.since, now.value)}` : "";
  return node.state === "down" ? (
    <span class="is-bad">down{since}</span>
  ) : (
    <span class="is-warn">unreachable{since}</span>
  );
}

function NodeLine({ node }: { node: Node }) {
  const state = node.state === "up" ? "well" : node.state === "down" ? "bad" : "look";
  return (
    <li>
      <Mark state={state} />
      <a href={link("regions", { node: node.id })}>{node.id}</a> <NodeState node={node} />
      {node.writesPerSecond !== undefined && node.state === "up" && (
        <span class="n wide">{say(node.writesPerSecond, "/s")}</span>
      )}
    </li>
  );
}

/** A small single-region cluster is drawn node by node. */
function stationsOf(nodes: readonly Node[]): Region[] {
  const regions = regionsOf(nodes);
  const all = regions[0]?.nodes ?? [];
  return regions.length > 1 || all.length > FEW ? regions : all.map((node) => ({ name: "", nodes: [node] }));
}

function Nodes({ whole }: { whole: Cluster }) {
  const stations = stationsOf(whole.nodes);
  const up = whole.nodes.filter((node) => node.state === "up").length;
  return (
    <Section
      title="Nodes"
      about={`${up} of ${whole.nodes.length} up`}
      end={<a href={link("regions")}>Round trips and fault tolerance</a>}
    >
      <ol class="line across">
        {stations.map((station, index) => {
          const next = stations[index + 1];
          const time = next && roundTrip(whole.roundTrips, station.nodes, next.nodes);
          return (
            <li key={station.name || station.nodes[0]?.id}>
              {station.name && <h3>{station.name}</h3>}
              {time !== undefined && <span class="rtt">{duration(time)}</span>}
              <ul class="nodes">
                {station.nodes.map((node) => (
                  <NodeLine key={node.id} node={node} />
                ))}
              </ul>
            </li>
          );
        })}
      </ol>
    </Section>
  );
}

/** When opened from the timeline, shows the range that contains that event. */
function spanOf(moment: number, at: number): Span {
  const fitting = (Object.keys(SPANS) as Span[]).find((span) => at - moment < SPANS[span] * 0.95);
  return moment === 0 ? "3 h" : (fitting ?? "7 d");
}

function Lately({ whole }: { whole: Cluster }) {
  const requested = Number(place.value.query.get("at") ?? 0);
  const [chosen, setChosen] = useState<Span>();
  const span = chosen ?? spanOf(requested, whole.at);
  // Rounded, so that the request does not change every second.
  const to = Math.ceil(now.value / REFRESH) * REFRESH;
  const from = to - SPANS[span];
  const history = useRequest<History>("history", { from, to, points: 300 });
  return (
    <Section
      class="w8"
      title={TITLES[span]}
      about={history.value?.series.some((series) => series.usualNow) && "shaded: usual at this hour"}
      end={
        <Choice
          name="Time range"
          options={(Object.keys(SPANS) as Span[]).map((each) => [each, each] as const)}
          chosen={span}
          choose={setChosen}
        />
      }
    >
      <ErrorNotice requested={history} />
      {history.slow && !history.value && <p class="dim">Loading…</p>}
      {history.value?.series.length === 0 && <Empty title="No samples yet" />}
      {history.value && history.value.series.length > 0 && (
        <Recorder series={history.value.series} events={whole.events} from={from} to={to} now={now.value} />
      )}
    </Section>
  );
}

function Components({ components }: { components: readonly Component[] }) {
  return (
    <Section class="w4" title="Components">
      <div class="scroll">
        <table>
          <caption class="vh">Component health</caption>
          <tbody>
            {components.map((each) => (
              <tr key={each.name}>
                <th scope="row">
                  <Mark state={each.state} />
                  {each.page === undefined ? each.title : <a href={`#/${each.page}`}>{each.title}</a>}
                </th>
                <td class="n">{each.figure}</td>
                <td class="wrap dim">{each.text || (each.state === "unused" ? "not in use yet" : "")}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Section>
  );
}
