import { Problems } from "../../pieces/summary";
import { Empty, Select } from "../../pieces/pieces";
import { go, place } from "../../place";
import { useRequest } from "../../request";
import { space } from "./space";
import type { KeyName } from "./types";
import { Changes } from "./changes";
import { NewKey } from "./editor";
import { Entry } from "./entry";
import { Folder } from "./folder";

/** The key in the URL, if any. */
function chosen(query: URLSearchParams): KeyName | undefined {
  const key = query.get("key");
  return key === null ? undefined : query.get("keyText") === "false" ? { key, keyText: false } : { key };
}

/** The key's prefix up to the last slash. */
function folderOf(key: KeyName | undefined): string {
  return key && key.keyText !== false ? key.key.slice(0, key.key.lastIndexOf("/") + 1) : "";
}

export function Keys() {
  const { query } = place.value;
  const key = chosen(query);
  const prefix = query.get("prefix") ?? folderOf(key);
  const spaces = useRequest<{ spaces: { name: string; log: boolean }[] }>("keys/spaces").value?.spaces ?? [];
  const current = space() ?? "default";
  return (
    <>
      <Problems />
      {spaces.some(({ name }) => name !== current) && (
        <div class="bar">
          <Select name="Space" options={spaces.map(({ name }) => name)} chosen={current} choose={(name) => go("keys", { space: name })} />
        </div>
      )}
      <div class="grid side" key={current}>
        <Folder key={prefix} prefix={prefix} chosen={key} beside={key !== undefined || query.has("new")} />
        {query.has("new") ? (
          <NewKey folder={prefix} />
        ) : key ? (
          <Entry key={`${key.key} ${key.keyText}`} name={key} prefix={prefix} />
        ) : (
          <section class="sec mid">
            <header />
            <Empty title="No key selected">Choose one on the left, or press / and type a prefix.</Empty>
          </section>
        )}
        {spaces.find(({ name }) => name === current)?.log !== false && <Changes key={`changes ${prefix}`} prefix={prefix} />}
      </div>
    </>
  );
}
