export interface StoredObject {
  url: string;
  bytes: number;
  hits: number;
}

export interface NodeCache {
  node: string;
  region: string;
  state: "current" | "catching-up" | "none" | "unreachable";
  counters: { lookups: number; hits: number; savedBytes: number };
  memoryBytes: number;
  diskBytes: number;
  objects: StoredObject[];
}

export interface RegionCache {
  region: string;
  /** Nodes whose cache is not in use, with the reason. */
  problems: string[];
  lookups: number;
  hits: number;
  savedBytes: number;
  memoryBytes: number;
  diskBytes: number;
}

const PROBLEMS = { "catching-up": "is catching up with purges", unreachable: "does not respond" } as const;

export function byRegion(nodes: readonly NodeCache[]): RegionCache[] {
  return [...new Set(nodes.map(({ region }) => region))].map((region) => {
    const own = nodes.filter((node) => node.region === region);
    const sum = (of: (node: NodeCache) => number): number => own.reduce((total, node) => total + of(node), 0);
    return {
      region,
      problems: own.flatMap(({ node, state }) =>
        state === "current" || state === "none" ? [] : [`${node} ${PROBLEMS[state]}`],
      ),
      lookups: sum(({ counters }) => counters.lookups),
      hits: sum(({ counters }) => counters.hits),
      savedBytes: sum(({ counters }) => counters.savedBytes),
      memoryBytes: sum(({ memoryBytes }) => memoryBytes),
      diskBytes: sum(({ diskBytes }) => diskBytes),
    };
  });
}

/** The hits of each URL over all nodes and variants, most first. */
export function topObjects(nodes: readonly NodeCache[], limit: number): StoredObject[] {
  const byUrl = new Map<string, StoredObject>();
  for (const { url, bytes, hits } of nodes.flatMap(({ objects }) => objects)) {
    byUrl.set(url, { url, bytes, hits: hits + (byUrl.get(url)?.hits ?? 0) });
  }
  return [...byUrl.values()].toSorted((one, other) => other.hits - one.hits).slice(0, limit);
}
