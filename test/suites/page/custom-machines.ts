import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { createTempFolder } from "../../support/temp-folder.ts";
import { findBarriers, findOverflows, openWatched, untilFocusIs } from "./browser.ts";
import { PageCluster } from "./page-cluster.ts";
import { buttonOf, sectionOf, type Subject, untilValue } from "./subject.ts";

const ROW_MACHINE = `
export const version = 3;
export function apply(command, rows, { now, timers }) {
  if (command === "odd") return rows.put("odd", process.pid);
  if (command.put) return rows.put(command.put, command.value);
  if (command.delete) return rows.delete(command.delete);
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

export async function showsRows(subject: Subject): Promise<string> {
  await withPage(subject, ROW_MACHINE, async (page, cluster) => {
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
    await untilFocusIs(page, sectionOf(page, "Value"));
    await page.reload();
    for (const command of [{ put: "topic/200", value: 7 }, { delete: "topic/201" }]) {
      await buttonOf(page, "topic/201").waitFor();
      await cluster.raftctl.succeed("propose", JSON.stringify(command));
    }
    await untilValue(page, "7");
    await page.getByText("49 rows on").waitFor();
    await buttonOf(page, "Previous rows").click();
    await buttonOf(page, "topic/100").waitFor();
    {
      await using _frozen = await cluster.freeze(["custom-0", "custom-1"]);
      await page.getByText("on custom-2: without a leader this may be outdated").waitFor();
    }
    await cluster.untilReady();
    await cluster.raftctl.succeed("propose", '"odd"');
    await page.getByRole("alert").getByText("have written different rows").waitFor();
    await page
      .getByRole("region", { name: "Operator" })
      .getByText("different rows")
      .first()
      .waitFor();
    await subject.shoot(page, "rows");
    await page.setViewportSize({ width: 360, height: 900 });
    await subject.shoot(page, "rows-360");
    assert.deepEqual(await findOverflows(page), []);
  });
  return "by prefix, in pages and following changes, with its version, its timers and writes that differ";
}

export async function showsCalls(subject: Subject): Promise<string> {
  const queue = new URL("../../../samples/job-queue/queue.js", import.meta.url).href;
  await withPage(subject, `export { default } from "${queue}";`, async (page, cluster) => {
    const row = (name: string) =>
      page.getByRole("region", { name: "Calls" }).getByRole("row", { name });
    await page.getByText("1 ready").waitFor();
    await row("open query 0.0 0.0 0.0").waitFor();
    await cluster.raftctl.succeed("call", "add", "1");
    await row("add command")
      .getByText(/^\d+\.\d\d$/)
      .waitFor();
    await subject.shoot(page, "calls");
  });
  return "with their rates and durations";
}

export async function showsFullMachine(subject: Subject): Promise<string> {
  await withPage(subject, FULL_MACHINE, async (page) => {
    await page.getByText("Read it with its queries").waitFor();
    assert.equal(await page.getByRole("heading", { name: /^(Keys|Rows|Usage)$/ }).count(), 0);
    assert.equal(await page.getByRole("alert").count(), 0);
    await subject.shoot(page, "full-interface");
  });
  return "no browser and no error";
}

async function withPage(
  { browser }: Subject,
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
    await cluster[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  }
}
