import type { ClusterEvent } from "../types";
import { link } from "../place";
import { clock, DAY, when } from "../text";

const QUARTER = DAY / 96;
const SHAPES = { bad: "M0-7L7 0 0 7-7 0z", look: "M0-6L6 5H-6z", none: "M0-4a4 4 0 1 0 .1 0z" };
const TONES = { bad: "bad", look: "warn mid", none: "mid" };

function worse(one: ClusterEvent, other: ClusterEvent): ClusterEvent {
  const weight = { bad: 2, look: 1, none: 0 };
  return weight[one.severity ?? "none"] >= weight[other.severity ?? "none"] ? one : other;
}

/** Events that are close in time share one mark. */
function heaps(events: readonly ClusterEvent[]): { worst: ClusterEvent; all: ClusterEvent[] }[] {
  const heaps: { worst: ClusterEvent; all: ClusterEvent[] }[] = [];
  for (const event of events.toSorted((one, other) => one.at - other.at)) {
    const last = heaps.at(-1);
    if (last && event.at - (last.all[0]?.at ?? 0) < QUARTER) {
      last.all.push(event);
      last.worst = worse(last.worst, event);
    } else {
      heaps.push({ worst: event, all: [event] });
    }
  }
  return heaps;
}

/** The timeline of the last 24 hours, at the top of every page. */
export function Day({ now, events }: { now: number; events: readonly ClusterEvent[] }) {
  const from = now - DAY;
  const first = Math.ceil(from / QUARTER) * QUARTER;
  const quarters = Array.from({ length: 96 }, (_, index) => first + index * QUARTER);
  const place = (at: number): number => ((at - from) / DAY) * 960;
  const ticks = quarters.map((at) => {
    const hours = (at % DAY) / (4 * QUARTER);
    return `M${place(at).toFixed(1)} 0v${Number.isInteger(hours / 6) ? 10 : Number.isInteger(hours) ? 6 : 3}`;
  });
  const named = quarters.filter((at) => (at % DAY) % (24 * QUARTER) === 0);
  return (
    <svg class="day" role="group" aria-label="The last 24 hours">
      <svg viewBox="0 0 960 10" height="10" preserveAspectRatio="none">
        <path d={ticks.join("")} />
      </svg>
      {named.map((at) => (
        <text key={at} x={`${place(at) / 9.6}%`} y="25" text-anchor="middle">
          {clock(at).slice(0, 5)}
        </text>
      ))}
      {heaps(events.filter((event) => event.at >= from && event.at <= now)).map(({ worst, all }) => {
        const kind = worst.severity ?? "none";
        const said = all.map((event) => `${when(event.at, now)} ${event.text}`).join("\n");
        return (
          <a key={worst.at} href={link("", { at: worst.at })} class={TONES[kind]} aria-label={said}>
            <title>{said}</title>
            <svg x={`${place(worst.at) / 9.6}%`} y="1" overflow="visible">
              <path d={SHAPES[kind]} />
            </svg>
          </a>
        );
      })}
    </svg>
  );
}
