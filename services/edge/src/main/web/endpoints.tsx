import { useState } from "preact/hooks";
import type { State } from "@console/types";
import { ROWS } from "@console/request";
import { may, send } from "@console/node";
import { Choice, Facts, Mark, Section } from "@console/pieces/pieces";
import { request } from "@console/pieces/confirm";
import { Spark } from "@console/pieces/recorder";
import { type Column, Table } from "@console/pieces/table";
import { count, say, shell } from "@console/text";
import { ErrorShare, took } from "./cells";
import { type EndpointState, type Sample, type Traffic, traffic } from "./samples";

const MANY = 0.1;

export interface Endpoint {
  service: string;
  is: EndpointState;
  state: State;
  /** Empty if the endpoint is healthy. */
  word: string;
  traffic: Traffic;
  /** Requests per second, for each sample. */
  lately: number[];
}

function judge(endpoint: EndpointState, { errorShare }: Traffic): { state: State; word: string } {
  if (endpoint.drained) return { state: "unused", word: "drained" };
  if (!endpoint.healthy) return { state: "bad", word: "unhealthy" };
  if (endpoint.ejectedSeconds > 0)
    return { state: "bad", word: `ejected for ${Math.ceil(endpoint.ejectedSeconds)} s` };
  return errorShare > MANY ? { state: "bad", word: "fails" } : { state: "well", word: "" };
}

const ORDER: Record<State, number> = { bad: 0, look: 1, well: 2, unused: 3 };

/** The worst first, and among equals the busiest. */
export function rowsOf(samples: readonly Sample[]): Endpoint[] {
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last) return [];
  const rows = last.status.services.flatMap(({ service, endpoints }) =>
    endpoints.map((is): Endpoint => {
      const between = (earlier: Sample, later: Sample): Traffic =>
        traffic(earlier, later, (status) =>
          status.endpoints.filter((each) => each.service === service && each.endpoint === is.endpoint),
        );
      const all = between(first, last);
      const lately = samples.slice(1).map((look, index) => between(samples[index] ?? first, look).perSecond);
      return { service, is, ...judge(is, all), traffic: all, lately };
    }),
  );
  return rows.toSorted(
    (one, other) => ORDER[one.state] - ORDER[other.state] || other.traffic.perSecond - one.traffic.perSecond,
  );
}

const COLUMNS: Column<Endpoint>[] = [
  {
    title: "Endpoint",
    class: "name",
    by: ({ is }) => is.endpoint,
    cell: ({ is, state, word }) => (
      <>
        <Mark state={state} word={word} />
        {is.endpoint}
      </>
    ),
  },
  {
    title: "State",
    class: "mid",
    by: ({ word }) => word,
    cell: ({ state, word }) => <span class={state === "bad" ? "is-bad" : "dim"}>{word}</span>,
  },
  { title: "Service", by: ({ service }) => service, cell: ({ service }) => service },
  { title: "Region", class: "wide", by: ({ is }) => is.region, cell: ({ is }) => is.region },
  {
    title: "Requests/s",
    class: "n mid",
    by: ({ traffic }) => traffic.perSecond,
    cell: ({ traffic }) => say(traffic.perSecond, ""),
  },
  { title: "Trend", class: "wide", cell: ({ lately }) => <Spark values={lately} /> },
  {
    title: "Errors",
    class: "n",
    by: ({ traffic }) => traffic.errorShare,
    cell: ({ traffic }) => <ErrorShare share={traffic.errorShare} />,
  },
  {
    title: "p50",
    class: "n wide",
    by: ({ traffic }) => traffic.median ?? 0,
    cell: ({ traffic }) => took(traffic.median),
  },
  {
    title: "p99",
    class: "n",
    by: ({ traffic }) => traffic.nearlyAll ?? 0,
    cell: ({ traffic }) => took(traffic.nearlyAll),
  },
  { title: "In flight", class: "n wide", by: ({ is }) => is.inFlight, cell: ({ is }) => count(is.inFlight) },
];

function turn({ service, is }: Endpoint, again: () => void): void {
  const path = `edge/services/${encodeURIComponent(service)}/${is.endpoint}/${is.drained ? "admit" : "drain"}`;
  request({
    title: is.drained ? `Send requests to ${is.endpoint} again?` : `Drain ${is.endpoint}?`,
    children: is.drained
      ? `It serves ${service} as before.`
      : `${count(is.inFlight)} requests in flight will complete. The endpoint stays in the list and can be admitted again.`,
    command: `curl -X POST -H 'X-Meridian-Console: 1' -H 'Content-Type: application/json' ${shell(`${location.origin}/api/${path}`)}`,
    act: is.drained ? "Admit" : "Drain",
    run: async () => {
      await send("POST", path);
      again();
      return `${is.endpoint} ${is.drained ? "is admitted" : "is draining"}`;
    },
  });
}

type Show = "all" | "bad" | "unused";

export function Endpoints({ rows, period, again }: { rows: readonly Endpoint[]; period: string; again: () => void }) {
  const [typed, setTyped] = useState("");
  const [show, setShow] = useState<Show>("all");
  const [most, setMost] = useState(ROWS);
  const found = rows.filter(
    ({ is, service, state }) =>
      (show === "all" || state === show) && `${is.endpoint} ${service} ${is.region}`.includes(typed),
  );
  const number = (state: State): number => rows.filter((row) => row.state === state).length;
  const details = (row: Endpoint) => (
    <div class="cols">
      <Facts
        facts={[
          ["Weight", row.is.weight],
          ["Region", row.is.region],
          ["In flight", count(row.is.inFlight)],
        ]}
      />
      {may("edge") && (
        <p class="bar">
          <button type="button" class="btn" onClick={() => turn(row, again)}>
            {row.is.drained ? "Admit…" : "Drain…"}
          </button>
        </p>
      )}
    </div>
  );
  return (
    <Section title="Endpoints" about={period} end={<span class="live">live</span>}>
      <div class="bar">
        <input
          class="field"
          type="search"
          aria-label="Filter"
          placeholder="Address, service, region…"
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <Choice
          name="State"
          options={[
            ["all", `All ${count(rows.length)}`],
            ["bad", `Failing ${number("bad")}`],
            ["unused", `Drained ${number("unused")}`],
          ]}
          chosen={show}
          choose={setShow}
        />
      </div>
      <Table
        name="Endpoints"
        columns={COLUMNS}
        rows={found.slice(0, most)}
        id={({ service, is }) => `${service} ${is.endpoint}`}
        more={details}
        empty={<p class="empty">No matching endpoints.</p>}
      />
      {found.length > most && (
        <p class="bar">
          <span class="dim">
            {count(most)} of {count(found.length)}
          </span>
          <button type="button" class="btn" onClick={() => setMost(most + ROWS)}>
            Show more
          </button>
        </p>
      )}
    </Section>
  );
}
