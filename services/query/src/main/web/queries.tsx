import type { SavedQuery as Saved } from "@console/api";
import { list, pathOf, send } from "@console/node";
import { useState } from "preact/hooks";
import { Choice, ErrorNotice, Notice, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { usePolled } from "@console/request";
import { duration, several } from "@console/text";
import { confirmDelete, ROWS_MAX, run } from "./api";
import { Editor } from "./editor";
import { SaveForm } from "./form";
import { Result } from "./result";
import type { ChartType, Stage } from "./types";

const CHARTS = [
  ["table", "Table"],
  ["line", "Line"],
  ["bar", "Bar"],
  ["scatter", "Scatter"],
] as const;

/** The query is canceled when this is removed. */
function Execution({ sql, started, chart, cancel }: { sql: string; started: number; chart: ChartType; cancel: () => void }) {
  const [stage, setStage] = useState<Stage>({ name: "starting", percent: 0 });
  const { value, error, at } = usePolled(sql, (signal) => run(sql, ROWS_MAX, signal, setStage));
  if (error) {
    return (
      <Notice state="bad">
        <pre>{error.message}</pre>
      </Notice>
    );
  }
  return value ? (
    <>
      <Result table={value} chart={chart} rows={50} />
      <p class="note">{`${several(value.rows.length, "row")} in ${duration(at - started)}`}</p>
    </>
  ) : (
    <div class="bar">
      <progress max={100} value={stage.percent} aria-label="Progress" />
      {stage.name}
      <button type="button" class="btn" onClick={cancel}>
        Cancel
      </button>
    </div>
  );
}

function Workbench({ query, saved }: { query: Saved | undefined; saved: () => void }) {
  const [sql, setSql] = useState(query?.spec?.sql ?? "");
  const [chart, setChart] = useState<ChartType>(query?.spec?.chart ?? "table");
  const [execution, execute] = useState(query && { sql, started: Date.now() });
  const submit = () => execute({ sql, started: Date.now() });
  return (
    <Section title={query?.name ?? "New query"} about="Tab completes sources and columns; Ctrl+Enter runs">
      <Editor sql={sql} change={setSql} submit={submit} />
      <SaveForm name={query?.name ?? ""} save={(name) => send("PUT", pathOf("saved-queries", name), { sql, chart }).then(saved)}>
        <button type="button" class="btn go" disabled={!sql.trim()} onClick={submit}>
          Run
        </button>
        <Choice name="Show as" options={CHARTS} chosen={chart} choose={setChart} />
        <span class="end" />
      </SaveForm>
      {execution && <Execution key={execution.started} {...execution} chart={chart} cancel={() => execute(undefined)} />}
    </Section>
  );
}

export function Queries() {
  const saved = usePolled("queries", (signal) => list<Saved>("saved-queries", signal));
  const chosen = saved.value?.find(({ name }) => name === place.value.query.get("name"));
  const columns: Column<Saved>[] = [
    { title: "Name", class: "name", cell: ({ name }) => <a href={link("query", { name })}>{name}</a> },
    { title: "Chart", cell: ({ spec }) => spec?.chart },
    { title: "SQL", class: "name mid", cell: ({ spec }) => <code>{spec?.sql.slice(0, 200)}</code> },
    {
      title: "Actions",
      class: "n",
      cell: ({ name }) => (
        <button type="button" class="plain" onClick={() => confirmDelete("query", name, saved.again)}>
          Delete
        </button>
      ),
    },
  ];
  return (
    <>
      <Workbench key={chosen?.name} query={chosen} saved={saved.again} />
      <Section title="Saved queries">
        <ErrorNotice requested={saved} />
        <Table name="Saved queries" columns={columns} rows={saved.value} id={({ name }) => name} chosen={chosen?.name} empty={<p class="dim">No saved queries yet.</p>} />
      </Section>
    </>
  );
}
