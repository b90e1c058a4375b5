import { useState } from "preact/hooks";
import { send } from "../../node";
import { focus, Notice, Section } from "../../pieces/pieces";
import { request } from "../../pieces/confirm";
import { go, link, written } from "../../place";
import { shell } from "../../text";
import { kv, space } from "./space";
import { type KeyName, type KeyValue, shownKey } from "./types";
import { compare, Differences, jsonOf, summary } from "./content";

const NEVER_WRITTEN = "0";
const SHORT = 80;

/** The equivalent command, or undefined if the key would need escaping. */
export function onlyIf(name: KeyName, revision: string, step: string): string | undefined {
  const simple =
    name.keyText !== false && /^[\w./:@-]+$/.test(name.key) && /^[^'"\n]*$/.test(step) && step.length < SHORT;
  return simple ? `${kv("txn")} --if 'mod(${name.key}) = ${revision}' --then '${step}'` : undefined;
}

function putCommand(name: KeyName, revision: string, value: string): string {
  const oneWord = value !== "" && !/\s/.test(value);
  const short = oneWord ? onlyIf(name, revision, `put ${name.key} ${value}`) : undefined;
  return short ?? `${kv("put")} ${shell(shownKey(name))} - < FILE`;
}

interface AreaProps {
  first?: boolean;
  value: string;
  change: (value: string) => void;
}

function Area({ first = false, value, change }: AreaProps) {
  return (
    <textarea
      ref={first ? focus : undefined}
      class="field"
      aria-label="Value"
      rows={Math.min(24, Math.max(6, value.split("\n").length + 1))}
      spellcheck={false}
      value={value}
      onInput={(event) => change(event.currentTarget.value)}
    />
  );
}

interface EditorProps {
  name: KeyName;
  /** The current version; another client may write the key during the edit. */
  latest: KeyValue;
  close: () => void;
  saved: () => void;
}

export function Editor({ name, latest, close, saved }: EditorProps) {
  const [base, setBase] = useState(latest);
  const [draft, setDraft] = useState(latest.value);
  const lines = compare(base, { value: draft, text: true });
  const overtaken = latest.modRevision !== base.modRevision;
  const broken = jsonOf(base.value) !== undefined && jsonOf(draft) === undefined;
  const shown = shownKey(name);

  function write(): void {
    request({
      title: `Write ${shown}?`,
      children: `${summary(lines)}. It is written only if it is still version ${base.version}, so no concurrent change is overwritten.`,
      command: putCommand(name, base.modRevision, draft),
      act: "Write",
      run: async () => {
        await send("PUT", `key${written({ space: space() })}`, { ...name, value: draft, text: true, ifModRevision: base.modRevision });
        close();
        saved();
        return `${shown} was written`;
      },
    });
  }
  return (
    <>
      {overtaken && (
        <Notice
          state="look"
          end={
            <button type="button" class="btn" onClick={() => setBase(latest)}>
              Compare with it
            </button>
          }
        >
          <b>Another client wrote version {latest.version}</b> while you were editing version {base.version}.
        </Notice>
      )}
      {broken && <Notice state="look">The value is no longer valid JSON.</Notice>}
      <Area first value={draft} change={setDraft} />
      <div class="bar">
        <button type="button" class="btn go" disabled={draft === base.value || overtaken} onClick={write}>
          Save…
        </button>
        <button type="button" class="btn" onClick={close}>
          Cancel
        </button>
        <span class="dim">{draft === base.value ? "nothing changed" : summary(lines)}</span>
      </div>
      {draft !== base.value && <Differences lines={lines} />}
    </>
  );
}

export function NewKey({ folder }: { folder: string }) {
  const [key, setKey] = useState(folder);
  const [value, setValue] = useState("");

  function write(): void {
    request({
      title: `Write ${key}?`,
      children: "It is written only if there is no such key yet.",
      command: putCommand({ key }, NEVER_WRITTEN, value),
      act: "Write",
      run: async () => {
        await send("PUT", `key${written({ space: space() })}`, { key, value, text: true, ifModRevision: NEVER_WRITTEN });
        go("keys", { space: space(), key });
        return `${key} was written`;
      },
    });
  }
  return (
    <Section title="New key">
      <label class="row">
        Name
        <input class="field" value={key} ref={focus} onInput={(event) => setKey(event.currentTarget.value)} />
      </label>
      <Area value={value} change={setValue} />
      <div class="bar">
        <button type="button" class="btn go" disabled={key === "" || key === folder} onClick={write}>
          Save…
        </button>
        <a class="btn" href={link("keys", { space: space(), prefix: folder })}>
          Cancel
        </a>
      </div>
    </Section>
  );
}
