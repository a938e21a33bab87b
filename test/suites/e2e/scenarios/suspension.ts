import { expectValue, patchSpec, put, raftCluster, scale, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario } from "../scenario.ts";

const PAIR = { key: "kept", value: "while suspended" };

export const SUSPENSION: Scenario = {
  name: "a suspended cluster has no pods, and continues with its data, identity and size",
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("suspended"), name: "asleep" };
    const untilSuspended = async (): Promise<void> => {
      await waitFor("the cluster to be suspended", 120_000, async () => {
        const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
        const pods = await podsOf(context, cluster);
        return status?.phase === "Suspended" && pods.length === 0 ? true : null;
      });
    };
    const clusterID = await step("three members with a value", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      const { status } = await waitReady(context, cluster);
      await put(context, cluster, PAIR);
      return status?.clusterID;
    });
    await step("suspended by kubectl scale --replicas=0", async () => {
      await scale(context, cluster, 0);
      await untilSuspended();
    });
    await step("continued with three members", async () => {
      await scale(context, cluster, 3);
      const { status } = await waitReady(context, cluster);
      check(status?.clusterID === clusterID, `it is ${status?.clusterID}, not ${clusterID}`);
      await expectValue(context, cluster, PAIR);
    });
    await step("suspended by spec.suspend, and continued", async () => {
      await patchSpec(context, cluster, { suspend: true });
      await untilSuspended();
      await patchSpec(context, cluster, { suspend: null });
      const { status } = await waitReady(context, cluster);
      check(status?.quorum?.voters === 3, `${status?.quorum?.voters} voters, not 3`);
      await expectValue(context, cluster, PAIR);
    });
  },
};
