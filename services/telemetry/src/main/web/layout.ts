import type { TelemetryCalls, TelemetryParty } from "@console/api";

export const idOf = ({ kind, name, region }: TelemetryParty) => JSON.stringify([kind, name, region]);
export const crossesRegions = ({ from, to }: TelemetryCalls) => from.region !== "" && to.region !== "" && from.region !== to.region;

export function totalOf(calls: TelemetryCalls[]) {
  const sum = (value: (each: TelemetryCalls) => number) => calls.reduce((total, each) => total + value(each), 0);
  const count = sum((each) => each.count);
  return { count, errors: sum((each) => each.errors), meanMillis: sum((each) => each.meanMillis * each.count) / count || 0 };
}

/** Orders vertices so that each follows its callers, except for the calls that close a cycle. */
export function callersFirst(edges: (readonly [from: string, to: string])[]): string[] {
  const called = new Set(edges.filter(([from, to]) => from !== to).map(([, to]) => to));
  const seen = new Set<string>();
  const order: string[] = [];
  function visit(id: string): void {
    if (seen.has(id)) return;
    seen.add(id);
    // Sorting keeps the layout stable when the numbers of calls change.
    edges.filter(([from]) => from === id).map(([, to]) => to).sort().reverse().forEach(visit);
    order.unshift(id);
  }
  const callers = edges.map(([from]) => from).sort();
  [...callers.filter((id) => !called.has(id)).reverse(), ...callers].forEach(visit);
  return order;
}
