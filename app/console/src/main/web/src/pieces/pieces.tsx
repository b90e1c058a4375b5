import { type ComponentChildren, Fragment } from "preact";
import { useId, useState } from "preact/hooks";
import type { State } from "../types";
import type { Requested } from "../request";
import { clock, duration } from "../text";

const SHAPES: Record<State, string> = { well: "", look: " warn", bad: " bad", unused: " idle" };

/** A state as colour, shape and text, for accessibility. */
export function Mark({ state, word }: { state: State; word?: string }) {
  return <span class={`mark${SHAPES[state]}`}>{word && <span class="vh">{word}</span>}</span>;
}

interface SectionProps {
  title: ComponentChildren;
  about?: ComponentChildren;
  end?: ComponentChildren;
  class?: string;
  children: ComponentChildren;
}

export function Section({ title, about, end, class: more = "", children }: SectionProps) {
  const id = useId();
  return (
    <section class={`sec ${more}`} aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        {about && <span class="dim">{about}</span>}
        {end && <div class="end">{end}</div>}
      </header>
      {children}
    </section>
  );
}

/** Without the clipboard API, as over plain HTTP, copies the selection. */
async function copy(text: string, from: Element | null): Promise<void> {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  if (from) getSelection()?.selectAllChildren(from);
  document.execCommand("copy");
}

/** The equivalent command. */
export function Command({ text }: { text: string }) {
  const [copied, setCopied] = useState(false);
  async function press(event: MouseEvent): Promise<void> {
    await copy(text, (event.currentTarget as Element).previousElementSibling);
    setCopied(true);
    setTimeout(() => setCopied(false), 2000);
  }
  return (
    <div class="cmd">
      <code>{text}</code>
      <button type="button" class="btn quiet" onClick={press} aria-live="polite">
        {copied ? "Copied" : "Copy"}
      </button>
    </div>
  );
}

/** For `ref`: focuses the element. The attribute `autofocus` works only on page load. */
export function focus(element: HTMLElement | null): void {
  element?.focus();
}

export function Notice(props: { state: "look" | "bad"; children: ComponentChildren; end?: ComponentChildren }) {
  return (
    <p class={`notice ${props.state === "bad" ? "bad" : ""}`} role="status">
      <Mark state={props.state} />
      <span>{props.children}</span>
      {props.end}
    </p>
  );
}

/** Shows the age and the error when the data is stale. */
export function ErrorNotice({ requested }: { requested: Requested<unknown> }) {
  if (!requested.error) return null;
  const again = (
    <button type="button" class="btn" onClick={requested.again}>
      Retry
    </button>
  );
  return (
    <>
      <Notice state="bad" end={again}>
        {requested.error.message}
      </Notice>
      {requested.value !== undefined && (
        <p class="note is-warn">
          As of {clock(requested.at)}, {duration(Math.round((Date.now() - requested.at) / 1000) * 1000)} ago
        </p>
      )}
    </>
  );
}

export function Empty(props: { title: string; children?: ComponentChildren; command?: string }) {
  return (
    <div class="empty">
      <h3>{props.title}</h3>
      {props.children && <p>{props.children}</p>}
      {props.command && <Command text={props.command} />}
    </div>
  );
}

interface ChoiceProps<T extends string> {
  name: string;
  options: readonly (readonly [value: T, title: string])[];
  chosen: T;
  choose: (value: T) => void;
}

/** A segmented control. */
export function Choice<T extends string>({ name, options, chosen, choose }: ChoiceProps<T>) {
  const group = useId();
  return (
    <div class="seg" role="radiogroup" aria-label={name}>
      {options.map(([value, title]) => (
        <label key={value}>
          <input type="radio" name={group} checked={value === chosen} onChange={() => choose(value)} />
          {title}
        </label>
      ))}
    </div>
  );
}

/** For more options than fit into a {@link Choice}. */
export function Select(props: { name: string; options: readonly string[]; chosen: string; choose: (value: string) => void }) {
  return (
    <label>
      {props.name}{" "}
      <select class="field" value={props.chosen} onChange={(event) => props.choose(event.currentTarget.value)}>
        {[...new Set([props.chosen, ...props.options])].toSorted().map((option) => (
          <option key={option}>{option}</option>
        ))}
      </select>
    </label>
  );
}

export function Search(props: { name: string; hint: string; value: string; change: (value: string) => void }) {
  return (
    <input
      class="field"
      type="search"
      aria-label={props.name}
      placeholder={props.hint}
      value={props.value}
      onInput={(event) => props.change(event.currentTarget.value)}
    />
  );
}

export function Facts({ facts }: { facts: readonly (readonly [name: string, value: ComponentChildren])[] }) {
  return (
    <dl class="facts">
      {facts
        .filter(([, value]) => value !== undefined && value !== false && value !== "")
        .map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}
