// Serves the live view: what the shoppers have seen in each second, and the buttons that cut a region off.
import { fileURLToPath } from "node:url";
import express from "express";
import { REGIONS } from "./cluster.js";
import { percentile } from "./shoppers.js";

const SECONDS_KEPT = 90;
const VISITORS = { normal: 1, high: 10 };

export function liveView(url, cluster, shoppers, consoleUrl) {
  const regions = Object.entries(REGIONS).map(([name, shop]) => ({ name, shop, cut: false, orders: 0, seconds: [] }));
  const state = { consoleUrl, secondsKept: SECONDS_KEPT, traffic: "normal", regions };
  record(regions, shoppers);

  // Other web pages must not use it, by a form or by DNS rebinding.
  const app = express().use(({ headers }, response, next) => {
    const isLocal = [url.host, `localhost:${url.port}`].includes(headers.host);
    return isLocal && [undefined, `http://${headers.host}`].includes(headers.origin)
      ? next()
      : response.sendStatus(403);
  });
  app.use(express.static(fileURLToPath(new URL("view", import.meta.url))));
  app.get("/state", (request, response) => response.json(state));
  app.get("/trace", async (request, response) => {
    const spans = await cluster.traceAcrossRegions();
    if (spans) response.redirect(`${consoleUrl}/#/telemetry?show=traces&trace=${spans[0].traceId}`);
    else response.status(503).type("text").send("No order has crossed a region yet. Try again in a few seconds.");
  });
  for (const [level, visitors] of Object.entries(VISITORS)) {
    app.post(`/traffic/${level}`, (request, response) => {
      [state.traffic, shoppers.visitors] = [level, visitors];
      response.json(state);
    });
  }
  for (const region of regions) {
    for (const action of ["cut", "heal"]) {
      app.post(`/${action}/${region.name}`, async (request, response) => {
        await cluster.meridian("region", action, region.name);
        region.cut = action === "cut";
        // Healing also restores the links to other regions that are cut off.
        for (const other of regions.filter((each) => each.cut && !region.cut))
          await cluster.meridian("region", "cut", other.name);
        response.json(state);
      });
    }
  }
  app.use((error, request, response, next) => response.status(500).send(error.message));
  app.listen(url.port, url.hostname);
}

function record(regions, shoppers) {
  const requests = [];
  shoppers.on("request", (request) => requests.push(request));
  setInterval(() => {
    const lastSecond = requests.splice(0);
    for (const region of regions) {
      const second = summarize(region, lastSecond);
      region.orders += second.orders;
      region.seconds = [...region.seconds, second].slice(-SECONDS_KEPT);
      countInstances(region).then((count) => (region.instances = count));
    }
  }, 1000);
}

function summarize({ name, cut }, requests) {
  const succeeded = (kind) => requests.filter((each) => each.from === name && each.kind === kind && each.ok);
  const received = requests.filter((each) => each.to === name);
  return {
    cut,
    orders: succeeded("order").length,
    page: percentile(succeeded("page"), 0.5),
    cart: percentile(succeeded("cart"), 0.5),
    order: percentile(succeeded("order"), 0.5),
    local: received.filter((each) => each.ok && each.from === name).length,
    remote: received.filter((each) => each.ok && each.from !== name).length,
    failed: received.filter((each) => !each.ok).length,
  };
}

/** Undefined if the region does not respond. */
async function countInstances({ name, shop }) {
  try {
    const { region, instances } = await (
      await fetch(`${shop}/api/region`, { signal: AbortSignal.timeout(1000) })
    ).json();
    return region === name ? instances : undefined;
  } catch {
    return undefined;
  }
}
