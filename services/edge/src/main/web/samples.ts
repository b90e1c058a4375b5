/** A gateway's counters, and the rates between two samples. */

export interface Counted {
  requests: number;
  errors: number;
  /** A cumulative latency histogram, in seconds. */
  times: [seconds: number, count: number][];
}

export interface EndpointState {
  endpoint: string;
  region: string;
  weight: number;
  healthy: boolean;
  drained: boolean;
  ejectedSeconds: number;
  inFlight: number;
}

export interface Status {
  draining: boolean;
  underWay: number;
  routes: (Counted & { route: string })[];
  endpoints: (Counted & { service: string; endpoint: string })[];
  services: { service: string; panicking: boolean; endpoints: EndpointState[] }[];
}

export interface Sample {
  at: number;
  status: Status;
}

/** The traffic of a route or an endpoint in an interval. */
export interface Traffic {
  perSecond: number;
  errorShare: number;
  /** Seconds, or undefined without requests. */
  median?: number;
  nearlyAll?: number;
}

const NOTHING: Counted = { requests: 0, errors: 0, times: [] };

/** An endpoint that was removed and added again appears twice. */
function sum(all: readonly Counted[]): Counted {
  return all.reduce((one, other) => {
    const times = new Map(one.times);
    for (const [seconds, count] of other.times) times.set(seconds, (times.get(seconds) ?? 0) + count);
    return { requests: one.requests + other.requests, errors: one.errors + other.errors, times: [...times] };
  }, NOTHING);
}

/** The whole value if the counter was reset. */
function since(earlier: Counted, later: Counted): Counted {
  if (later.requests < earlier.requests) return later;
  const before = new Map(earlier.times);
  return {
    requests: later.requests - earlier.requests,
    errors: later.errors - earlier.errors,
    times: later.times.map(([seconds, count]) => [seconds, count - (before.get(seconds) ?? 0)]),
  };
}

/** A latency quantile, interpolated linearly within its bucket. */
export function quantile({ times }: Counted, part: number): number | undefined {
  const sorted = times.toSorted(([one], [other]) => one - other);
  const all = sorted.at(-1)?.[1] ?? 0;
  if (all === 0) return undefined;
  let [begin, before] = [0, 0];
  for (const [end, count] of sorted) {
    if (count > before && count >= part * all)
      return begin + ((end - begin) * (part * all - before)) / (count - before);
    [begin, before] = [end, count];
  }
  return begin;
}

export function traffic(earlier: Sample, later: Sample, pick: (status: Status) => readonly Counted[]): Traffic {
  const counted = since(sum(pick(earlier.status)), sum(pick(later.status)));
  const seconds = Math.max(0.001, (later.at - earlier.at) / 1000);
  const [median, nearlyAll] = [quantile(counted, 0.5), quantile(counted, 0.99)];
  return {
    perSecond: counted.requests / seconds,
    errorShare: counted.requests === 0 ? 0 : counted.errors / counted.requests,
    ...(median !== undefined && { median }),
    ...(nearlyAll !== undefined && { nearlyAll }),
  };
}

/** The time that the samples cover. They begin when the page is opened, and one sample gives no rate. */
export function period(samples: readonly Sample[]): string | undefined {
  const seconds = Math.round(((samples.at(-1)?.at ?? 0) - (samples[0]?.at ?? 0)) / 1000);
  return samples.length < 2 ? undefined : `last ${Math.max(1, seconds)} s`;
}
