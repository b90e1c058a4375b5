// Versions 2 and 3 of npm's NATS client against three nodes with TLS and access control. Run by `.ci/nightly messaging`, after `meridian env`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { headers, wsconnect } from "@nats-io/transport-node";
import { connect, ErrorCode } from "nats";
import WebSocket from "ws";

const { NATS_URL, NATS_CA, NATS_CERT, NATS_KEY, FIRST_NODE_PID } = process.env;
const tls = { caFile: NATS_CA, certFile: NATS_CERT, keyFile: NATS_KEY };
const server = await connect({ servers: NATS_URL, tls });
const client = await wsconnect({
  servers: "wss://127.0.0.1:4233",
  wsFactory: async (url) => ({
    socket: new WebSocket(url, { ca: readFileSync(NATS_CA), cert: readFileSync(NATS_CERT), key: readFileSync(NATS_KEY) }),
    encrypted: true,
  }),
});
await assert.rejects(connect({ servers: NATS_URL, tls, user: "root", pass: "wrong" }), /Authorization Violation/);
await assert.rejects(client.request("price"), /no responders/);
await assert.rejects(server.jetstreamManager(), { code: ErrorCode.JetStreamNotEnabled });

const service = await server.services.add({ name: "prices", version: "1.0.0" });
service.addEndpoint("price", (_, request) => request.respond(`${request.data.length} ${request.headers.get("Unit")}`));

async function call() {
  // A reply comes after all earlier subscriptions of its node.
  await server.request("sync", "", { timeout: 10_000 });
  const unit = headers();
  unit.set("Unit", "bytes");
  assert.equal((await client.request("price", new Uint8Array(500_000), { headers: unit, timeout: 10_000 })).string(), "500000 bytes");
}

client.subscribe("sync", { callback: (_, request) => request.respond() });
while (!(await server.request("sync").catch(() => false))) await client.flush();
await call();

const events = [];
const statuses = server.status();
process.kill(Number(FIRST_NODE_PID));
for await (const { type } of statuses) {
  events.push(type);
  if (type === "reconnect") break;
}
assert.ok(events.includes("ldm"), String(events));
await call();

const requests = [];
for await (const stats of await server.services.client().stats("prices")) requests.push(stats.endpoints[0].num_requests);
assert.deepEqual(requests, [2]);
await Promise.all([server.drain(), client.drain()]);
