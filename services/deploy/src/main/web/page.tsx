import type {
  DeployInstanceSummary,
  DeployJobStatus,
  DeployReleaseSummary,
  DeployRunSummary,
  DeployServiceStatus,
  DeployStatus,
  DeployUsage,
  DeployVolumeStatus,
  NodeApplication,
} from "@console/api";
import { get, may, pathOf, send } from "@console/node";
import type { PageOf } from "@console/pages";
import { Chart } from "@console/pieces/chart";
import { request } from "@console/pieces/confirm";
import { Empty, ErrorNotice, Facts, Mark, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { usePolled, useRequest } from "@console/request";
import { bytes, count, duration, exactly, say, several } from "@console/text";
import type { State } from "@console/types";

type Listed = NodeApplication & { status: DeployStatus };
type Instance = DeployInstanceSummary & { service: string; region: string; usage?: DeployUsage["instances"][number] | undefined };

const REFRESH = 2000;
const ROWS_SHOWN = 10;
const LOG_LINES = 40;

const applications = (signal?: AbortSignal) => get<NodeApplication[]>("v1/applications", {}, signal);
const pathTo = (name: string, part: string) => `${pathOf("applications", name)}/${part}`;
const firstLine = (text: string) => text.split("\n")[0];

function stateOf(label: string): State {
  if (/^(degraded|failed|timed-out|lost|missed|unreachable|unhealthy|back-off)$/.test(label)) return "bad";
  if (/^(stopped|deploying|starting|pending)$/.test(label)) return "look";
  return /^(empty|skipped|cancelled|draining)$/.test(label) ? "unused" : "well";
}

const labelled = (label: string) => (
  <>
    <Mark state={stateOf(label)} />
    {label}
  </>
);

const instancesOf = (status: DeployStatus): Instance[] =>
  status.services.flatMap(({ name, regions }) =>
    regions.flatMap(({ region, instances }) => instances.map((each) => ({ ...each, service: name, region }))),
  );

const APPLICATIONS: Column<Listed>[] = [
  { title: "Application", class: "name", cell: ({ name }) => <a href={link("apps", { name })}>{name}</a> },
  { title: "State", cell: ({ status }) => labelled(status.state) },
  { title: "Release", class: "n", cell: ({ status }) => status.release || "" },
  { title: "Ready instances", class: "n", cell: ({ status }) => instancesOf(status).filter((each) => each.status.phase === "ready").length },
  { title: "Home", cell: (row) => row.home },
  { title: "Survives", cell: (row) => row.survive },
  { title: "Reason", class: "wrap", cell: ({ status }) => status.reason },
];
const INSTANCES: Column<Instance>[] = [
  { title: "Instance", class: "name", cell: (row) => row.status.id },
  { title: "Region", cell: (row) => row.region },
  { title: "Node", class: "mid", cell: (row) => row.status.node },
  { title: "Address", class: "wide", cell: (row) => row.status.address },
  { title: "Phase", cell: (row) => labelled(row.status.phase) },
  { title: "Release", class: "n", cell: (row) => row.status.release ?? "" },
  { title: "Restarts", class: "n mid", cell: (row) => row.status.restarts },
  { title: "Memory", class: "n", cell: ({ usage }) => usage && bytes(usage.memoryBytes) + (usage.memoryLimitBytes ? ` of ${bytes(usage.memoryLimitBytes)}` : "") },
  { title: "CPU", class: "n", cell: ({ usage }) => (typeof usage?.cpuPercent === "number" ? `${Math.round(usage.cpuPercent)} %` : "") },
  { title: "Requests", class: "n", cell: ({ responses }) => count(responses.count) },
  { title: "Errors", class: "n", cell: ({ responses }) => count(responses.errors) },
  { title: "Mean latency", class: "n", cell: ({ responses }) => (responses.count ? say(responses.latencySeconds / responses.count, "s") : "") },
];
const SERVICES: Column<DeployServiceStatus>[] = [
  { title: "Service", class: "name", cell: (row) => row.name },
  { title: "Private addresses", class: "wrap", cell: ({ settings }) => settings?.addresses.join(", ") },
  { title: "Links", class: "wrap", cell: ({ settings }) => Object.entries(settings?.links ?? {}).map(([address, to]) => `${address} to ${to}`).join(", ") },
  { title: "Secrets", class: "wrap", cell: ({ settings }) => settings?.secrets.join(", ") },
  { title: "Variables", class: "n", cell: ({ settings }) => Object.keys(settings?.variables ?? {}).length },
];
const VOLUMES: Column<DeployVolumeStatus>[] = [
  { title: "Volume", class: "name", cell: (row) => row.name },
  { title: "Service", cell: (row) => row.service },
  { title: "Node", cell: (row) => row.node },
  { title: "Used", class: "n", cell: (row) => (row.usedBytes ? bytes(row.usedBytes) : "") },
  { title: "Size", class: "n", cell: (row) => (row.sizeBytes ? bytes(row.sizeBytes) : "") },
  { title: "Note", class: "wrap", cell: (row) => row.note },
];
const RELEASES: Column<DeployReleaseSummary>[] = [
  { title: "Release", class: "name", cell: (row) => row.number },
  { title: "State", cell: (row) => labelled(row.state) },
  { title: "Time", cell: (row) => exactly(row.millis) },
  { title: "Cause", cell: (row) => row.cause + (row.author && ` by ${row.author}`) },
  { title: "Builds", class: "wide", cell: (row) => [...new Set(Object.values(row.sources))].join(" ") },
  { title: "Message", class: "wrap", cell: (row) => firstLine(row.message) },
];
const JOBS: Column<DeployJobStatus>[] = [
  { title: "Job", class: "name", cell: (row) => row.name },
  { title: "Schedule", cell: (row) => (row.schedule ? `${row.schedule} (${row.timezone})` : "on demand") },
  { title: "Next run", cell: (row) => (row.nextMillis ? exactly(row.nextMillis) : "") },
  { title: "Last run", cell: (row) => row.last && labelled(row.last.state) },
];
const RUNS: Column<DeployRunSummary>[] = [
  { title: "Run", class: "name", cell: (row) => row.id },
  { title: "State", cell: (row) => labelled(row.state) },
  { title: "Due", cell: (row) => exactly(row.dueMillis) },
  { title: "Trigger", class: "mid", cell: (row) => row.trigger },
  { title: "Node", class: "mid", cell: (row) => row.node },
  { title: "Duration", class: "n", cell: (row) => (row.startedMillis && row.endedMillis ? duration(row.endedMillis - row.startedMillis) : "") },
  { title: "Message", class: "wrap", cell: (row) => row.message },
];

function Variables({ service }: { service: DeployServiceStatus }) {
  const lines = Object.entries(service.settings?.variables ?? {}).map(([name, value]) => (value ? `${name}=${value}` : name));
  return <pre class="output">{lines.join("\n") || "Its file sets no variables."}</pre>;
}

function Differences({ name, number }: { name: string; number: number }) {
  const requested = useRequest<DeployReleaseSummary>(pathTo(name, "release"), { number });
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const { differences, message } = requested.value;
  const lines = [...differences, message].filter(Boolean);
  return <pre class="output">{lines.join("\n") || "It has not changed the file, or you may not change the application."}</pre>;
}

function Traffic({ usage }: { usage: DeployUsage }) {
  const { traffic, endMillis, stepMillis } = usage;
  const perSecond = (total: number) => Math.round((total / stepMillis) * 10_000) / 10;
  const series = (["count", "errors"] as const).map((field) => ({
    name: `${field === "count" ? "requests" : field} per second`,
    points: traffic.map((each, index) => {
      const at = endMillis - (traffic.length - 1 - index) * stepMillis;
      return { x: at, y: perSecond(each[field]), label: exactly(at) };
    }),
  }));
  const newest = traffic.at(-1);
  const about = newest?.count
    ? `now ${perSecond(newest.count)} requests and ${perSecond(newest.errors)} errors per second, mean latency ${say(newest.latencySeconds / newest.count, "s")}`
    : "in the last hour";
  return (
    <Section title="Traffic" about={about}>
      <Chart type="line" axis="time" title="time" series={series} />
    </Section>
  );
}

function Action(props: { name: string; verb: "rollback" | "restart"; label: string; effect: string }) {
  const { name, verb, label, effect } = props;
  const ask = () =>
    request({
      title: `${label} ${name}?`,
      children: effect,
      command: `meridian app ${verb} ${name}`,
      act: label,
      run: async () => `Release ${await send<number>("POST", pathTo(name, verb))} is in progress.`,
    });
  return (
    <button type="button" class="btn" onClick={ask}>
      {label}
    </button>
  );
}

function Application({ name }: { name: string }) {
  const requested = useRequest<DeployStatus>(pathTo(name, "status"), {}, REFRESH);
  const releases = useRequest<DeployReleaseSummary[]>(pathTo(name, "releases"), {}, REFRESH).value ?? [];
  const runs = useRequest<DeployRunSummary[]>(pathTo(name, "job-runs"), {}, REFRESH).value ?? [];
  const logs = useRequest<string[]>(pathTo(name, "logs"), { lines: LOG_LINES }, REFRESH).value ?? [];
  const usage = useRequest<DeployUsage>(pathTo(name, "usage"), {}, REFRESH).value;
  const listed = usePolled("list", applications, REFRESH).value?.find((each) => each.name === name);
  const status = requested.value;
  if (!status) return <ErrorNotice requested={requested} />;
  const instances = instancesOf(status).map((each) => ({ ...each, usage: usage?.instances.find(({ id }) => id === each.status.id) }));
  const urls = status.services.flatMap((each) => each.urls);
  const resources = Object.groupBy(listed?.resources.filter((id) => !/^(role|releases)\//.test(id)) ?? [], (id) => id.split("/")[0] as string);
  const actions = (
    <>
      <Action name={name} verb="restart" label="Restart" effect="Its instances are replaced in turn." />{" "}
      <Action name={name} verb="rollback" label="Roll back" effect="The previous services and jobs return. No migration is undone." />
    </>
  );
  return (
    <>
      <Summary state={stateOf(status.state)} title={`${name} is ${status.state}, at release ${status.release}`}>
        {status.reason}{" "}
        {urls.map((url) => (
          <a key={url} href={url.startsWith("http") ? url : undefined} rel="noreferrer">
            {url}{" "}
          </a>
        ))}
        {may("telemetry") && (
          <>
            {urls.length > 0 && "· "}
            <a href={link("telemetry", { app: name })}>Traces, logs and metrics</a>
          </>
        )}
      </Summary>
      <ErrorNotice requested={requested} />
      {status.services.length > 0 && (
        <>
          <Section title="Instances" about="with their responses at the gateways" end={actions}>
            <Table name="Instances" columns={INSTANCES} rows={instances} id={(row) => row.status.id} empty="No instance is running." />
          </Section>
          {usage && <Traffic usage={usage} />}
          <Section title="Services" about="open one for its variables">
            <Table name="Services" columns={SERVICES} rows={status.services} id={(row) => row.name} more={(row) => <Variables service={row} />} />
          </Section>
        </>
      )}
      {!!status.volumes?.length && (
        <Section title="Volumes" about="each has one copy">
          <Table name="Volumes" columns={VOLUMES} rows={status.volumes} id={(row) => row.name} />
        </Section>
      )}
      <Section title="Releases" about="the newest first; open one for its difference">
        <Table
          name="Releases"
          columns={RELEASES}
          rows={releases.slice(0, ROWS_SHOWN)}
          id={(row) => String(row.number)}
          more={(row) => <Differences name={name} number={row.number} />}
        />
      </Section>
      {status.jobs.length > 0 && (
        <Section title="Jobs">
          <Table name="Jobs" columns={JOBS} rows={status.jobs} id={(row) => row.name} />
        </Section>
      )}
      {runs.length > 0 && (
        <Section title="Runs" about="the newest first">
          <Table name="Runs" columns={RUNS} rows={runs.slice(0, ROWS_SHOWN)} id={(row) => row.id} />
        </Section>
      )}
      <Section title="Resources" about={listed && `home ${listed.home}, survive ${listed.survive}`}>
        <Facts facts={Object.entries(resources).map(([section, ids = []]) => [section, ids.map((id) => id.slice(section.length + 1)).join(", ")])} />
      </Section>
      {logs.length > 0 && (
        <Section title="Logs" about={`the last ${LOG_LINES} lines`}>
          <pre class="output">{logs.join("\n")}</pre>
        </Section>
      )}
    </>
  );
}

function Applications() {
  const withStatus = async (signal: AbortSignal) =>
    Promise.all((await applications(signal)).map(async (each) => ({ ...each, status: await get<DeployStatus>(pathTo(each.name, "status"), {}, signal) })));
  const requested = usePolled("list", withStatus, REFRESH);
  const all = requested.value;
  if (!all) return <ErrorNotice requested={requested} />;
  if (all.length === 0) {
    return (
      <>
        <Problems />
        <Empty title="No applications yet" command="meridian apply shop.yaml">
          Describe its services and its resources in one file, then:
        </Empty>
      </>
    );
  }
  const unhealthy = all.filter(({ status }) => /^(degraded|stopped)$/.test(status.state)).length;
  return (
    <>
      <Summary state={unhealthy ? "look" : "well"} title={`${all.length - unhealthy} of ${several(all.length, "application")} healthy`} />
      <ErrorNotice requested={requested} />
      <Section title="Applications">
        <Table name="Applications" columns={APPLICATIONS} rows={all} id={(row) => row.name} />
      </Section>
    </>
  );
}

function Page() {
  const name = place.value.query.get("name");
  return name ? <Application key={name} name={name} /> : <Applications />;
}

export const page: PageOf = {
  name: "apps",
  title: "Applications",
  group: "",
  view: Page,
  isFirst: async () => (await applications()).length > 0,
};
