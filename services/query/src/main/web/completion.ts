/** What is being typed at the end of a text. */
export interface Word {
  start: number;
  /** Without its opening quote. */
  prefix: string;
  isSource: boolean;
}

export function wordAtEnd(text: string): Word | undefined {
  const quoted = text.split("'").length % 2 === 0;
  const start = quoted ? text.lastIndexOf("'") : text.search(/\w*$/);
  const isSource = /\b(from|join|describe|summarize)\s+$|\bread_\w+\($/i.test(text.slice(0, start));
  const prefix = text.slice(quoted ? start + 1 : start);
  return isSource || (!quoted && prefix) ? { start, prefix, isSource } : undefined;
}

/** The URLs and names that a query selects from. */
export function sourcesOf(sql: string): string[] {
  return [...new Set([...sql.matchAll(/'(\w+:\/\/[^']+)'|\b(?:from|join)\s+"?([\w-]+)/gi)].map(([, url, name]) => url ?? name ?? ""))];
}

export function quote(name: string): string {
  if (name.includes("://")) return `'${name.replaceAll("'", "''")}'`;
  return /^[a-z_]\w*$/i.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
}
