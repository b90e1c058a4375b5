import { useEffect, useRef, useState } from "preact/hooks";
import { useAsked } from "@console/asked";
import { cluster } from "@console/live";
import type { PageOf } from "@console/pages";
import { Answer } from "@console/pieces/answer";
import { Empty, Section, Trouble } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { count, say, several } from "@console/text";
import { Endpoints, rowsOf } from "./endpoints";
import { type Look, type Status, type Traffic, traffic } from "./looks";

const REFRESH = 5000;
const LOOKS = 13;

/** The looks of the last minute, the newest last. */
function useLooks(status: Status | undefined, at: number): Look[] {
  const [looks, setLooks] = useState<Look[]>([]);
  const seen = useRef(0);
  useEffect(() => {
    if (status === undefined || at === seen.current) return;
    seen.current = at;
    setLooks((earlier) => [...earlier, { at, status }].slice(-LOOKS));
  }, [status, at]);
  return looks;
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

export function took(seconds: number | undefined): string {
  return seconds === undefined ? "" : say(seconds, "s");
}

const MANY = 0.1;
const SOME = 0.005;

export function ErrorShare({ share }: { share: number }) {
  const tone = share > MANY ? "is-bad" : share > SOME ? "is-warn" : undefined;
  return <span class={tone}>{(share * 100).toFixed(2)} %</span>;
}

function Gateway() {
  const asked = useAsked<Status>("edge/status", {}, REFRESH);
  const looks = useLooks(asked.value, asked.at);
  const [first, last] = [looks[0], looks.at(-1)];
  if (asked.error?.status === 404) {
    return (
      <Empty title="No gateway is configured">
        The section edge of the configuration says what it listens on and where it sends requests. Alone, it runs with
        meridian edge run.
      </Empty>
    );
  }
  if (!first || !last) return <Trouble asked={asked} />;

  const all = traffic(first, last, (status) => status.routes);
  const rows = rowsOf(looks);
  const failing = rows.filter((row) => row.state === "bad");
  const routes = last.status.routes.map(({ route }) => ({
    name: route,
    traffic: traffic(first, last, (status) => status.routes.filter((each) => each.route === route)),
  }));
  const share = `${(all.errorShare * 100).toFixed(2)} %`;
  return (
    <>
      <Trouble asked={asked} />
      <Answer
        state={failing.length > 0 ? "look" : "well"}
        title={
          failing.length > 0
            ? `${several(failing.length, "endpoint fails", "endpoints fail")}.`
            : "All endpoints answer."
        }
      >
        {looks.length > 1 ? `${count(all.perSecond)} requests a second, ${share} of them fail.` : "Counting…"}{" "}
        {last.status.draining && "It accepts no new connections."} Seen from {cluster.value?.seenFrom}, whose gateway
        this is.
      </Answer>
      <div class="grid">
        <Endpoints rows={rows} again={asked.again} />
        <Section title="Routes" about="last minute">
          <Table
            name="Routes"
            columns={ROUTES}
            rows={routes}
            id={(route) => route.name}
            empty={<p class="empty">Nothing came yet.</p>}
          />
        </Section>
      </div>
    </>
  );
}

export const page: PageOf = { name: "gateway", title: "Gateway", group: "Traffic", view: Gateway };
