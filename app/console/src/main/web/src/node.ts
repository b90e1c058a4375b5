import { signal } from "@preact/signals";
import type { Session } from "./types";
import { type Query, written } from "./place";

const TIMEOUT = 15_000;

/** A failed request, with a message for the user. */
export class RequestError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** The current user: "unauthenticated" if a login is required, undefined while unknown. */
export const session = signal<Session | "unauthenticated" | undefined>(undefined);

/**
 * The session's cookie is valid only together with this key. The browser sends cookies to every port of the host,
 * but local storage belongs to this port alone. All tabs share both.
 */
const SESSION_KEY = "session-key";

/** Sends a request with the session's key. */
export function fetchApi(path: string, request: RequestInit): Promise<Response> {
  const headers = new Headers(request.headers);
  const key = localStorage.getItem(SESSION_KEY);
  if (key) headers.set("X-Meridian-Session", key);
  return fetch(`/api/${path}`, { ...request, headers });
}

async function answer<T>(path: string, request: RequestInit, timeoutMillis = TIMEOUT): Promise<T> {
  const timeout = AbortSignal.timeout(timeoutMillis);
  const signals = request.signal ? [request.signal, timeout] : [timeout];
  let response: Response;
  try {
    response = await fetchApi(path, { ...request, signal: AbortSignal.any(signals) });
  } catch (e) {
    if (request.signal?.aborted) throw e;
    throw new RequestError(0, timeout.aborted ? "The request timed out." : "The node is not responding.");
  }
  const json = response.headers.get("Content-Type")?.includes("json") ? await response.json() : undefined;
  if (response.ok) return json as T;
  if (response.status === 401) session.value = "unauthenticated";
  throw new RequestError(response.status, json?.message ?? unsaid(response.status));
}

function unsaid(status: number): string {
  switch (status) {
    case 401:
      return "Log in first.";
    case 403:
      return "Permission denied.";
    case 404:
      return "Not found on this node.";
    case 409:
      return "It was modified concurrently.";
    default:
      return `The request failed with status ${status}.`;
  }
}

export function get<T>(path: string, query: Query = {}, signal?: AbortSignal, timeoutMillis = TIMEOUT): Promise<T> {
  return answer(path + written(query), { signal: signal ?? null }, timeoutMillis);
}

/** Reads all pages of a list of the administration API. */
export async function list<T>(kind: string, signal?: AbortSignal): Promise<T[]> {
  const all: T[] = [];
  let after = "";
  do {
    const page: { items: T[]; next: string } = await get(`v1/${kind}`, { after }, signal);
    all.push(...page.items);
    after = page.next;
  } while (after);
  return all;
}

/** The path of one resource of the administration API. */
export const pathOf = (kind: string, name: string) => `v1/${kind}/${encodeURIComponent(name)}`;

/** The header protects against cross-site request forgery. */
export function send<T>(method: "POST" | "PUT" | "DELETE", path: string, body: unknown = {}): Promise<T> {
  return answer(path, {
    method,
    headers: { "Content-Type": "application/json", "X-Meridian-Console": "1" },
    body: JSON.stringify(body),
  });
}

/** Sends a request that starts a session, and keeps the session's key. */
export async function logIn<T>(path: string, body: unknown): Promise<T> {
  const response = await send<T & { sessionKey?: string }>("POST", path, body);
  if (response.sessionKey) localStorage.setItem(SESSION_KEY, response.sessionKey);
  return response;
}

export async function logOut(): Promise<void> {
  await send("DELETE", "session");
  localStorage.removeItem(SESSION_KEY);
  session.value = "unauthenticated";
}

export function may(what: string): boolean {
  const who = session.value;
  return typeof who === "object" && who.may.includes(what);
}
