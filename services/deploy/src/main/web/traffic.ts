type Responses = { count: number; errors: number; latencySeconds: number };

/** The gateways' totals at one time. */
export type Counts = { at: number; byInstance: Map<string, Responses> };

/** Requests and errors per second, and the mean latency. */
export type Rates = { at: number; requests: number; errors: number; latencySeconds: number };

/** An instance counts only while its totals grow: they restart with its process, and vanish when it stops. */
export function ratesBetween(before: Counts, after: Counts): Rates {
  const added = (field: keyof Responses) =>
    [...after.byInstance].reduce((sum, [id, now]) => sum + Math.max(0, now[field] - (before.byInstance.get(id)?.[field] ?? 0)), 0);
  const seconds = (after.at - before.at) / 1000;
  return {
    at: after.at,
    requests: added("count") / seconds,
    errors: added("errors") / seconds,
    latencySeconds: added("latencySeconds") / Math.max(1, added("count")),
  };
}
