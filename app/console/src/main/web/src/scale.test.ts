import assert from "node:assert/strict";
import { test } from "node:test";
import { ticks, timeTicks } from "./scale";

test("ticks are round and enclose the range", () => {
  assert.deepEqual(ticks(0, 87, 5), [0, 20, 40, 60, 80, 100]);
  assert.deepEqual(ticks(-0.12, 0.3, 5), [-0.2, -0.1, 0, 0.1, 0.2, 0.3]);
  assert.deepEqual(ticks(0, 0, 5), [0, 0.2]);
});

test("midnight is labelled with its date", () => {
  const labels = timeTicks(Date.parse("2026-01-01T22:30Z"), Date.parse("2026-01-02T01:10Z"), 4).map(([, label]) => label);
  assert.deepEqual(labels, ["23:00", "2026-01-02", "01:00"]);
});
