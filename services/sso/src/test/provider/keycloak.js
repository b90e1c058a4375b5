#!/usr/bin/env node
// Opens a URL in the browser of $PERSON, logs in if Keycloak asks for it, and prints what happened: keycloak.js URL
import { existsSync } from "node:fs";
import { chromium } from "playwright-core";

const { PERSON: person, SCRATCH: folder } = process.env;
const cookies = `${folder}/${person}.cookies`;
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
const page = await browser.newPage({ storageState: existsSync(cookies) ? cookies : undefined });
page.setDefaultTimeout(60_000);

async function click(locator) {
  await Promise.all([page.waitForEvent("load"), locator.click()]);
}

try {
  await page.goto(process.argv[2]);
  if (process.argv[2].includes("/console/")) await click(page.getByText("Log in with company"));
  if (await page.locator("#password").count()) {
    console.log("Keycloak asks for the password.");
    await page.fill("#username", person);
    await page.fill("#password", "secret");
    await click(page.locator("#kc-login"));
  }
  // A device needs the person's consent.
  if (await page.locator("[name=accept]").count()) await click(page.locator("[name=accept]"));
  if (process.argv[2].includes("/console/")) await page.getByRole("button", { name: "sign out" }).waitFor();
  await page.context().storageState({ path: cookies });
} finally {
  console.log(await page.innerText("body"));
  await browser.close();
}
