import { useState } from "preact/hooks";
import type { TelemetryMetric, TelemetryMetricChart } from "@console/api";
import { Chart, SERIES_MAX } from "@console/pieces/chart";
import { Empty, Search, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { say, several } from "@console/text";
import { ATTRIBUTE, type Filter, Filters, Loaded, param, params, REFRESH, REGION, SERVICE, timestamp, useSearch, useTimeAxis, view } from "./search";

const COLUMNS: Column<TelemetryMetric>[] = [
  { title: "Metric", class: "name", cell: ({ name }) => <a href={view("metrics", { metric: name, ...params("service", "region") })}>{name}</a> },
  { title: "Type", cell: (row) => row.type.toLowerCase() },
  { title: "Unit", cell: (row) => row.unit },
  { title: "Description", class: "wrap mid", cell: (row) => row.description },
];

function Lines({ app, chart }: { app: string; chart: TelemetryMetricChart }) {
  const axis = useTimeAxis(app, chart);
  if (!chart.lines.some((line) => line.points.length > 0)) return <Empty title="No matching data points">Remove a filter, or select a longer range.</Empty>;
  const by = param("by");
  // OpenTelemetry uses UCUM, in which bytes are "By", and "1" and text in braces have no dimension.
  const unit = chart.unit.replace(/^By/, "B").replace(/^1|\{.*?\}/g, "");
  const series = chart.lines.slice(0, SERIES_MAX).map(({ name, points }) => ({
    name: name || (by ? "unknown" : chart.statistic.toLowerCase()),
    points: points.map(({ millis, value }) => ({
      x: millis,
      y: value,
      label: timestamp(millis),
      href: view("traces", { ...params("service", "region"), ...(/^(service|region)$/.test(by) && { [by]: name }), from: millis, to: millis + chart.stepMillis }),
    })),
  }));
  return (
    <>
      {/* A metric may be exported less often than once per step. */}
      <Chart {...axis} gap={5 * chart.stepMillis} format={(value) => say(value, unit)} series={series} />
      <p class="note">
        Select a point for the traces of its time. {(chart.truncated || chart.lines.length > SERIES_MAX) && `Only the largest ${series.length} groups are shown; filter to see others.`}
      </p>
    </>
  );
}

function Metric({ app, metric }: { app: string; metric: TelemetryMetric }) {
  const requested = useSearch<TelemetryMetricChart>(app, "chart", params("metric", "statistic", "by", "service", "region", "attribute"));
  const groupings = new Set(["", "service", "region", "release", "instance", ...metric.attributes]);
  const filters: Filter[] = [
    { name: "statistic", title: "Statistic", options: metric.statistics.map((each) => [each, each.toLowerCase()]) },
    { name: "by", title: "Group by", options: [...groupings].map((each) => [each, each || "nothing"]) },
    SERVICE,
    REGION,
    ATTRIBUTE,
  ];
  return (
    <Section title={metric.name} about={metric.description}>
      <Filters filters={filters} action="Apply" submitted={requested.again} />
      <Loaded requested={requested}>{(chart) => <Lines app={app} chart={chart} />}</Loaded>
    </Section>
  );
}

function Catalog({ app, metrics }: { app: string; metrics: TelemetryMetric[] }) {
  const [text, setText] = useState("");
  const chosen = metrics.find(({ name }) => name === param("metric"));
  const rows = metrics.filter(({ name }) => name.toLowerCase().includes(text.toLowerCase()));
  return (
    <>
      {chosen ? <Metric key={chosen.name} app={app} metric={chosen} /> : param("metric") && <Empty title={`${param("metric")} has no data in this time range`} />}
      <Section title={several(metrics.length, "metric")} end={<Search name="Find a metric" hint="Name contains…" value={text} change={setText} />}>
        <Table name="Metrics" columns={COLUMNS} rows={rows} id={(row) => row.name + row.type} chosen={chosen && chosen.name + chosen.type} empty={<Empty title="No matching metrics in this time range" />} />
      </Section>
    </>
  );
}

export function Metrics({ app }: { app: string }) {
  return <Loaded requested={useSearch<TelemetryMetric[]>(app, "metrics", {}, 4 * REFRESH)}>{(metrics) => <Catalog app={app} metrics={metrics} />}</Loaded>;
}
