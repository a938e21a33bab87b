import { claimName } from "../../../../src/operator/crd/names.ts";
import { deleteCluster, expectValue, put, raftCluster, waitReady } from "../clients.ts";
import { check, type Scenario } from "../scenario.ts";

const PAIR = { key: "restored", value: "by hand" };

/** Claims restored by hand have the right names, but not always the labels. */
export const RESTORED_CLAIMS: Scenario = {
  name: "claims restored without their label: adopted, nothing made beside them",
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("restored"), name: "restored" };
    const { namespace, name } = cluster;

    const clusterID = await step("three members with a value, deleted with Retain", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      const { status } = await waitReady(context, cluster);
      await put(context, cluster, PAIR);
      await deleteCluster(context, cluster);
      return status?.clusterID;
    });

    await step("no label left, and the first volume lost", async () => {
      const label = "raft.crabmq.io/cluster-";
      await kubernetes.kubectl(["label", "pvc", "--all", "--namespace", namespace, label]);
      await kubernetes.kubectl([
        "delete",
        "pvc",
        claimName(name, 0),
        "--namespace",
        namespace,
        "--timeout=60s",
      ]);
    });

    await step("applied again: the same cluster, whole again", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      const { status } = await waitReady(context, cluster, 180_000);
      check(
        status?.clusterID === clusterID,
        `clusterID was ${clusterID ?? "?"} and is ${status?.clusterID ?? "?"}: a second cluster was made`,
      );
      await expectValue(context, cluster, PAIR);
    });
  },
};
