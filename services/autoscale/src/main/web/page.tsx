import type { Target as Item, AutoscaleStatus as Status, RunInstanceStatus as Instance, AutoscaleDecision as Decision } from "@console/api";
import { list, pathOf } from "@console/node";
import type { PageOf } from "@console/pages";
import { Chart } from "@console/pieces/chart";
import { Empty, ErrorNotice, Facts, Mark, Notice, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { usePolled, useRequest } from "@console/request";
import { exactly, several } from "@console/text";

type Point = { millis: number } & Record<keyof typeof SERIES, number | null>;

const REFRESH = 2000;
const DECISIONS_SHOWN = 20;
const SERIES = { demand: "load, in instances", desired: "desired size", ready: "ready instances" };

const id = ({ name, region }: Status) => `${name}/${region}`;
const round = (value: number) => Math.round(value * 100) / 100;
const health = ({ state }: Status) => (/^(steady|scaling|updating|paused|pending)$/.test(state) ? "well" : state === "limited" ? "look" : "bad");

const TARGETS: Column<Status>[] = [
  { title: "Target", class: "name", cell: (row) => <a href={link("autoscale", { target: id(row) })}>{row.name}</a> },
  { title: "Region", cell: (row) => row.region },
  { title: "Driver", cell: (row) => row.driver },
  {
    title: "State",
    cell: (row) => (
      <>
        <Mark state={health(row)} />
        {row.state}
      </>
    ),
  },
  { title: "Limits", class: "n", cell: (row) => `${row.min}–${row.max}` },
  { title: "Desired", class: "n", cell: (row) => row.desired ?? "" },
  { title: "Ready", class: "n", cell: (row) => row.ready ?? "" },
];
const INSTANCES: Column<Instance>[] = [
  { title: "Instance", class: "name", cell: (row) => row.id },
  { title: "Node", cell: (row) => row.node },
  { title: "Phase", cell: (row) => row.phase },
  { title: "Port", class: "n", cell: (row) => row.port || "" },
  { title: "Restarts", class: "n", cell: (row) => row.restarts },
];
const DECISIONS: Column<Decision>[] = [
  { title: "Time", cell: (row) => exactly(row.millis) },
  { title: "Size", cell: (row) => `${row.from} → ${row.to}` },
  { title: "Reason", class: "wrap", cell: (row) => row.reason },
];

function series(chart: Point[]) {
  return Object.entries(SERIES).map(([key, name]) => ({
    name,
    points: chart.flatMap((point) => {
      const value = point[key as keyof Point];
      return value === null ? [] : [{ x: point.millis, y: round(value), label: exactly(point.millis) }];
    }),
  }));
}

function Target({ selected }: { selected: Status }) {
  const { name, region } = selected;
  const requested = useRequest<Item>(pathOf("targets", name), {}, REFRESH);
  const details = requested.value?.status?.regions.find((each) => each.status.region === region);
  if (!details) return <ErrorNotice requested={requested} />;
  const { status, owner, live, decisions } = details;
  const state = health(status);
  return (
    <>
      <Section title={status.name} about={`in ${status.region}`}>
        {state !== "well" && <Notice state={state}>{status.reason}</Notice>}
        {live.chart.length > 1 && <Chart type="line" axis="time" title="time" series={series(live.chart)} />}
        <Facts
          facts={[
            ...live.readings.map(({ signal, value, target, error }) => [signal, value === null ? error : `${round(value)} (target ${target})`] as const),
            ["Forecast", live.forecast],
            ["Controller", status.controller],
            ["Owner", owner],
          ]}
        />
      </Section>
      {live.instances.length > 0 && (
        <Section title="Instances">
          <Table name="Instances" columns={INSTANCES} rows={live.instances} id={(row) => row.id} />
        </Section>
      )}
      <Section title="Decisions" about="the newest first">
        <Table name="Decisions" columns={DECISIONS} rows={decisions.slice(0, DECISIONS_SHOWN)} id={(row) => `${row.millis} ${row.to}`} />
      </Section>
    </>
  );
}

function Autoscaling() {
  const requested = usePolled("list", (signal) => list<Item>("targets", signal), REFRESH);
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const all = requested.value.flatMap((each) => each.status?.regions ?? []).map((each) => each.status);
  const selected = all.find((each) => id(each) === place.value.query.get("target")) ?? all[0];
  if (!selected) {
    return (
      <>
        <Problems />
        <Empty title="No targets yet" command="meridian scale apply shop.yaml">
          Describe a workload and its signals in one file, then:
        </Empty>
      </>
    );
  }
  const healthy = all.filter((each) => health(each) === "well").length;
  return (
    <>
      <Summary state={healthy === all.length ? "well" : "look"} title={`${healthy} of ${several(all.length, "target")} healthy`} />
      <ErrorNotice requested={requested} />
      <Section title="Targets">
        <Table name="Targets" columns={TARGETS} rows={all} id={id} />
      </Section>
      <Target selected={selected} />
    </>
  );
}

export const page: PageOf = { name: "autoscale", title: "Autoscaling", group: "Traffic", view: Autoscaling };
