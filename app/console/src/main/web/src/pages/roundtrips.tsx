import { useState } from "preact/hooks";
import type { Cluster, Node } from "../types";
import { Mark, Section } from "../pieces/pieces";
import { type Region, roundTrip } from "../topology";

/** Up to this many nodes are shown individually. */
const FEW = 6;
const DEPTHS = [10, 80, 120, 160];

/** A row and a column: a region, or one of its nodes. */
interface Place {
  name: string;
  nodes: Node[];
}

/** Longer round trips are darker. */
function depth(millis: number): number {
  const deeper = DEPTHS.findIndex((limit) => millis < limit);
  return deeper < 0 ? DEPTHS.length : deeper;
}

function Cell({ whole, from, to }: { whole: Cluster; from: Place; to: Place }) {
  if (from === to && from.nodes.length === 1) return <td class="dim">·</td>;
  const verdicts = from.nodes.flatMap((one) => to.nodes.flatMap((other) => one.sees?.[other.id] ?? []));
  const lost = verdicts.some((each) => each.liveness === "alive") ? undefined : verdicts[0];
  if (lost) return <td class="gone">{lost.oneWay ? `${lost.liveness}, receives only` : lost.liveness}</td>;
  const time = roundTrip(whole.roundTrips, from.nodes, to.nodes);
  if (time === undefined) return <td class="gone">none</td>;
  return <td class={`d${depth(time)}`}>{time < 10 ? time.toFixed(1) : Math.round(time)}</td>;
}

function Head({ place, scope }: { place: Place; scope: "row" | "col" }) {
  const down = place.nodes.every((node) => node.state !== "up");
  return (
    <th scope={scope}>
      {down && <Mark state="bad" word="down" />}
      {place.name}
    </th>
  );
}

/** Round-trip times between regions or nodes. */
export function RoundTrips({ whole, regions }: { whole: Cluster; regions: readonly Region[] }) {
  const [unfolded, setUnfolded] = useState(whole.nodes.length <= FEW ? regions.map((region) => region.name) : []);
  const places: Place[] = regions.flatMap((region) =>
    unfolded.includes(region.name) ? region.nodes.map((node) => ({ name: node.id, nodes: [node] })) : [region],
  );
  function turn(name: string): void {
    setUnfolded(unfolded.includes(name) ? unfolded.filter((each) => each !== name) : [...unfolded, name]);
  }
  const folds = regions.length > 1 && regions.some((region) => region.nodes.length > 1) && (
    <>
      <span class="dim mid">Node by node:</span>
      <div class="seg" role="group" aria-label="Node by node">
        {regions.map((region) => (
          <label key={region.name}>
            <input type="checkbox" checked={unfolded.includes(region.name)} onChange={() => turn(region.name)} />
            {region.name}
          </label>
        ))}
      </div>
    </>
  );
  return (
    <Section class="w7" title="Round trips" about="ms" end={folds}>
      <div class="scroll" tabIndex={0} role="region" aria-label="Matrix of round trips">
        <table class="mx">
          <tbody>
            <tr>
              <td />
              {places.map((place) => (
                <Head key={place.name} place={place} scope="col" />
              ))}
            </tr>
            {places.map((from) => (
              <tr key={from.name}>
                <Head place={from} scope="row" />
                {places.map((to) => (
                  <Cell key={to.name} whole={whole} from={from} to={to} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="note">
        Each row shows how its node sees the others. {regions.length > 1 && "A region shows the median of its nodes."}
      </p>
    </Section>
  );
}
