import type { ComponentChildren } from "preact";
import type { Problem, State } from "../types";
import { cluster } from "../live";
import { place } from "../place";
import { Command, Mark, Section } from "./pieces";

/** The problems of one page; the overview shows all. */
export function problemsOf(page: string): readonly Problem[] {
  const all = cluster.value?.problems ?? [];
  return page === "" ? all : all.filter((problem) => problem.page?.split("?")[0] === page);
}

interface SummaryProps {
  state?: State;
  title: ComponentChildren;
  children?: ComponentChildren;
  /** The remedy. */
  command?: string;
}

/** The summary at the top of a page, with its problems. */
export function Summary(props: SummaryProps) {
  return (
    <>
      <p class="answer">
        <strong>
          {props.state && props.state !== "well" && <Mark state={props.state} />}
          {props.title}
        </strong>
        {props.children}
      </p>
      {props.command && <Command text={props.command} />}
      <Problems />
    </>
  );
}

/** This page's problems, each with the command that fixes it. */
export function Problems() {
  const problems = problemsOf(place.value.page);
  if (problems.length === 0) return null;
  const sorted = problems.toSorted((one, other) => Number(one.severity === "look") - Number(other.severity === "look"));
  return (
    <Section
      title="Needs attention"
      end={problems.length > 1 && <span class="dim">{problems.length}, worst first</span>}
    >
      <ul class="todo">
        {sorted.map((problem) => (
          <li key={problem.component + problem.title}>
            <Mark state={problem.severity} word={problem.severity === "bad" ? "Critical" : "Warning"} />
            <div>
              <h3>{problem.page ? <a href={`#/${problem.page}`}>{problem.title}</a> : problem.title}</h3>
              <p>{problem.text}</p>
            </div>
            {problem.command && (
              <div class="do">
                <Command text={problem.command} />
                {problem.commandNote && <small>{problem.commandNote}</small>}
              </div>
            )}
          </li>
        ))}
      </ul>
    </Section>
  );
}
