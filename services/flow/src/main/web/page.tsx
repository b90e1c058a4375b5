import type { Pipeline as Item, FlowPart as Part, FlowStatus as Pipeline } from "@console/api";
import { list } from "@console/node";
import type { PageOf } from "@console/pages";
import { Graph, type Vertex } from "@console/pieces/graph";
import { Empty, ErrorNotice, Facts, Mark, Notice, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { usePolled } from "@console/request";
import { count, exactly, several } from "@console/text";

const REFRESH = 2000;

const health = ({ state, reason }: Pipeline) => (state === "failed" ? "bad" : reason || state === "degraded" ? "look" : "well");
const time = (millis: number) => (millis > 0 ? exactly(millis) : "");

function value(part: Part, name: string, format = count): string {
  const found = part.values[name];
  return found === undefined ? "" : format(found);
}

const PIPELINES: Column<Pipeline>[] = [
  { title: "Pipeline", class: "name", cell: ({ name }) => <a href={link("flow", { pipeline: name })}>{name}</a> },
  {
    title: "State",
    cell: (row) => (
      <>
        <Mark state={health(row)} />
        {row.state}
      </>
    ),
  },
  { title: "Version", cell: (row) => row.version },
  { title: "Node", cell: (row) => row.node },
  { title: "Last checkpoint", cell: (row) => time(row.checkpointMillis) },
];
const PARTS: Column<Part>[] = [
  { title: "Part", class: "name", cell: (part) => part.id },
  { title: "Records", class: "n", cell: (part) => value(part, "records") },
  { title: "Lag", class: "n", cell: (part) => value(part, "lag") },
  { title: "Back-pressure", class: "n", cell: (part) => value(part, "backPressure", (percent) => `${percent} %`) },
  { title: "Watermark", cell: (part) => value(part, "watermark", time) },
  { title: "Guarantee", class: "wrap", cell: (part) => part.guarantee },
];

const vertex = (part: Part): Vertex => ({
  id: part.id,
  inputs: part.inputs,
  lines: [
    part.id,
    part.description || Object.keys(part.columns).join(", "),
    part.error?.current ? "failing" : value(part, "rate", (rate) => `${count(rate)} records/s`),
  ],
  state: part.error?.current ? "bad" : "well",
});

function findings({ values, error }: Part): string {
  const counts = Object.entries(values)
    .filter(([name, records]) => records > 0 && /^(rejected |late|duplicates)/.test(name))
    .map(([name, records]) => `${count(records)} ${name.replace(/^rejected (.*)/s, "rejected by “$1”")}`);
  return [...counts, ...(error ? [`last error at ${time(error.millis)}: ${error.message}`] : [])].join("; ");
}

function Details({ pipeline }: { pipeline: Pipeline }) {
  return (
    <Section title={pipeline.name} about={`version ${pipeline.version}`}>
      {pipeline.reason && <Notice state={pipeline.state === "failed" ? "bad" : "look"}>{pipeline.reason}</Notice>}
      <Graph name={`Graph of ${pipeline.name}`} vertices={pipeline.parts.map(vertex)} />
      <Table name="Sources and sinks" columns={PARTS} rows={pipeline.parts.filter((part) => part.guarantee)} id={(part) => part.id} />
      <Facts
        facts={[
          ["Owner", pipeline.owner],
          ["Flink cluster", pipeline.cluster],
          ["Next run", time(pipeline.nextRunMillis)],
          ["Last error", pipeline.lastError && `${time(pipeline.lastErrorMillis)}: ${pipeline.lastError}`],
          ...pipeline.parts.map((part) => [part.id, findings(part)] as const),
        ]}
      />
    </Section>
  );
}

function Pipelines() {
  const requested = usePolled("list", async (signal) => (await list<Item>("pipelines", signal)).flatMap((each) => each.status ?? []), REFRESH);
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const all = requested.value;
  const selected = all.find(({ name }) => name === place.value.query.get("pipeline")) ?? all[0];
  if (!selected) {
    return (
      <>
        <Problems />
        <Empty title="No pipelines yet" command="meridian flow run pipeline.yaml">
          Describe sources, SQL and sinks in one file, then:
        </Empty>
      </>
    );
  }
  const running = all.filter(({ state }) => state === "running").length;
  return (
    <>
      <Summary
        state={all.every((each) => health(each) === "well") ? "well" : "look"}
        title={`${running} of ${several(all.length, "pipeline")} running`}
      />
      <ErrorNotice requested={requested} />
      <Details pipeline={selected} />
      <Section title="All pipelines">
        <Table name="Pipelines" columns={PIPELINES} rows={all} id={({ name }) => name} />
      </Section>
    </>
  );
}

export const page: PageOf = { name: "flow", title: "Pipelines", group: "Data", view: Pipelines };
