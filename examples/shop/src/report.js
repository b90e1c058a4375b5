// Prints the orders of the last day. It is a job, so its output is in `meridian app logs shop report`.
import { postgres } from "./clients.js";

const database = postgres();
const { rows } = await database.query(`
  SELECT count(*) AS orders, coalesce(sum(cents), 0) / 100 AS euros FROM orders WHERE placed > now() - interval '1 day'`);
await database.end();
console.log(`${rows[0].orders} orders for ${rows[0].euros} euros within a day.`);
