// Runs the shop under faults, with TLS and access control, and checks its orders. `.ci/nightly shop` starts it.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { dirname } from "node:path";
import { Cluster, REGIONS, SHOP_FILE } from "../demo/cluster.js";
import { percentile, Shoppers } from "../demo/shoppers.js";
import { check } from "./checker.js";

const FAULT_MS = 30_000;
const RECOVERY_MS = 30_000;
const CATCH_UP_MS = 300_000;

const folder = process.argv[2];
const certificate = {
  SHOP_CERT: `${folder}/certs/client-app-shop.crt`,
  SHOP_KEY: `${folder}/certs/client-app-shop.key`,
};
const cluster = new Cluster(folder);
const shoppers = new Shoppers();
const [orders, requests] = [[], []];
shoppers.on("order", (order) => orders.push(order)).on("request", (request) => requests.push(request));

const command = (line) => () => cluster.meridian(...line.split(" "));
const json = async (line) => JSON.parse(await command(`${line} --output json`)());
const eachRegion = (describe) =>
  Object.keys(REGIONS)
    .map((region) => `${region} ${describe(region)}`)
    .join(", ");

async function killInstances() {
  const pools = [await json("scale show shop.web"), await json("scale show shop.warehouse")].flatMap((target) => target.status.regions);
  const running = pools.flatMap((pool) => pool.live.instances).filter(({ pid }) => pid > 0);
  assert.notEqual(running.length, 0);
  running.forEach(({ pid }) => process.kill(pid, "SIGKILL"));
}

/** Each region's shoppers must be able to order while the fault lasts. How soon is reported, and not asserted. */
async function fault(name, inject, repair) {
  await inject();
  const start = Date.now();
  await sleep(FAULT_MS);
  const longestPause = (region) => {
    const acknowledged = orders.filter(({ from, cents }) => from === region && cents).map(({ time }) => time);
    assert(acknowledged.at(-1) > start + FAULT_MS / 2, `No orders from ${region} while ${name}`);
    const times = [...acknowledged.slice(acknowledged.findLastIndex((time) => time < start)), Date.now()];
    return `${(Math.max(...times.slice(1).map((time, i) => time - times[i])) / 1000).toFixed(1)} s`;
  };
  console.log(`${name}; longest time without an order: ${eachRegion(longestPause)}`);
  if (repair) {
    await repair();
    await sleep(RECOVERY_MS);
  }
}

async function reportLatency() {
  requests.length = 0;
  await sleep(FAULT_MS);
  for (const kind of ["page", "cart", "order"]) {
    const describe = (region) => {
      const own = requests.filter(
        (each) => each.from === region && each.kind === kind && each.ok && (kind !== "page" || each.cached),
      );
      assert.notEqual(own.length, 0, `No ${kind} for ${region}`);
      return [0.5, 0.95].map((share) => percentile(own, share).toFixed(1)).join("/");
    };
    console.log(`${kind}, median/p95 in ms: ${eachRegion(describe)}`);
  }
}

/** Stops the shoppers, and waits for the warehouse and the pipeline. */
async function verify() {
  await shoppers.stop();
  Object.assign(process.env, certificate, await json("env --app shop"));
  const { readRecords } = await import("./records.js"); // which reads these variables when it is loaded
  const start = Date.now();
  for (;;) {
    const violations = await readRecords().then(
      (found) => check(orders, found),
      (error) => [`result of a read that failed: ${error.message}`],
    );
    if (violations.length === 0) break;
    const summary = `${violations.length} violations, such as:\n${violations.slice(0, 10).join("\n")}`;
    console.log(`Waiting for ${violations.length} records, such as the ${violations[0]}`);
    assert(Date.now() < start + CATCH_UP_MS, summary);
    await sleep(5000);
  }
  const acknowledged = orders.filter(({ cents }) => cents).length;
  console.log(
    `No violation after ${Math.round((Date.now() - start) / 1000)} s: ${acknowledged} of ${orders.length} orders acknowledged.`,
  );
}

async function deploy() {
  await cluster.start("--secure");
  Object.assign(cluster.env, certificate, { MERIDIAN_NEW_PASSWORD: randomUUID() });
  for (const line of ["user add root", "user grant root root", "access on", "cert client app-shop"])
    await command(line)();
  const file = `${folder}.app`;
  const keys = { build: dirname(SHOP_FILE), env: certificate, sandbox: { read: Object.values(certificate) } };
  const lines = Object.entries(keys).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  writeFileSync(file, readFileSync(SHOP_FILE, "utf8").replaceAll("build: .", lines.join("\n    ")));
  await cluster.deploy(file);
  assert.match(await command("app run shop report")(), /^0 orders/);
}

await deploy();
await shoppers.warmUp();
await verify();

shoppers.start();
await sleep(RECOVERY_MS);
await reportLatency();
await fault("the home region is cut off", command("region cut eu"), command("region heal eu"));
await fault("all instances are killed", killInstances);
await fault("us is down", command("region stop us"), command("up"));
await verify();

shoppers.start();
await sleep(RECOVERY_MS);
await fault("the home region is lost for good", command("region stop eu"));
await verify();
