// Checks the telemetry page in Chromium. Run it in a folder that has playwright-core: meridian dev -- node check.mjs
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";
import { log, seed, send } from "./seed.mjs";

const TIMEOUT = 90_000;
const { chromium } = createRequire(`${process.cwd()}/`)("playwright-core");
const admin = new URL(process.env.MERIDIAN_ADMIN_URL).origin;

const sent = await seed();
for (const deadline = Date.now() + TIMEOUT; ; await setTimeout(500)) {
  const usage = (await (await fetch(`${admin}/api/v1/telemetry-usage`)).json()).find(({ name }) => name === "default");
  if (Object.entries(sent).every(([signal, count]) => usage?.[signal] >= count)) break;
  assert.ok(Date.now() < deadline, `Sent ${JSON.stringify(sent)}, but stored ${JSON.stringify(usage)}.`);
}

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium" });
const page = await browser.newPage({ viewport: { width: 1440, height: 950 } });
const errors = [];
page.setDefaultTimeout(TIMEOUT);
page.on("console", (message) => message.type() === "error" && errors.push(`${message.text()} ${message.location().url}`));
page.on("pageerror", (error) => errors.push(error.message));
const follow = (name) => page.locator("main").getByRole("link", { name, exact: true }).first().click();
const see = (text) => page.getByText(text).first().waitFor();
const rows = (name) => page.getByRole("table", { name }).locator("tbody tr");

try {
  // A spike leads to its slow traces, a trace to its spans, and a span to its logs.
  await page.goto(`${admin}/console/#/telemetry?app=default`);
  await follow("web");
  const points = page.getByRole("region", { name: "Latency" }).locator(".s2 circle");
  await points.first().waitFor();
  const heights = await points.evaluateAll((all) => all.map((point) => point.cy.baseVal.value));
  await points.nth(heights.indexOf(Math.min(...heights))).click();
  assert.ok(Number(await page.getByLabel("Slower than").inputValue()) > 700);
  await rows("Traces").getByRole("link").first().click();
  await see("8 spans in 4 services");
  await rows("Spans").filter({ hasText: "/authorize" }).getByRole("button", { name: "More about" }).click();
  await see("cards.example.com");
  await follow("Logs of this span");
  await see("The card issuer was slow");
  assert.equal(await rows("Logs").count(), 1);

  // The live tail also shows a record that is older than one that it already has.
  await follow("Logs");
  await page.getByRole("button", { name: "Live tail" }).click();
  for (const age of [0, 30_000]) {
    const text = `Sent at ${Date.now()}.`;
    await send("logs", { resourceLogs: [log(Date.now() - age, text)] });
    await see(text);
  }
  await page.getByRole("button", { name: "Older" }).click();
  await page.getByText("Sent at").first().waitFor({ state: "detached" });
  await see("Charged order");

  await follow("Map");
  for (const name of ["gateway", "postgresql", "orders", "cards.example.com"]) await page.locator(".graph a", { hasText: name }).first().waitFor();
  assert.equal(await page.locator(".graph path[stroke-dasharray]").count(), 1);
  await page.locator(".graph a", { hasText: "payments" }).click();
  await see("payments in us served");

  await follow("Metrics");
  await follow("carts.open");
  await page.getByLabel("Group by").selectOption("region");
  await page.locator(".chart .s1 circle").last().click();
  await page.waitForURL(/show=traces.*region=eu/);

  assert.deepEqual(errors, []);
  console.log("The telemetry page works.");
} catch (failure) {
  console.error(page.url(), errors, await page.locator("body").innerText());
  throw failure;
} finally {
  await browser.close();
}
