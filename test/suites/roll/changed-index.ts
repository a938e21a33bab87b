import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "../../../src/client/index.ts";
import { raft } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_GUARDS } from "../../../src/model/format-versions.ts";
import { errorText } from "../../../src/utils/thrown.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { type Release, SUPPORTED_RELEASE } from "./released-build.ts";
import type { Version } from "./rolling-cluster.ts";

const NODES = [1, 2, 3];
const WARNING = "the module changes jobs.byTopic under the same name";

/** Each member takes the package from its own release, as a module in an image does. */
function moduleOf(version: number, on: readonly string[]): string {
  return `
import { pathToFileURL } from "node:url";
const { defineStateMachine, defineTable, defineTimer } = await import(new URL("../define/index.js", pathToFileURL(process.argv[1])));
const jobs = defineTable("jobs").indexed({ byTopic: { on: ${JSON.stringify(on)} } });
const step = defineTimer("step", (size, { rows }) => {
  for (let at = 0; at < 10; at += size);
  rows.put("stepped", size);
});
export default defineStateMachine({
  version: ${version},
  oldestVersion: 1,
  trialRuns: { timeoutMs: 400 },
  tables: [jobs],
  timers: [step],
  commands: {
    add: (key, { rows }) => jobs.put(rows, key, { topic: "t", priority: 0 }),
    take(_input, { rows }) {
      const { key } = jobs.byTopic.first(rows, { where: { topic: "t" } });
      jobs.delete(rows, key);
      return key;
    },
    draw: () => crypto.randomUUID().length,
    fail() { throw new Error("x".repeat(2_000_000)); },
    setSteps(_input, { timers, now }) {
      for (const size of [0, 1]) timers.set(step, size, { at: now + size, input: size });
    },
  },
  queries: { stepped: (_input, { rows }) => rows.get("stepped") },
});`;
}

/**
 * Upgrades a cluster whose definition has an index and trial runs, and then changes the index under
 * its name. Commands read the index at every step. Only the supported release is upgraded one
 * member at a time. Format 20 begins once all members support it, and its guards with version 2.
 *
 * @throws Error if the members differ.
 */
export async function changeIndexAfterUpgrade(
  options: { readonly release: Release; readonly programs: Readonly<Record<Version, string>> },
  report: (line: string) => void,
): Promise<void> {
  const { release, programs } = options;
  const folder = await createTempFolder("roll-index-");
  await writeFile(join(folder, "1.mjs"), moduleOf(1, ["topic"]));
  await writeFile(join(folder, "2.mjs"), moduleOf(2, ["topic", "priority"]));
  const argsWith = (version: number): readonly string[] => [
    `--state-machine=${join(folder, `${version}.mjs`)}`,
    "--new-formats-after-seconds=0",
  ];
  const argsOf = new Map(NODES.map((nodeId) => [nodeId, argsWith(1)]));
  const cluster = await RaftCluster.bootstrap({
    size: NODES.length,
    elections: USUAL_ELECTIONS,
    programs: new Map(NODES.map((nodeId) => [nodeId, programs.released])),
    argsOf,
  });
  const start = async (nodeId: number, version: number): Promise<boolean> => {
    cluster.programs.set(nodeId, programs.present);
    argsOf.set(nodeId, argsWith(version));
    const node = await cluster.start(nodeId);
    return node.logLines.some((line) => line.includes(WARNING));
  };
  const roll = async (version: number): Promise<void> => {
    for (const nodeId of NODES) {
      await cluster.kill(nodeId, "SIGTERM");
      check(!(await start(nodeId, version)), "a safe module got a warning about its index");
      await cluster.node(nodeId).ready();
      await useIndex(cluster);
      if (version === 1 && nodeId !== NODES.at(-1)) {
        await checkAnswers(cluster, { draw: /^36$/, fail: /^xxx/ });
      }
    }
  };
  const format = async (): Promise<number> => (await cluster.node(1).status()).formatVersionUsed;
  try {
    await useIndex(cluster);
    if (release === SUPPORTED_RELEASE) {
      await roll(1);
    } else {
      await Promise.all(NODES.map((nodeId) => cluster.kill(nodeId)));
      check(await start(1, 2), "a module that changes an index too early got no warning");
      await cluster.kill(1);
      await Promise.all(NODES.map((nodeId) => start(nodeId, 1)));
    }
    await cluster.until(
      "the new format is used",
      async () => (await format()) === FORMAT_VERSION_GUARDS,
    );
    await cluster.allApplied();
    await checkAnswers(cluster, { draw: /^36$/, fail: /has thrown a message of more than/ });
    await passEndlessTimer(cluster);
    await roll(2);
    await cluster.until("version 2 refuses random values", async () =>
      (await answerTo(cluster.node(1), "draw")).includes("crypto.randomUUID() would give"),
    );
    await checkSameState(cluster);
    report("the members agreed while their release and then an index were changed");
  } finally {
    await cluster.close();
    await rm(folder, { recursive: true });
  }
}

/** Sends commands that read the index through each member, and compares the members' states. */
async function useIndex(cluster: RaftCluster): Promise<void> {
  for (const node of cluster.nodes.values()) {
    using client = connect([node.addresses.client], { timeoutMs: 240_000 });
    const session = client.session();
    await session.propose(JSON.stringify({ command: "add", input: String(node.pid) }));
    const taken = String(await session.propose('{"command": "take"}'));
    check(taken === `"${node.pid}"`, `the job ${node.pid} was added, but ${taken} was taken`);
  }
  await checkSameState(cluster);
}

async function answerTo(node: RaftNodeProcess, command: string): Promise<string> {
  using client = connect([node.addresses.client], { timeoutMs: 240_000 });
  return await client.session().propose(JSON.stringify({ command })).then(String, errorText);
}

/** Sessions store these answers, so the members' states differ if their answers do. */
async function checkAnswers(
  cluster: RaftCluster,
  expected: Readonly<Record<string, RegExp>>,
): Promise<void> {
  for (const node of cluster.nodes.values()) {
    for (const [command, pattern] of Object.entries(expected)) {
      const answer = await answerTo(node, command);
      check(pattern.test(answer), `${command} was answered with ${answer.slice(0, 200)}`);
    }
  }
  await checkSameState(cluster);
}

async function passEndlessTimer(cluster: RaftCluster): Promise<void> {
  using client = connect([cluster.node(1).addresses.client], { timeoutMs: 240_000 });
  await answerTo(cluster.node(1), "setSteps");
  await cluster.until("the timer behind an endless one has run", async () => {
    return String(await client.query('{"query": "stepped"}')) === "1";
  });
}

async function checkSameState(cluster: RaftCluster): Promise<void> {
  await cluster.until("all members have the same state", async () => {
    const hashes = new Set<string | null>();
    for (const node of cluster.nodes.values()) {
      hashes.add(await node.admin("HashState", new Uint8Array(0), hashIn));
    }
    return hashes.size === 1 && !hashes.has(null);
  });
}

function hashIn(response: Uint8Array): string {
  return Buffer.from(raft.v1.HashStateResponse.decode(response).hash).toString("hex");
}

function check(isRight: boolean, failure: string): void {
  if (!isRight) {
    throw new Error(failure);
  }
}
