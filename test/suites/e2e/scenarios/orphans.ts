import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { claimName } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, expectValue, put, raftCluster, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const PAIR = { key: "orphan", value: "still there" };
const SPEC = {
  replicas: 3,
  storage: { size: "1Gi", retentionPolicy: { whenDeleted: "Delete" } },
};

/**
 * `--cascade=orphan` leaves pods and volumes alone, even where the policy is to delete them, and a
 * resource of the same name takes them over.
 */
export const ORPHANS: Scenario = {
  name: "deleted with --cascade=orphan: pods and volumes stay, and are adopted",
  run: async (context) => {
    const { kubernetes, operator, step } = context;
    const cluster = { namespace: await context.createNamespace("orphans"), name: "orphan" };

    const first = await step("three members and a value", async () => {
      await kubernetes.apply(raftCluster(cluster, SPEC));
      const resource = await waitReady(context, cluster);
      await put(context, cluster, PAIR);
      return resource;
    });
    const before = await uidsOf(context, cluster);

    await step("deleted: everything stays and serves", async () => {
      await deleteOrphaning(context, cluster, []);
      await expectUntouched(context, cluster, before);
    });
    await step("applied again: adopted, no pod restarted", () =>
      adopt(context, cluster, { before, first }),
    );

    await step("deleted while no operator runs", async () => {
      await operator.scale(0);
      try {
        await deleteOrphaning(context, cluster, ["--wait=false"]);
        await waitFor("the garbage collector to orphan", 60_000, async () => {
          const finalizers = (await kubernetes.raftCluster(cluster))?.metadata.finalizers ?? [];
          return finalizers.includes("orphan") ? null : true;
        });
      } finally {
        await operator.scale(2);
      }
      await waitFor("the resource to go", 90_000, async () =>
        (await kubernetes.raftCluster(cluster)) === null ? true : null,
      );
      await expectUntouched(context, cluster, before);
    });
    await step("applied again: adopted, no pod restarted", () =>
      adopt(context, cluster, { before, first }),
    );
  },
};

async function deleteOrphaning(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  options: readonly string[],
): Promise<void> {
  const what = ["delete", "raftcluster", name, "--namespace", namespace];
  await kubernetes.kubectl([...what, "--cascade=orphan", "--timeout=60s", ...options]);
}

async function adopt(
  context: ScenarioContext,
  cluster: ClusterRef,
  { before, first }: { readonly before: readonly string[]; readonly first: RaftCluster },
): Promise<void> {
  await context.kubernetes.apply(raftCluster(cluster, SPEC));
  const { metadata, status } = await waitReady(context, cluster);
  check(status?.clusterID === first.status?.clusterID, "another cluster was made");
  await expectUntouched(context, cluster, before);
  const statefulSet = await context.kubernetes.get("statefulset", cluster);
  const owners = JSON.stringify(statefulSet?.metadata);
  check(owners.includes(metadata.uid), `the StatefulSet is not adopted: ${owners}`);
}

async function expectUntouched(
  context: ScenarioContext,
  cluster: ClusterRef,
  before: readonly string[],
): Promise<void> {
  const now = await uidsOf(context, cluster);
  check(now.join() === before.join(), `were ${before.join()}, are ${now.join()}`);
  await expectValue(context, cluster, PAIR);
}

/** Of the pods and their claims. */
async function uidsOf(context: ScenarioContext, cluster: ClusterRef): Promise<readonly string[]> {
  const { namespace, name } = cluster;
  const claims = [0, 1, 2].map((ordinal) =>
    context.kubernetes.get("pvc", { namespace, name: claimName(name, ordinal) }),
  );
  const uids = (await Promise.all(claims)).map((claim) =>
    claim === null || claim.metadata.deletionTimestamp !== undefined ? "gone" : claim.metadata.uid,
  );
  return [...(await podsOf(context, cluster)).map(({ uid }) => uid).sort(), ...uids];
}
