import { signal } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import { useRequest, useDebounced } from "./request";
import { cluster } from "./live";
import { pagesSeen } from "./pages";
import type { KeyList } from "./pages/keys/types";
import { link } from "./place";
import { byName } from "./text";

const KEYS = 8;

interface Found {
  name: string;
  kind: string;
  /** Its problem, if any. */
  trouble?: string;
  href: string;
}

const open = signal(false);

export function find(): void {
  open.value = true;
}

addEventListener("keydown", (event) => {
  const typing = (event.target as Element).closest?.("input, textarea, dialog");
  if (event.key === "/" && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    find();
  }
});

function known(): Found[] {
  const nodes = cluster.value?.nodes ?? [];
  const regions = [...new Set(nodes.map((node) => node.region))].toSorted(byName);
  const all: Found[] = [
    ...pagesSeen().map(({ name, title }) => ({ name: title, kind: "page", href: link(name) })),
    ...nodes.map(({ id, state }) => ({
      name: id,
      kind: "node",
      trouble: state === "up" ? "" : state,
      href: link("regions", { node: id }),
    })),
    ...regions.map((region) => ({ name: region, kind: "region", href: link("regions") })),
  ];
  return all;
}

/** Prefix matches come first. */
function matching(all: Found[], typed: string): Found[] {
  const wanted = typed.toLowerCase();
  const starts = (found: Found): number => (found.name.toLowerCase().startsWith(wanted) ? 0 : 1);
  return all
    .filter((found) => found.name.toLowerCase().includes(wanted))
    .toSorted((one, other) => starts(one) - starts(other));
}

export function Finder() {
  return open.value ? <Dialog /> : null;
}

function Dialog() {
  const dialog = useRef<HTMLDialogElement>(null);
  const [typed, setTyped] = useState("");
  const [chosen, setChosen] = useState(0);
  const prefix = useDebounced(typed);
  const keys = useRequest<KeyList>(prefix ? "keys" : undefined, { prefix, limit: KEYS });
  useEffect(() => dialog.current?.showModal(), []);

  const found: Found[] = [
    ...matching(known(), typed),
    ...(typed && keys.value ? keys.value.keys : [])
      .filter((each) => each.keyText !== false && each.key.startsWith(typed))
      .map(({ key }) => ({ name: key, kind: "key", href: link("keys", { key }) })),
  ];

  function press(event: KeyboardEvent): void {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step !== 0) {
      event.preventDefault();
      setChosen((chosen + step + found.length) % Math.max(1, found.length));
    } else if (event.key === "Enter") {
      event.preventDefault();
      const goal = found[chosen];
      if (goal) go(goal);
    }
  }
  function go(goal: Found): void {
    dialog.current?.close();
    location.hash = goal.href;
  }
  return (
    <dialog id="find" aria-label="Go to" ref={dialog} onClose={() => (open.value = false)} onKeyDown={press}>
      <input
        class="field"
        type="text"
        role="combobox"
        aria-label="Page, node, region or key"
        aria-expanded="true"
        aria-controls="found"
        aria-activedescendant={found[chosen] && `found-${chosen}`}
        value={typed}
        autofocus
        onInput={(event) => {
          setTyped(event.currentTarget.value);
          setChosen(0);
        }}
      />
      <ul id="found" role="listbox" aria-label="Found">
        {found.map((each, index) => (
          <li
            key={each.href + each.name}
            id={`found-${index}`}
            role="option"
            aria-selected={index === chosen}
            ref={index === chosen ? (row) => row?.scrollIntoView({ block: "nearest" }) : undefined}
            onClick={() => go(each)}
          >
            <b>{each.name}</b> <span class="is-bad">{each.trouble}</span> <span class="dim">{each.kind}</span>
          </li>
        ))}
      </ul>
      <p class="note">
        {found.length === 0 && "No matches. "}
        <kbd>↑ ↓</kbd> choose, <kbd>Enter</kbd> open, <kbd>Esc</kbd> close
      </p>
    </dialog>
  );
}
