import type { Plot, Point } from "@console/pieces/chart";
import { isNumeric, type ResultTable } from "./types";

/** DuckDB prints times in UTC. */
const millis = (text: string) => Date.parse(text.includes(" ") ? `${text.replace(" ", "T").replace("+00", "")}Z` : text);

/** The first column is x, and each further numeric column a series. Other columns split the series by their values. */
export function plot({ columns, rows }: ResultTable, type: Plot["type"]): Plot {
  const [first = { name: "", type: "" }, ...rest] = columns;
  const scale = type === "bar" ? undefined : isNumeric(first) ? "number" : /^(DATE|TIMESTAMP)/.test(first.type) ? "time" : undefined;
  const several = rest.filter(isNumeric).length > 1;
  const categories = new Map<string, number>();
  const series = new Map<string, Point[]>();
  for (const [cell, ...cells] of rows) {
    const label = cell ?? "NULL";
    const category = categories.get(label) ?? categories.size;
    categories.set(label, category);
    const x = scale === "number" ? Number(label) : scale === "time" ? millis(label) : category;
    const group = rest.flatMap((column, i) => (isNumeric(column) ? [] : [cells[i] ?? "NULL"]));
    rest.forEach((column, i) => {
      const y = Number(cells[i] ?? Number.NaN);
      if (!isNumeric(column) || !Number.isFinite(x + y)) return;
      const name = (several || group.length === 0 ? [column.name, ...group] : group).join(", ");
      if (!series.has(name)) series.set(name, []);
      series.get(name)?.push({ x, y, label });
    });
  }
  // By name, so that a series keeps its colour when a dashboard refreshes.
  const sorted = [...series].map(([name, points]) => ({ name, points })).toSorted((a, b) => a.name.localeCompare(b.name));
  return { type, axis: scale ?? [...categories.keys()], title: first.name, series: sorted };
}
