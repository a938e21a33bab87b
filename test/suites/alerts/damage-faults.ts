import { randomBytes } from "node:crypto";
import { open, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { CHECKS } from "../../../src/gen/methods.ts";
import { call } from "../../../src/operator/admin/admin-client.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { closing, type Fault } from "./member-faults.ts";

/**
 * A scrub is overdue only after hours, and a difference needs members with tampered databases. The
 * dashboard's queries show that real members report the metrics of these two alerts. The
 * metrics of the alerts about custom state machines are checked in `observed-machine.test.ts` and
 * `application-week.test.ts`. An early compaction needs five minutes of history. The played
 * Kubernetes has no zones.
 */
export const ONLY_IN_RULE_TESTS: readonly string[] = [
  "RaftScrubOverdue",
  "RaftZonesUnbalanced",
  "RaftMembersDiffer",
  "RaftWritesDiffer",
  "RaftTimersFailed",
  "RaftIndexFailed",
  "RaftHistoryCompactedEarly",
  "RaftCaReplaced",
  "RaftSecretMissing",
];

/** Each fault has a cluster of its own. */
export const DAMAGE_FAULTS: readonly Fault[] = [
  {
    name: "a value is damaged on one of two members",
    run: async (scene) => {
      const pair = await RaftCluster.bootstrap({ size: 2, elections: USUAL_ELECTIONS });
      await using _closing = closing(scene, "pair", pair);
      await storeDamagedValue(pair);
      await scene.follow("pair", pair);
      await scene.expectAlerts("pair", { ours: ["RaftValuesRepaired"] });
    },
  },
  {
    name: "a value of the only member is damaged, and then its database",
    run: async (scene) => {
      const alone = await RaftCluster.bootstrap();
      await using _closing = closing(scene, "alone", alone);
      await storeDamagedValue(alone);
      await scene.follow("alone", alone);
      await scene.expectAlerts("alone", { ours: ["RaftValuesDamaged"] });

      // A member learns the checksum of a table file some seconds after its start, or by a scrub.
      // Until then, RocksDB's cache hides damage in that file.
      const tables = await filesOf(alone, /\.sst$/);
      await scrub(alone, "before");
      for (const table of tables) {
        await overwrite(table, 10);
      }
      await scrub(alone, "after");
      await scene.expectAlerts("alone", { ours: ["RaftDatabaseDamaged"] });
    },
  },
];

/** Writes a value, damages the copy of node 1, and reads it there so that the node notices. */
async function storeDamagedValue(cluster: RaftCluster): Promise<void> {
  const value = randomBytes(4096).toString("hex");
  await cluster.put(1, "large", value);
  for (const nodeId of cluster.nodes.keys()) {
    await cluster.until(
      `node ${nodeId} has the value`,
      async () => (await cluster.getStale(nodeId, "large")) === value,
    );
  }
  // A restart empties the caches.
  await cluster.kill(1, "SIGTERM");
  for (const file of await filesOf(cluster, /\.values$/)) {
    const offset = (await readFile(file)).lastIndexOf(value);
    if (offset >= 0) {
      await overwrite(file, offset);
    }
  }
  await cluster.start(1);
  await cluster.until("node 1 has met the damage", async () => {
    await cluster.getStale(1, "large");
    const { integrity } = await cluster.node(1).status();
    return Boolean(integrity?.damage ?? integrity?.repairedValues);
  });
}

/** Has node 1 scrub its data, and waits for the end. */
async function scrub(cluster: RaftCluster, id: string): Promise<void> {
  const node = cluster.node(1);
  const limits = { deadlineMs: WAIT_MAX_MS, signal: new AbortController().signal };
  const target = { address: node.addresses.admin, token: node.token };
  await call(target, CHECKS.StartScrub, { id }, limits);
  await cluster.until("node 1 has finished its scrub", async () => {
    const { integrity } = await node.status();
    return integrity?.lastScrub?.ids?.includes(id) === true;
  });
}

async function filesOf(cluster: RaftCluster, pattern: RegExp): Promise<readonly string[]> {
  const folder = cluster.dataFolder(1);
  const names = (await readdir(folder)).filter((name) => pattern.test(name));
  return names.map((name) => join(folder, name));
}

async function overwrite(file: string, offset: number): Promise<void> {
  await using handle = await open(file, "r+");
  await handle.write("damage", offset);
}
