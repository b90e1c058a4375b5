/** What a gateway has counted since its start, and what two looks at it say of the time between them. */

export interface Counted {
  requests: number;
  errors: number;
  /** How many requests took no longer than so many seconds. */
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

export interface Look {
  at: number;
  status: Status;
}

/** What went through a route or an endpoint in a while. */
export interface Traffic {
  perSecond: number;
  errorShare: number;
  /** Seconds, or undefined if nothing went through. */
  median?: number;
  nearlyAll?: number;
}

const NOTHING: Counted = { requests: 0, errors: 0, times: [] };

/** An endpoint that went and came back is there twice. */
function sum(all: readonly Counted[]): Counted {
  return all.reduce((one, other) => {
    const times = new Map(one.times);
    for (const [seconds, count] of other.times) times.set(seconds, (times.get(seconds) ?? 0) + count);
    return { requests: one.requests + other.requests, errors: one.errors + other.errors, times: [...times] };
  }, NOTHING);
}

/** All of it if the gateway has begun to count anew. */
function since(earlier: Counted, later: Counted): Counted {
  if (later.requests < earlier.requests) return later;
  const before = new Map(earlier.times);
  return {
    requests: later.requests - earlier.requests,
    errors: later.errors - earlier.errors,
    times: later.times.map(([seconds, count]) => [seconds, count - (before.get(seconds) ?? 0)]),
  };
}

/** The time that this part of the requests did not exceed, taking those between two bounds to be spread evenly. */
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

export function traffic(earlier: Look, later: Look, pick: (status: Status) => readonly Counted[]): Traffic {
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
