import { place } from "../../place";
import { shell } from "../../text";

/** The space in the URL; undefined for the default one. */
export function space(): string | undefined {
  const name = place.value.query.get("space");
  return name && name !== "default" ? name : undefined;
}

/** The beginning of a command for that space. */
export function kv(command: string): string {
  const name = space();
  return `meridian kv ${command}${name ? ` --space ${shell(name)}` : ""}`;
}
