import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { podName, selectorText } from "../../../../src/operator/crd/names.ts";
import { REPLACE_MEMBER } from "../../../../src/operator/crd/replace-request.ts";
import { DATA_PATH } from "../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { type ClusterRef, patchSpec, untilCluster, waitReady } from "../clients.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { moveOperatorOff, withoutMachines } from "../machines.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { checkConfigurations, checkUntouched, podsOf } from "../membership-watch.ts";
import { checkSpread, zonalCluster } from "../placement.ts";
import { rollAllPods } from "../roll.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const PATIENCE_MS = 300_000;
/** The last machine, which runs neither the control plane nor the writer. */
const DEAD = 2;
/** Reading the unmapped start of a process's own memory fails with a real EIO. */
const BREAK_DISK = `ln -sf /proc/self/mem ${DATA_PATH}/CURRENT`;

export const REQUESTED_REPLACEMENT: Scenario = underWrites(
  "on request, and for a failing disk",
  "request",
  async (context, cluster) => {
    const { kubernetes, step } = context;
    const { namespace, name } = cluster;
    await step("kubectl raft member replace", () =>
      expectReplaced(context, cluster, 0, async () => {
        const script = `kubectl raft member replace ${podName(name, 0)} --yes --timeout=5m`;
        await inManualFolder(context, (folder) =>
          runManual(context, { script, folder, namespace }),
        );
      }),
    );
    context.exits.expect({ program: "member", code: EXIT_CODE.io });
    await step("a disk that fails with I/O errors", () =>
      expectReplaced(context, cluster, 1, async () => {
        await patchSpec(context, cluster, { membership: { autoReplace: { failingDisks: true } } });
        const pod = [podName(name, 1), `--namespace=${namespace}`];
        await kubernetes.kubectl(["exec", ...pod, "--", "sh", "-c", BREAK_DISK]);
        await kubernetes.kubectl(["delete", "pod", ...pod]);
      }),
    );
    const { status } = await waitReady(context, cluster);
    check(status?.replacements?.failedDisk !== undefined, "the cause was not the failing disk");
  },
);

