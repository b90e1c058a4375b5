#!/usr/bin/env node
// Logs $PERSON in with Chromium: browser.js URL | console | gateway
import assert from "node:assert";
import { chromium } from "playwright-core";

const { PERSON: person, SCRATCH: folder } = process.env;
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: { width: 1100, height: 620 } });
page.setDefaultTimeout(45_000);
// The provider's pages would wait for a font from the internet.
await page.route(/googleapis/, (route) => route.abort());

async function logIn() {
  await page.fill("[name=login]", person);
  await page.fill("[name=password]", "any");
  await page.getByRole("button", { name: "Sign-in" }).click();
  await page.getByRole("button", { name: "Continue" }).click();
}

async function useConsole() {
  await page.goto("http://127.0.0.1:2381/console/#/access");
  await page.getByText("Log in with company").waitFor();
  await page.screenshot({ path: `${folder}/login.png` });
  await page.getByText("Log in with company").click();
  await logIn();
  await page.getByRole("cell", { name: `${person}@example.org` }).first().waitFor();
  await page.screenshot({ path: `${folder}/access.png` });
  const cookie = (await page.context().cookies()).map((each) => `${each.name}=${each.value}`).join("; ");
  const session = { cookie, "x-meridian-session": await page.evaluate(() => localStorage.getItem("session-key")) };
  const status = async (headers) => (await fetch("http://127.0.0.1:2381/api/session", { headers })).status;
  assert.equal(await status({ cookie }), 401);
  assert.equal(await status(session), 200);
  await page.getByRole("button", { name: "sign out" }).click();
  await page.getByText("Log in with company").waitFor();
  assert.equal(await status(session), 401);
}

async function useGateway() {
  await page.goto("http://127.0.0.1:8081/page?a=1");
  const cookie = (await page.context().cookies()).map((each) => `${each.name}=${each.value}`).join("; ");
  const callback = page.waitForRequest(/\/\.meridian\/callback\?/);
  await logIn();
  await page.getByText(`Hello ${person}@example.org at /page?a=1`).waitFor();
  await page.goto("http://127.0.0.1:8081/.meridian/logout");
  assert.equal((await page.request.get("http://127.0.0.1:8081/")).status(), 401);
  const replay = await fetch((await callback).url(), { headers: { cookie }, redirect: "manual" });
  assert.match(await replay.text(), /invalid_grant/);
}

async function confirmCommand(url) {
  await page.goto(url);
  if (url.includes("/device")) await page.getByRole("button", { name: "Continue" }).click();
  await logIn();
  await page.getByText(/Sign-in Success|return to the terminal/).first().waitFor();
}

try {
  await ({ console: useConsole, gateway: useGateway }[process.argv[2]] ?? confirmCommand)(process.argv[2]);
} catch (error) {
  console.error(page.url(), await page.innerText("body"));
  throw error;
} finally {
  await browser.close();
}
