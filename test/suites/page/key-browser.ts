/** The key browser works as people expect. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import type { UserClient } from "../../support/user-client.ts";
import { poll } from "../../support/poll.ts";
import { chooseKey, findBarriers, findOverflows, openWatched, untilFocusIs } from "./browser.ts";
import { PageCluster } from "./page-cluster.ts";
import {
  buttonOf,
  type Claim,
  headingOf,
  openHealthy,
  searchKeys,
  sectionOf,
  type Subject,
  untilValue,
  WIDE,
} from "./subject.ts";

const PHONE = { width: 375, colorScheme: "light" } as const;

/** Returns the revision of the write. */
async function put(client: UserClient, key: string, value: string): Promise<number> {
  return (await client.put(key, value)).header?.revision ?? 0;
}

async function remove(client: UserClient, key: string): Promise<number> {
  return (await client.delete(key)).header?.revision ?? 0;
}

async function showsAllVersions(subject: Subject): Promise<string> {
  await using cluster = await PageCluster.start("history", ["--replicas=1"]);
  using client = await cluster.connect();
  await put(client, "key", "compacted");
  const oldest = await put(client, "key", "kept");
  await put(client, "other", "1");
  await client.compact(await put(client, "other", "2"));
  const revisions = [oldest];
  for (let number = 0; number < 30; number += 1) {
    revisions.push(await put(client, "key", `value ${number}`));
  }
  const { page } = await openWatched(subject.browser, await cluster.openPage(), WIDE);
  await chooseKey(page, "key");
  await buttonOf(page, "Earlier versions").click();
  // This version was written before the compacted revision, but was still current at it.
  await buttonOf(page, `Revision ${oldest}`).click();
  await untilValue(page, "kept");
  await page.getByText("Compaction has removed earlier versions").waitFor();

  const deletion = await remove(client, "key");
  revisions.push(await put(client, "key", "created again"));
  await page.getByText(`Deleted at revision ${deletion}`).waitFor();
  const wanted = revisions.toReversed().map((revision) => `Revision ${revision}`);
  const listed = page.getByRole("button", { name: /^Revision \d+$/ });
  await poll("every version is listed once", async () => {
    return (await listed.allInnerTexts()).join() === wanted.join();
  });
  await subject.shoot(page, "history");

  // More than a page of new versions leaves a gap, and closes none of the earlier pages.
  for (let number = 0; number < 25; number += 1) {
    wanted.unshift(`Revision ${await put(client, "key", `later ${number}`)}`);
  }
  await page.getByRole("button", { name: wanted[0]!, exact: true }).waitFor();
  await buttonOf(page, `Revision ${oldest}`).waitFor();
  await buttonOf(page, "Earlier versions").click();
  await poll("the gap is filled", async () => {
    return (await listed.allInnerTexts()).join() === wanted.join();
  });
  return `${wanted.length} versions, across a compaction and a deletion`;
}

async function keepsPlaceInAddress(subject: Subject): Promise<string> {
  using client = await subject.cluster.connect();
  // The last byte is not valid UTF-8.
  const [key, name] = ["place/a&b #%\u00FF", String.raw`place/a&b #%\xff`];
  const first = await put(client, key, "first");
  const second = await put(client, key, "second");
  await put(client, key, "third");
  const { page, context } = await openHealthy(subject);
  await searchKeys(page, "place/", `${second}`);
  await chooseKey(page, name);
  await untilValue(page, "second");
  await buttonOf(page, `Revision ${first}`).click();
  const untilShown = async (tab: Page, value: string): Promise<void> => {
    await untilValue(tab, value);
    await tab.getByText(`1 key at revision ${second}`).waitFor();
    assert.equal(await tab.getByLabel("Begin with").inputValue(), "place/");
    assert.equal(await tab.getByLabel("At revision").inputValue(), `${second}`);
  };
  await untilShown(page, "first");
  const link = page.url();
  await page.reload();
  await untilShown(page, "first");
  await page.goBack();
  await untilShown(page, "second");
  await page.goBack();
  await headingOf(page, name).waitFor({ state: "detached" });
  await page.goBack();
  await buttonOf(page, "greeting").waitFor();
  assert.equal(await page.getByLabel("Begin with").inputValue(), "");

  const token = new URL(subject.address).pathname.replaceAll("/", "");
  assert.ok(!link.includes(token), `${link} has the token`);
  // A browser would send a cookie to every other port of this machine too.
  assert.deepEqual(await context.cookies(), []);
  const stranger = await openWatched(subject.browser, link, WIDE);
  await stranger.page.getByRole("alert").getByText("that raftctl ui has printed").waitFor();
  assert.equal(await stranger.page.getByRole("region").count(), 0);
  await (await stranger.context.newPage()).goto(subject.address);
  await untilShown(stranger.page, "first");
  return "reloading, going back, and a link that is useless without the token";
}

