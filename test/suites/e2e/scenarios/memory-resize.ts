import { CONTAINER_NAME, podName } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, raftCluster, waitReady } from "../clients.ts";
import { type PodObject, waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer, longestPauseMs } from "../writer.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

const ORDINALS = [0, 1, 2];
const PAUSE_MAX_MS = 10_000;

/** The limits with which the node's process has planned, one for each of its starts. */
async function plannedMib(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
  ordinal: number,
): Promise<readonly number[]> {
  const name = podName(cluster.name, ordinal);
  const log = await kubernetes.kubectl(["logs", name, "--namespace", cluster.namespace]);
  return log
    .split("\n")
    .filter((line) => line.includes('"msg":"opened"'))
    .map((line) => {
      const { memory } = JSON.parse(line) as { readonly memory: { readonly limitBytes: number } };
      return memory.limitBytes / MIB;
    });
}

async function resize(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
  memory: string,
): Promise<void> {
  const containers = [{ name: CONTAINER_NAME, resources: { limits: { memory } } }];
  const patch = JSON.stringify({ spec: { containers } });
  for (const ordinal of ORDINALS) {
    const where = [podName(cluster.name, ordinal), "--namespace", cluster.namespace];
    await kubernetes.kubectl(["patch", "pod", ...where, "--subresource=resize", "--patch", patch]);
  }
}

/** All members are resized at the same moment, and still restart one after another. */
export const MEMORY_RESIZE: Scenario = {
  name: "memory of running pods is resized in place",
  run: async (context) => {
    const { step } = context;
    const cluster = { namespace: await context.createNamespace("resize"), name: "resized" };
    await step("three members", async () => {
      await context.kubernetes.apply(raftCluster(cluster, { replicas: ORDINALS.length }));
      await waitReady(context, cluster);
    });
    const writer = await Writer.start(context, cluster);
    const before = await podsOf(context, cluster);
    for (const [memory, mib] of [
      ["512Mi", 512],
      ["768Mi", 768],
    ] as const) {
      await step(
        `every pod's memory limit becomes ${memory}, and every node plans with it`,
        async () => {
          await resize(context, cluster, memory);
          await waitFor(`three nodes that planned with ${memory}`, 240_000, async () => {
            const plans = await Promise.all(
              ORDINALS.map((ordinal) => plannedMib(context, cluster, ordinal)),
            );
            return plans.every((planned) => planned.at(-1) === mib) ? plans : null;
          });
          await waitReady(context, cluster);
        },
      );
    }
    await step("in the same containers, and without a long pause between writes", async () => {
      check(longestPauseMs(await writer.stop()) < PAUSE_MAX_MS, "writes stopped for too long");
      const after = await podsOf(context, cluster);
      check(
        after.every(({ uid }) => before.some((pod) => pod.uid === uid)),
        "a pod was replaced",
      );
      for (const ordinal of ORDINALS) {
        const where = { namespace: cluster.namespace, name: podName(cluster.name, ordinal) };
        const pod = await context.kubernetes.get<PodObject>("pod", where);
        const restarts = pod?.status.containerStatuses?.map(({ restartCount }) => restartCount);
        check(restarts?.every((count) => count === 0) === true, `${where.name} was restarted`);
      }
    });
  },
};
