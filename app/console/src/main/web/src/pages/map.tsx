import type { Cluster } from "../types";
import { useRequest } from "../request";
import { type Place, placeOf } from "../geography";
import { Mark, Section } from "../pieces/pieces";
import { type Region, roundTrip } from "../topology";

/** With more regions the lines would overlap; the matrix shows all round trips. */
const LINKED_MAX = 5;

/** In percent of the map, which shows the same part of the earth as land.svg. */
interface Pin extends Region {
  x: number;
  y: number;
}

function pin(region: Region, [latitude, longitude]: Place): Pin {
  return { ...region, x: ((longitude + 530) % 360) / 3.6, y: Math.min(100, Math.max(0, (75 - latitude) / 1.3)) };
}

function Link({ from, to, millis }: { from: Pin; to: Pin; millis: number | undefined }) {
  return (
    <g class={millis === undefined ? "broken" : undefined}>
      <line x1={`${from.x}%`} y1={`${from.y}%`} x2={`${to.x}%`} y2={`${to.y}%`} />
      <text x={`${(from.x + to.x) / 2}%`} y={`${(from.y + to.y) / 2}%`}>
        {millis === undefined ? "no response" : `${Math.round(millis)} ms`}
      </text>
    </g>
  );
}

export function RegionMap({ whole, regions }: { whole: Cluster; regions: readonly Region[] }) {
  const configured = useRequest<Record<string, Place>>("places").value ?? {};
  const pins = regions.flatMap((region) => {
    const place = placeOf(region.name, configured);
    return place ? [pin(region, place)] : [];
  });
  if (pins.length === 0) return null;
  const missing = regions.map((region) => region.name).filter((name) => !placeOf(name, configured));
  const links = pins.length > LINKED_MAX ? [] : pins.flatMap((from, i) => pins.slice(i + 1).map((to) => ({ from, to })));
  return (
    <Section title="Map">
      <div class="map">
        <svg aria-hidden="true">
          {links.map(({ from, to }) => (
            <Link from={from} to={to} millis={roundTrip(whole.roundTrips, from.nodes, to.nodes)} />
          ))}
        </svg>
        {pins.map(({ name, nodes, x, y }) => {
          const up = nodes.filter((node) => node.state === "up").length;
          return (
            <div key={name} class="pin" style={{ left: `${x}%`, top: `${y}%` }}>
              <Mark state={up === nodes.length ? "well" : up === 0 ? "bad" : "look"} />
              <b>{name}</b>
              <small>
                {up} of {nodes.length} up{nodes.some((node) => node.id === whole.group.leader) && ", leads"}
              </small>
            </div>
          );
        })}
      </div>
      {missing.length > 0 && (
        <p class="note">
          Not on the map: {missing.join(", ")}. Set their coordinates in <code>console.places</code>.
        </p>
      )}
    </Section>
  );
}
