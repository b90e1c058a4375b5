import { useRef, useState } from "preact/hooks";
import type { View } from "@console/api";
import { list } from "@console/node";
import { useDebounced, usePolled, useRequest } from "@console/request";
import { run } from "./api";
import { quote, sourcesOf, type Word, wordAtEnd } from "./completion";
import type { ResultColumn } from "./types";

const SUGGESTIONS_MAX = 7;
/** It includes the start of the query worker. */
const DESCRIBE_TIMEOUT = 45_000;

/** Finding a source's columns can mean reading it, so it is repeated only after a failure. */
const described = new Map<string, Promise<ResultColumn[]>>();

function columnsOf(url: string): Promise<ResultColumn[]> {
  const columns = described.get(url) ?? run(`FROM ${quote(url)}`, 0, AbortSignal.timeout(DESCRIBE_TIMEOUT)).then((table) => table.columns);
  described.set(url, columns);
  return columns.catch(() => {
    described.delete(url);
    return [];
  });
}

function useSuggestions(sql: string, word: Word | undefined): ResultColumn[] {
  const views = usePolled("views", (signal) => list<View>("views", signal)).value ?? [];
  const folder = word?.prefix.match(/^s3:\/\/.+\//)?.[0] ?? "";
  const sources = useRequest<string[]>("v1/queries/sources", { prefix: folder }).value ?? [];
  const used = useDebounced(word?.isSource ? "" : sourcesOf(sql).join("\n")).split("\n");
  const urls = used.filter((name) => name.includes("://"));
  const columns = usePolled(word && urls.join("\n"), () => Promise.all(urls.map(columnsOf))).value ?? [];
  if (!word) return [];
  const prefix = word.prefix.toLowerCase();
  const all = word.isSource
    ? sources.filter((name) => name.toLowerCase().includes(prefix)).map((name) => ({ name, type: "" }))
    : [...columns, ...views.filter(({ name }) => used.includes(name)).map((view) => view.status?.columns ?? [])]
        .flat()
        .filter(({ name }) => name.toLowerCase().startsWith(prefix));
  return [...new Map(all.map((each) => [each.name, each])).values()].filter(({ name }) => name !== word.prefix).slice(0, SUGGESTIONS_MAX);
}

/** A text area that completes sources and columns with Tab. */
export function Editor({ sql, change, submit }: { sql: string; change: (sql: string) => void; submit: () => void }) {
  const area = useRef<HTMLTextAreaElement>(null);
  const [word, setWord] = useState<Word>();
  const [selected, select] = useState(0);
  const suggestions = useSuggestions(sql, word);

  function typed(field: HTMLTextAreaElement): void {
    change(field.value);
    setWord(wordAtEnd(field.value.slice(0, field.selectionStart)));
    select(0);
  }
  function accept(name: string): void {
    const field = area.current;
    if (!field || !word) return;
    field.setRangeText(quote(name), word.start, field.selectionStart + (sql[field.selectionStart] === "'" ? 1 : 0), "end");
    // Within the quotes of a folder, so that its content is completed next.
    if (name.endsWith("/")) field.selectionEnd--;
    typed(field);
    if (!name.endsWith("/")) setWord(undefined);
  }
  function pressed(event: KeyboardEvent): void {
    const suggestion = suggestions[selected];
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
      setWord(undefined);
      submit();
    } else if (suggestion && event.key === "Tab") {
      accept(suggestion.name);
    } else if (suggestion && /^Arrow(Up|Down)$/.test(event.key)) {
      select((selected + (event.key === "ArrowDown" ? 1 : suggestions.length - 1)) % suggestions.length);
    } else {
      if (/^(Escape|Arrow|Home|End)/.test(event.key)) setWord(undefined);
      return;
    }
    event.preventDefault();
  }

  return (
    <div class="editor">
      <textarea
        ref={area}
        class="field"
        rows={Math.max(5, sql.split("\n").length)}
        aria-label="SQL"
        aria-autocomplete="list"
        aria-activedescendant={suggestions[selected] && `suggestion-${selected}`}
        placeholder="select count(*) from 'topic://orders'"
        spellcheck={false}
        value={sql}
        onInput={(event) => typed(event.currentTarget)}
        onKeyDown={pressed}
        onClick={() => setWord(undefined)}
        onBlur={() => setWord(undefined)}
      />
      {suggestions.length > 0 && (
        <ul role="listbox" aria-label="Suggestions" onMouseDown={(event) => event.preventDefault()}>
          {suggestions.map(({ name, type }, index) => (
            <li key={name} id={`suggestion-${index}`} role="option" aria-selected={index === selected} onClick={() => accept(name)}>
              <code>{name}</code>
              <span class="dim">{type}</span>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
