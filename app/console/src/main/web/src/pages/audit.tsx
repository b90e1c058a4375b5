import { useState } from "preact/hooks";
import type { AuditRecord as Entry, AuditRecords as Trail } from "@console/api";
import { usePages, useDebounced } from "../request";
import { now } from "../live";
import { Choice, Command, Empty, Mark, Section } from "../pieces/pieces";
import { type Column, Listing, Pager } from "../pieces/table";
import { place } from "../place";
import { exactly, shell, when } from "../text";

const REFRESH = 10_000;

type Outcome = "allowed" | "refused" | "failed";

const OUTCOMES = [
  ["", "All"],
  ["refused", "Refused"],
  ["failed", "Failed"],
] as const;
const MARKS = { allowed: "well", refused: "bad", failed: "look" } as const;
const TONES = { allowed: "dim", refused: "is-bad", failed: "is-warn" };

const COLUMNS: Column<Entry>[] = [
  {
    title: "User",
    class: "name",
    cell: (entry) => (
      <>
        <Mark state={MARKS[entry.outcome as Outcome]} word={entry.outcome} />
        {entry.user || <span class="dim">anonymous</span>}
      </>
    ),
  },
  { title: "Time", cell: (entry) => <time title={exactly(entry.at)}>{when(entry.at, now.value)}</time> },
  { title: "Action", cell: (entry) => entry.action },
  { title: "To", class: "name", cell: (entry) => <code>{entry.target}</code> },
  {
    title: "Outcome",
    class: "name mid",
    cell: (entry) => <span class={TONES[entry.outcome as Outcome]}>{entry.reason || entry.outcome}</span>,
  },
  { title: "From", class: "wide dim", cell: (entry) => entry.from },
  { title: "Node", class: "wide dim", cell: (entry) => entry.node },
];

/** The audit log. */
export function Audit() {
  const [user, setUser] = useState(place.value.query.get("user") ?? "");
  const [outcome, setOutcome] = useState<(typeof OUTCOMES)[number][0]>("");
  const pages = usePages<Trail>("v1/audit", { user: useDebounced(user), outcome }, REFRESH);
  return (
    <Section title="Audit log">
      <div class="bar">
        <input
          class="field"
          type="search"
          aria-label="User"
          placeholder="User"
          value={user}
          onInput={(event) => setUser(event.currentTarget.value)}
        />
        <Choice name="Outcome" options={OUTCOMES} chosen={outcome} choose={setOutcome} />
      </div>
      {pages.value?.missing.map((node) => (
        <p key={node} class="note is-warn">The entries of {node} are missing, since it has not responded.</p>
      ))}
      <Listing
        name="Audit trail"
        requested={pages}
        columns={COLUMNS}
        rows={(value) => value.entries}
        id={(entry) => `${entry.at} ${entry.node} ${entry.user} ${entry.action} ${entry.target}`}
        empty={
          <Empty title="No matching entries">
            Logins, denied requests and changes to users are recorded. The audit section of the configuration enables more.
          </Empty>
        }
      />
      <Pager pages={pages} here={pages.value?.entries.length ?? 0} />
      <Command
        text={`meridian audit${user ? ` --of ${shell(user)}` : ""}${outcome === "refused" ? " --refused" : ""}`}
      />
    </Section>
  );
}
