import { claimName, podName } from "../../../../src/operator/crd/names.ts";
import { expectValue, put, waitReady } from "../clients.ts";
import { zonalCluster, checkSpread } from "../placement.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario } from "../scenario.ts";

const PAIR = { key: "kept", value: "by the survivor" };

/** Two of three volumes are destroyed, and a person begins a new cluster with the third. */
export const LOST_QUORUM: Scenario = {
  name: "a cluster that lost its quorum for good goes on with one survivor",
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("quorum");
    const cluster = { namespace, name: "lost" };
    const before = await step("three members with a value", async () => {
      await kubernetes.apply(zonalCluster(context, cluster, { replicas: 3 }));
      const { status } = await waitReady(context, cluster);
      await put(context, cluster, PAIR);
      return status?.clusterID;
    });
    await inManualFolder(context, async (folder) => {
      const run = (script: string): Promise<string> =>
        runManual(context, { script, folder, namespace });
      await step("raftctl reads it through the API server", async () => {
        const value = await run(`raftctl kv get ${PAIR.key} --kubernetes`);
        check(value.trim().endsWith(PAIR.value), `it printed ${value}`);
      });
      await step("two volumes destroyed, and a new cluster begun with the third", async () => {
        const gone = [1, 2].flatMap((ordinal) => [
          `pvc/${claimName(cluster.name, ordinal)}`,
          `pod/${podName(cluster.name, ordinal)}`,
        ]);
        await run(`kubectl delete ${gone.join(" ")} --wait=false`);
        await run(
          `until raftctl recover ${cluster.name} --from ${podName(cluster.name, 0)} --yes --kubernetes --timeout=500; do sleep 2; done`,
        );
      });
    });
    await step("three members again, with everything that the survivor had", async () => {
      const { status } = await waitReady(context, cluster, 300_000);
      check(status?.clusterID !== before, "it still has the id of the lost cluster");
      check(status?.quorum?.voters === 3, `${status?.quorum?.voters} voters, not 3`);
      await checkSpread(context, cluster, "1+1+1");
      await expectValue(context, cluster, PAIR);
    });
  },
};
