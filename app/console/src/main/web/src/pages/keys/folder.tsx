import { useState } from "preact/hooks";
import { ROWS, usePages, useDebounced } from "../../request";
import { now } from "../../live";
import { may } from "../../node";
import { Empty, Search, Section } from "../../pieces/pieces";
import { type Column, Listing, Pager } from "../../pieces/table";
import { link } from "../../place";
import { bytes, exactly, several, shell, when } from "../../text";
import { kv, space } from "./space";
import { type KeyEntry, type KeyList, type KeyName, shownKey, writtenAt } from "./types";

const REFRESH = 10_000;

type Row = { folder: KeyList["folders"][number] } | { entry: KeyEntry };

/** The breadcrumb segments, each with its slash, because keys such as `/registry/` start with one. */
function Way({ prefix }: { prefix: string }) {
  const steps = prefix.match(/[^/]*\//g) ?? [];
  return (
    <>
      {prefix ? <a href={link("keys", { space: space() })}>keys</a> : "keys"}
      {steps.map((step, index) => {
        const name = step.slice(0, -1) || "/";
        const to = steps.slice(0, index + 1).join("");
        return (
          <span key={to}>
            {" / "}
            {to === prefix ? name : <a href={link("keys", { space: space(), prefix: to })}>{name}</a>}
          </span>
        );
      })}
    </>
  );
}

function idOf(row: Row): string {
  return "folder" in row ? row.folder.name : shownKey(row.entry);
}

/** Keys and folders below a prefix, both by name. */
function rowsOf(list: KeyList): Row[] {
  return [...list.folders.map((folder) => ({ folder })), ...list.keys.map((entry) => ({ entry }))];
}

interface FolderProps {
  prefix: string;
  chosen: KeyName | undefined;
  /** Whether a key is open. Small screens show only one pane. */
  beside: boolean;
}

export function Folder({ prefix, chosen, beside }: FolderProps) {
  const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
  const [typed, setTyped] = useState(prefix.slice(folder.length));
  const start = folder + useDebounced(typed);
  const pages = usePages<KeyList>("keys", { space: space(), prefix: start, depth: "/" }, REFRESH);
  const list = pages.value;

  const columns: Column<Row>[] = [
    {
      title: "Name",
      class: "name",
      cell: (row) =>
        "folder" in row ? (
          <a href={link("keys", { space: space(), prefix: row.folder.name })}>
            <b>{row.folder.name.slice(folder.length)}</b>
          </a>
        ) : (
          <a href={link("keys", { space: space(), prefix: folder, key: row.entry.key, keyText: row.entry.keyText })}>
            {shownKey(row.entry).slice(row.entry.keyText === false ? 0 : folder.length) || "(empty name)"}
          </a>
        ),
    },
    {
      title: "Size",
      class: "n",
      cell: (row) =>
        "folder" in row ? (
          <span class="dim">{row.folder.count !== undefined && several(row.folder.count, "key")}</span>
        ) : (
          bytes(row.entry.size)
        ),
    },
    {
      title: "Modified",
      class: "n dim",
      cell: (row) => {
        if ("folder" in row) return "";
        const at = writtenAt(row.entry);
        return <time title={exactly(at)}>{when(at, now.value)}</time>;
      },
    },
  ];
  const empty = typed ? (
    <Empty title="No keys with this prefix" />
  ) : (
    <Empty title="No keys yet" command={`${kv("put")} ${shell(`${folder}greeting`)} hello`}>
      Write the first one:
    </Empty>
  );
  return (
    <Section class={beside ? "mid" : ""} title={<Way prefix={folder} />}>
      <div class="bar">
        <Search name="Key starts with" hint="Starts with…" value={typed} change={setTyped} />
        {may("keys") && (
          <a class="btn" href={link("keys", { space: space(), prefix: folder, new: true })}>
            New key
          </a>
        )}
      </div>
      <Listing
        name="Keys"
        requested={pages}
        columns={columns}
        rows={rowsOf}
        id={idOf}
        chosen={chosen && shownKey(chosen)}
        empty={empty}
      />
      <Pager pages={pages} here={list ? rowsOf(list).length : ROWS} />
      {list?.count !== undefined && <p class="note">{several(list.count, "key")} with this prefix</p>}
      {list?.isPartial && <p class="note">Only keys that you have permission to read are shown.</p>}
    </Section>
  );
}
