import { raftMirror } from "../../support/raft-mirror.ts";
import type { Fault } from "./member-faults.ts";
import type { WatchedOperator } from "./watched-operator.ts";

/**
 * These alerts use the metrics of a mirror's own pod, and only promtool raises them. The e2e
 * scenario of a migration shows that a real pod reports those metrics.
 */
export const MIRROR_POD_ALERTS: readonly string[] = ["RaftMirrorBehind", "RaftMirrorSourceWritten"];

export function mirrorWithoutPod({ server }: WatchedOperator): Fault {
  return {
    name: "a RaftMirror has no pod, because its cluster does not exist",
    run: async (scene) => {
      const clusterName = "no-target";
      server.create("raftmirrors", raftMirror("lost", { clusterName }));
      await scene.expectAlerts(clusterName, { ours: ["RaftMirrorStopped"] });
      server.remove("raftmirrors", "lost");
      await scene.expectAlerts(clusterName);
    },
  };
}
