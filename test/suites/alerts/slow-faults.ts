import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { hangDisk, slowDisk } from "../chaos/hanging-disk.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { closing, type Fault, tryPuts, startCluster } from "./member-faults.ts";

/** Each way. Elections take longer, so that the leader stays. */
const NETWORK_DELAY_MS = 200;
/** etcd's alerts begin at 250 ms for writes, and at a second for syncs. */
const SLOW_DISK = { writeMs: 300, syncMs: 1200 };

/** Each fault has a cluster of its own. */
export const SLOW_FAULTS: readonly Fault[] = [
  {
    name: "the network between members is slow",
    run: async (scene) => {
      const far = await startCluster();
      await using _closing = closing(scene, "far", far);
      await scene.follow("far", far);
      for (const proxy of far.proxies.values()) {
        proxy.delay(NETWORK_DELAY_MS);
      }
      const leader = await far.leader();
      await scene.expectAlerts("far", {
        etcds: ["etcdMemberCommunicationSlow", "etcdGRPCRequestsSlow"],
        sustain: () => tryPuts(far, leader),
      });
    },
  },
  {
    name: "a disk is slow",
    run: async (scene) => {
      const worn = await RaftCluster.bootstrap();
      await using _closing = closing(scene, "worn", worn);
      await scene.follow("worn", worn);
      const disk = await slowDisk(worn.node(1).pid, {
        ...SLOW_DISK,
        files: await writeAheadLogs(worn.dataFolder(1)),
      });
      if (disk === null) {
        throw new Error("a slow disk needs Linux and strace, which delays its calls");
      }
      await scene.expectAlerts("worn", {
        ours: ["RaftDiskSlow"],
        etcds: ["etcdHighFsyncDurations", "etcdHighCommitDurations"],
        sustain: () => tryPuts(worn, 1),
      });
      await disk.release();
    },
  },
  {
    name: "a follower's disk hangs",
    run: async (scene) => {
      const hung = await startCluster();
      await using _closing = closing(scene, "hung", hung);
      await scene.follow("hung", hung);
      const leader = await hung.leader();
      const disk = await hangDisk(hung.node((leader % 3) + 1).pid);
      if (disk === null) {
        throw new Error("a hung disk needs Linux and strace, which delays its calls");
      }
      try {
        await scene.expectAlerts("hung", {
          ours: ["RaftDiskSlow", "RaftMemberBehind", "RaftMemberDown"],
          sustain: () => tryPuts(hung, leader),
        });
      } finally {
        await disk.release();
      }
    },
  },
];

/** Every change of the database goes to one of them first. */
async function writeAheadLogs(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder, { recursive: true });
  return names.filter((name) => /\d+\.log$/.test(name)).map((name) => join(folder, name));
}
