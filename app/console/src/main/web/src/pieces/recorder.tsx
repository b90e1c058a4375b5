import { useState } from "preact/hooks";
import type { ClusterEvent, Series } from "../types";
import { clock, DAY, figure, say, when } from "../text";

const WIDTH = 900;
const HEIGHT = 48;
/** The width of a character in percent, on narrow charts. */
const LETTER = 1.25;

/** The maximum number of event lines. */
const MOMENTS_MAX = 8;

interface Span {
  from: number;
  to: number;
}

interface RecorderProps extends Span {
  series: readonly Series[];
  events: readonly ClusterEvent[];
  now: number;
}

/** Charts on one time axis, with baselines and events. */
export function Recorder({ series, events, from, to, now }: RecorderProps) {
  const [pointed, setPointed] = useState<number>();

  function point(event: PointerEvent): void {
    const traces = (event.currentTarget as Element).querySelector("svg")?.getBoundingClientRect();
    if (!traces) return;
    const share = (event.clientX - traces.left) / traces.width;
    setPointed(share >= 0 && share <= 1 ? from + share * (to - from) : undefined);
  }
  return (
    <>
      <div class="rec" onPointerMove={point} onPointerLeave={() => setPointed(undefined)}>
        <dl>
          {series.map((each) => (
            <Trace key={each.name + each.node} series={each} from={from} to={to} pointed={pointed} />
          ))}
        </dl>
        <Moments events={events} from={from} to={to} pointed={pointed} />
      </div>
      <Axis from={from} to={to} now={now} />
    </>
  );
}

/** The last value that is not after the moment. */
function valueAt(series: Series, at: number | undefined): number | null | undefined {
  return at === undefined ? undefined : series.points.findLast(([time]) => time <= at)?.[1];
}

function usually(series: Series): string {
  if (!series.usualNow) return "";
  // Two digits, because the baseline is approximate.
  const [low, high] = [series.usualNow.low, series.usualNow.high].map((value) => Number(value.toPrecision(2))) as [
    number,
    number,
  ];
  const [least, unit] = figure(low, series.unit);
  const [most, unitOfMost] = figure(high, series.unit);
  if (least === most || low <= 0) return `usually up to ${say(high, series.unit)}`;
  return `usually ${least}${unit === unitOfMost ? "" : ` ${unit}`} to ${most} ${unitOfMost}`;
}

export function Trace({ series, from, to, pointed }: Span & { series: Series; pointed?: number | undefined }) {
  const last = series.now ?? series.points.findLast(([, value]) => value !== null)?.[1];
  const there = valueAt(series, pointed);
  const shown = there === undefined ? last : there;
  const [value, unit] = typeof shown === "number" ? figure(shown, series.unit) : ["none", ""];
  const usual = series.usualNow;
  const unusual = typeof last === "number" && usual !== undefined && (last > usual.high || last < usual.low);
  const tone = there !== undefined ? "on" : unusual ? "is-warn" : undefined;
  const title = series.node ? `${series.title}, ${series.node}` : series.title;
  return (
    <div class="trace">
      <dt>
        {title}
        <small>{usually(series)}</small>
      </dt>
      <dd class={tone}>
        {value}
        <small> {unit}</small>
      </dd>
      <dd>
        <Line series={series} from={from} to={to} title={`${title}: ${value} ${unit} now, ${usually(series)}`} />
      </dd>
    </div>
  );
}

