/**
 * `npm run screenshot`: makes the README's picture of the dashboard, from a real local cluster
 * under writes. Needs Chromium on the PATH.
 *
 * Exit codes: 0, 1 if the page shows an error, 69 no Chromium.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Browser } from "playwright-core";
import type { UserClient } from "../../support/user-client.ts";
import { chooseKey, findChromium, NO_CHROMIUM, openWatched, startBrowser } from "./browser.ts";
import { PageCluster } from "./page-cluster.ts";

const FILE = fileURLToPath(new URL("../../../docs/dashboard.png", import.meta.url));
const LOOK = { width: 1200, colorScheme: "light" } as const;
const SHOWN_KEY = "config/checkout";
const SERVICES = ["cart", "checkout", "payments", "search"];
/** The writes go on for this long, so that the chart of the write rate has a line. */
const WRITING_MS = 40_000;
const PAUSE_MS = 50;

async function write(client: UserClient): Promise<void> {
  for (const replicas of [2, 3, 5]) {
    await client.put(SHOWN_KEY, JSON.stringify({ replicas, currency: "EUR" }));
  }
  const untilMs = performance.now() + WRITING_MS;
  while (performance.now() < untilMs) {
    await Promise.all(SERVICES.map((name) => client.put(`services/${name}`, "healthy")));
    await sleep(PAUSE_MS);
  }
}

async function shoot(cluster: PageCluster, browser: Browser): Promise<void> {
  const { page, faults } = await openWatched(browser, await cluster.openPage(), LOOK);
  using client = await cluster.connect();
  await write(client);
  await page.getByRole("heading", { name: "Writes work" }).waitFor();
  await chooseKey(page, SHOWN_KEY);
  await page.getByRole("button", { name: "Revision 2", exact: true }).waitFor();
  assert.deepEqual(faults, []);
  // The picture ends above the last section, the usage tables, to keep the README short.
  const height: number = await page.evaluate(
    `document.querySelector("main > :last-child").getBoundingClientRect().top + scrollY`,
  );
  const clip = { x: 0, y: 0, width: LOOK.width, height };
  await page.screenshot({ path: FILE, fullPage: true, clip });
}

async function main(chromium: string): Promise<void> {
  await using cluster = await PageCluster.start("demo");
  await using browser = await startBrowser(chromium);
  await shoot(cluster, browser);
  console.log(`wrote ${FILE}`);
}

const chromium = findChromium();
if (chromium === null) {
  console.error(`screenshot: ${NO_CHROMIUM}`);
  process.exitCode = 69;
} else {
  await main(chromium);
}
