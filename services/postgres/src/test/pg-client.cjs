// npm's pg with its defaults and the variables of `meridian env`, on pgbench's tables.
const assert = require("node:assert/strict");
const { Pool } = require("pg");

(async () => {
  const pool = new Pool();
  const updates = Array.from({ length: 50 }, (_, i) => pool.query("UPDATE pgbench_accounts SET abalance = $1 WHERE aid = $1", [i + 1]));
  await Promise.all(updates);
  const { rows } = await pool.query("SELECT abalance, session_user FROM pgbench_accounts ORDER BY aid");
  assert.equal(rows.length, 100_000);
  assert.deepEqual(rows[49], { abalance: 50, session_user: process.env.PGUSER });
  await pool.end();
})();