async function followsKeys(subject: Subject): Promise<string> {
  using client = await subject.cluster.connect();
  await put(client, "moving/a", "old");
  const { page } = await openHealthy(subject);
  await searchKeys(page, "moving/");
  await chooseKey(page, "moving/a");
  await untilValue(page, "old");
  await put(client, "moving/b", "added");
  const revision = await put(client, "moving/a", "new");
  await buttonOf(page, "moving/b").waitFor();
  await untilValue(page, "new");
  await buttonOf(page, `Revision ${revision}`).waitFor();
  const deletion = await remove(client, "moving/a");
  await buttonOf(page, "moving/a").waitFor({ state: "detached" });
  await page.getByText("This key does not exist").waitFor();
  await page.getByText(`Deleted at revision ${deletion}`).waitFor();
  return "the list, the value and the history";
}

async function findsDeletedKeys(subject: Subject): Promise<string> {
  using client = await subject.cluster.connect();
  for (const name of ["early", "late", "kept"]) {
    await put(client, `lost/${name}`, `the ${name} value`);
  }
  await remove(client, "lost/early");
  const { page } = await openHealthy(subject);
  await page.getByLabel("Deleted keys").check();
  await searchKeys(page, "lost/");
  await page.getByText("1 deleted key").waitFor();
  await chooseKey(page, "lost/early");
  await untilValue(page, "the early value");
  await remove(client, "lost/late");
  await chooseKey(page, "lost/late");
  await untilValue(page, "the late value");
  assert.equal(await buttonOf(page, "lost/kept").count(), 0);
  await subject.shoot(page, "deleted");
  assert.deepEqual(await findBarriers(page), []);
  return "with their last values, and without a revision";
}

async function turnsPages(subject: Subject): Promise<string> {
  using client = await subject.cluster.connect();
  await Promise.all(Array.from({ length: 250 }, (_, at) => client.put(`paged/${100 + at}`, "v")));
  const { page } = await openHealthy(subject);
  await searchKeys(page, "paged/");
  const turn = async (button: string, first: string): Promise<void> => {
    await page.locator(".scroll").getByRole("button").last().scrollIntoViewIfNeeded();
    await buttonOf(page, button).click();
    await buttonOf(page, first).waitFor();
    assert.equal(await page.locator(".scroll").getByRole("button").first().innerText(), first);
    assert.equal(await page.evaluate(`document.querySelector(".scroll").scrollTop`), 0);
  };
  await buttonOf(page, "paged/100").waitFor();
  await turn("More keys", "paged/200");
  await turn("More keys", "paged/300");
  await page.reload();
  await turn("Previous keys", "paged/200");
  await turn("First keys", "paged/100");

  await buttonOf(page, "paged/100").focus();
  await page.keyboard.press("Enter");
  await untilFocusIs(page, sectionOf(page, "Value"));
  await buttonOf(page, "Close").press("Enter");
  await untilFocusIs(page, buttonOf(page, "paged/100"));
  await client.delete("paged/", "paged0");
  return "forward and back, and the focus moves to the value and returns";
}

async function fitsPhone(subject: Subject): Promise<string> {
  using client = await subject.cluster.connect();
  const long = `narrow/${"W".repeat(300)}`;
  await put(client, long, JSON.stringify({ text: "W".repeat(300) }));
  const { page } = await openWatched(subject.browser, subject.address, PHONE);
  await page.getByText("All conditions").click();
  await searchKeys(page, "narrow/");
  await chooseKey(page, long);
  await page.getByText("version 1").waitFor();
  await sectionOf(page, "By key prefix").waitFor();
  await subject.shoot(page, "375");
  assert.deepEqual(await findOverflows(page), []);
  await using _frozen = await subject.cluster.freeze(["page-0", "page-1"]);
  await headingOf(page, "Writes fail").waitFor();
  await page.getByText("Available is").first().waitFor();
  await subject.shoot(page, "375-no-majority");
  assert.deepEqual(await findOverflows(page), []);
  return "a long key, all conditions, and a lost majority";
}

async function explainsErrors(subject: Subject): Promise<string> {
  const { page } = await openHealthy(subject);
  const failure = sectionOf(page, "Keys").locator(".failure").first();
  await searchKeys(page, "", "999999999");
  assert.equal(
    await failure.innerText(),
    "The keys cannot be read: revision 999999999 does not exist yet, so choose an earlier one.",
  );
  await searchKeys(page, "greeting");
  await buttonOf(page, "greeting").waitFor();
  await using _frozen = await subject.cluster.freeze(["page-0", "page-1", "page-2"]);
  await searchKeys(page, "other");
  assert.match(
    await failure.innerText(),
    /^The keys cannot be read: (?:page-\d [a-z ]+(?:; )?)+\.$/,
  );
  assert.doesNotMatch(
    await page.locator("main").innerText(),
    /etcdserver:|Deadline exceeded|UNAVAILABLE|Range at|ECONN/,
  );
  return "a future revision, and members that do not answer";
}

export const KEY_BROWSER: readonly Claim[] = [
  ["all versions that exist are shown", showsAllVersions],
  ["the address holds the place", keepsPlaceInAddress],
  ["keys follow changes", followsKeys],
  ["deleted keys can be found", findsDeletedKeys],
  ["pages of keys open at their top", turnsPages],
  ["nothing overflows at 375 pixels", fitsPhone],
  ["errors are sentences", explainsErrors],
];
