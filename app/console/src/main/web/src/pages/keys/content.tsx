import { counted, diff, type DiffLine, folded } from "../../diff";
import { several } from "../../text";
import { bytesOf } from "./types";

const SHOWN_MAX = 256 << 10;
const ROW_BYTES = 16;
const HEX_MAX = 4 << 10;
const SIGNS = { same: "", old: "-", new: "+", "left out": "" };
const TONES = { same: undefined, old: "del", new: "add", "left out": "dim" };

/** Pretty-printed, or undefined if it is not a JSON object or array. */
export function jsonOf(value: string): string | undefined {
  if (!/^\s*[[{]/.test(value)) return undefined;
  try {
    return JSON.stringify(JSON.parse(value), undefined, 2);
  } catch {
    return undefined;
  }
}

export function Text({ value }: { value: string }) {
  const shown = value.slice(0, SHOWN_MAX);
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label="Value">
      <pre>{shown || <span class="dim">(empty)</span>}</pre>
      {shown.length < value.length && <p class="note">The value is truncated.</p>}
    </div>
  );
}

/** In the format of `hexdump -C`. */
export function Hex({ value, text }: { value: string; text: boolean }) {
  const bytes = bytesOf(value, text);
  const rows: string[] = [];
  for (let at = 0; at < Math.min(bytes.length, HEX_MAX); at += ROW_BYTES) {
    const row = Array.from(bytes.slice(at, at + ROW_BYTES));
    const digits = row.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const letters = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("");
    rows.push(`${at.toString(16).padStart(6, "0")}  ${digits.padEnd(ROW_BYTES * 3)} ${letters}`);
  }
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label="Value in hexadecimal digits">
      <pre>{rows.join("\n") || <span class="dim">(empty)</span>}</pre>
      {bytes.length > HEX_MAX && <p class="note">The value is truncated.</p>}
    </div>
  );
}

/** Binary values are compared in hexadecimal, and JSON after pretty-printing. */
function comparable(value: string, text: boolean): string {
  return text ? (jsonOf(value) ?? value) : value.replace(/.{64}/g, "$&\n");
}

interface Version {
  value: string;
  text: boolean;
}

export function compare(before: Version | undefined, after: Version): DiffLine[] {
  if (!before) return diff("", comparable(after.value, after.text)).filter((line) => line.kind === "new");
  return diff(comparable(before.value, before.text), comparable(after.value, after.text));
}

/** `2 lines added, 1 removed` */
export function summary(lines: readonly DiffLine[]): string {
  const { added, removed } = counted(lines);
  if (added + removed === 0) return "nothing changed";
  if (added === 0) return `${several(removed, "line")} removed`;
  return `${several(added, "line")} added${removed > 0 ? `, ${removed} removed` : ""}`;
}

export function Differences({ lines }: { lines: readonly DiffLine[] }) {
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label="Changes">
      <table class="diff">
        <caption class="vh">Old line, new line, change, text</caption>
        <tbody>
          {folded(lines).map((line, index) => (
            <tr key={index} class={TONES[line.kind]}>
              <td>{line.before}</td>
              <td>{line.after}</td>
              <td>{SIGNS[line.kind]}</td>
              <td>
                <code>
                  {line.parts[0]}
                  {line.parts[1] && <mark>{line.parts[1]}</mark>}
                  {line.parts[2]}
                </code>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
