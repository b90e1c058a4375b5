import assert from "node:assert/strict";
import { test } from "node:test";
import { type Counted, type Sample, period, quantile, type Status, traffic } from "./samples";

function look(at: number, counted: Counted): Sample {
  const status: Status = {
    draining: false,
    underWay: 0,
    routes: [{ route: "web", ...counted }],
    endpoints: [],
    services: [],
  };
  return { at, status };
}

test("two samples give the traffic between them", () => {
  const earlier = look(0, {
    requests: 100,
    errors: 0,
    times: [
      [0.1, 100],
      [1, 100],
    ],
  });
  const later = look(10_000, {
    requests: 300,
    errors: 20,
    times: [
      [0.1, 200],
      [1, 300],
    ],
  });
  const between = traffic(earlier, later, (status) => status.routes);
  assert.deepEqual(between, { perSecond: 20, errorShare: 0.1, median: 0.1, nearlyAll: 0.1 + 0.9 * 0.98 });
});

test("a restarted gateway counts from zero", () => {
  const earlier = look(0, { requests: 100, errors: 50, times: [] });
  const later = look(1000, { requests: 10, errors: 0, times: [] });
  assert.deepEqual(
    traffic(earlier, later, (status) => status.routes),
    { perSecond: 10, errorShare: 0 },
  );
});

test("without requests there is no latency", () => {
  assert.equal(quantile({ requests: 0, errors: 0, times: [[1, 0]] }, 0.99), undefined);
});

test("the period is the time that was measured", () => {
  const counted = { requests: 100, errors: 0, times: [] };
  assert.equal(period([look(0, counted)]), undefined);
  assert.equal(period([look(0, counted), look(5000, counted)]), "last 5 s");
});
