// Writes src/api.ts: a TypeScript type for each schema of the administration API's OpenAPI document.
import { readdir, readFile, writeFile } from "node:fs/promises";

function typeOf(schema) {
  return plainTypeOf(schema) + (schema.nullable ? " | null" : "");
}

function plainTypeOf({ $ref, allOf, oneOf, enum: choices, type, items, properties, required = [], additionalProperties }) {
  if ($ref) return $ref.split("/").at(-1);
  if (allOf || oneOf) return (allOf ?? oneOf).map(typeOf).join(" | ");
  if (choices) return choices.map((each) => JSON.stringify(each)).join(" | ");
  if (type === "array") return `(${typeOf(items)})[]`;
  if (type !== "object") return type === "integer" ? "number" : type;
  if (!properties) return `Record<string, ${additionalProperties?.type || additionalProperties?.$ref ? typeOf(additionalProperties) : "unknown"}>`;
  // A node sends null for a field without a value.
  const field = ([name, each]) => `"${name}"${required.includes(name) || each.nullable ? "" : "?"}: ${typeOf(each)}`;
  return `{ ${Object.entries(properties).map(field).join("; ")} }`;
}

const { schemas } = JSON.parse(await readFile("openapi.json", "utf8")).components;
for (const file of await readdir(".")) {
  if (file.endsWith(".schemas.json")) Object.assign(schemas, JSON.parse(await readFile(file, "utf8")));
}
const types = Object.entries(schemas).map(([name, schema]) => `export type ${name} = ${typeOf(schema)};\n`);
await writeFile("src/api.ts", types.join(""));
