import { useState } from "preact/hooks";
import type { Page } from "@console/types";
import { usePages, useDebounced } from "@console/request";
import { now } from "@console/live";
import { get, may, send } from "@console/node";
import type { PageOf } from "@console/pages";
import { Problems } from "@console/pieces/summary";
import { Command, Empty, Mark, Section } from "@console/pieces/pieces";
import { request } from "@console/pieces/confirm";
import { type Column, Listing, Pager } from "@console/pieces/table";
import { link } from "@console/place";
import { duration, exactly, several, shell, when } from "@console/text";
import { type KeyName, type KeyValue, shownKey } from "@console/pages/keys/types";

const REFRESH = 3000;

interface Holder extends KeyName {
  value?: string;
  since?: number;
  lease?: string;
  /** Milliseconds until its lease expires, unless it is renewed. */
  left?: number;
}

interface Lock {
  name: string;
  kind: string;
  holders: Holder[];
  waiting: number;
  /** The first waiters. */
  waiters: Holder[];
}

interface Locks extends Page {
  locks: Lock[];
}

function nameOf(holder: Holder): string {
  return holder.value || (holder.lease ? `lease ${holder.lease}` : shownKey(holder));
}

const COLUMNS: Column<Lock>[] = [
  { title: "Name", class: "name", cell: (lock) => lock.name },
  { title: "Kind", class: "mid dim", cell: (lock) => lock.kind },
  {
    title: "Held by",
    class: "name",
    cell: ({ holders: [first, ...others] }) =>
      first ? (
        `${nameOf(first)}${others.length > 0 ? ` and ${several(others.length, "other")}` : ""}`
      ) : (
        <span class="dim">none</span>
      ),
  },
  {
    title: "Since",
    class: "n mid",
    cell: ({ holders: [first] }) =>
      first?.since !== undefined && <time title={exactly(first.since)}>{when(first.since, now.value)}</time>,
  },
  { title: "Waiting", class: "n", cell: (lock) => lock.waiting || <span class="dim">0</span> },
];

/** The holder is not notified; it finds out when it next uses the lock. */
function forceRelease(lock: Lock, holder: Holder): void {
  request({
    title: `Force ${nameOf(holder)} to release ${lock.name}?`,
    children: `${lock.waiting > 0 ? "The next waiter acquires it immediately." : "It has no waiters."} The holder is not notified and may continue its work.`,
    command: `meridian kv del ${shell(shownKey(holder))}`,
    act: "Force release",
    run: async () => {
      const { modRevision } = await get<KeyValue>("key", { key: holder.key, keyText: holder.keyText });
      await send("DELETE", "key", { key: holder.key, keyText: holder.keyText, ifModRevision: modRevision });
      return `${nameOf(holder)} no longer holds ${lock.name}`;
    },
  });
}

function Details({ lock }: { lock: Lock }) {
  const more = lock.waiting - lock.waiters.length;
  return (
    <div class="cols">
      <div>
        <h3>Held by</h3>
        {lock.holders.map((holder) => (
          <p key={holder.key}>
            <a href={link("keys", { key: holder.key })}>{nameOf(holder)}</a>
            {holder.left !== undefined && (
              <span class="dim">, expires in {duration(holder.left)} unless renewed</span>
            )}{" "}
            {may("keys") && (
              <button type="button" class="btn quiet" onClick={() => forceRelease(lock, holder)}>
                Force release…
              </button>
            )}
          </p>
        ))}
        {lock.holders.length === 0 && <p class="dim">None.</p>}
      </div>
      <div>
        <h3>Waiters, in order</h3>
        <ol class="line">
          {lock.waiters.map((waiter) => (
            <li key={waiter.key}>{nameOf(waiter)}</li>
          ))}
        </ol>
        {more > 0 && <p class="note">and {several(more, "other")}</p>}
        {lock.waiting === 0 && <p class="dim">None.</p>}
      </div>
    </div>
  );
}

function Locks() {
  const [typed, setTyped] = useState("");
  const pages = usePages<Locks>("locks", { prefix: useDebounced(typed) }, REFRESH);
  const locks = pages.value?.locks ?? [];
  const waited = locks.filter((lock) => lock.waiting > 0).length;
  const about = waited > 0 && (
    <>
      <Mark state="unused" /> {several(waited, "of them has", "of them have")} others waiting
    </>
  );
  return (
    <>
      <Problems />
      <Section title="Locks and elections" about={about}>
        <div class="bar">
          <input
            class="field"
            type="search"
            aria-label="Name starts with"
            placeholder="Starts with…"
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </div>
        <Listing
          name="Locks"
          requested={pages}
          columns={COLUMNS}
          rows={(value) => value.locks}
          id={(lock) => `${lock.name} (${lock.kind})`}
          more={(lock) => <Details lock={lock} />}
          empty={
            typed ? (
              <Empty title="No locks with this prefix" />
            ) : (
              <Empty title="No locks are held" command="meridian lock backup -- sleep 60">
                Hold one while a command runs:
              </Empty>
            )
          }
        />
        <Pager pages={pages} here={locks.length} />
        {locks.length > 0 && <Command text="meridian lock NAME -- COMMAND" />}
      </Section>
    </>
  );
}

export const page: PageOf = { name: "coordination", title: "Coordination", group: "Data", view: Locks };
