/**
 * `npm run page-test -- [--only WORDS]... [--screenshots FOLDER]`: the dashboard of `raftctl ui` in
 * a real browser, at a local cluster whose members are killed and paused meanwhile. Needs Chromium
 * on the PATH. `--only` takes a part of a claim's name.
 *
 * Exit codes: 0, 1 where the page does not keep a promise, 64 wrong option, 69 no Chromium.
 */
import assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Page } from "playwright-core";
import { poll } from "../../support/poll.ts";
import {
  chooseKey,
  findBarriers,
  findChromium,
  NO_CHROMIUM,
  openWatched,
  startBrowser,
  untilFocusIs,
} from "./browser.ts";
import { showsCalls, showsFullMachine, showsRows } from "./custom-machines.ts";
import { PageCluster } from "./page-cluster.ts";
import { REFUSALS, send } from "./refusals.ts";
import { BAD_MOMENTS } from "./bad-moments.ts";
import { KEY_BROWSER } from "./key-browser.ts";
import { type Claim, sectionOf, type Subject } from "./subject.ts";

const LOOKS = [360, 768, 1440].flatMap((width) =>
  (["light", "dark"] as const).map((colorScheme) => ({ width, colorScheme })),
);
const MARKUP = `<img src="x" onerror="alert(1)"><script>alert(2)</script>`;
const LARGE_BYTES = 2 ** 20;
/** More than a list shows without scrolling. */
const LISTED_KEYS = 20;
/** More than there are places to go to. */
const TABS_MAX = 40;

async function fill(cluster: PageCluster): Promise<void> {
  for (const value of ["one", "two", "three"]) {
    await cluster.put("greeting", value);
  }
  await cluster.put(`markup/${MARKUP}`, MARKUP);
  await cluster.put("json", '{"big":12345678901234567890}');
  await cluster.put("control", "red\u001B[31m\u0000\u202Eback");
  await cluster.put("large", "x".repeat(LARGE_BYTES));
  for (let number = 0; number < LISTED_KEYS; number += 1) {
    await cluster.put(`listed/${number}`, "value");
  }
}

async function fitsEveryScreen(subject: Subject): Promise<string> {
  for (const look of LOOKS) {
    const name = `${look.width}-${look.colorScheme}`;
    const { page, context, faults } = await openWatched(subject.browser, subject.address, look);
    await page.getByRole("heading", { name: "Writes work" }).waitFor();
    await page.getByText("All conditions").click();
    await chooseKey(page, "greeting");
    await page.getByRole("button", { name: "Revision 2", exact: true }).waitFor();
    await page.getByRole("cell", { name: "listed/", exact: true }).waitFor();
    const excess = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
    await subject.shoot(page, name);
    assert.deepEqual(await findBarriers(page), [], name);
    assert.ok(Number(excess) <= 0, `${name}: the page is ${String(excess)} pixels too wide`);
    assert.deepEqual(faults, [], name);
    await context.close();
  }
  return `${LOOKS.length} widths and colours, no finding of axe, no request elsewhere`;
}

async function showsTextAsText(subject: Subject): Promise<string> {
  const look = { width: 1440, colorScheme: "light" } as const;
  const { page, context, faults } = await openWatched(subject.browser, subject.address, look);
  const value = page.getByRole("region", { name: "Value" });
  const valueIs = async (wanted: string): Promise<void> => {
    await value.filter({ hasText: wanted }).waitFor();
    assert.equal(await value.textContent(), wanted);
  };
  await chooseKey(page, `markup/${MARKUP}`);
  await valueIs(MARKUP);
  await chooseKey(page, "json");
  await valueIs('{\n  "big": 12345678901234567890\n}');
  await page.getByRole("button", { name: "Show as stored" }).click();
  await valueIs('{"big":12345678901234567890}');
  await chooseKey(page, "control");
  await valueIs(String.raw`red\x1b[31m\x00\xe2\x80\xaeback`);
  await chooseKey(page, "large");
  await page.getByText("The first 16 KiB of 1.0 MiB").waitFor();
  await subject.shoot(page, "large");
  await page.getByRole("button", { name: "Show all" }).click();
  await page.getByText("The first 16 KiB of 1.0 MiB").waitFor({ state: "detached" });
  assert.equal((await value.textContent())?.length, LARGE_BYTES);
  assert.equal(await page.locator("img, iframe, body script").count(), 0);
  assert.deepEqual(faults, []);
  await context.close();
  return "markup, control characters, 1 MiB";
}

