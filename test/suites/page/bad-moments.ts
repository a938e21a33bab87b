/** The dashboard never shows more than is known. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";
import { SPACES } from "../../../src/gen/methods.ts";
import { RPC_CODE, RpcError } from "../../../src/grpc/rpc-error.ts";
import { poll } from "../../support/poll.ts";
import { commandOf } from "../../support/programs.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { chooseKey, findBarriers, openWatched } from "./browser.ts";
import { PageCluster } from "./page-cluster.ts";
import {
  buttonOf,
  type Claim,
  headingOf,
  openHealthy,
  searchKeys,
  secondsOf,
  sectionOf,
  type Subject,
  untilAway,
  untilHealthy,
  untilValue,
  WIDE,
} from "./subject.ts";

const TABS = 10;
const VIEWS = ["Members", "Operator", "Recent changes UTC", "Keys", "greeting", "Usage"];
const COLLECTING = ["--expose-gc", "--import=data:text/javascript,setInterval(gc,100).unref()"];

async function showsSilenceOnOldNode(subject: Subject): Promise<string> {
  const { cluster } = subject;
  const switcher = fileURLToPath(new URL("../../../.ci/node", import.meta.url));
  const node = execFileSync(switcher, ["20", "node", "--print", "process.execPath"]).toString();
  const [, ...raftctl] = commandOf("raftctl");
  await using ui = await cluster.openAnotherPage([node.trim(), ...COLLECTING, ...raftctl]);
  const { page } = await openHealthy(subject, ui.address);
  await using _first = await cluster.freeze(["page-0"]);
  const seconds = await secondsOf(() => untilAway(page, "page-0"));
  // The polls after the first one must end too.
  await using _others = await cluster.freeze(["page-1", "page-2"]);
  await sectionOf(page, "Writes").getByText("no member answers").waitFor();
  await headingOf(page, "Unknown whether writes work").waitFor();
  return `the member is shown as away after ${seconds}`;
}

/** Checks that `status` prints the advice that the page shows, and returns it. */
async function sharedAdvice(page: Page, cluster: PageCluster, words: string): Promise<string> {
  const shown = sectionOf(page, "Writes").locator(".advice").filter({ hasText: words });
  const advice = (await shown.innerText()).replaceAll(/ Copy\b/g, "");
  const { stderr } = await cluster.raftctl.run("status", "--timeout=2");
  assert.ok(stderr.includes(advice), `the page advises: ${advice}\nstatus advises: ${stderr}`);
  return advice;
}

async function showsClosedClusters(subject: Subject): Promise<string> {
  await using cluster = await PageCluster.start("closed", ["--replicas=1"]);
  const { page } = await openWatched(subject.browser, await cluster.openPage(), WIDE);
  const closures = [
    ["fenced", "a mirror has fenced it", "promoted"],
    ["target", "until its mirror is promoted", "promote"],
  ] as const;
  for (const [attempt, [state, why, advice]] of closures.entries()) {
    await cluster.call(SPACES.Close, { state, attempt });
    await sectionOf(page, "Writes").getByText(why).waitFor();
    await headingOf(page, "Writes are refused").waitFor();
    assert.equal(await sectionOf(page, "Writes").locator(".sign.good").count(), 0);
    assert.match(await page.title(), /^Writes are refused/);
    await sharedAdvice(page, cluster, advice);
  }
  await sectionOf(page, "Keys").getByText("is receiving a copy").waitFor();
  await subject.shoot(page, "standby");
  return "a fenced cluster and a standby, with the advice of status";
}

async function advisesWithoutMajority(subject: Subject): Promise<string> {
  const { page } = await openHealthy(subject);
  await using _frozen = await subject.cluster.freeze(["page-0", "page-1"]);
  await headingOf(page, "Writes fail").waitFor();
  const advice = await sharedAdvice(page, subject.cluster, "page-0, page-1");
  assert.match(advice, /delete no volume.* recover page$/);
  await sectionOf(page, "Members").getByText("the logs are in").waitFor();
  await subject.shoot(page, "no-majority");
  assert.deepEqual(await findBarriers(page), []);
  return advice;
}

