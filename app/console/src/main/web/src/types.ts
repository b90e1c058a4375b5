/** The API's response types. Times are Unix milliseconds; revisions are strings, because they exceed 2^53. */

export type State = "well" | "look" | "bad" | "unused";

export interface Session {
  /** Empty while access control is off. */
  user: string;
  accessControl: boolean;
  root: boolean;
  may: string[];
}

export interface Problem {
  severity: "bad" | "look";
  component: string;
  title: string;
  text: string;
  command?: string;
  commandNote?: string;
  page?: string;
}

export interface ComponentOfNode {
  healthy: boolean;
  state?: "disabled" | "idle" | "ready" | "starting" | "syncing" | "degraded" | "failed";
  summary: string;
  details: unknown;
}

export interface Node {
  id: string;
  region: string;
  zone: string;
  state: "up" | "down" | "unknown";
  role: string;
  since?: number;
  version?: string;
  uptimeMillis?: number;
  applied?: number;
  databaseBytes?: number;
  quotaBytes?: number;
  disk?: { free: number; total: number };
  heap?: { used: number; max: number };
  /** Percent of all processors. */
  cpu?: number;
  certificateDaysLeft?: number;
  data?: string;
  console?: string;
  components?: Record<string, ComponentOfNode>;
  /** Its failure detector's verdict on each other member. */
  sees?: Record<string, { liveness: "alive" | "suspect" | "dead" | "stopped"; oneWay: boolean }>;
  writesPerSecond?: number;
  readsPerSecond?: number;
}

export interface Component {
  name: string;
  title: string;
  state: State;
  figure: string;
  text: string;
  page?: string;
}

export interface ClusterEvent {
  at: number;
  kind: string;
  text: string;
  node?: string;
  severity?: "bad" | "look";
}

export type RoundTrip = [from: string, to: string, millis: number | null];

export interface Cluster {
  cluster: string;
  at: number;
  seenFrom: string;
  version: string;
  answer: { state: State; title: string; text: string };
  problems: Problem[];
  nodes: Node[];
  roundTrips: RoundTrip[];
  group: { leader: string; term: number; voters: string[]; learners: string[]; committed: number; canLose: string };
  components: Component[];
  events: ClusterEvent[];
}

export interface Series {
  name: string;
  title: string;
  unit: string;
  node?: string;
  points: [at: number, value: number | null][];
  usual?: [at: number, low: number, high: number][];
  now?: number | null;
  usualNow?: { low: number; high: number };
}

export interface History {
  step: number;
  series: Series[];
}

/** One page of a list. */
export interface Page {
  next?: string;
}
