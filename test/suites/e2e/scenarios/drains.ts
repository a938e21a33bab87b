import { podDisruptionBudgetName } from "../../../../src/operator/crd/names.ts";
import { waitReady, type ClusterRef } from "../clients.ts";
import { zonalCluster } from "../placement.ts";
import { waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

/**
 * A machine whose kubelet has ended still runs its pods. They are not ready, but their members
 * vote, so drains must not take them as if they were lost already.
 */
export const DRAINS: Scenario = {
  name: "members that vote though their pods are not ready: no drain takes the quorum",
  unable: ({ testCluster }) =>
    testCluster === null ? "no kubelet is stopped: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, testCluster, step } = context;
    check(testCluster !== null, "there is no test cluster to stop a kubelet of");
    const cluster = { namespace: await context.createNamespace("drains"), name: "drained" };
    const machines = (await kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
    const writer = await step(
      "three members on three machines, and a pod that writes",
      async () => {
        await kubernetes.apply(zonalCluster(context, cluster, { replicas: 3 }));
        await waitReady(context, cluster);
        return Writer.start(context, cluster, { machine: machines[0] ?? "" });
      },
    );
    const pods = await podsOf(context, cluster);
    const on = (machine: number): string =>
      pods.find((pod) => pod.machine === machines[machine])?.name ?? "";
    check(new Set(pods.map(({ machine }) => machine)).size === 3, "two members share a machine");

    const stopped: string[] = [];
    const stop = async (machine: number): Promise<void> => {
      stopped.push(`kubelet-${machine}`);
      await testCluster.stop(`kubelet-${machine}`);
      await healthyPods(context, cluster, 3 - stopped.length);
    };
    try {
      await step("one is not ready: it may go, and none of the others", async () => {
        await stop(2);
        check(await mayGo(context, cluster, on(2)), `${on(2)} may not go`);
        check(!(await mayGo(context, cluster, on(0))), `${on(0)} may go`);
        check(!(await mayGo(context, cluster, on(1))), `${on(1)} may go`);
      });
      await step("two are not ready, and all three vote: none may go", async () => {
        await stop(1);
        for (const { name } of pods) {
          check(!(await mayGo(context, cluster, name)), `${name} may go`);
        }
        await writer.acknowledges();
      });
    } finally {
      for (const kubelet of stopped) {
        await testCluster.start(kubelet);
      }
    }
    await step("every acknowledged write read back", async () => {
      await waitReady(context, cluster, 180_000);
      await writer.stop();
    });
  },
};

/** Waits until Kubernetes counts so many pods for the budget. */
async function healthyPods(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  count: number,
): Promise<void> {
  const budget = { namespace, name: podDisruptionBudgetName(name) };
  await waitFor(`a budget with ${count} healthy pods`, 120_000, async () => {
    const found = await kubernetes.get("poddisruptionbudget", budget);
    return found?.status?.["currentHealthy"] === count ? true : null;
  });
}

/** Asks for the eviction that a drain would ask for, without having it done. */
async function mayGo(
  { kubernetes }: ScenarioContext,
  { namespace }: ClusterRef,
  name: string,
): Promise<boolean> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction?dryRun=All`;
  const eviction = {
    apiVersion: "policy/v1",
    kind: "Eviction",
    metadata: { name, namespace },
    deleteOptions: { dryRun: ["All"] },
  };
  const { code, stderr } = await kubernetes.try(
    ["create", "--raw", path, "-f", "-"],
    JSON.stringify(eviction),
  );
  check(code === 0 || stderr.includes("disruption budget"), `eviction of ${name}: ${stderr}`);
  return code === 0;
}