async function untilProblem(page: Page, condition: string): Promise<void> {
  const item = sectionOf(page, "Operator").getByRole("listitem").filter({ hasText: condition });
  await item.locator(".sign.bad").waitFor();
}

async function showsProblemsOfOperator(subject: Subject): Promise<string> {
  const spec = "  replicas: 1\n  storage: {size: 64Mi}\n";
  await using cluster = await PageCluster.start("it", [], spec);
  const { page } = await openWatched(subject.browser, await cluster.openPage(), WIDE);
  await page.getByText("Nothing to do").waitFor();
  using client = await cluster.connect();
  let count = 0;
  await poll("the volume is full", async () => {
    try {
      await client.put(`filler/${(count += 1)}`, randomBytes(2 ** 20).toString("latin1"));
    } catch (error) {
      assert.ok(
        error instanceof RpcError && error.code === RPC_CODE.RESOURCE_EXHAUSTED,
        String(error),
      );
    }
    return await headingOf(page, "Writes fail").isVisible();
  });
  await untilProblem(page, "Degraded is True");
  await untilProblem(page, "Stalled is True");
  await subject.shoot(page, "stalled");

  // Here the operator's activity has the same text as the condition.
  const other = await openHealthy(subject);
  await using _frozen = await subject.cluster.freeze(["page-2"]);
  await untilProblem(other.page, "Degraded is True");
  return "Degraded and Stalled, for a full volume and for a frozen member";
}

async function untilViews(page: Page, state: "visible" | "detached"): Promise<void> {
  for (const name of VIEWS) {
    const view = page.getByRole(name === "greeting" ? "article" : "region", { name, exact: true });
    await view.getByText("Outdated:").first().waitFor({ state });
  }
}

async function marksOutdatedViews(subject: Subject): Promise<string> {
  await using ui = await subject.cluster.openAnotherPage();
  const { hostname: host, port, pathname } = new URL(ui.address);
  const tunnel = await TcpProxy.start(() => ({ host, port: Number(port) }));
  try {
    const { page } = await openHealthy(subject, `http://${tunnel.address}${pathname}`);
    await chooseKey(page, "greeting");
    await untilValue(page, "three");
    await sectionOf(page, "By key prefix").waitFor();
    const faults = [
      [() => ui.signal("SIGSTOP"), () => ui.signal("SIGCONT")],
      [() => tunnel.blackHole(), () => tunnel.heal()],
    ] as const;
    const times = [];
    for (const [begin, end] of faults) {
      begin();
      times.push(await secondsOf(() => headingOf(page, "Unknown whether writes work").waitFor()));
      await untilViews(page, "visible");
      assert.match(await page.title(), /^Unknown/);
      await subject.shoot(page, "outdated");
      assert.deepEqual(await findBarriers(page), []);
      end();
      await untilHealthy(page);
      await untilViews(page, "detached");
    }
    return `after ${times[0]} for a frozen raftctl, and ${times[1]} for a frozen tunnel`;
  } finally {
    await tunnel.close();
  }
}

async function opensWithoutOldState(subject: Subject): Promise<string> {
  const { page: first, context } = await openHealthy(subject);
  await first.close();
  await using _frozen = await subject.cluster.freeze(["page-0", "page-1", "page-2"]);
  const page = await context.newPage();
  await page.addInitScript(`
    window.headlines = new Set();
    new MutationObserver(() => headlines.add(document.querySelector(".headline h2")?.textContent))
      .observe(document, { subtree: true, childList: true, characterData: true });`);
  await page.goto(subject.address);
  await sectionOf(page, "Writes").getByText("no member answers").waitFor();
  assert.deepEqual(await page.evaluate("[...headlines].filter(Boolean)"), [
    "Unknown whether writes work",
  ]);
  return "it never says that writes work";
}

