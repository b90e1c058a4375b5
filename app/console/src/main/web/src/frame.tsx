import { signal } from "@preact/signals";
import { type ComponentChildren, Fragment } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { State } from "./types";
import { find } from "./find";
import { age, cluster, now, refusal, silent } from "./live";
import { logOut, session } from "./node";
import { type PageOf, pagesSeen } from "./pages";
import { problemsOf } from "./pieces/summary";
import { Day } from "./pieces/day";
import { Choice, Mark, Notice } from "./pieces/pieces";
import { Confirmations } from "./pieces/confirm";
import { link, place } from "./place";
import { duration, say, weekClock } from "./text";

type Theme = "auto" | "light" | "dark";
const THEMES: [Theme, string][] = [
  ["auto", "Auto"],
  ["light", "Light"],
  ["dark", "Dark"],
];
const theme = signal((localStorage.getItem("theme") ?? "auto") as Theme);
theme.subscribe((chosen) => {
  document.documentElement.dataset.theme = chosen;
  localStorage.setItem("theme", chosen);
});

const MINUTE = 60_000;

function Brand({ more = "" }: { more?: string }) {
  return (
    <a class={`brand ${more}`} href={link("")}>
      <svg viewBox="0 0 20 20" aria-hidden="true">
        <circle cx="10" cy="10" r="8.25" />
        <path class="m" d="M10 1.75C5.2 6.5 5.2 13.5 10 18.25" />
        <path d="M1.75 10H18.25" />
      </svg>{" "}
      Meridian
    </a>
  );
}

/** The worst severity of a page's problems. */
function stateOf(page: PageOf): { state: State; word: string } {
  const own = page.name === "" ? [] : problemsOf(page.name);
  const worst = own.find((problem) => problem.severity === "bad") ?? own[0];
  if (worst) return { state: worst.severity, word: worst.title };
  const components = cluster.value?.components ?? [];
  const unused = components.some(
    (component) => component.page?.split("?")[0] === page.name && component.state === "unused",
  );
  return { state: unused ? "unused" : "well", word: "" };
}

function Entry({ page }: { page: PageOf }) {
  const { state, word } = stateOf(page);
  return (
    <li>
      <a
        href={link(page.name)}
        class={state === "unused" ? "idle" : undefined}
        aria-current={place.value.page === page.name ? "page" : undefined}
      >
        {page.title}
        {state === "unused" ? <small>not in use</small> : state !== "well" && <Mark state={state} word={word} />}
      </a>
    </li>
  );
}

function Rail() {
  const rail = useRef<HTMLElement>(null);
  const { page } = place.value;
  // On small screens the menu covers the page.
  useEffect(() => rail.current?.hidePopover(), [page]);
  const groups = Object.groupBy(pagesSeen(), (each) => each.group);
  const who = session.value;
  return (
    <nav id="nav" class="rail" popover="auto" aria-label="Main" ref={rail}>
      <Brand more="wide" />
      <button type="button" class="btn find" onClick={find}>
        Go to… <kbd>/</kbd>
      </button>
      {Object.entries(groups).map(([group, some]) => (
        <Fragment key={group}>
          {group && <h2 id={`nav-${group}`}>{group}</h2>}
          <ul aria-labelledby={group ? `nav-${group}` : undefined}>
            {some?.map((each) => (
              <Entry key={each.name} page={each} />
            ))}
          </ul>
        </Fragment>
      ))}
      <footer>
        <Choice name="Theme" options={THEMES} chosen={theme.value} choose={(chosen) => (theme.value = chosen)} />
        <p>
          {typeof who === "object" && who.accessControl && (
            <>
              Signed in as {who.user},{" "}
              <button type="button" class="plain" onClick={logOut}>
                sign out
              </button>
              <br />
            </>
          )}
          {cluster.value && `Served by ${cluster.value.seenFrom}, ${cluster.value.version}`}
        </p>
      </footer>
    </nav>
  );
}

/** The cluster's time and its error bound. */
function Clock() {
  const known = cluster.value;
  if (!known) return null;
  const time = known.nodes.find((node) => node.id === known.seenFrom)?.components?.time?.details;
  const bound = (time as { boundSeconds?: number | null } | undefined)?.boundSeconds;
  return (
    <a class="clock" href={link("time")} title="Cluster time and error bound">
      {weekClock(now.value)} UTC {typeof bound === "number" && <small class="mid">± {say(bound, "s")}</small>}
    </a>
  );
}

function Silence() {
  const known = cluster.value;
  if (!known && refusal.value)
    return <Notice state="bad">{refusal.value.message} Retrying automatically.</Notice>;
  if (!known || !silent.value) return null;
  const other = known.nodes.find((node) => node.state === "up" && node.console && node.id !== known.seenFrom);
  const elsewhere = other && (
    <a class="btn" href={other.console}>
      Switch to {other.id}
    </a>
  );
  return (
    <Notice state="bad" end={elsewhere}>
      <b>{known.seenFrom} is not responding.</b> Showing data from {duration(Math.round(age.value / 1000) * 1000)}{" "}
      ago.
    </Notice>
  );
}

function titleOf(page: PageOf): string {
  const problems = cluster.value?.problems ?? [];
  const mark = problems.some((problem) => problem.severity === "bad") ? "◆ " : problems.length > 0 ? "▲ " : "";
  return `${mark}${page.title} · ${cluster.value?.cluster ?? "Meridian"}`;
}

export function Frame({ page, children }: { page: PageOf; children: ComponentChildren }) {
  const main = useRef<HTMLElement>(null);
  const shown = useRef(page.name);
  document.title = titleOf(page);
  useEffect(() => {
    if (shown.current === page.name) return;
    shown.current = page.name;
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [page.name]);
  const tab = place.value.query.get("show") ?? "";
  const shared = Object.fromEntries([...place.value.query].filter(([name]) => page.shared?.includes(name)));
  return (
    <>
      <button type="button" class="skip" onClick={() => main.current?.focus()}>
        Skip to content
      </button>
      <header class="top">
        <Brand />
        <button type="button" class="btn" popovertarget="nav">
          Menu
        </button>
      </header>
      <Rail />
      <main id="main" tabIndex={-1} ref={main}>
        <header class="head">
          <h1>{page.title}</h1>
          {page.tabs && (
            <nav class="tabs" aria-label={page.title}>
              {page.tabs.map(([show, title]) => (
                <a key={show} href={link(page.name, { show, ...shared })} aria-current={show === tab ? "page" : undefined}>
                  {title}
                </a>
              ))}
            </nav>
          )}
          <div class="end">
            <Clock />
          </div>
        </header>
        <Day now={Math.ceil(now.value / MINUTE) * MINUTE} events={cluster.value?.events ?? []} />
        <Silence />
        {children}
      </main>
      <Confirmations />
    </>
  );
}
