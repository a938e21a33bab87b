import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "../../../src/client/index.ts";
import { raft } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_STORED_INDEXES } from "../../../src/model/format-versions.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { type Release, SUPPORTED_RELEASE } from "./released-build.ts";
import type { Version } from "./rolling-cluster.ts";

const NODES = [1, 2, 3];
const WARNING = "the module changes jobs.byTopic under the same name";

/** Each member takes the package from its own release, as a module in an image does. */
function moduleOf(version: number, on: readonly string[]): string {
  return `
import { pathToFileURL } from "node:url";
const { defineStateMachine, defineTable } = await import(new URL("../define/index.js", pathToFileURL(process.argv[1])));
const jobs = defineTable("jobs").indexed({ byTopic: { on: ${JSON.stringify(on)} } });
export default defineStateMachine({
  version: ${version},
  oldestVersion: 1,
  trialRuns: true,
  tables: [jobs],
  commands: {
    add: (key, { rows }) => jobs.put(rows, key, { topic: "t", priority: 0 }),
    take(_input, { rows }) {
      const { key } = jobs.byTopic.first(rows, { where: { topic: "t" } });
      jobs.delete(rows, key);
      return key;
    },
  },
  queries: {},
});`;
}

/**
 * Upgrades a cluster whose definition has an index and trial runs, and then changes the index under
 * its name. Commands read the index at every step. Only the supported release is upgraded one
 * member at a time.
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
      async () => (await format()) === FORMAT_VERSION_STORED_INDEXES,
    );
    await cluster.allApplied();
    await roll(2);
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