/** Whether the edges of an element without content have a shadow: they differ from its middle. */
async function shadows(page: Page, element: string): Promise<{ top: boolean; bottom: boolean }> {
  const { x, y, height } = (await page.locator(element).boundingBox())!;
  const colourAt = async (down: number): Promise<string> => {
    const clip = { x: Math.round(x) + 2, y: Math.round(y + down), width: 1, height: 1 };
    return (await page.screenshot({ clip })).toString("hex");
  };
  const middle = await colourAt(height / 2);
  return {
    top: (await colourAt(2)) !== middle,
    bottom: (await colourAt(height - 3)) !== middle,
  };
}

async function showsThatThereIsMore(subject: Subject): Promise<string> {
  for (const colorScheme of ["light", "dark"] as const) {
    const look = { width: 1440, colorScheme };
    const { page, context } = await openWatched(subject.browser, subject.address, look);
    await chooseKey(page, "large");
    for (const list of [".scroll", "pre"]) {
      const element = `document.querySelector(${JSON.stringify(list)})`;
      const scrollTo = async (share: number): Promise<void> => {
        await page.evaluate(`${element}.scrollTo(0, ${element}.scrollHeight * ${share})`);
      };
      await page.locator(list).scrollIntoViewIfNeeded();
      // Only the background stays.
      await page.evaluate(`${element}.style.color = "transparent"`);
      await page.evaluate(
        `[...${element}.children].forEach((child) => { child.style.visibility = "hidden"; })`,
      );
      assert.deepEqual(await shadows(page, list), { top: false, bottom: true }, list);
      await scrollTo(0.2);
      assert.deepEqual(await shadows(page, list), { top: true, bottom: true }, list);
      await scrollTo(1);
      assert.deepEqual(await shadows(page, list), { top: true, bottom: false }, list);
    }
    await context.close();
  }
  return "a shadow above and below, for keys and values";
}

/** The text of the element with the focus, and the style of its outline. */
async function focused(page: Page): Promise<readonly [string, string]> {
  return await page.evaluate(
    "[document.activeElement.textContent, getComputedStyle(document.activeElement).outlineStyle]",
  );
}

async function worksByKeyboard(subject: Subject): Promise<string> {
  const look = { width: 768, colorScheme: "dark" } as const;
  const { page, context } = await openWatched(subject.browser, subject.address, look);
  await page.getByRole("button", { name: "greeting", exact: true }).waitFor();
  const tabTo = async (name: string): Promise<void> => {
    for (let tabs = 0; tabs < TABS_MAX; tabs += 1) {
      await page.keyboard.press("Tab");
      const [text, outline] = await focused(page);
      assert.notEqual(outline, "none", `the focus is not visible on ${JSON.stringify(text)}`);
      if (text === name) {
        return;
      }
    }
    throw new Error(`the Tab key does not lead to ${JSON.stringify(name)}`);
  };
  await tabTo("All conditions");
  await page.keyboard.press("Enter");
  await page.getByRole("rowheader", { name: "Initialized" }).waitFor();
  await page.keyboard.press("Tab");
  await page.keyboard.type("gree");
  await page.keyboard.press("Enter");
  await page.getByText("1 key at revision").waitFor();
  await tabTo("greeting");
  await page.keyboard.press("Enter");
  await untilFocusIs(page, sectionOf(page, "Value"));
  await page.getByRole("button", { name: "Revision 2", exact: true }).waitFor();
  await tabTo("Revision 2");
  await page.keyboard.press("Enter");
  await page.getByRole("region", { name: "Value" }).filter({ hasText: "one" }).waitFor();
  await context.close();
  return "conditions, search, value, and an earlier revision";
}

async function followsTheCluster(subject: Subject): Promise<string> {
  const { cluster } = subject;
  const look = { width: 1440, colorScheme: "light" } as const;
  const { page, context } = await openWatched(subject.browser, subject.address, look);
  const working = page.getByRole("heading", { name: "Writes work" });
  await working.waitFor();
  const elections = page.getByRole("listitem").filter({ hasText: "leads in term" });
  const newestTerm = async (): Promise<string | null> => {
    const [newest = ""] = await elections.allInnerTexts();
    return /leads in term (\S+)/.exec(newest)?.[1] ?? null;
  };
  // A busy machine can cause other elections, before the kill and after it.
  const termBefore = await newestTerm();
  const leading = page.getByRole("row", { name: "Leader" });
  const [pod = ""] = (await leading.getByRole("rowheader").innerText()).split(" ");
  await cluster.signal([pod], "SIGKILL");
  await poll("a new election is listed with the term that the table shows", async () => {
    const term = await newestTerm();
    return (
      term !== null &&
      term !== termBefore &&
      (await leading.getByRole("cell", { name: term, exact: true }).count()) > 0
    );
  });
  await working.waitFor();
  // Paused, not killed: those that end are started again at once.
  const others = ["page-0", "page-1"];
  await cluster.signal(others, "SIGSTOP");
  try {
    await page.getByRole("heading", { name: "Writes fail" }).waitFor();
    await page.getByText("there is no leader").waitFor();
    await page
      .getByRole("cell", { name: /Away since \d\d:/ })
      .first()
      .waitFor();
    await page.getByRole("button", { name: "Show keys" }).click();
    await page.getByText("without a leader this may be outdated").waitFor();
    await subject.shoot(page, "no-quorum");
    assert.deepEqual(await findBarriers(page), []);
  } finally {
    await cluster.signal(others, "SIGCONT");
  }
  await working.waitFor();
  await subject.shoot(page, "recovered");
  assert.equal(await cluster.closePage(), 0);
  await page.getByRole("alert").filter({ hasText: "raftctl does not answer" }).waitFor();
  await page.getByRole("heading", { name: "Unknown whether writes work" }).waitFor();
  await subject.shoot(page, "ended");
  await context.close();
  return `${pod} killed, two members paused, raftctl ended`;
}

