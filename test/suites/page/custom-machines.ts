import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { createTempFolder } from "../../support/temp-folder.ts";
import { findBarriers, openWatched } from "./browser.ts";
import { PageCluster } from "./page-cluster.ts";

const ROW_MACHINE = `
export const version = 3;
export function apply(command, rows, { now, timers }) {
  if (command === "odd") return rows.put("odd", process.pid);
  for (let at = 100; at < 250; at += 1) rows.put("topic/" + at, { partitions: at, owners: ["ann"] });
  rows.put("group/<img src=x>", { note: "long ".repeat(3000) });
  timers.set("tomorrow", now + 86_400_000, null);
}
export const query = () => null;
`;
const FULL_MACHINE = `
export const createStateMachine = () => ({
  apply: async (commands) => commands.map(({ data }) => ({ kind: "applied", result: data })),
  query: async (request) => request,
  createSnapshot: async function* () {},
  applySnapshot: async (chunks) => { for await (const _ of chunks); },
});
`;

interface Viewer {
  readonly browser: Browser;
  readonly shoot: (page: Page, name: string) => Promise<void>;
}

export async function showsRows(viewer: Viewer): Promise<string> {
  await withPage(viewer, ROW_MACHINE, async (page, cluster) => {
    await cluster.raftctl.succeed("propose", '"fill"');
    await page.getByText("version 3 is in force").waitFor();
    await page.getByText("1 pending, 0 failed").waitFor();
    await page.getByRole("button", { name: "Show rows" }).click();
    await page.getByRole("button", { name: "group/<img src=x>" }).click();
    await page.getByText("the first 8,192 characters").waitFor();
    await page.getByLabel("Begin with").fill("topic/");
    await page.getByRole("button", { name: "Show rows" }).click();
    await page.getByRole("button", { name: "topic/199" }).waitFor();
    await page.getByRole("button", { name: "More rows" }).click();
    await page.getByText("50 rows on").waitFor();
    await page.getByRole("button", { name: "topic/200" }).click();
    await page.getByRole("region", { name: "Value" }).getByText('"partitions": 200').waitFor();
    await cluster.raftctl.succeed("propose", '"odd"');
    await page.getByRole("alert").getByText("have written different rows").waitFor();
    await page
      .getByRole("region", { name: "Operator" })
      .getByText("different rows")
      .first()
      .waitFor();
    await viewer.shoot(page, "rows");
    await page.setViewportSize({ width: 360, height: 900 });
    await viewer.shoot(page, "rows-360");
    assert.ok(
      Number(await page.evaluate("document.documentElement.scrollWidth - innerWidth")) <= 0,
    );
  });
  return "by prefix and in pages, with its version, its timers and writes that differ";
}

export async function showsCalls(viewer: Viewer): Promise<string> {
  const queue = new URL("../../../samples/job-queue/queue.js", import.meta.url).href;
  await withPage(viewer, `export { default } from "${queue}";`, async (page, cluster) => {
    const row = (name: string) =>
      page.getByRole("region", { name: "Calls" }).getByRole("row", { name });
    await page.getByText("1 ready").waitFor();
    await row("open query 0.0 0.0 0.0").waitFor();
    await cluster.raftctl.succeed("call", "add", "1");
    await row("add command")
      .getByText(/^\d+\.\d\d$/)
      .waitFor();
    await viewer.shoot(page, "calls");
  });
  return "with their rates and durations";
}

export async function showsFullMachine(viewer: Viewer): Promise<string> {
  await withPage(viewer, FULL_MACHINE, async (page) => {
    await page.getByText("Read it with its queries").waitFor();
    assert.equal(await page.getByRole("heading", { name: /^(Keys|Rows|Usage)$/ }).count(), 0);
    assert.equal(await page.getByRole("alert").count(), 0);
    await viewer.shoot(page, "full-interface");
  });
  return "no browser and no error";
}

async function withPage(
  { browser }: Viewer,
  source: string,
  check: (page: Page, cluster: PageCluster) => Promise<void>,
): Promise<void> {
  const folder = await createTempFolder("raft-page-machine-");
  const module = join(folder, "machine.mjs");
  await writeFile(module, source);
  const cluster = await PageCluster.start("custom", [`--state-machine=${module}`]);
  try {
    const look = { width: 1200, colorScheme: "light" } as const;
    const { page, context, faults } = await openWatched(browser, await cluster.openPage(), look);
    await check(page, cluster);
    assert.deepEqual(await findBarriers(page), []);
    assert.deepEqual(faults, []);
    await context.close();
  } finally {
    await cluster.close();
    await rm(folder, { recursive: true, force: true });
  }
}
