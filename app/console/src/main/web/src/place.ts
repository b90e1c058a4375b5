import { signal } from "@preact/signals";

/** The current route. It is in the URL fragment, so every view can be linked. */
export interface Place {
  page: string;
  query: URLSearchParams;
}

export type Query = Record<string, string | number | boolean | undefined>;

function read(): Place {
  const [page = "", query = ""] = location.hash.replace(/^#?\/?/, "").split(/\?(.*)/s);
  return { page, query: new URLSearchParams(query) };
}

export const place = signal(read());

addEventListener("hashchange", () => {
  place.value = read();
});

/** Omits undefined and empty values. */
export function written(query: Query): string {
  const said = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  const text = new URLSearchParams(said.map(([name, value]) => [name, String(value)])).toString();
  return text && `?${text}`;
}

export function link(page: string, query: Query = {}): string {
  return `#/${page}${written(query)}`;
}

export function go(page: string, query: Query = {}): void {
  location.hash = link(page, query);
}
