// Three simulated regions on this machine, with the shop.
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/** Nodes on one machine are ten ports apart. */
export const REGIONS = { eu: "http://127.0.0.1:8080", us: "http://127.0.0.1:8090", ap: "http://127.0.0.1:8100" };
const ROUND_TRIPS = { "eu-us": 80, "us-ap": 150, "eu-ap": 220 };

/** Not the usual one, so that a local cluster or PostgreSQL can keep running. */
export const BASE_PORT = 7400;

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

const MERIDIAN = process.env.MERIDIAN ?? path("../../../meridian");

export const SHOP_FILE = path("../shop.yaml");

export const roundTrip = (from, to) => ROUND_TRIPS[`${from}-${to}`] ?? ROUND_TRIPS[`${to}-${from}`] ?? 0;

export async function run(program, args, env = process.env, input = "") {
  const result = promisify(execFile)(program, args, { env, maxBuffer: 1 << 28, timeout: 300_000 });
  result.child.stdin.end(input);
  return (await result).stdout;
}

export class Cluster {
  /** Leaves out the variables of `meridian env`, which are for another cluster. */
  constructor(folder) {
    const { HOME, JAVA_HOME, LANG, PATH } = process.env;
    this.env = { HOME, JAVA_HOME, LANG, PATH, MERIDIAN_DATA: folder };
  }

  meridian(...args) {
    return run(MERIDIAN, args, this.env);
  }

  async start(...options) {
    console.log("Starting a node in each of eu, us and ap.");
    const roundTrips = Object.entries(ROUND_TRIPS).map((each) => each.join("="));
    const topology = [`--regions=${Object.keys(REGIONS)}`, `--round-trips=${roundTrips}`, `--base-port=${BASE_PORT}`];
    await this.meridian("up", ...topology, `--config=${path("nodes.yaml")}`, ...options);
  }

  /** Returns the spans of a recent order that was fulfilled in another region, or nothing if there is none yet. */
  async traceAcrossRegions() {
    const json = async (...args) => JSON.parse(await this.meridian("app", ...args, "--output", "json"));
    for (const { traceId } of await json("traces", "shop", "warehouse", "--operation", "process orders", "--until", "25s")) {
      const { spans } = await json("trace", traceId);
      const distinct = (key) => new Set(spans.map(({ origin }) => origin[key])).size;
      if (distinct("region") > 1 && distinct("service") === 3) return spans;
    }
  }

  async deploy(file = SHOP_FILE) {
    console.log("Applying shop.yaml.");
    await run(MERIDIAN, ["secret", "set", "INVOICE_KEY", "--app", "shop"], this.env, randomUUID());
    process.stdout.write(await this.meridian("apply", file));

    const chart = (name, column) =>
      this.meridian(
        "query",
        "saved",
        "set",
        name,
        "--chart",
        "bar",
        `SELECT region, ${column} FROM 'keys://sales/region/'`,
      );
    await chart("orders", "orders");
    await chart("revenue", "cents / 100 AS euros");
    await this.meridian("query", "dashboard", "set", "sales", "orders", "revenue", "--refresh", "10s");
  }
}
