import { computed, signal } from "@preact/signals";
import type { Cluster } from "./types";
import { fetchApi, get, type RequestError } from "./node";

/** Nodes send an event at least every 15 seconds. */
const SILENCE = 20_000;
const RETRY_FIRST = 1000;
const RETRY_LAST = 15_000;

type Handlers = Record<string, (data: unknown) => void>;

/** Reads server-sent events until the stream ends. `EventSource` would not do, since it cannot send the session's key. */
async function readEvents(path: string, signal: AbortSignal, opened: () => void, handle: (name: string, data: unknown) => void): Promise<void> {
  const response = await fetchApi(path, { signal, cache: "no-store" });
  if (!response.ok || !response.body) return;
  opened();
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let unfinished = "";
  for (let read = await reader.read(); !read.done && !signal.aborted; read = await reader.read()) {
    const events = (unfinished + read.value).split("\n\n");
    unfinished = events.pop() ?? "";
    for (const event of events) {
      const [, name, data] = /^event: ([^\n]*)\ndata: (.*)$/s.exec(event) ?? [];
      if (name && data) handle(name, JSON.parse(data));
    }
  }
}

/** Subscribes to an event stream until the returned function is called. Pauses while the tab is hidden, and reconnects after an error or a timeout. */
export function follow(path: string, handlers: Handlers, heard: (well: boolean) => void = () => {}): () => void {
  let stream: AbortController | undefined;
  let timer: number | undefined;
  let retry = RETRY_FIRST;

  function close(): void {
    stream?.abort();
    clearTimeout(timer);
  }
  function fail(): void {
    close();
    heard(false);
    timer = setTimeout(open, retry);
    retry = Math.min(retry * 2, RETRY_LAST);
  }
  function listen(): void {
    clearTimeout(timer);
    timer = setTimeout(fail, SILENCE);
    retry = RETRY_FIRST;
    heard(true);
  }
  function open(): void {
    close();
    if (document.hidden) return;
    stream = new AbortController();
    const { signal } = stream;
    const ended = (): void => {
      if (!signal.aborted) fail();
    };
    readEvents(path, signal, listen, (name, data) => {
      listen();
      handlers[name]?.(data);
    }).then(ended, ended);
  }
  document.addEventListener("visibilitychange", open);
  open();
  return () => {
    document.removeEventListener("visibilitychange", open);
    close();
  };
}

/** The latest cluster state. It is kept, with its age, when the node stops responding. */
export const cluster = signal<Cluster | undefined>(undefined);
/** When it arrived, by the browser's clock. */
const receivedAt = signal(0);
export const silent = signal(false);
/** The error, if no state has arrived yet. */
export const refusal = signal<RequestError | undefined>(undefined);
/** The time by this browser's clock, once a second. */
const ticks = signal(Date.now());
const ahead = signal(0);
/** The cluster's time. */
export const now = computed(() => ticks.value + ahead.value);
export const age = computed(() => ticks.value - receivedAt.value);

function take(said: Cluster): void {
  cluster.value = said;
  receivedAt.value = Date.now();
  ahead.value = said.at - receivedAt.value;
  ticks.value = receivedAt.value;
}

/** Returns a function that unsubscribes. */
export function followCluster(): () => void {
  const clock = setInterval(() => {
    if (!document.hidden) ticks.value = Date.now();
  }, 1000);
  // An event stream does not expose the error; a plain request does.
  const request = (): void => void get<Cluster>("cluster").then(take, (e) => (refusal.value = e));
  request();
  const end = follow("events", { cluster: (said) => take(said as Cluster) }, (well) => {
    if (well) {
      receivedAt.value = Date.now();
    } else {
      request();
    }
    silent.value = !well;
  });
  return () => {
    clearInterval(clock);
    end();
  };
}
