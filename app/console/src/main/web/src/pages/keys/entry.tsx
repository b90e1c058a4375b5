import { useState } from "preact/hooks";
import { useRequest } from "../../request";
import { now } from "../../live";
import { may, send } from "../../node";
import { Choice, Command, Empty, Facts, Section, ErrorNotice } from "../../pieces/pieces";
import { request } from "../../pieces/confirm";
import { go, link, written } from "../../place";
import { bytes, duration, exactly, shell, when } from "../../text";
import { kv, space } from "./space";
import { type KeyHistory, type KeyName, type KeyValue, type KeyVersion, shownKey, writtenAt } from "./types";
import { compare, Differences, Hex, jsonOf, summary, Text } from "./content";
import { Editor, onlyIf } from "./editor";

const REFRESH = 5000;
const VERSIONS = 20;

type View = "text" | "json" | "hex" | "changes";

/** One key: its value, history and editor. */
export function Entry({ name, prefix }: { name: KeyName; prefix: string }) {
  const [editing, setEditing] = useState(false);
  const requested = useRequest<KeyValue>("key", { space: space(), ...name }, REFRESH);
  const { value } = requested;
  const shown = shownKey(name);
  const title = <code>{shown}</code>;
  if (!value) {
    return (
      <Section title={title}>
        {requested.error?.status === 404 ? <Empty title="There is no such key" /> : <ErrorNotice requested={requested} />}
      </Section>
    );
  }

  function remove(latest: KeyValue): void {
    request({
      title: `Delete ${shown}?`,
      children: `It is deleted only if it is still version ${latest.version}. Until the history is compacted, its earlier revisions can still be read.`,
      command: onlyIf(name, latest.modRevision, `del ${name.key}`) ?? `${kv("del")} ${shell(shown)}`,
      act: "Delete",
      run: async () => {
        await send("DELETE", `key${written({ space: space() })}`, { ...name, ifModRevision: latest.modRevision });
        go("keys", { space: space(), prefix });
        return `${shown} was deleted`;
      },
    });
  }
  const actions = may("keys") && !editing && (
    <>
      {value.text && (
        <button type="button" class="btn" onClick={() => setEditing(true)}>
          Edit
        </button>
      )}
      <button type="button" class="btn quiet" onClick={() => remove(value)}>
        Delete…
      </button>
    </>
  );
  return (
    <Section title={title} end={actions}>
      <a class="back" href={link("keys", { space: space(), prefix })}>
        Back to {prefix || "all keys"}
      </a>
      {requested.error?.status === 404 ? <Empty title="The key has been deleted" /> : <ErrorNotice requested={requested} />}
      {editing ? (
        <Editor name={name} latest={value} close={() => setEditing(false)} saved={requested.again} />
      ) : (
        <Versions key={value.modRevision} name={name} value={value} />
      )}
    </Section>
  );
}

/** A version whose value is loaded. */
type Whole = KeyVersion & { value: string; text: boolean };

function isWhole(version: KeyVersion | undefined): version is Whole {
  return version?.value !== undefined && version.text !== undefined;
}

function viewsOf(shown: KeyVersion, json: string | undefined, comparable: boolean): [View, string][] {
  const views: [View, string, boolean][] = [
    ["text", "Text", shown.text === true],
    ["json", "JSON", json !== undefined],
    ["hex", "Hex", isWhole(shown)],
    ["changes", "Changes", comparable],
  ];
  return views.filter(([, , has]) => has).map(([view, title]) => [view, title]);
}

function Versions({ name, value }: { name: KeyName; value: KeyValue }) {
  const history = useRequest<KeyHistory>("key/history", { space: space(), ...name, limit: VERSIONS });
  const [view, setView] = useState<View>(jsonOf(value.value) ? "json" : value.text ? "text" : "hex");
  const [[newer, older], choose] = useState<[newer: string, older?: string]>([value.modRevision]);

  const versions: KeyVersion[] = history.value?.versions ?? [value];
  const at = Math.max(
    0,
    versions.findIndex((each) => each.modRevision === newer),
  );
  const listed: KeyVersion = versions[at] ?? value;
  const large = useRequest<KeyValue>(listed.deleted || isWhole(listed) ? undefined : "key", { space: space(), ...name, revision: newer });
  const shown: KeyVersion = large.value ?? listed;
  const before = versions.find((each) => each.modRevision === older) ?? versions[at + 1];
  const json = isWhole(shown) && shown.text ? jsonOf(shown.value) : undefined;
  const comparable = isWhole(shown) && before !== undefined && (before.deleted === true || isWhole(before));
  const views = viewsOf(shown, json, comparable);
  const seen = views.some(([each]) => each === view) ? view : views[0]?.[0];
  const lines = seen === "changes" && isWhole(shown) ? compare(isWhole(before) ? before : undefined, shown) : [];

  return (
    <div class="split">
      <div>
        <div class="bar">
          {seen && <Choice name="Show" options={views} chosen={seen} choose={setView} />}
          <span class="dim">
            {seen === "changes" ? `${titleOf(before)} → ${titleOf(shown)}: ${summary(lines)}` : titleOf(shown)}
          </span>
        </div>
        <ErrorNotice requested={large} />
        {seen === "changes" && <Differences lines={lines} />}
        {seen !== "changes" && isWhole(shown) && <Content view={seen} version={shown} json={json} />}
        {name.keyText !== false && (
          <Command text={`${kv("get")} ${shell(name.key)}${at === 0 ? "" : ` --rev ${shown.modRevision}`}`} />
        )}
      </div>
      <div>
        <h3 class="bar">History</h3>
        <ol class="line">
          {versions.map((version) => (
            <li key={version.modRevision} aria-current={version === listed ? "true" : undefined}>
              <button type="button" class="plain" onClick={() => choose([version.modRevision])}>
                <Written version={version} />
              </button>
              {seen === "changes" && (version === listed || version === before) && (
                <b>{version === listed ? "new" : "old"}</b>
              )}
              <small>
                {titleOf(version)}
                {seen === "changes" && versions.indexOf(version) > at && version !== before && (
                  <>
                    {", "}
                    <button type="button" class="plain" onClick={() => choose([newer, version.modRevision])}>
                      compare
                    </button>
                  </>
                )}
              </small>
            </li>
          ))}
        </ol>
        {history.value && !history.value.complete && <p class="note">Older versions are compacted or omitted.</p>}
        <Facts
          facts={[
            ["Revision", <code>{shown.modRevision}</code>],
            ["Lease", value.lease && `${value.lease.id}, expires in ${duration(value.lease.left)}`],
          ]}
        />
      </div>
    </div>
  );
}

function titleOf(version: KeyVersion | undefined): string {
  if (!version || version.deleted) return "deleted";
  return `version ${version.version}${version.size === undefined ? "" : `, ${bytes(version.size)}`}`;
}

function Written({ version }: { version: KeyVersion }) {
  const at = writtenAt(version);
  return <time title={exactly(at)}>{when(at, now.value)}</time>;
}

function Content({ view, version, json }: { view: View | undefined; version: Whole; json: string | undefined }) {
  if (view === "hex") return <Hex value={version.value} text={version.text} />;
  return <Text value={view === "json" && json !== undefined ? json : version.value} />;
}
