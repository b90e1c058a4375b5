// Reads everything that the components have about orders, for the checker.
import { run } from "../demo/cluster.js";
import { postgres, s3, space } from "../src/clients.js";

/** By key and version id. A version never changes, so it is read once. */
const invoiceAmounts = new Map();

export async function readRecords() {
  return {
    keys: await values("orders", "order/"),
    messages: await messages(),
    invoices: await invoices(),
    rows: await rows(),
    customers: await values("sales", "customer/"),
    regions: await values("sales", "region/"),
  };
}

async function values(name, prefix) {
  const client = space(name);
  return Object.values(
    await client
      .getAll()
      .prefix(prefix)
      .json()
      .finally(() => client.close()),
  );
}

/** With kcat, since KafkaJS cannot read up to the end of a topic. */
async function messages() {
  const settings = Object.entries(process.env)
    .filter(([name]) => name.startsWith("KAFKA_"))
    .flatMap(([name, value]) => ["-X", `${name.toLowerCase().split("_").slice(1).join(".")}=${value}`]);
  const lines = await run("kcat", [...settings, "-C", "-e", "-q", "-t", "orders"]);
  return lines
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}

/** All versions, so that an invoice that was written twice counts twice. */
async function invoices() {
  const [files, Bucket, all] = [s3(), "invoices", []];
  const read = async ({ Key, VersionId }) => {
    if (!invoiceAmounts.has(Key + VersionId)) {
      const text = await (await files.getObject({ Bucket, Key, VersionId })).Body.transformToString();
      invoiceAmounts.set(Key + VersionId, Math.round(100 * text.match(/Total: €(.*)/)[1]));
    }
    all.push({ id: Key.replace(".txt", ""), cents: invoiceAmounts.get(Key + VersionId) });
  };
  for (let page = { IsTruncated: true }; page.IsTruncated;) {
    const after = { KeyMarker: page.NextKeyMarker, VersionIdMarker: page.NextVersionIdMarker };
    page = await files.listObjectVersions({ Bucket, MaxKeys: 50, ...after });
    await Promise.all((page.Versions ?? []).map(read));
  }
  return all;
}

async function rows() {
  const database = postgres();
  return (await database.query("SELECT id, cents FROM orders").finally(() => database.end())).rows;
}
