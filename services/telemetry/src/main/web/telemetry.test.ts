import assert from "node:assert/strict";
import { test } from "node:test";
import { callersFirst, crossesRegions, totalOf } from "./layout";
import { rowsOf, visible } from "./tree";

/** Each word is the id of a span, followed by that of its parent. */
const tree = (words: string) => rowsOf(words.split(" ").map(([spanId, parentSpanId = ""]) => ({ spanId, parentSpanId })));
const depths = (rows) => rows.map((row) => row.span.spanId + row.depth).join(" ");

test("spans follow their parents, even if they start earlier", () => {
  assert.equal(depths(tree("ba a ca db")), "a0 b1 d2 c1");
});

test("each span appears once despite missing parents, cycles and duplicates", () => {
  assert.equal(depths(tree("ax bc cb dd ax")), "a0 b0 c1 d0");
});

test("a trace may be 2,000 spans deep", () => {
  const rows = rowsOf(Array.from({ length: 2000 }, (_, i) => ({ spanId: `${i}`, parentSpanId: `${i - 1}` })));
  assert.equal(rows[0].descendants, 1999);
});

test("collapsing a span hides only its descendants", () => {
  assert.equal(depths(visible(tree("a ba cb dc ea"), ["b", "c"])), "a0 b1 e1");
});

test("callers precede what they call, and cycles are entered from outside", () => {
  assert.deepEqual(callersFirst([["a", "b"], ["b", "a"], ["z", "b"], ["z", "z"]]), ["z", "b", "a"]);
  assert.equal(callersFirst(Array.from({ length: 100 }, (_, i) => [`${i}`, `${(i + 1) % 100}`])).length, 100);
});

test("a call to an unknown region is not cross-region", () => {
  assert.deepEqual(["", "eu", "us"].map((region) => crossesRegions({ from: { region: "eu" }, to: { region } })), [false, false, true]);
});

test("mean latencies are weighted by the number of calls", () => {
  assert.equal(totalOf([{ count: 3, errors: 0, meanMillis: 10 }, { count: 1, errors: 0, meanMillis: 50 }]).meanMillis, 20);
});
