import { useState } from "preact/hooks";
import { useRequest } from "../request";
import { Summary } from "../pieces/summary";
import { Choice, Facts, Mark, Section, ErrorNotice } from "../pieces/pieces";
import { type Column, Table } from "../pieces/table";
import { several } from "../text";

interface Setting {
  key: string;
  value: string;
  default?: string;
  source: string;
  line?: number;
  meaning?: string;
}

interface Config {
  nodes: { id: string; entries: Setting[] }[];
  /** Settings whose values differ between nodes. */
  differences: string[];
}

/** A setting with its value on each node. */
interface Row {
  key: string;
  settings: { node: string; setting: Setting }[];
  differs: boolean;
}

type Show = "set" | "differs" | "all";

function rowsOf(config: Config): Row[] {
  const rows = new Map<string, Row>();
  for (const node of config.nodes) {
    for (const setting of node.entries) {
      const row = rows.get(setting.key) ?? {
        key: setting.key,
        settings: [],
        differs: config.differences.includes(setting.key),
      };
      row.settings.push({ node: node.id, setting });
      rows.set(setting.key, row);
    }
  }
  return [...rows.values()];
}

function isSet(row: Row): boolean {
  return row.settings.some(({ setting }) => setting.source !== "default");
}

function text(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

function sourceOf({ source, line }: Setting): string {
  return line === undefined ? source : `${source}, line ${line}`;
}

function valuesOf(row: Row): string {
  return [...new Set(row.settings.map(({ setting }) => text(setting.value)))].join(" | ");
}

const COLUMNS: Column<Row>[] = [
  { title: "Setting", class: "name", by: (row) => row.key, cell: (row) => row.key },
  { title: "Value", class: "name", cell: (row) => <code>{valuesOf(row) || <span class="dim">(empty)</span>}</code> },
  {
    title: "From",
    class: "mid",
    cell: (row) => {
      const sources = new Set(row.settings.map(({ setting }) => setting.source));
      return <span class="dim">{[...sources].join(", ")}</span>;
    },
  },
  {
    title: "Nodes",
    cell: (row) =>
      row.differs && (
        <>
          <Mark state="unused" /> differ
        </>
      ),
  },
];

/** The description is Markdown, as in the guide: names are in backticks. */
function Meaning({ text }: { text: string }) {
  return <p>{text.split("`").map((part, index) => (index % 2 === 1 ? <code key={index}>{part}</code> : part))}</p>;
}

function Details({ row }: { row: Row }) {
  const first = row.settings[0]?.setting;
  return (
    <>
      {first?.meaning && <Meaning text={first.meaning} />}
      <Facts
        facts={[
          ["Default", first?.default !== undefined && <code>{text(first.default) || "(empty)"}</code>],
          ...row.settings.map(
            ({ node, setting }) =>
              [
                node,
                <>
                  <code>{text(setting.value)}</code> <span class="dim">{sourceOf(setting)}</span>
                </>,
              ] as const,
          ),
        ]}
      />
    </>
  );
}

/** The effective settings and their sources. */
export function Configuration() {
  const requested = useRequest<Config>("config");
  const [show, setShow] = useState<Show>("set");
  const [typed, setTyped] = useState("");
  if (!requested.value) return <ErrorNotice requested={requested} />;
  const rows = rowsOf(requested.value);
  const wanted = typed.toLowerCase();
  const shown = rows.filter(
    (row) =>
      (show === "all" || (show === "set" ? isSet(row) : row.differs)) &&
      (row.key.toLowerCase().includes(wanted) || valuesOf(row).toLowerCase().includes(wanted)),
  );
  const differing = rows.filter((row) => row.differs).length;
  return (
    <>
      <Summary
        title={`${several(rows.filter(isSet).length, "setting")} of ${rows.length} ${rows.filter(isSet).length === 1 ? "is" : "are"} changed.`}
      >
        The others have their defaults. Secrets are never shown.
      </Summary>
      <Section title="Effective settings">
        <div class="bar">
          <input
            class="field"
            type="search"
            aria-label="Filter"
            placeholder="Name or value"
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
          <Choice
            name="Which settings"
            options={[
              ["set", "Changed"],
              ["differs", `Nodes differ ${differing}`],
              ["all", `All ${rows.length}`],
            ]}
            chosen={show}
            choose={setShow}
          />
        </div>
        <Table
          name="Settings"
          columns={COLUMNS}
          rows={shown}
          id={(row) => row.key}
          more={(row) => <Details row={row} />}
          empty={<p class="empty">No matching settings.</p>}
        />
      </Section>
    </>
  );
}
