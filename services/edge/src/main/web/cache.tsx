import { useState } from "preact/hooks";
import { send } from "@console/node";
import { useRequest } from "@console/request";
import { request } from "@console/pieces/confirm";
import { Choice, Mark, Section } from "@console/pieces/pieces";
import { type Column, Table } from "@console/pieces/table";
import { bytes, count, several, shell } from "@console/text";
import { byRegion, type NodeCache, type RegionCache, type StoredObject, topObjects } from "./caches";

const REFRESH = 5000;
const TOP = 10;

const REGIONS: Column<RegionCache>[] = [
  {
    title: "Region",
    class: "name",
    cell: ({ region, problems }) => (
      <>
        <Mark state={problems.length > 0 ? "look" : "well"} /> {region}{" "}
        <span class="is-warn">{problems.join(", ")}</span>
      </>
    ),
  },
  {
    title: "Hit rate",
    class: "n",
    cell: ({ lookups, hits }) => (lookups === 0 ? "–" : `${((100 * hits) / lookups).toFixed(1)} %`),
  },
  { title: "Lookups", class: "n", cell: ({ lookups }) => count(lookups) },
  { title: "Bandwidth saved", class: "n", cell: ({ savedBytes }) => bytes(savedBytes) },
  { title: "Memory", class: "n mid", cell: ({ memoryBytes }) => bytes(memoryBytes) },
  { title: "Disk", class: "n mid", cell: ({ diskBytes }) => bytes(diskBytes) },
];

const OBJECTS: Column<StoredObject>[] = [
  { title: "URL", class: "name", cell: ({ url }) => url },
  { title: "Hits", class: "n", cell: ({ hits }) => count(hits) },
  { title: "Size", class: "n", cell: (object) => bytes(object.bytes) },
];

const KINDS = {
  urls: { name: "URL", option: "", example: "https://example.org/products/17" },
  prefixes: { name: "prefix", option: "--prefix ", example: "example.org/images/" },
  tags: { name: "tag", option: "--tag ", example: "product-17" },
} as const;

interface Purged {
  objects: number;
  nodes: { node: string; applied: boolean }[];
}

function PurgeForm({ again }: { again: () => void }) {
  const [kind, setKind] = useState<keyof typeof KINDS>("urls");
  const [mode, setMode] = useState<"hard" | "soft">("hard");
  const [typed, setTyped] = useState("");
  const target = typed.trim();

  function confirm(event: Event): void {
    event.preventDefault();
    request({
      title: `Purge the ${KINDS[kind].name} ${target}?`,
      children: mode === "soft" ? "All regions revalidate its responses." : "All regions remove its responses.",
      command: `./meridian edge purge ${KINDS[kind].option}${shell(target)}${mode === "soft" ? " --soft" : ""}`,
      act: "Purge",
      run: async () => {
        const { objects, nodes } = await send<Purged>("POST", "edge/purge", { [kind]: [target], soft: mode === "soft" });
        again();
        const missing = nodes.filter(({ applied }) => !applied).map(({ node }) => node);
        if (missing.length > 0) throw new Error(`The purge is committed, but not confirmed by ${missing.join(", ")}.`);
        return `Purged ${several(objects, "response")} on ${several(nodes.length, "node")}`;
      },
    });
  }

  return (
    <form class="bar" onSubmit={confirm}>
      <Choice
        name="Purge by"
        options={[
          ["urls", "URL"],
          ["prefixes", "Prefix"],
          ["tags", "Tag"],
        ]}
        chosen={kind}
        choose={setKind}
      />
      <input
        class="field"
        aria-label="What to purge"
        placeholder={KINDS[kind].example}
        value={typed}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <Choice
        name="Mode"
        options={[
          ["hard", "Remove"],
          ["soft", "Mark stale"],
        ]}
        chosen={mode}
        choose={setMode}
      />
      <button type="submit" class="btn" disabled={target === ""}>
        Purge…
      </button>
    </form>
  );
}

/** The caches of all nodes. Only root gets them, since URLs may be confidential. */
export function Caches() {
  const requested = useRequest<{ nodes: NodeCache[] }>("edge/cache", {}, REFRESH);
  const nodes = requested.value?.nodes ?? [];
  if (nodes.every(({ state }) => state === "none" || state === "unreachable")) return null;
  return (
    <>
      <Section title="Cache" about="since each gateway started">
        <PurgeForm again={requested.again} />
        <Table name="Cache by region" columns={REGIONS} rows={byRegion(nodes)} id={({ region }) => region} />
      </Section>
      <Section title="Top objects" about="in memory, all regions">
        <Table
          name="Top objects"
          columns={OBJECTS}
          rows={topObjects(nodes, TOP)}
          id={({ url }) => url}
          empty={<p class="empty">Nothing is stored yet.</p>}
        />
      </Section>
    </>
  );
}
