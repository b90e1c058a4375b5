/** A line of a diff. The middle part differs from the corresponding line. */
export interface DiffLine {
  kind: "same" | "old" | "new" | "left out";
  before?: number;
  after?: number;
  parts: [begin: string, changed: string, end: string];
}

const WORK_MAX = 4_000_000;
const CONTEXT = 3;

/** The table of longest common subsequences. */
function common(before: readonly string[], after: readonly string[]): Uint32Array {
  const width = after.length + 1;
  const lengths = new Uint32Array((before.length + 1) * width);
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      const here = i * width + j;
      lengths[here] =
        before[i] === after[j]
          ? (lengths[here + width + 1] ?? 0) + 1
          : Math.max(lengths[here + width] ?? 0, lengths[here + 1] ?? 0);
    }
  }
  return lengths;
}

/** The common lines, as pairs of indexes. Texts that are too long count as entirely changed. */
function matches(before: readonly string[], after: readonly string[]): [number, number][] {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  let end = 0;
  const rest = Math.min(before.length, after.length) - start;
  while (end < rest && before.at(-1 - end) === after.at(-1 - end)) end++;

  const found: [number, number][] = Array.from({ length: start }, (_, index) => [index, index]);
  const one = before.slice(start, before.length - end);
  const other = after.slice(start, after.length - end);
  if (one.length * other.length <= WORK_MAX) {
    const lengths = common(one, other);
    const width = other.length + 1;
    for (let i = 0, j = 0; i < one.length && j < other.length;) {
      if (one[i] === other[j]) found.push([start + i++, start + j++]);
      else if ((lengths[(i + 1) * width + j] ?? 0) >= (lengths[i * width + j + 1] ?? 0)) i++;
      else j++;
    }
  }
  for (let back = end; back > 0; back--) found.push([before.length - back, after.length - back]);
  return found;
}

/** Marks what differs between a line and the one that replaced it, in whole words. */
function parts(line: string, other: string | undefined): DiffLine["parts"] {
  let start = other === undefined ? line.length - line.trimStart().length : 0;
  let end = 0;
  if (other !== undefined) {
    const shorter = Math.min(line.length, other.length);
    while (start < shorter && line[start] === other[start]) start++;
    while (end < shorter - start && line.at(-1 - end) === other.at(-1 - end)) end++;
    while (start > 0 && isWord(line[start - 1])) start--;
    while (end > 0 && isWord(line.at(-end))) end--;
  }
  return [line.slice(0, start), line.slice(start, line.length - end), line.slice(line.length - end)];
}

function isWord(letter: string | undefined): boolean {
  return letter !== undefined && /[\p{L}\p{N}_]/u.test(letter);
}

function changed(before: readonly string[], after: readonly string[], i: number, j: number): DiffLine[] {
  return [
    ...before.map((line, index): DiffLine => ({
      kind: "old",
      before: i + index + 1,
      parts: parts(line, after[index]),
    })),
    ...after.map((line, index): DiffLine => ({ kind: "new", after: j + index + 1, parts: parts(line, before[index]) })),
  ];
}

/** A trailing newline starts no further line. */
function linesOf(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}

/** Compares two texts line by line. */
export function diff(before: string, after: string): DiffLine[] {
  const one = linesOf(before);
  const other = linesOf(after);
  const lines: DiffLine[] = [];
  let [i, j] = [0, 0];
  for (const [atOne, atOther] of [...matches(one, other), [one.length, other.length] as const]) {
    lines.push(...changed(one.slice(i, atOne), other.slice(j, atOther), i, j));
    if (atOne < one.length) {
      lines.push({ kind: "same", before: atOne + 1, after: atOther + 1, parts: [one[atOne] ?? "", "", ""] });
    }
    [i, j] = [atOne + 1, atOther + 1];
  }
  return lines;
}

/** Collapses unchanged lines far from a change. */
export function folded(lines: readonly DiffLine[]): DiffLine[] {
  const near = new Uint8Array(lines.length);
  lines.forEach((line, index) => {
    if (line.kind !== "same") near.fill(1, Math.max(0, index - CONTEXT), index + CONTEXT + 1);
  });
  const shown: DiffLine[] = [];
  let hidden = 0;
  lines.forEach((line, index) => {
    hidden = near[index] ? 0 : hidden + 1;
    if (near[index]) {
      shown.push(line);
    } else if (hidden === 1) {
      shown.push({ kind: "left out", parts: ["", "", ""] });
    }
    const last = shown.at(-1);
    if (last && hidden > 0) last.parts = [`${hidden} more ${hidden === 1 ? "line is" : "lines are"} the same`, "", ""];
  });
  return shown;
}

/** The numbers of added and removed lines. */
export function counted(lines: readonly DiffLine[]): { added: number; removed: number } {
  const of = (kind: DiffLine["kind"]): number => lines.filter((line) => line.kind === kind).length;
  return { added: of("new"), removed: of("old") };
}
