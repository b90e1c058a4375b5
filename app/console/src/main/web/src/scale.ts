/** Round values that enclose a range, about `count` of them. */
export function ticks(low: number, high: number, count: number): number[] {
  const rough = (high - low || Math.abs(high) || 1) / count;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  const first = Math.floor(low / step);
  const steps = Math.max(1, Math.ceil(high / step) - first);
  return Array.from({ length: steps + 1 }, (_, i) => Number(((first + i) * step).toPrecision(14)));
}

const TIME_STEPS = [1, 5, 15, 60, 300, 900, 3600, 3 * 3600, 6 * 3600, 12 * 3600].map((seconds) => seconds * 1000);
const DAY = 86_400_000;

/** Round times within a range, with their labels in UTC. */
export function timeTicks(low: number, high: number, count: number): [at: number, label: string][] {
  const rough = (high - low) / count;
  const step = TIME_STEPS.find((each) => each >= rough) ?? Math.ceil(rough / DAY) * DAY;
  const first = Math.ceil(low / step);
  return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, i) => {
    const at = (first + i) * step;
    const text = new Date(at).toISOString();
    return [at, at % DAY === 0 ? text.slice(0, 10) : text.slice(11, step < 60_000 ? 19 : 16)];
  });
}
