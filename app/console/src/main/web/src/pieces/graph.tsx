import type { State } from "../types";

export interface Vertex {
  id: string;
  /** Those that do not precede it in the list close a cycle, and do not affect its column. */
  inputs: string[];
  /** A title, and up to two more lines. */
  lines: string[];
  state: State;
  href?: string | undefined;
  rounded?: boolean;
}

export interface Edge {
  title: string;
  state: State;
  dashed: boolean;
}

const [WIDTH, HEIGHT, COLUMN, ROW, LETTERS] = [200, 68, 250, 88, 28];

/** A directed graph, from left to right. */
export function Graph({ name, vertices, describe }: { name: string; vertices: Vertex[]; describe?: (from: string, to: string) => Edge }) {
  const places = new Map<string, { x: number; y: number }>();
  const at = (id: string) => places.get(id) ?? { x: 0, y: 0 };
  for (const { id, inputs } of vertices) {
    const x = Math.max(0, ...inputs.filter((input) => places.has(input)).map((input) => at(input).x + COLUMN));
    places.set(id, { x, y: [...places.values()].filter((other) => other.x === x).length * ROW });
  }
  const extent = (axis: "x" | "y") => Math.max(...vertices.map(({ id }) => at(id)[axis])) + 2;
  function edge(from: string, to: string): string {
    const [x1, y1, x2, y2] = [at(from).x + WIDTH, at(from).y + HEIGHT / 2, at(to).x, at(to).y + HEIGHT / 2];
    const arrow = "m-6 -4l6 4l-6 4";
    if (at(to).x - at(from).x === COLUMN) return `M${x1} ${y1}C${x1 + 30} ${y1} ${x2 - 30} ${y2} ${x2} ${y2}${arrow}`;
    // Other edges run between the rows, so that no vertex hides them.
    const lane = y2 + (y1 < y2 ? -ROW : ROW) / 2;
    if (x2 < x1) return `M${x1} ${y1}h12V${lane + 5}H${x2 + 30}V${y2 + (y1 < y2 ? -HEIGHT : HEIGHT) / 2}${y1 < y2 ? "m-4 -5l4 5l4 -5" : "m-4 6l4 -5l4 5"}`;
    return `M${x1} ${y1}C${x1 + 30} ${y1} ${x1 + 20} ${lane} ${x1 + 50} ${lane}H${x2 - 50}C${x2 - 20} ${lane} ${x2 - 30} ${y2} ${x2} ${y2}${arrow}`;
  }
  function path(from: string, to: string) {
    const about = describe?.(from, to);
    return (
      <path key={from + to} d={edge(from, to)} data-state={about?.state} stroke-dasharray={about?.dashed ? "5 3" : undefined}>
        {about && <title>{about.title}</title>}
      </path>
    );
  }
  return (
    <div class="scroll">
      <svg class="graph" role={vertices.some(({ href }) => href) ? "group" : "img"} aria-label={name} width={extent("x") + WIDTH + 12} height={extent("y") + ROW}>
        {vertices.flatMap(({ id, inputs }) => inputs.map((input) => path(input, id)))}
        {vertices.map(({ id, lines, state, href, rounded }) => (
          <g key={id} data-state={state} transform={`translate(${at(id).x + 1} ${at(id).y + 1})`}>
            <title>{lines.join("\n")}</title>
            <a href={href}>
              <rect width={WIDTH} height={HEIGHT} rx={rounded ? 18 : 4} />
              {lines.map((line, index) => (
                <text key={index} x={10} y={20 + 18 * index}>
                  {line.length > LETTERS ? `${line.slice(0, LETTERS - 1)}…` : line}
                </text>
              ))}
            </a>
          </g>
        ))}
      </svg>
    </div>
  );
}
