import { expect, it } from "vitest";
import { crashPoints, isEveryPointAsked, TIMEOUT_MS } from "./crash-points.ts";
import { SteppedCluster } from "./stepped-cluster.ts";

const RECOVERY_STEPS = ["reserve-recovery", "recover", "forget-recovery-request", "end-recovery"];

it(
  "a cluster without a quorum goes on with its last leader though the operator dies at every step",
  async () => {
    const cluster = await SteppedCluster.create({ elections: "real" });
    await cluster.setReplicas(3);
    await cluster.operate();

    const points = isEveryPointAsked ? crashPoints(RECOVERY_STEPS) : ["operator-after-recover"];
    const abandoned: (string | undefined)[] = [];
    for (const point of points) {
      const writer = cluster.writer();
      await writer.untilMore(11);
      await writer.stop();
      const { clusterID, members = [] } = await cluster.status();
      abandoned.push(clusterID);
      const survivor = await cluster.leaderOrdinal();
      for (const { ordinal } of members.filter((member) => member.ordinal !== survivor)) {
        await cluster.loseVolume(ordinal);
      }
      await cluster.requestRecovery(survivor);

      expect(await cluster.operate(point), point).toBe(true);
      await cluster.operate();

      const status = await cluster.status();
      expect(abandoned).not.toContain(status.clusterID);
      expect(status.recovery).toBeUndefined();
      expect(status.abandoned?.clusterIDs).toEqual(abandoned);
      expect(status.members?.map(({ role }) => role)).toEqual(["Voter", "Voter", "Voter"]);
      expect(await cluster.findLost(writer)).toEqual([]);
      // A volume whose pod had not answered yet counts as one of the old cluster.
      for (const { ordinal } of status.abandoned?.volumes ?? []) {
        await cluster.loseVolume(ordinal);
      }
    }
  },
  TIMEOUT_MS,
);
