import type { State } from "../types";

export interface Vertex {
  id: string;
  /** They precede it in the list. */
  inputs: string[];
  /** A title, and up to two more lines. */
  lines: string[];
  state: State;
}

const [WIDTH, HEIGHT, COLUMN, ROW, LETTERS] = [200, 68, 250, 88, 28];

/** A directed acyclic graph, from left to right. */
export function Graph({ name, vertices }: { name: string; vertices: Vertex[] }) {
  const places = new Map<string, { x: number; y: number }>();
  const at = (id: string) => places.get(id) ?? { x: 0, y: 0 };
  for (const { id, inputs } of vertices) {
    const x = Math.max(0, ...inputs.map((input) => at(input).x + COLUMN));
    places.set(id, { x, y: [...places.values()].filter((other) => other.x === x).length * ROW });
  }
  const extent = (axis: "x" | "y") => Math.max(...vertices.map(({ id }) => at(id)[axis])) + 2;
  function edge(from: string, to: string): string {
    const [x1, y1, x2, y2] = [at(from).x + WIDTH, at(from).y + HEIGHT / 2, at(to).x, at(to).y + HEIGHT / 2];
    return `M${x1} ${y1}C${x1 + 30} ${y1} ${x2 - 30} ${y2} ${x2} ${y2}m-6 -4l6 4l-6 4`;
  }
  return (
    <div class="scroll">
      <svg class="graph" role="img" aria-label={name} width={extent("x") + WIDTH} height={extent("y") + HEIGHT}>
        {vertices.flatMap(({ id, inputs }) => inputs.map((input) => <path key={input + id} d={edge(input, id)} />))}
        {vertices.map(({ id, lines, state }) => (
          <g key={id} data-state={state} transform={`translate(${at(id).x + 1} ${at(id).y + 1})`}>
            <title>{lines.join("\n")}</title>
            <rect width={WIDTH} height={HEIGHT} rx={4} />
            {lines.map((line, index) => (
              <text key={index} x={10} y={20 + 18 * index}>
                {line.length > LETTERS ? `${line.slice(0, LETTERS - 1)}…` : line}
              </text>
            ))}
          </g>
        ))}
      </svg>
    </div>
  );
}
