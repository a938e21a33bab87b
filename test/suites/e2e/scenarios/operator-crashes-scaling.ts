import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { adminAddress, podName } from "../../../../src/operator/crd/names.ts";
import { raftCluster, scale, waitReady, type ClusterRef } from "../clients.ts";
import { KILLED } from "../exit-watch.ts";
import { checkConfigurations, podsOf } from "../membership-watch.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const SCALE_OUT_STEPS = [
  "reserve-addition",
  "ensure",
  "amend-operation",
  "join",
  "add-learner-node",
  "add-node",
  "end-operation",
];
const SCALE_IN_STEPS = [
  "reserve-removal",
  "transfer-leadership",
  "remove-node",
  "ensure",
  "delete-volume",
  "end-operation",
];

/**
 * Under writes, one operator after another is killed before and after every step of 3 -> 4 and of
 * 4 -> 3; each continues where the previous one died.
 */
export const OPERATOR_CRASHES_SCALING: Scenario = {
  name: "the operator killed at every step of a scale out and of a scale in",
  run: async (context) => {
    const { kubernetes, operator, step } = context;
    context.exits.expect({ program: "operator", code: KILLED });
    const cluster = { namespace: await context.createNamespace("crashes"), name: "crashes" };
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      await waitReady(context, cluster);
    });
    const writer = await step("a pod that writes", () => Writer.start(context, cluster));
    try {
      await operator.scale(0);
      await scaleThroughCrashes(context, cluster, { size: 4, steps: SCALE_OUT_STEPS });
      await scaleThroughCrashes(context, cluster, { size: 3, steps: SCALE_IN_STEPS });
      await writer.acknowledges();
      await step("every acknowledged write read back", async () => {
        const { configurations } = await writer.stop();
        checkConfigurations(configurations);
      });
      const { status } = await waitReady(context, cluster);
      check(status?.nextNodeID === "5", `nextNodeID is ${status?.nextNodeID ?? "empty"}, not 5`);
    } finally {
      await operator.setEnvironment("RAFT_CRASH_AT-");
      await operator.scale(2);
    }
  },
};

/** Each operator dies before or after the next step; the last one finishes. */
async function scaleThroughCrashes(
  context: ScenarioContext,
  cluster: ClusterRef,
  change: { readonly size: number; readonly steps: readonly string[] },
): Promise<void> {
  const { operator, step } = context;
  const { size, steps } = change;
  await operator.scale(0);
  await scale(context, cluster, size);
  const points = steps.flatMap((name) => [`operator-before-${name}`, `operator-after-${name}`]);
  for (const point of points) {
    if (point.endsWith("transfer-leadership")) {
      // Only a leader has to hand over, and the lead may have moved by itself since the last point.
      await operator.scale(0);
      await step(`to ${size}: the member that leaves is made the leader`, () =>
        makeLeader(context, cluster, size),
      );
    }
    await operator.dieAt([point], (what, part) => step(`to ${size}: ${what}`, part));
  }
  await step(`to ${size}: the last operator finishes it`, async () => {
    await operator.restartWith(null);
    const { status } = await waitReady(context, cluster);
    check(
      status?.members?.length === size,
      `status has ${status?.members?.length ?? 0} members, not ${size}`,
    );
    await waitFor(`exactly ${size} pods`, 60_000, async () =>
      (await podsOf(context, cluster)).length === size ? true : null,
    );
  });
}

/** Makes the member at the ordinal the leader, without the operator. */
async function makeLeader(
  { kubernetes, root }: ScenarioContext,
  cluster: ClusterRef,
  ordinal: number,
): Promise<void> {
  const found = await kubernetes.raftCluster(cluster);
  const members = found?.status?.members ?? [];
  const member = members.find((each) => each.ordinal === ordinal);
  check(member !== undefined, `no member at ordinal ${ordinal}`);
  const program = await readFile(
    join(root, "test/suites/e2e/pod-programs/transfer-leadership.ts"),
    "utf8",
  );
  await kubernetes.kubectl(
    [
      "exec",
      "-i",
      podName(cluster.name, ordinal),
      "--namespace",
      cluster.namespace,
      "--",
      "env",
      `NODE_ID=${member.nodeID}`,
      `ADDRESSES=${members.map((each) => adminAddress(cluster, each.ordinal)).join(",")}`,
      "node",
      "--input-type=module-typescript",
      "-",
    ],
    program,
  );
}
