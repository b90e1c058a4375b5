/** Formats numbers, times and commands. Times are UTC, as in the nodes' logs. */

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** The unit of a value. */
export type Figure = [value: string, unit: string];

export function count(value: number): string {
  return WHOLE.format(value);
}

/** `1 node`, `2 nodes`. */
export function several(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** Three significant digits: 0.42, 4.25, 42.5, 425, 4,250. */
function precise(value: number): string {
  const size = Math.abs(value);
  return size >= 100 ? count(value) : String(Number(value.toPrecision(size < 1 ? 2 : 3)));
}

function scaled(value: number, units: string[], step: number): Figure {
  let unit = 0;
  while (Math.abs(value) >= step * 0.9995 && unit < units.length - 1) {
    value /= step;
    unit++;
  }
  return [precise(value), units[unit] ?? ""];
}

function time(millis: number): Figure {
  const size = Math.abs(millis);
  if (size === 0) return ["0", "ms"];
  if (size < 0.001) return [precise(millis * 1e6), "ns"];
  if (size < 0.1) return [precise(millis * 1e3), "µs"];
  if (size < SECOND) return [precise(millis), "ms"];
  if (size < 2 * MINUTE) return [precise(millis / SECOND), "s"];
  if (size < 2 * HOUR) return [count(millis / MINUTE), "min"];
  return size < 2 * DAY ? [count(millis / HOUR), "h"] : [count(millis / DAY), "d"];
}

/** Scales a value to a readable unit. */
export function figure(value: number, unit: string): Figure {
  switch (unit) {
    case "B":
      return scaled(value, ["B", "KiB", "MiB", "GiB", "TiB"], 1024);
    case "B/s":
      return scaled(value, ["B/s", "KiB/s", "MiB/s", "GiB/s"], 1024);
    case "ms":
      return time(value);
    case "s":
      return time(value * SECOND);
    default:
      return Math.abs(value) < 10_000 ? [precise(value), unit] : scaled(value / 1000, [`k${unit}`, `M${unit}`], 1000);
  }
}

export function say(value: number, unit: string): string {
  return figure(value, unit).join(" ").trimEnd();
}

export const bytes = (value: number): string => say(value, "B");
export const duration = (millis: number): string => say(millis, "ms");

function two(value: number): string {
  return String(value).padStart(2, "0");
}

/** `03:14:22` */
export function clock(at: number): string {
  return new Date(at).toISOString().slice(11, 19);
}

/** `Sat 03:14:22` */
export function weekClock(at: number): string {
  return `${DAYS[new Date(at).getUTCDay()]} ${clock(at)}`;
}

/** A short time relative to now: `02:37`, `Fri 16:02`, `12 Dec`, `3 Nov 2025`. */
export function when(at: number, now: number): string {
  const then = new Date(at);
  const today = new Date(now);
  const hours = `${two(then.getUTCHours())}:${two(then.getUTCMinutes())}`;
  if (then.getUTCDate() === today.getUTCDate() && Math.abs(now - at) < DAY) return hours;
  if (Math.abs(now - at) < 6 * DAY) return `${DAYS[then.getUTCDay()]} ${hours}`;
  const day = `${then.getUTCDate()} ${MONTHS[then.getUTCMonth()]}`;
  return then.getUTCFullYear() === today.getUTCFullYear() ? day : `${day} ${then.getUTCFullYear()}`;
}

/** The full timestamp, for tooltips. */
export function exactly(at: number): string {
  return `${new Date(at).toISOString().replace("T", " ").replace("Z", "")} UTC`;
}

/** A revision is Unix milliseconds followed by a 16-bit counter. */
export function timeOf(revision: string): number {
  return Number(BigInt(revision) >> 16n);
}

/** Quotes a word for a shell. */
export function shell(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Sorts `n2` before `n10`. */
export const byName = new Intl.Collator("en", { numeric: true }).compare;
