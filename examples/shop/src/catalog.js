// The products are in PostgreSQL. Each region's cache has a copy, so that orders do not wait for a failover of the database.
import { postgres, redis } from "./clients.js";

const KEY = "shop:products";
const cache = redis();
const database = postgres({ readOnly: true });
const log = (error) => console.error(`Failed to cache the products: ${error.message}`);

export async function products() {
  const cached = await cache.get(KEY).catch(log);
  if (!cached) return load();
  refresh().catch(log);
  return JSON.parse(cached);
}

/** At most every ten seconds, by one instance of the region. */
async function refresh() {
  if (await cache.set(`${KEY}:refreshed`, "", "EX", 10, "NX")) await load();
}

async function load() {
  const { rows } = await database.query("SELECT id, name, cents, grams FROM products ORDER BY id");
  cache.set(KEY, JSON.stringify(rows), "EX", 600).catch(log);
  return rows;
}
