import type { TelemetrySpan } from "@console/api";

export interface Row {
  span: TelemetrySpan;
  depth: number;
  descendants: number;
}

/** Orders spans depth first, each id once. A span whose parent is missing becomes a root, as does one span of a cycle. */
export function rowsOf(spans: TelemetrySpan[]): Row[] {
  const children = new Map(spans.map((span): [string, TelemetrySpan[]] => [span.spanId, []]));
  for (const span of spans) children.get(span.parentSpanId)?.push(span);
  const rows = new Map<string, Row>();
  function visit(span: TelemetrySpan, depth: number): void {
    if (rows.has(span.spanId)) return;
    const row = { span, depth, descendants: 0 };
    const before = rows.set(span.spanId, row).size;
    for (const child of children.get(span.spanId) ?? []) visit(child, depth + 1);
    row.descendants = rows.size - before;
  }
  for (const span of [...spans.filter((each) => !children.has(each.parentSpanId)), ...spans]) visit(span, 0);
  return [...rows.values()];
}

/** Omits the descendants of collapsed spans. */
export function visible(rows: Row[], collapsed: string[]): Row[] {
  let next = 0;
  return rows.filter((row, index) => {
    if (index < next) return false;
    if (collapsed.includes(row.span.spanId)) next = index + row.descendants + 1;
    return true;
  });
}
