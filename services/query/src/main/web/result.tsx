import { useState } from "preact/hooks";
import { Chart, type Plot, SERIES_MAX } from "@console/pieces/chart";
import { Empty } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { count } from "@console/text";
import { plot } from "./plot";
import { type ChartType, isNumeric, type ResultTable } from "./types";

function Rows({ table, step }: { table: ResultTable; step: number }) {
  const [shown, setShown] = useState(step);
  const columns = table.columns.map(
    (column, index): Column<number> => ({
      title: column.name,
      class: isNumeric(column) && index > 0 ? "n" : "",
      cell: (row) => table.rows[row]?.[index] ?? <span class="dim">NULL</span>,
    }),
  );
  return (
    <>
      <Table name="Result" columns={columns} rows={table.rows.slice(0, shown).map((_, row) => row)} id={String} />
      {table.rows.length > shown && (
        <button type="button" class="btn quiet" onClick={() => setShown(2 * shown)}>
          Show more of {count(table.rows.length)} rows
        </button>
      )}
    </>
  );
}

function Drawn({ series, ...rest }: Plot) {
  if (series.length === 0) return <Empty title="Nothing to draw">The first column is the x-axis, and another one must have numbers.</Empty>;
  return (
    <>
      <Chart {...rest} series={series.slice(0, SERIES_MAX)} />
      {series.length > SERIES_MAX && <p class="note is-warn">{`Only ${SERIES_MAX} of ${count(series.length)} series are drawn.`}</p>}
    </>
  );
}

/** @param rows how many a table shows at first */
export function Result({ table, chart, rows }: { table: ResultTable; chart: ChartType; rows: number }) {
  if (table.rows.length === 0) return <Empty title="No rows" />;
  return (
    <>
      {chart === "table" ? <Rows table={table} step={rows} /> : <Drawn {...plot(table, chart.toLowerCase() as Plot["type"])} />}
      {table.truncated && <p class="note is-warn">The result is truncated after {count(table.rows.length)} rows.</p>}
    </>
  );
}
