import type { PageOf } from "@console/pages";
import { Empty, ErrorNotice, Mark, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { useRequest } from "@console/request";
import { byName } from "@console/text";

interface Counts {
  all: number;
  healthy: number;
}

interface Row {
  id: string;
  node: string;
  region: string;
  status: keyof typeof STATES;
}

type Instance = Row & { address: string; tags: string };
type Check = Row & { service: string; output: string };
type Service = [name: string, regions: Record<string, Counts>];

interface Catalog {
  services: Record<string, Service[1]>;
  instances: Instance[];
  failing: Check[];
}

const REFRESH = 2000;
const STATES = { passing: "well", warning: "look", critical: "bad" } as const;

const key = (row: Row) => `${row.region}/${row.node}/${row.id}`;
const serviceLink = (service: string) => service && <a href={link("registry", { service })}>{service}</a>;

const COMMON: Column<Row>[] = [
  { title: "ID", class: "name", cell: (row) => row.id },
  {
    title: "Status",
    cell: (row) => (
      <>
        <Mark state={STATES[row.status]} word="" />
        {row.status}
      </>
    ),
  },
  { title: "Region", cell: (row) => row.region },
  { title: "Node", cell: (row) => row.node },
];
const INSTANCES: Column<Instance>[] = [
  ...COMMON,
  { title: "Address", cell: (row) => row.address },
  { title: "Tags", cell: (row) => row.tags },
];
const CHECKS: Column<Check>[] = [
  ...COMMON,
  { title: "Service", cell: (row) => serviceLink(row.service) },
  { title: "Output", class: "wrap", cell: (row) => row.output },
];

function Healthy({ counts }: { counts?: Counts }) {
  if (!counts) return <span class="dim">none</span>;
  return (
    <>
      <Mark state={counts.healthy === counts.all ? "well" : counts.healthy > 0 ? "look" : "bad"} />
      {counts.healthy} of {counts.all}
    </>
  );
}

function Services({ services }: { services: Service[] }) {
  const regions = [...new Set(services.flatMap(([, counts]) => Object.keys(counts)))].toSorted(byName);
  const columns: Column<Service>[] = [
    { title: "Service", class: "name", cell: ([name]) => serviceLink(name) },
    ...regions.map((region) => ({ title: region, cell: ([, counts]: Service) => <Healthy counts={counts[region]} /> })),
  ];
  return (
    <Section title="Services" about="healthy instances by region">
      <Table name="Services" columns={columns} rows={services} id={([name]) => name} />
    </Section>
  );
}

function Registry() {
  const service = place.value.query.get("service") ?? "";
  const requested = useRequest<Catalog>("registry/services", { service }, REFRESH);
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const { instances, failing } = requested.value;
  const services = Object.entries(requested.value.services);
  if (services.length === 0) {
    return (
      <>
        <Problems />
        <Empty title="No services yet" command="meridian service register web --port 8080 --tcp">
          Register one with any Consul client, or:
        </Empty>
      </>
    );
  }
  const counts = services.flatMap(([, regions]) => Object.values(regions));
  const sum = (field: keyof Counts) => counts.reduce((total, each) => total + each[field], 0);
  return (
    <>
      <Summary
        state={failing.length > 0 ? "look" : "well"}
        title={`${sum("healthy")} of ${sum("all")} instances are healthy`}
      />
      <ErrorNotice requested={requested} />
      {service && (
        <Section title={`Instances of ${service}`}>
          <Table name="Instances" columns={INSTANCES} rows={instances} id={key} />
        </Section>
      )}
      {failing.length > 0 && (
        <Section title="Failing checks">
          <Table name="Failing checks" columns={CHECKS} rows={failing} id={key} />
        </Section>
      )}
      <Services services={services} />
    </>
  );
}

export const page: PageOf = { name: "registry", title: "Registry", group: "Traffic", view: Registry };
