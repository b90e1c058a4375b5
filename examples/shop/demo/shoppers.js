// Generated shoppers. They use only the shop's HTTP API, at the gateway of their own region while it works.
import { randomInt, randomUUID } from "node:crypto";
import { EventEmitter } from "node:events";
import http from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { REGIONS, roundTrip } from "./cluster.js";

const PRODUCTS = ["compass", "globe", "map", "watch"];
const TIMEOUT_MS = 3000;
const ATTEMPTS_MAX = 6;

/** No more arrive while so many are active, or their retries would keep an overloaded machine from recovering. */
const ACTIVE_MAX = 45;

const agent = new http.Agent({ keepAlive: true });

/**
 * Emits "request" with {from, to, kind, millis, ok, cached} for each attempt, where millis includes the earlier attempts,
 * and "order" with {time, from, id, customer, cents}, where cents is undefined if the order was not acknowledged.
 */
export class Shoppers extends EventEmitter {
  /** For each buyer, the number of visitors who only look at their cart. */
  visitors = 1;
  /** As with a global load balancer, a region gets no requests after a failure until it passes a health check. */
  #unhealthy = new Set();
  #active = new Set();
  #timer;

  /** One buyer per second arrives in each region. */
  start() {
    this.#timer = setInterval(() => {
      for (const region in REGIONS) {
        this.#checkHealth(region);
        this.#arrive(() => this.#buy(region));
        for (let i = 0; i < this.visitors; i++) this.#arrive(() => this.#browse(region));
      }
    }, 1000);
  }

  async stop() {
    clearInterval(this.#timer);
    this.#timer = undefined;
    await Promise.all(this.#active);
  }

  /** Waits until an order has succeeded in each region. */
  async warmUp() {
    for (const region in REGIONS) {
      for (let attempt = 0; (await this.#buy(region))?.region !== region; attempt++) {
        if (attempt === 30) throw new Error(`The shop takes no orders at ${REGIONS[region]}`);
        await sleep(1000);
        await this.#checkHealth(region);
      }
    }
  }

  async #buy(from) {
    const [customer, id, product] = [randomUUID(), randomUUID(), PRODUCTS[randomInt(PRODUCTS.length)]];
    await this.#request(from, "page", "/");
    await this.#request(from, "asset", `/assets/${product}.svg`);
    const base = `/api/customers/${customer}`;
    if (!(await this.#request(from, "cart", `${base}/cart/${product}`, { quantity: randomInt(1, 4) }))) return null;
    const order = JSON.parse(await this.#request(from, "order", `${base}/orders/${id}`, {}));
    this.emit("order", { time: Date.now(), from, id, customer, cents: order?.cents });
    return order;
  }

  async #browse(from) {
    await this.#request(from, "page", "/");
    await this.#request(from, "visit", `/api/customers/${randomUUID()}/cart`);
  }

  async #arrive(shopper) {
    await sleep(randomInt(1000));
    if (!this.#timer || this.#active.size >= ACTIVE_MAX) return;
    const visit = shopper().finally(() => this.#active.delete(visit));
    this.#active.add(visit);
  }

  /** A PUT if it has a body. Returns the response's text, or null if all attempts have failed. */
  async #request(from, kind, path, body) {
    const start = performance.now();
    const nearestFirst = Object.keys(REGIONS).sort((a, b) => roundTrip(from, a) - roundTrip(from, b));
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const to = nearestFirst.find((region) => !this.#unhealthy.has(region)) ?? from;
      if (to !== from) await sleep(roundTrip(from, to));
      const { ok, cached, content } = await send(REGIONS[to] + path, body);
      this.emit("request", { from, to, kind, millis: performance.now() - start, ok, cached });
      if (ok) return content;
      this.#unhealthy.add(to);
      await sleep(200);
    }
    return null;
  }

  /** An instance of the region itself must respond: on one machine, a gateway that is cut off still reaches the others. */
  async #checkHealth(region) {
    if (!this.#unhealthy.has(region)) return;
    const { content } = await send(`${REGIONS[region]}/api/health`);
    if (content === region) this.#unhealthy.delete(region);
  }
}

async function send(url, body) {
  const put = body && { method: "PUT", headers: { "Content-Type": "application/json" } };
  const request = http.request(url, { ...put, agent, signal: AbortSignal.timeout(TIMEOUT_MS) });
  try {
    const response = await new Promise((resolve, reject) =>
      request.on("response", resolve).on("error", reject).end(JSON.stringify(body)),
    );
    const cached = /; hit[^,]*$/.test(response.headers["cache-status"]);
    return { ok: response.statusCode === 200, cached, content: await text(response) };
  } catch {
    return { ok: false };
  }
}

export function percentile(requests, share) {
  return requests.map((each) => each.millis).sort((a, b) => a - b)[Math.floor(share * requests.length)];
}
