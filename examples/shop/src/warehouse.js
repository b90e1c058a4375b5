// Quotes shipping, and gives each order an invoice and a row. A message can be delivered again, so both writes are idempotent.
import { createHmac } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { kafka, messaging, postgres, s3 } from "./clients.js";
import { euros } from "./page.js";
import { processing } from "./tracing.js";

const ORDERS_AT_ONCE = 10;
/** PostgreSQL's error classes for invalid data and violated constraints. */
const INVALID_ROW = /^2[23]/;

const database = postgres();
const files = s3();

function quoteShipping(error, request) {
  if (error) throw error;
  const kilograms = Math.ceil(Number(request.string()) / 1000);
  request.respond(JSON.stringify({ from: process.env.REGION, cents: 300 + 150 * kilograms }));
}

function invoiceOf({ id, lines, shipping, cents }) {
  return [
    `Invoice ${id}`,
    ...lines.map((line) => `${line.quantity} x ${line.name}: ${euros(line.quantity * line.cents)}`),
    `Shipping from ${shipping.from}: ${euros(shipping.cents)}`,
    `Total: ${euros(cents)}\n`,
  ].join("\n");
}

async function writeInvoice(id, text) {
  const Metadata = { signature: createHmac("sha256", process.env.INVOICE_KEY).update(text).digest("hex") };
  await files.putObject({ Bucket: "invoices", Key: `${id}.txt`, Body: text, Metadata, IfNoneMatch: "*" }).catch((error) => {
    if (error.name !== "PreconditionFailed") throw error;
  });
}

/** With DO NOTHING a repeated insert would not wait for the standbys, although the first one may not have reached them. */
function insertRow({ id, customer, region, cents, placed }) {
  return database.query(
    "INSERT INTO orders VALUES ($1, $2, $3, $4, $5) ON CONFLICT (id) DO UPDATE SET cents = orders.cents",
    [id, customer, region, cents, placed],
  );
}

/** An invalid message is skipped, or it would block its partition. */
async function fulfil({ value, offset }) {
  let invoice;
  try {
    const order = JSON.parse(value);
    invoice = invoiceOf(order);
    await insertRow(order);
    await writeInvoice(order.id, invoice);
  } catch (error) {
    if (invoice && !INVALID_ROW.test(error.code)) throw error;
    console.error(`Skipped the invalid message at offset ${offset}: ${error.message}`);
  }
}

async function eachBatch({ batch, resolveOffset, heartbeat }) {
  for (let start = 0; start < batch.messages.length; start += ORDERS_AT_ONCE) {
    const messages = batch.messages.slice(start, start + ORDERS_AT_ONCE);
    await Promise.all(messages.map((message) => processing(message, fulfil)));
    resolveOffset(messages.at(-1).offset);
    await heartbeat();
  }
}

/** Leaves the group after an error, so that a region that is cut off gives its partitions to the others. */
async function consumeUntilError() {
  await Promise.all([
    database.query("SELECT FROM orders LIMIT 0"),
    files.listObjectsV2({ Bucket: "invoices", MaxKeys: 1 }),
  ]);
  const consumer = kafka().consumer({
    groupId: "shop-warehouse",
    sessionTimeout: 10_000,
    rebalanceTimeout: 15_000,
    metadataMaxAge: 10_000,
    maxWaitTimeInMs: 1000,
    retry: { retries: 1, restartOnFailure: async () => false },
  });
  const crash = new Promise((resolve) => consumer.on(consumer.events.CRASH, ({ payload }) => resolve(payload.error)));
  try {
    await consumer.connect();
    await consumer.subscribe({ topic: "orders", fromBeginning: true });
    await consumer.run({ eachBatch, partitionsConsumedConcurrently: 3 });
    throw await crash;
  } finally {
    await consumer.disconnect();
  }
}

(await messaging()).subscribe("shop.shipping", { queue: "warehouse", callback: quoteShipping });
for (;;) {
  await consumeUntilError().catch((error) =>
    console.error(`Failed to process orders: ${error.message}; retrying in 2 s`),
  );
  await sleep(2000);
}
