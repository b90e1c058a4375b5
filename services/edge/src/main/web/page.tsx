import { useEffect, useRef, useState } from "preact/hooks";
import { useRequest } from "@console/request";
import { cluster } from "@console/live";
import { session } from "@console/node";
import type { PageOf } from "@console/pages";
import { Summary } from "@console/pieces/summary";
import { Empty, Section, ErrorNotice } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { count, say, several } from "@console/text";
import { Caches } from "./cache";
import { ErrorShare, took } from "./cells";
import { Endpoints, rowsOf } from "./endpoints";
import { period, type Sample, type Status, type Traffic, traffic } from "./samples";

const REFRESH = 5000;
const FIRST_REFRESH = 1000;
const SAMPLES = 13;

/** The samples of the last minute, oldest first. */
function useSamples(status: Status | undefined, at: number): Sample[] {
  const [samples, setLooks] = useState<Sample[]>([]);
  const seen = useRef(0);
  useEffect(() => {
    if (status === undefined || at === seen.current) return;
    seen.current = at;
    setLooks((earlier) => [...earlier, { at, status }].slice(-SAMPLES));
  }, [status, at]);
  return samples;
}

interface Route {
  name: string;
  traffic: Traffic;
}

const ROUTES: Column<Route>[] = [
  {
    title: "Route",
    class: "name",
    by: (route) => route.name,
    cell: (route) => route.name || <span class="dim">(no route)</span>,
  },
  {
    title: "Requests/s",
    class: "n",
    by: ({ traffic }) => traffic.perSecond,
    cell: ({ traffic }) => say(traffic.perSecond, ""),
  },
  {
    title: "Errors",
    class: "n",
    by: ({ traffic }) => traffic.errorShare,
    cell: ({ traffic }) => <ErrorShare share={traffic.errorShare} />,
  },
  {
    title: "p50",
    class: "n mid",
    by: ({ traffic }) => traffic.median ?? 0,
    cell: ({ traffic }) => took(traffic.median),
  },
  {
    title: "p99",
    class: "n",
    by: ({ traffic }) => traffic.nearlyAll ?? 0,
    cell: ({ traffic }) => took(traffic.nearlyAll),
  },
];

function Gateway() {
  const requested = useRequest<Status>("edge/status", {}, REFRESH);
  const samples = useSamples(requested.value, requested.at);
  const [first, last] = [samples[0], samples.at(-1)];
  const measured = period(samples);
  useEffect(() => {
    const timer = samples.length === 1 ? setTimeout(requested.again, FIRST_REFRESH) : undefined;
    return () => clearTimeout(timer);
  }, [samples.length]);
  if (requested.error?.status === 404) {
    return (
      <Empty title="No gateway is configured">
        Configure listeners and routes in the edge section, or run a standalone gateway with meridian edge run.
      </Empty>
    );
  }
  if (!first || !last || !measured) return <ErrorNotice requested={requested} />;

  const all = traffic(first, last, (status) => status.routes);
  const rows = rowsOf(samples);
  const failing = rows.filter((row) => row.state === "bad");
  const routes = last.status.routes.map(({ route }) => ({
    name: route,
    traffic: traffic(first, last, (status) => status.routes.filter((each) => each.route === route)),
  }));
  const share = `${(all.errorShare * 100).toFixed(2)} %`;
  return (
    <>
      <ErrorNotice requested={requested} />
      <Summary
        state={failing.length > 0 ? "look" : "well"}
        title={
          failing.length > 0
            ? `${several(failing.length, "endpoint is unhealthy", "endpoints are unhealthy")}.`
            : "All endpoints are healthy."
        }
      >
        {count(all.perSecond)} requests per second, error rate {share}.{" "}
        {last.status.draining && "It accepts no new connections."} This is the gateway of {cluster.value?.seenFrom}.
      </Summary>
      <div class="grid">
        <Endpoints rows={rows} period={measured} again={requested.again} />
        <Section title="Routes" about={measured}>
          <Table
            name="Routes"
            columns={ROUTES}
            rows={routes}
            id={(route) => route.name}
            empty={<p class="empty">No requests yet.</p>}
          />
        </Section>
        {session.value !== "unauthenticated" && session.value?.root && <Caches />}
      </div>
    </>
  );
}

export const page: PageOf = { name: "edge", title: "Edge", group: "Traffic", view: Gateway };