export const OTHER_REPLACEMENTS: readonly Scenario[] = [
  underWrites("for a new StorageClass", "class", async (context, cluster) => {
    const { kubernetes, step } = context;
    const { namespace, name } = cluster;
    await step("a class that does not exist: no member is touched", async () => {
      const before = await podsOf(context, cluster);
      await patchSpec(context, cluster, { storage: { storageClassName: "missing" } });
      await untilCluster(context, cluster, "the reason in the condition Ready", (seen) =>
        /Unschedulable.*StorageClass missing/.test(conditionOf(seen, "Ready")?.message ?? ""),
      );
      checkUntouched(before, await podsOf(context, cluster));
    });
    const metadata = { name: namespace };
    await kubernetes.apply({
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata,
      provisioner: "test-cluster/zonal",
      volumeBindingMode: "WaitForFirstConsumer",
    });
    try {
      await step("a class that exists, with a larger size: all members move", async () => {
        const storage = { storageClassName: metadata.name, size: "12Gi" };
        await patchSpec(context, cluster, { storage });
        await waitReady(context, cluster, 2 * PATIENCE_MS);
        await waitFor("three claims of the new class", PATIENCE_MS, async () => {
          const claims = await kubernetes.list("pvc", { namespace, selector: selectorText(name) });
          const found = claims.map(
            (one) => `${one.metadata.name.at(-1)} ${String(one.spec?.["storageClassName"])}`,
          );
          check(
            found.join() === [0, 1, 2].map((at) => `${at} ${metadata.name}`).join(),
            found.join(),
          );
          return true;
        });
        await checkSpread(context, cluster, "1+1+1");
      });
      await step("each pod can be restarted in its zone", () => rollAllPods(context, cluster));
    } finally {
      await kubernetes.kubectl(["delete", "storageclass", metadata.name]);
    }
  }),

  underWrites("that is interrupted by scaling in", "shrink", async (context, cluster) => {
    const { kubernetes, step } = context;
    const { namespace, name } = cluster;
    const ordinalsOf = ({ status }: RaftCluster): string =>
      (status?.members ?? [])
        .map(({ ordinal }) => ordinal)
        .toSorted((one, other) => one - other)
        .join();
    await step("scaled to two while the first pod cannot be replaced", () =>
      withoutMachines(context, async () => {
        const { status } = await waitReady(context, cluster);
        const first = status?.members?.find(({ ordinal }) => ordinal === 0);
        const request = `${REPLACE_MEMBER}=${status?.clusterID}/${first?.nodeID}`;
        await kubernetes.kubectl(["annotate", "raftcluster", name, request, "-n", namespace]);
        await untilCluster(context, cluster, "the removal", (seen) => ordinalsOf(seen) === "1,2");
        await patchSpec(context, cluster, { replicas: 2 });
      }),
    );
    await step("the members move to the first two pods, and no other pod remains", async () => {
      await untilCluster(context, cluster, "the move", (seen) => ordinalsOf(seen) === "0,1");
      await waitReady(context, cluster, PATIENCE_MS);
      await waitFor("exactly two pods", PATIENCE_MS, async () => {
        return (await podsOf(context, cluster)).length === 2 ? true : null;
      });
    });
  }),

  underWrites("on a dead machine", "machine", async (context, cluster) => {
    const { kubernetes, testCluster, step } = context;
    check(testCluster !== null, "there is no test cluster to cut a machine of");
    const machine = (await kubernetes.list("nodes", {}))[DEAD]?.metadata.name ?? "";
    const pods = (await podsOf(context, cluster)).filter((pod) => pod.machine === machine);
    check(pods.length === 1, `${pods.length} members run on ${machine}`);
    await moveOperatorOff(context, [machine]);
    await patchSpec(context, cluster, {
      membership: { autoReplace: { unreachableAfterSeconds: 60 } },
    });
    const ordinal = Number(pods[0]?.name.at(-1));
    await step("the machine cut: its member is removed, and replaced when its zone is back", () =>
      expectReplaced(context, cluster, ordinal, async () => {
        await testCluster.cut(DEAD);
        try {
          await untilCluster(
            context,
            cluster,
            "a new pod, although the old one never ends",
            (seen) =>
              /Unschedulable.*topology spread/.test(conditionOf(seen, "Ready")?.message ?? ""),
          );
        } finally {
          await testCluster.mend(DEAD);
        }
      }),
    );
  }),
];

/** Returns a scenario that replaces members of a cluster of three while a pod writes to it. */
function underWrites(
  why: string,
  name: string,
  replace: (context: ScenarioContext, cluster: ClusterRef) => Promise<void>,
): Scenario {
  return {
    name: `guarded replacement ${why}`,
    unable: ({ testCluster }) => (testCluster === null ? "this is not the test cluster" : null),
    run: async (context) => {
      const { kubernetes, step } = context;
      const cluster = { namespace: await context.createNamespace(`replace-${name}`), name };
      const writer = await step("three members, and a pod that writes", async () => {
        await kubernetes.apply(
          zonalCluster(context, cluster, { replicas: 3, terminationGracePeriodSeconds: 10 }),
        );
        await waitReady(context, cluster, PATIENCE_MS);
        const [first] = await kubernetes.list("nodes", {});
        return Writer.start(context, cluster, { machine: first?.metadata.name ?? "" });
      });
      await replace(context, cluster);
      await writer.acknowledges();
      await step("every acknowledged write read back", async () => {
        checkConfigurations((await writer.stop()).configurations);
      });
    },
  };
}

/** Calls `cause`, and checks that exactly the member at this ordinal gets a new id and volume. */
async function expectReplaced(
  context: ScenarioContext,
  cluster: ClusterRef,
  ordinal: number,
  cause: () => Promise<void>,
): Promise<void> {
  const { members: before = [] } = (await waitReady(context, cluster, PATIENCE_MS)).status ?? {};
  const changedIn = ({ status }: RaftCluster): readonly number[] =>
    (status?.members ?? [])
      .filter(({ storeID }) => before.every((old) => old.storeID !== storeID))
      .map((member) => member.ordinal);

  await cause();

  await untilCluster(context, cluster, "a new member", (seen) => changedIn(seen).length > 0);
  const changed = changedIn(await waitReady(context, cluster, PATIENCE_MS)).join();
  check(changed === String(ordinal), `the members at ordinals ${changed} were replaced`);
  await checkSpread(context, cluster, "1+1+1");
}
