import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { closing, type Fault, startCluster } from "./member-faults.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const ALL = [1, 2, 3];
const SET_BACK = [1, 2];

/** The third member then has committed writes that the majority has lost. */
export const VOLUMES_SET_BACK: Fault = {
  name: "the volumes of a majority are set back",
  run: async (scene) => {
    const copied = await startCluster();
    await using _closing = closing(scene, "copied", copied);
    const copies = await createTempFolder("raft-alerts-");
    await killAll(copied);
    for (const nodeId of SET_BACK) {
      await cp(copied.dataFolder(nodeId), join(copies, `${nodeId}`), { recursive: true });
    }
    await startAll(copied, ALL);
    await copied.put(3, "late", "on one volume");
    await killAll(copied);
    for (const nodeId of SET_BACK) {
      await rm(copied.dataFolder(nodeId), { recursive: true });
      await cp(join(copies, `${nodeId}`), copied.dataFolder(nodeId), { recursive: true });
    }
    await rm(copies, { recursive: true });
    await startAll(copied, SET_BACK);
    await copied.put(1, "other", "by the majority");
    await copied.start(3);
    await scene.follow("copied", copied);
    await scene.expectAlerts("copied", {
      ours: ["RaftMemberDiverged", "RaftMemberDown", "RaftMemberBehind"],
      // Without more writes, the number of elections would decide whether the member is behind.
      sustain: () => copied.put(1, "other", "by the majority"),
    });
  },
};

async function killAll(cluster: RaftCluster): Promise<void> {
  await Promise.all(ALL.map((nodeId) => cluster.kill(nodeId)));
}

async function startAll(cluster: RaftCluster, nodeIds: readonly number[]): Promise<void> {
  await Promise.all(nodeIds.map((nodeId) => cluster.start(nodeId)));
}