async function forgetsValuesAtRestore(subject: Subject): Promise<string> {
  await using other = await PageCluster.start("other", ["--replicas=1"]);
  await using cluster = await PageCluster.start("restored", ["--replicas=1"]);
  // Both values are written at the same revision.
  await other.put("color", "blue");
  await cluster.put("color", "red");
  const file = join(other.raftctl.root, "blue.snapshot");
  await other.raftctl.succeed("snapshot", "save", file);
  const { page } = await openWatched(subject.browser, await cluster.openPage(), WIDE);
  await chooseKey(page, "color");
  await untilValue(page, "red");
  await cluster.raftctl.succeed("restore", "restored", "--from", file, "--yes");
  await untilValue(page, "blue");
  return "although both were written at the same revision";
}

async function doubtsSilentOperator(subject: Subject): Promise<string> {
  // The shared cluster may have a notice, because its tenant has no RaftUser.
  await using cluster = await PageCluster.start("late");
  const { page } = await openHealthy(subject, await cluster.openPage());
  const operator = sectionOf(page, "Operator");
  await operator.getByText("Nothing to do").waitFor();
  using _operator = await cluster.freezeOperator();
  await using _frozen = await cluster.freeze(["late-2"]);
  await operator.getByText("the operator has not reported that yet").waitFor();
  assert.equal(await operator.locator(".sign.good").count(), 0);
  return "it does not say that all is well beside a member that is away";
}

/** Returns the connections and bytes that wait for the process behind a port. */
async function waitingAt(port: number): Promise<number> {
  const sockets = (await readFile("/proc/net/tcp", "utf8")).trim().split("\n").slice(1);
  const hexAfterColon = (field = ""): number => Number.parseInt(field.split(":")[1] ?? "", 16);
  return sockets
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => hexAfterColon(fields[1]) === port)
    .reduce((sum, fields) => sum + hexAfterColon(fields[4]), 0);
}

async function readsBesideFrozenMember(subject: Subject): Promise<string> {
  const { cluster } = subject;
  using client = await cluster.connect();
  const revisions: number[] = [];
  for (let version = 1; version <= 20; version += 1) {
    revisions.push((await client.put("busy", `${version}`)).header?.revision ?? 0);
  }
  const { page } = await openHealthy(subject);
  const openHistory = (): Promise<string> =>
    secondsOf(async () => {
      await searchKeys(page, "busy");
      await chooseKey(page, "busy");
      await buttonOf(page, `Revision ${revisions[0]}`).waitFor();
    });
  const healthy = await openHistory();
  await searchKeys(page, "greeting");
  // The first member is the one that a list of endpoints leads to.
  await using _frozen = await cluster.freeze(["page-0"]);
  await untilAway(page, "page-0");
  await headingOf(page, "Writes work").waitFor();
  const port = Number(client.address.split(":")[1]);
  const before = await waitingAt(port);
  const frozen = await openHistory();
  assert.ok((await waitingAt(port)) <= before, "the frozen member was asked for keys");
  return `20 versions in ${frozen}, and in ${healthy} with three members`;
}

async function servesManyTabs(subject: Subject): Promise<string> {
  const { page: first, context } = await openHealthy(subject);
  const pages = [first];
  while (pages.length < TABS) {
    const page = await context.newPage();
    await page.goto(subject.address);
    await chooseKey(page, "greeting");
    await untilValue(page, "three");
    pages.push(page);
  }
  // Slow answers must not use up the browser's six connections either.
  await using _frozen = await subject.cluster.freeze(["page-1"]);
  for (const page of pages) {
    await untilAway(page, "page-1");
    await headingOf(page, "Writes work").waitFor();
  }
  return `${TABS} tabs show a key, and follow the cluster`;
}

export const BAD_MOMENTS: readonly Claim[] = [
  ["a frozen member is shown across garbage collections on Node.js 20", showsSilenceOnOldNode],
  ["a closed cluster refuses writes", showsClosedClusters],
  ["a lost majority has advice", advisesWithoutMajority],
  ["the operator's problems look like problems", showsProblemsOfOperator],
  ["every view shows when it is outdated", marksOutdatedViews],
  ["a new tab shows no old state", opensWithoutOldState],
  ["a restore replaces the value that is shown", forgetsValuesAtRestore],
  ["a frozen operator is not believed", doubtsSilentOperator],
  ["a frozen member does not delay keys", readsBesideFrozenMember],
  ["ten tabs work", servesManyTabs],
];
