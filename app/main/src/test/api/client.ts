// Creates, lists and deletes each kind of resource, with a client that OpenAPI Generator has made from docs/openapi.json.
import * as api from "./generated";

const configuration = new api.Configuration({ basePath: process.env.API, accessToken: process.env.MERIDIAN_TOKEN });

interface Kind<Spec> {
  put(name: string, spec: Spec): Promise<{ name: string }>;
  list(): Promise<{ items: { name: string }[] }>;
  remove(name: string): Promise<unknown>;
}

const created: [string, string, Kind<any>][] = [];

async function isListed(kind: Kind<any>, name: string): Promise<boolean> {
  return (await kind.list()).items.some((item) => item.name === name);
}

/** A generic tool sends back what it has read. That must be accepted, and change nothing. */
async function putAgain(url: string): Promise<void> {
  const headers = { Authorization: `Bearer ${process.env.MERIDIAN_TOKEN}` };
  const before = await (await fetch(url, { headers })).json();
  const after = await (await fetch(url, { method: "PUT", headers, body: JSON.stringify(before) })).json();
  if (!before.version || after.version !== before.version) throw new Error(`${url}: ${JSON.stringify([before, after])}`);
}

async function create<Spec>(plural: string, name: string, spec: Spec, kind: Kind<Spec>): Promise<void> {
  await kind.put(name, spec);
  if (!(await isListed(kind, name))) throw new Error(`${plural}/${name} is not listed`);
  await putAgain(`${configuration.basePath}/api/v1/${plural}/${encodeURIComponent(name)}`);
  created.push([plural, name, kind]);
  console.log(`created ${plural}/${name}`);
}

/** The generator names the methods after the operations, and the body after its schema. */
function kindOf<Spec>(client: any, operations: string, schema: string): Kind<Spec> {
  return {
    put: (name, spec) => client[`${operations}Set`]({ name, [schema]: spec, ifNoneMatch: "*" }),
    list: () => client[`${operations}List`](),
    remove: (name) => client[`${operations}Delete`]({ name }),
  };
}

async function main(): Promise<void> {
  await create<api.SpaceSpec>("spaces", "stock", { survive: "region", readLeases: true }, kindOf(new api.SpacesApi(configuration), "spaces", "spaceSpec"));
  for (const name of ["orders", "copies"]) {
    await create<api.TopicSpec>("topics", name, { partitions: 3 }, kindOf(new api.TopicsApi(configuration), "topics", "topicSpec"));
  }
  await create<api.QueueSpec>("queues", "jobs", {}, kindOf(new api.QueuesApi(configuration), "queues", "queueSpec"));
  await create<api.ChangeFeedSpec>(
    "change-feeds",
    "copies@stock",
    { fromKeys: "item/" },
    kindOf(new api.ChangeFeedsApi(configuration), "changeFeeds", "changeFeedSpec"),
  );
  await create<api.BucketSpec>("buckets", "photos", { versioning: true }, kindOf(new api.BucketsApi(configuration), "buckets", "bucketSpec"));
  await create<api.BridgeSpec>(
    "bridges",
    "history",
    { subject: "orders.>", toTopic: "orders" },
    kindOf(new api.BridgesApi(configuration), "bridges", "bridgeSpec"),
  );
  await create<api.DatabaseSpec>(
    "databases",
    "shop",
    { parameters: { work_mem: "16MB" } },
    kindOf(new api.DatabasesApi(configuration), "databases", "databaseSpec"),
  );
  await create<api.PipelineSpec>(
    "pipelines",
    "copy",
    { sources: { orders: { topic: "orders", columns: { id: "string" } } }, sinks: { result: { from: "orders", topic: "copies" } } },
    kindOf(new api.PipelinesApi(configuration), "pipelines", "pipelineSpec"),
  );
  await create<api.RouteSetSpec>(
    "routes",
    "site",
    { listeners: { site: { address: "127.0.0.1:8080" } }, routes: [{ answer: { status: 200 } }] },
    kindOf(new api.RoutesApi(configuration), "routes", "routeSetSpec"),
  );
  await create<api.TargetSpec>(
    "targets",
    "idle",
    { min: 1, max: 1, process: { command: ["sleep", "600"], health: "none" } },
    kindOf(new api.TargetsApi(configuration), "targets", "targetSpec"),
  );
  await create<api.RoleSpec>(
    "roles",
    "reader",
    { grants: [{ action: "read", on: "topic", resource: "orders" }] },
    kindOf(new api.RolesApi(configuration), "roles", "roleSpec"),
  );
  await create<api.UserSpec>("users", "anna", { roles: ["reader"], password: "secret" }, kindOf(new api.UsersApi(configuration), "users", "userSpec"));
  await create<api.ProviderSpec>(
    "providers",
    "ci",
    {
      issuer: "https://ci.example",
      audience: "meridian",
      jwks: '{"keys":[{"kty":"EC","x":"wv6XKV12GnvW81gWpE1xEZ_ct0-apqDS083a69AIqz0","y":"Zt-CUTjpgVwyB36I6iWVoD00c55XS_i-QpWr0uq9HSk","crv":"P-256"}]}',
      rules: [{ claims: { sub: "job" }, roles: ["reader"] }],
    },
    kindOf(new api.ProvidersApi(configuration), "providers", "providerSpec"),
  );
  await create<api.TelemetrySectionSpec>(
    "telemetry",
    "default",
    { retention: "1d" },
    kindOf(new api.TelemetryApi(configuration), "telemetry", "telemetrySectionSpec"),
  );
  await create<api.QuotaSpec>("quotas", "shop", { instances: 4 }, kindOf(new api.QuotasApi(configuration), "quotas", "quotaSpec"));
  await create<api.CacheSpec>("caches", "shop", { eviction: "noeviction" }, kindOf(new api.CachesApi(configuration), "caches", "cacheSpec"));
  await create<api.ConnectionSpec>(
    "connections",
    "crm",
    { url: "https://crm.example", header: "X-Api-Key", secret: "key" },
    kindOf(new api.ConnectionsApi(configuration), "connections", "connectionSpec"),
  );
  await create<api.ViewSpec>("views", "cards", { sql: "select 1 card", masks: { card: "hash" } }, kindOf(new api.ViewsApi(configuration), "views", "viewSpec"));
  await create<api.SavedQuerySpec>(
    "saved-queries",
    "all",
    { sql: "from cards", chart: "bar" },
    kindOf(new api.SavedQueriesApi(configuration), "savedQueries", "savedQuerySpec"),
  );
  await create<api.DashboardSpec>("dashboards", "board", { queries: ["all"] }, kindOf(new api.DashboardsApi(configuration), "dashboards", "dashboardSpec"));

  for (const [plural, name, kind] of created.reverse()) {
    await kind.remove(name);
    if (await isListed(kind, name)) throw new Error(`${plural}/${name} is still listed`);
    console.log(`deleted ${plural}/${name}`);
  }
}

main().catch(async (error) => {
  console.error(error instanceof api.ResponseError ? await error.response.text() : error);
  process.exit(1);
});
