import { useEffect, useState } from "preact/hooks";
import type { Page } from "./types";
import { get, type RequestError } from "./node";
import { type Query, written } from "./place";

const MOMENT = 300;

/** A polled response. The last value is kept while the next request is pending or fails. */
export interface Requested<T> {
  value?: T;
  /** When the value arrived, by the browser's clock. */
  at: number;
  error?: RequestError;
  /** Whether the request is slow enough to show a loading state. */
  slow: boolean;
  again: () => void;
}

/** @param every the polling interval in milliseconds; 0 requests it once */
export function useRequest<T>(path: string | undefined, query: Query = {}, every = 0): Requested<T> {
  const url = path === undefined ? undefined : path + written(query);
  return usePolled(url, (signal) => get<T>(url as string, {}, signal), every);
}

/** As {@link useRequest} for any request. It starts again when `question` changes, and pauses while that is undefined. */
export function usePolled<T>(question: string | undefined, load: (signal: AbortSignal) => Promise<T>, every = 0): Requested<T> {
  const [state, setState] = useState<Omit<Requested<T>, "again">>({ at: 0, slow: false });
  const [turn, setTurn] = useState(0);

  useEffect(() => {
    if (question === undefined) return setState({ at: 0, slow: false });
    const leaving = new AbortController();
    let timer: number | undefined;
    const slow = setTimeout(() => setState((last) => ({ ...last, slow: true })), MOMENT);

    async function request(): Promise<void> {
      if (document.hidden) {
        // The tab is hidden; polling resumes when it is visible.
        document.addEventListener("visibilitychange", request, { once: true, signal: leaving.signal });
        return;
      }
      try {
        const value = await load(leaving.signal);
        if (leaving.signal.aborted) return;
        setState({ value, at: Date.now(), slow: false });
      } catch (e) {
        if (leaving.signal.aborted) return;
        setState((last) => ({ ...last, error: e as RequestError, slow: false }));
      }
      clearTimeout(slow);
      if (every > 0 && !leaving.signal.aborted) timer = setTimeout(request, every);
    }
    request();
    return () => {
      leaving.abort();
      clearTimeout(timer);
      clearTimeout(slow);
    };
  }, [question, every, turn]);
  return { ...state, again: () => setTurn(turn + 1) };
}

/** A paginated list. */
export interface Paged<T> extends Requested<T> {
  /** The offset of this page. */
  before: number;
  previous?: () => void;
  next?: () => void;
}

export const ROWS = 50;

/** @param rows the page size */
export function usePages<T extends Page>(path: string, query: Query, every = 0, rows = ROWS): Paged<T> {
  const list = path + written(query);
  const [turned, setTurned] = useState({ list, marks: [""] });
  // A different list starts at its first page, in this render.
  const marks = turned.list === list ? turned.marks : [""];
  const requested = useRequest<T>(path, { ...query, limit: rows, after: marks.at(-1) }, every);
  const { next } = requested.value ?? {};
  return {
    ...requested,
    before: (marks.length - 1) * rows,
    ...(marks.length > 1 && { previous: () => setTurned({ list, marks: marks.slice(0, -1) }) }),
    ...(next !== undefined && next !== "" && { next: () => setTurned({ list, marks: [...marks, next] }) }),
  };
}

/** Debounces typed text. */
export function useDebounced(value: string, millis = 200): string {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), millis);
    return () => clearTimeout(timer);
  }, [value, millis]);
  return settled;
}
