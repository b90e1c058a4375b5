// Scores the results of http-cache-tests by its own rules: node score.mjs NAME FILE [REQUIRED_PERCENT OPTIMAL_PERCENT]
import { readFileSync } from "node:fs";
import { determineTestResult } from "http-cache-tests/lib/display.mjs";
import standard from "http-cache-tests/tests/index.mjs";
import surrogate from "http-cache-tests/tests/surrogate-control.mjs";

const [name, file, ...thresholds] = process.argv.slice(2);
const suites = [...standard, surrogate];
const results = JSON.parse(readFileSync(file, "utf8"));
// These follow a draft of RFC 9111, in which an invalid or repeated Age made a response stale. The suite has changed them since its release.
const SUPERSEDED = /^age-parse-(nonnumeric|negative|float|prefix-twoline|dup-.*|parameter|numeric-parameter)$/;
const tests = suites.flatMap((suite) => suite.tests).filter((test) => !test.browser_only && !SUPERSEDED.test(test.id));
// A test that passes while one that it depends on fails does not count.
const PASS = determineTestResult([{ tests: [{ id: "any" }] }], "any", { any: true });

["required", "optimal"].forEach((kind, index) => {
  const all = tests.filter((test) => (test.kind ?? "required") === kind);
  const failed = all.filter((test) => determineTestResult(suites, test.id, results) !== PASS);
  const percent = (100 * (all.length - failed.length)) / all.length;
  console.log(`${name}: ${all.length - failed.length} of ${all.length} ${kind} tests (${percent.toFixed(1)} %)`);
  if (index < thresholds.length) {
    failed.forEach((test) => console.log(`  ${test.id}: ${results[test.id][1] ?? "a dependency failed"}`));
    if (percent < Number(thresholds[index])) process.exitCode = 1;
  }
});
