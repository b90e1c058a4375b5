import type { Cluster, Node, RoundTrip } from "./types";
import { byName } from "./text";

/** Fault tolerance and round trips, derived from the nodes' regions and votes. */

export interface Region {
  name: string;
  nodes: Node[];
}

export function regionsOf(nodes: readonly Node[]): Region[] {
  const names = [...new Set(nodes.map((node) => node.region))].toSorted(byName);
  return names.map((name) => ({
    name,
    nodes: nodes.filter((node) => node.region === name).toSorted((one, other) => byName(one.id, other.id)),
  }));
}

/** The median of the round trips from some nodes to others, if there is any. */
export function roundTrip(trips: readonly RoundTrip[], from: readonly Node[], to: readonly Node[]): number | undefined {
  const has = (nodes: readonly Node[], id: string): boolean => nodes.some((node) => node.id === id);
  const times = trips
    .filter(([one, other, millis]) => millis !== null && one !== other && has(from, one) && has(to, other))
    .map(([, , millis]) => millis as number)
    .toSorted((one, other) => one - other);
  return times[Math.floor((times.length - 1) / 2)];
}

export type Effect = "goes on" | "pauses" | "stops";

/** The effect on writes if these nodes failed now: a majority of all voters must remain. */
export function without(cluster: Cluster, gone: readonly Node[]): Effect {
  const { voters, leader } = cluster.group;
  const ended = new Set(gone.map((node) => node.id));
  const left = cluster.nodes.filter((node) => node.state === "up" && voters.includes(node.id) && !ended.has(node.id));
  if (left.length <= voters.length / 2) return "stops";
  return ended.has(leader) ? "pauses" : "goes on";
}
