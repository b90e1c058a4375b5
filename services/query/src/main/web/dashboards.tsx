import { pathOf, send } from "@console/node";
import { useState } from "preact/hooks";
import { Empty, ErrorNotice, Section, Select } from "@console/pieces/pieces";
import { go, link, place } from "@console/place";
import { usePolled, useRequest } from "@console/request";
import { clock, duration } from "@console/text";
import { confirmDelete, ROWS_MAX, run } from "./api";
import { SaveForm } from "./form";
import { Result } from "./result";
import type { Dashboard, Saved } from "./types";

const open = (name?: string) => go("query", { show: "dashboards", name });

function Panel({ query, refresh }: { query: Saved; refresh: number }) {
  const result = usePolled(query.sql, (signal) => run(query.sql, ROWS_MAX, signal), refresh);
  return (
    <Section class="w6" title={<a href={link("query", { name: query.name })}>{query.name}</a>} end={<span class="dim">{result.value ? clock(result.at) : !result.error && "running…"}</span>}>
      <ErrorNotice requested={result} />
      {result.value && <Result table={result.value} chart={query.chart} rows={10} />}
    </Section>
  );
}

function Settings({ dashboard, queries, saved }: { dashboard: Dashboard | undefined; queries: Saved[]; saved: () => void }) {
  async function save(name: string, fields: FormData): Promise<void> {
    await send("PUT", pathOf("dashboards", name), { queries: fields.getAll("query"), refreshSeconds: Number(fields.get("refresh")) });
    saved();
    open(name);
  }
  const included = dashboard?.queries ?? [];
  return (
    <Section title={dashboard ? `Edit ${dashboard.name}` : "New dashboard"} about="Choose its saved queries">
      <SaveForm name={dashboard?.name ?? ""} save={save}>
        {[...new Set([...included, ...queries.map(({ name }) => name)])].map((name) => (
          <label key={name}>
            <input type="checkbox" name="query" value={name} defaultChecked={included.includes(name)} /> {name}
          </label>
        ))}
        <label class="end">
          Refresh in seconds
          <input class="field" type="number" name="refresh" min={1} max={86_400} defaultValue={String(dashboard?.refreshSeconds ?? 60)} />
        </label>
      </SaveForm>
    </Section>
  );
}

export function Dashboards() {
  const dashboards = useRequest<Dashboard[]>("v1/dashboards");
  const saved = useRequest<Saved[]>("v1/saved-queries");
  const [editing, setEditing] = useState<"New" | "Edit">();
  const queries = saved.value;
  if (!dashboards.value || !queries) return <ErrorNotice requested={dashboards.error ? dashboards : saved} />;

  const chosen = dashboards.value.find(({ name }) => name === place.value.query.get("name")) ?? dashboards.value[0];
  function changed(): void {
    setEditing(undefined);
    dashboards.again();
  }
  const settings = <Settings key={`${editing} ${chosen?.name}`} dashboard={editing === "Edit" ? chosen : undefined} queries={queries} saved={changed} />;
  if (!chosen) return queries.length > 0 ? settings : <Empty title="No dashboards yet">A dashboard shows saved queries. Save a query first.</Empty>;
  return (
    <>
      <div class="bar">
        <Select name="Dashboard" options={dashboards.value.map(({ name }) => name)} chosen={chosen.name} choose={open} />
        <span class="live">refreshes every {duration(chosen.refreshSeconds * 1000)}</span>
        <div class="end">
          {(["New", "Edit"] as const).map((action) => (
            <button key={action} type="button" class="btn" aria-pressed={editing === action} onClick={() => setEditing(editing === action ? undefined : action)}>
              {action}
            </button>
          ))}
          <button type="button" class="btn" onClick={() => confirmDelete("dashboard", chosen.name, changed)}>
            Delete
          </button>
        </div>
      </div>
      {editing && settings}
      <div class="grid">
        {chosen.queries.map((name) => {
          const query = queries.find((each) => each.name === name);
          return query ? <Panel key={name} query={query} refresh={chosen.refreshSeconds * 1000} /> : <Empty key={name} title={`Query ${name} was deleted`} />;
        })}
      </div>
    </>
  );
}
