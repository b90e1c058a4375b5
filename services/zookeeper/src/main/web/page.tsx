import type { ZookeeperServerStatus as Server, ZookeeperSession as Session, ZookeeperZnode as Znode } from "@console/api";
import { send } from "@console/node";
import type { PageOf } from "@console/pages";
import { Empty, ErrorNotice, Facts, Mark, Section } from "@console/pieces/pieces";
import { Problems, Summary } from "@console/pieces/summary";
import { type Column, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { usePolled, useRequest } from "@console/request";
import { count, duration, exactly, several } from "@console/text";

const REFRESH = 2000;
// Each read opens a session.
const TREE_REFRESH = 10_000;
const ROWS_SHOWN = 200;
const CHARACTERS_SHOWN = 2000;

const serves = ({ role }: Server) => role !== "down" && role !== "looking";
const to = (path: string, text: string) => <a href={link("zookeeper", { path })}>{text}</a>;

const SERVERS: Column<Server>[] = [
  { title: "Node", class: "name", cell: (row) => row.node },
  { title: "Region", cell: (row) => row.region },
  { title: "Server id", cell: (row) => row.id },
  {
    title: "Role",
    cell: (row) => (
      <>
        <Mark state={serves(row) ? "well" : "bad"} />
        {row.role}
      </>
    ),
  },
  { title: "Zxid", class: "n", cell: (row) => row.zxid },
  { title: "Znodes", class: "n", cell: (row) => count(row.znodes) },
  { title: "Connections", class: "n", cell: (row) => count(row.connections) },
];
const SESSIONS: Column<Session>[] = [
  { title: "Session", class: "name", cell: (row) => row.id },
  { title: "Node", cell: (row) => row.node },
  { title: "User", cell: (row) => row.user },
  { title: "Client", cell: (row) => row.client },
  { title: "Timeout", class: "n", cell: (row) => duration(row.timeoutMillis) },
  { title: "Ephemeral znodes", class: "n", cell: (row) => count(row.ephemerals) },
];

function Tree({ path }: { path: string }) {
  const requested = usePolled(path, () => send<Znode>("POST", "v1/zookeeper/execute", { verb: "GET", path, seen: 0 }), TREE_REFRESH);
  const znode = requested.value;
  const folder = path === "/" ? "" : path;
  const parent = folder.replace(/\/[^/]*$/, "") || "/";
  const children: Column<string>[] = [{ title: "Name", class: "name", cell: (name) => to(`${folder}/${name}`, name) }];
  return (
    <>
      <Section title={`Znode ${path}`}>
        <ErrorNotice requested={requested} />
        <Facts
          facts={[
            ["Parent", folder && to(parent, parent)],
            ["Data", znode?.data.slice(0, CHARACTERS_SHOWN) ?? ""],
            ["Version", `${znode?.version ?? ""}`],
            ["Modified", znode?.modifiedMillis ? exactly(znode.modifiedMillis) : ""],
            ["Ephemeral owner", znode?.owner ?? ""],
          ]}
        />
      </Section>
      {znode && znode.childCount > 0 && (
        <Section title="Children" about={`${Math.min(znode.childCount, ROWS_SHOWN)} of ${count(znode.childCount)}`}>
          <Table name="Children" columns={children} rows={znode.children.slice(0, ROWS_SHOWN)} id={(name) => name} />
        </Section>
      )}
    </>
  );
}

function Sessions() {
  const all = useRequest<Session[]>("v1/zookeeper/sessions", {}, REFRESH).value ?? [];
  return (
    <Section title="Sessions" about={`${count(all.length)} connected`}>
      {all.length > 0 && <Table name="Sessions" columns={SESSIONS} rows={all.slice(0, ROWS_SHOWN)} id={(row) => row.node + row.id} />}
    </Section>
  );
}

function ZooKeeper() {
  const requested = useRequest<Server[]>("v1/zookeeper/servers", {}, REFRESH);
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const all = requested.value;
  if (all.length === 0) {
    return (
      <>
        <Problems />
        <Empty title="ZooKeeper is not in use" command="meridian zk set /hello world">
          It starts with its first client, or with:
        </Empty>
      </>
    );
  }
  const serving = all.filter(serves).length;
  return (
    <>
      <Summary state={serving === all.length ? "well" : serving > 0 ? "look" : "bad"} title={`${serving} of ${several(all.length, "server")} serving`} />
      <Section title="Servers">
        <Table name="Servers" columns={SERVERS} rows={all} id={(row) => row.node} />
      </Section>
      <Tree path={place.value.query.get("path") ?? "/"} />
      <Sessions />
    </>
  );
}

export const page: PageOf = { name: "zookeeper", title: "ZooKeeper", group: "Data", view: ZooKeeper };
