import { reset } from "meridian-test";
import pg from "pg";
import { afterAll, beforeEach, expect, test } from "vitest";

const pool = new pg.Pool();
beforeEach(reset);
afterAll(() => pool.end());

test.each(["tea", "coffee"])("%s is the only order", async (item) => {
  await pool.query("CREATE TABLE IF NOT EXISTS orders (item text)");
  await pool.query("INSERT INTO orders VALUES ($1)", [item]);
  expect((await pool.query("TABLE orders")).rows).toEqual([{ item }]);
});
