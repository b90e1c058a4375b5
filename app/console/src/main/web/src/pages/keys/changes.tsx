import { useEffect, useState } from "preact/hooks";
import { follow } from "../../live";
import { Command, Section } from "../../pieces/pieces";
import { type Column, Table } from "../../pieces/table";
import { link, written } from "../../place";
import { bytes, clock, exactly, several, shell } from "../../text";
import { kv, space } from "./space";
import { type KeyChange, shownKey, writtenAt } from "./types";

const KEPT = 50;

const COLUMNS: Column<KeyChange>[] = [
  {
    title: "Key",
    class: "name",
    cell: (change) => <a href={link("keys", { space: space(), key: change.key, keyText: change.keyText })}>{shownKey(change)}</a>,
  },
  {
    title: "Time",
    cell: (change) => <time title={exactly(writtenAt(change))}>{clock(writtenAt(change))}</time>,
  },
  { title: "Change", class: "mid", cell: (change) => (change.type === "put" ? "written" : "deleted") },
  {
    title: "Value",
    class: "name",
    cell: (change) => (change.type === "put" ? <code>{change.preview}</code> : <span class="dim">gone</span>),
  },
  { title: "Size", class: "n mid", cell: (change) => (change.type === "put" ? bytes(change.size) : "") },
];

/** Live changes under a prefix. */
export function Changes({ prefix }: { prefix: string }) {
  const [following, setFollowing] = useState(false);
  const [changes, setChanges] = useState<KeyChange[]>([]);
  const [skipped, setSkipped] = useState(0);
  useEffect(() => {
    if (!following) return;
    return follow(`keys/watch${written({ space: space(), prefix })}`, {
      change: (change) => setChanges((earlier) => [change as KeyChange, ...earlier].slice(0, KEPT)),
      skipped: (more) => setSkipped((earlier) => earlier + (more as { count: number }).count),
    });
  }, [following, prefix]);
  return (
    <Section
      title="Live"
      about={prefix ? `all below ${prefix}` : "all keys"}
      end={
        <>
          {following && <span class="live">watching</span>}
          <button type="button" class="btn" onClick={() => setFollowing(!following)}>
            {following ? "Pause" : "Follow changes"}
          </button>
        </>
      }
    >
      {(following || changes.length > 0) && (
        <Table
          name="Changes"
          columns={COLUMNS}
          rows={changes}
          id={(change) => `${change.modRevision} ${change.key}`}
          empty={<p class="dim">No changes yet.</p>}
        />
      )}
      {skipped > 0 && <p class="note">{several(skipped, "change")} more changes were skipped.</p>}
      <Command text={`${kv("watch")} ${prefix ? shell(prefix) : '""'} --prefix`} />
    </Section>
  );
}