async function refusesOthers({ address }: Subject): Promise<string> {
  const own = await send(address, {});
  assert.equal(own.status, 200);
  assert.match(
    String(own.headers["content-security-policy"]),
    /^default-src 'none'; script-src 'self'/,
  );
  assert.equal(own.headers["x-content-type-options"], "nosniff");
  for (const refusal of REFUSALS) {
    const { status, body } = await send(address, refusal);
    assert.deepEqual({ status, body }, { status: refusal.status, body: "" }, refusal.name);
  }
  return `${REFUSALS.length} requests`;
}

async function showsTenants(subject: Subject): Promise<string> {
  const look = { width: 1440, colorScheme: "light" } as const;
  const { page, context, faults } = await openWatched(subject.browser, subject.address, look);
  const firstRow = (name: string) => page.getByRole("region", { name }).locator("tbody tr").first();
  await firstRow("By key prefix").waitFor();
  await subject.cluster.addTenant("shop", 4 * LARGE_BYTES);
  for (const name of ["a", "b"]) {
    await subject.cluster.put(`tenants/shop/<img src=x>/${name}`, "x".repeat(LARGE_BYTES));
  }
  await firstRow("By user").filter({ hasText: "shop2.0 MiB4.0 MiB50%" }).waitFor();
  await firstRow("By key prefix").filter({ hasText: "shop<img src=x>/2.0 MiB" }).waitFor();
  await subject.shoot(page, "usage");
  assert.deepEqual(faults, []);
  await context.close();
  return "a new tenant and its prefix come first, without a reload";
}

/** The last one ends the page. */
const CLAIMS: readonly Claim[] = [
  ["others get nothing", refusesOthers],
  ["it fits every screen", fitsEveryScreen],
  ["all text is shown as text", showsTextAsText],
  ["a list shows that there is more", showsThatThereIsMore],
  ["the keyboard is enough", worksByKeyboard],
  ["it shows who uses the cluster", showsTenants],
  ["a custom machine shows its rows", showsRows],
  ["a definition shows its calls", showsCalls],
  ["a custom machine without rows looks whole", showsFullMachine],
  ...KEY_BROWSER,
  ...BAD_MOMENTS,
  ["it follows the cluster", followsTheCluster],
];

async function main(
  chromium: string,
  { claims, screenshots }: { readonly claims: typeof CLAIMS; readonly screenshots: string | null },
): Promise<void> {
  await (screenshots === null ? undefined : mkdir(screenshots, { recursive: true }));
  const shoot = async (page: Page, name: string): Promise<void> => {
    if (screenshots !== null) {
      await page.screenshot({ path: join(screenshots, `${name}.png`), fullPage: true });
    }
  };
  await using cluster = await PageCluster.start("page");
  await fill(cluster);
  const address = await cluster.openPage();
  await using browser = await startBrowser(chromium);
  for (const [at, [claim, check]] of claims.entries()) {
    await cluster.untilReady();
    try {
      console.log(`passed  ${claim}: ${await check({ cluster, browser, address, shoot })}`);
    } catch (error) {
      console.error(`FAILED  ${claim}:`, error);
      process.exitCode = 1;
      const page = browser.contexts().at(-1)?.pages().at(-1);
      await (page && shoot(page, `failed-${at}`));
    }
    await Promise.all(browser.contexts().map((context) => context.close()));
  }
}

const { values } = parseArgs({
  options: {
    only: { type: "string", multiple: true, default: [""] },
    screenshots: { type: "string" },
  },
});
const claims = CLAIMS.filter(([claim]) => values.only.some((words) => claim.includes(words)));
const chromium = findChromium();
if (claims.length === 0) {
  console.error(`page-test: no claim has ${JSON.stringify(values.only)} in its name`);
  process.exitCode = 64;
} else if (chromium === null) {
  console.error(`page-test: ${NO_CHROMIUM}`);
  process.exitCode = 69;
} else {
  await main(chromium, { claims, screenshots: values.screenshots ?? null });
}
