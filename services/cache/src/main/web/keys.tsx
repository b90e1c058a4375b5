import { useState } from "preact/hooks";
import { list } from "@console/node";
import { Command, Empty, Search, Section, Select } from "@console/pieces/pieces";
import { type Column, Listing } from "@console/pieces/table";
import { useDebounced, usePages, usePolled } from "@console/request";
import { bytes, duration, shell } from "@console/text";
import type { Page } from "@console/types";

const REFRESH = 5000;

/** No application can have this name. */
const SHARED = "(shared)";

interface Key {
  key: string;
  type: string;
  /** In milliseconds; negative if it does not expire. */
  ttl: number;
  bytes: number;
}

const COLUMNS: Column<Key>[] = [
  { title: "Key", class: "name", cell: (row) => row.key },
  { title: "Type", cell: (row) => row.type },
  { title: "TTL", class: "n", cell: (row) => (row.ttl < 0 ? <span class="dim">none</span> : duration(row.ttl)) },
  { title: "Memory", class: "n", cell: (row) => bytes(row.bytes) },
];

/** Pages are steps of SCAN, so their sizes vary. */
export function Keys() {
  const [typed, setTyped] = useState("");
  const pattern = useDebounced(typed.includes("*") ? typed : `${typed}*`);
  const [cache, setCache] = useState(SHARED);
  const application = cache === SHARED ? "" : cache;
  const caches = usePolled("caches", (signal) => list<{ name: string }>("caches", signal), REFRESH).value ?? [];
  const pages = usePages<Page & { keys: Key[] }>("cache/keys", { match: pattern, application }, REFRESH);
  return (
    <Section title="Keys">
      <div class="bar">
        {caches.length > 0 && <Select name="Cache" options={[SHARED, ...caches.map(({ name }) => name)]} chosen={cache} choose={setCache} />}
        <Search name="Key pattern" hint="Prefix or pattern…" value={typed} change={setTyped} />
        <button type="button" class="btn" disabled={!pages.previous} onClick={pages.previous}>
          Previous
        </button>
        <button type="button" class="btn" disabled={!pages.next} onClick={pages.next}>
          Next
        </button>
      </div>
      <Listing
        name="Keys"
        requested={pages}
        columns={COLUMNS}
        rows={(page) => page.keys}
        id={(row) => row.key}
        empty={<Empty title={pages.next ? "No keys on this page" : "No keys"} />}
      />
      <Command
        text={
          application
            ? `eval "$(meridian env --app ${application})"; redis-cli -u "$REDIS_URL" --scan --pattern ${shell(pattern)}`
            : `meridian cache scan ${shell(pattern)}`
        }
      />
    </Section>
  );
}
