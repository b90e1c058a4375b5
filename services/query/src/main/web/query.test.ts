import assert from "node:assert/strict";
import { test } from "node:test";
import { sourcesOf, wordAtEnd } from "./completion";
import { plot } from "./plot";

test("sources are completed after FROM, columns elsewhere, and nothing in a string", () => {
  assert.deepEqual(wordAtEnd("from 's3://la"), { start: 5, prefix: "s3://la", isSource: true });
  assert.deepEqual(wordAtEnd("from 'a' where o.am"), { start: 17, prefix: "am", isSource: false });
  assert.equal(wordAtEnd("from a where b = 'am"), undefined);
  assert.deepEqual(sourcesOf("from 'topic://a' join sales using (id)"), ["topic://a", "sales"]);
});

test("a column of text splits the series, and nulls are no points", () => {
  const columns = ["TIMESTAMP WITH TIME ZONE", "VARCHAR", "DECIMAL(9,2)"].map((type) => ({ name: type, type }));
  const rows = [
    ["1970-01-01 00:00:01+00", "us", "1.50"],
    ["1970-01-01 00:00:02+00", "de", "2.00"],
    ["1970-01-01 00:00:03+00", "de", null],
  ];
  const { axis, series } = plot({ columns, rows, truncated: false }, "line");
  assert.equal(axis, "time");
  assert.deepEqual(
    series.map(({ name, points }) => `${name} ${points.map(({ x, y }) => `${x}:${y}`)}`),
    ["de 2000:2", "us 1000:1.5"],
  );
});
