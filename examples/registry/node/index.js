import assert from "node:assert/strict";
import { once } from "node:events";
import Consul from "consul";

const consul = new Consul();

const watch = consul.watch({ method: consul.health.service, options: { service: "worker", passing: true } });
await consul.agent.service.register({ name: "worker", port: 7000, check: { ttl: "30s" } });
const passed = consul.agent.check.pass("service:worker");
let instances = [];
while (instances.length === 0) [instances] = await once(watch, "change");
watch.end();
await passed;
assert.equal(instances[0].Service.Port, 7000);

const session = await consul.session.create({ ttl: "15s", lockdelay: "0s" });
assert.ok(await consul.kv.set({ key: "worker/leader", value: "me", acquire: session.ID }));
const leader = await consul.kv.get("worker/leader");
assert.ok(await consul.kv.set({ key: leader.Key, value: "still me", cas: leader.ModifyIndex }));

await consul.session.destroy(session.ID);
await consul.agent.service.deregister("worker");
consul.destroy();
console.log("Registered, watched and locked.");
