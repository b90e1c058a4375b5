import type { Dashboard, QuerySaved, SavedQuery } from "@console/api";
import { list, pathOf, send } from "@console/node";
import { useState } from "preact/hooks";
import { Empty, ErrorNotice, Section, Select } from "@console/pieces/pieces";
import { go, link, place } from "@console/place";
import { usePolled, useRequest } from "@console/request";
import { clock, duration } from "@console/text";
import { confirmDelete, ROWS_MAX, run } from "./api";
import { SaveForm } from "./form";
import { Result } from "./result";
import type { ChartType } from "./types";

const open = (name?: string) => go("query", { show: "dashboards", name });

const refreshSeconds = (dashboard: Dashboard | undefined) => parseInt(dashboard?.spec?.refresh ?? "60s");

function Panel({ query, refresh }: { query: QuerySaved; refresh: number }) {
  const result = usePolled(query.sql, (signal) => run(query.sql, ROWS_MAX, signal), refresh);
  return (
    <Section class="w6" title={<a href={link("query", { name: query.name })}>{query.name}</a>} end={<span class="dim">{result.value ? clock(result.at) : !result.error && "running…"}</span>}>
      <ErrorNotice requested={result} />
      {result.value && <Result table={result.value} chart={query.chart.toLowerCase() as ChartType} rows={10} />}
    </Section>
  );
}

function Settings({ dashboard, queries, saved }: { dashboard: Dashboard | undefined; queries: SavedQuery[]; saved: () => void }) {
  async function save(name: string, fields: FormData): Promise<void> {
    await send("PUT", pathOf("dashboards", name), { queries: fields.getAll("query"), refresh: `${fields.get("refresh")}s` });
    saved();
    open(name);
  }
  const included = dashboard?.spec?.queries ?? [];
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
          <input class="field" type="number" name="refresh" min={1} max={86_400} defaultValue={String(refreshSeconds(dashboard))} />
        </label>
      </SaveForm>
    </Section>
  );
}

function Panels({ dashboard }: { dashboard: Dashboard }) {
  const queries = useRequest<QuerySaved[]>(`${pathOf("dashboards", dashboard.name)}/queries`);
  if (!queries.value) return <ErrorNotice requested={queries} />;
  return (
    <div class="grid">
      {dashboard.spec?.queries?.map((name) => {
        const query = queries.value?.find((each) => each.name === name);
        return query ? <Panel key={name} query={query} refresh={refreshSeconds(dashboard) * 1000} /> : <Empty key={name} title={`Query ${name} was deleted`} />;
      })}
    </div>
  );
}

export function Dashboards() {
  const dashboards = usePolled("dashboards", (signal) => list<Dashboard>("dashboards", signal));
  const saved = usePolled("queries", (signal) => list<SavedQuery>("saved-queries", signal));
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
        <span class="live">refreshes every {duration(refreshSeconds(chosen) * 1000)}</span>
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
      <Panels key={`${chosen.name} ${chosen.version}`} dashboard={chosen} />
    </>
  );
}