function Line({ series, from, to, title }: Span & { series: Series; title: string }) {
  const usual = series.usual ?? [];
  const top = Math.max(
    ...series.points.map(([, value]) => value ?? 0),
    ...usual.map(([, , high]) => high),
    Number.MIN_VALUE,
  );
  const place = (at: number, value: number): string => {
    const x = ((at - from) / (to - from)) * WIDTH;
    const y = HEIGHT - 3 - (value / top) * (HEIGHT - 8);
    return `${Math.max(0, Math.min(WIDTH, x)).toFixed(1)} ${y.toFixed(1)}`;
  };
  let pen = "M";
  let line = "";
  for (const [at, value] of series.points) {
    if (value === null) {
      pen = "M"; // Missing samples leave a gap.
    } else {
      line += pen + place(at, value);
      pen = "L";
    }
  }
  const band = [
    ...usual.map(([at, , high]) => place(at, high)),
    ...usual.toReversed().map(([at, low]) => place(at, low)),
  ].join("L");
  return (
    <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={title}>
      {band && <path class="usual" d={`M${band}Z`} />}
      {line && <path d={line} />}
    </svg>
  );
}

interface Moment {
  x: number;
  text: string;
  said: boolean;
}

/** Labels that do not overlap, preferring the most severe and the latest. */
function momentsOf(events: readonly ClusterEvent[], percent: (at: number) => number): Moment[] {
  const taken: [begin: number, end: number][] = [];
  const weight = (event: ClusterEvent): number => (event.severity === "bad" ? 2 : event.severity === "look" ? 1 : 0);
  return events
    .toSorted((one, other) => weight(other) - weight(one) || other.at - one.at)
    .slice(0, MOMENTS_MAX)
    .map((event) => {
      const x = percent(event.at);
      const text = `${clock(event.at).slice(0, 5)} ${event.text}`;
      const width = text.length * LETTER;
      const begin = { start: x, middle: x - width / 2, end: x - width }[anchor(x)];
      const said = taken.every(([from, to]) => begin + width < from || begin > to);
      if (said) taken.push([begin, begin + width]);
      return { x, text, said };
    });
}

function Moments({ events, from, to, pointed }: Span & { events: readonly ClusterEvent[]; pointed: number | undefined }) {
  const percent = (at: number): number => ((at - from) / (to - from)) * 100;
  const moments = momentsOf(
    events.filter((event) => event.at >= from && event.at <= to),
    percent,
  );
  return (
    <svg class="moments" aria-hidden="true">
      {moments.map(({ x, text, said }, index) => (
        <g key={index}>
          <line x1={`${x}%`} x2={`${x}%`} y1="20" y2="100%" />
          {said && pointed === undefined && (
            <text class={index > 0 ? "mid" : undefined} x={`${x}%`} y="14" text-anchor={anchor(x)}>
              {text}
            </text>
          )}
        </g>
      ))}
      {pointed !== undefined && (
        <>
          <line x1={`${percent(pointed)}%`} x2={`${percent(pointed)}%`} y1="20" y2="100%" />
          <text x={`${percent(pointed)}%`} y="14" text-anchor={anchor(percent(pointed))}>
            {clock(pointed)}
          </text>
        </>
      )}
    </svg>
  );
}

function anchor(x: number): "start" | "middle" | "end" {
  return x > 80 ? "end" : x < 20 ? "start" : "middle";
}

function Axis({ from, to, now }: Span & { now: number }) {
  const [first, second, third, last] = [0, 1, 2, 3].map((part) => {
    const at = from + ((to - from) * part) / 3;
    return to - from > DAY ? when(at, now) : clock(at).slice(0, 5);
  });
  return (
    <p class="axis">
      <span>{first}</span>
      <span class="mid">{second}</span>
      <span class="mid">{third}</span>
      <span>{last}</span>
    </p>
  );
}

/** A sparkline of one hour. */
export function Spark({ values }: { values: readonly number[] }) {
  const top = Math.max(...values, Number.MIN_VALUE);
  const step = 58 / Math.max(1, values.length - 1);
  const line = values.map((value, index) => `${(index * step).toFixed(1)} ${(15 - (value / top) * 13).toFixed(1)}`);
  return (
    <svg class="spark" viewBox="0 0 58 16" preserveAspectRatio="none" aria-hidden="true">
      {values.length > 1 && <path d={`M${line.join("L")}`} />}
    </svg>
  );
}
