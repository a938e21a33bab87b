import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { claimName, podOrdinal, selectorText } from "../../../../src/operator/crd/names.ts";
import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import { type ClusterRef, patchSpec, raftCluster, waitReady } from "../clients.ts";
import { ConditionWatch } from "../condition-watch.ts";
import { type PodObject, waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { runInShell } from "../shell.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const BROKEN_IMAGE = "localhost/raft-e2e-broken:1";
const MODULE = "/app/not-there.js";

/** As docs/operating/scaling-and-drains.md has it. */
const RESTART = `kubectl patch raft demo --type=merge --patch \\
  '{"spec":{"podTemplate":{"metadata":{"annotations":{"restarted-at":"'$(date +%s)'"}}}}}'
kubectl wait --for=condition=Ready raftcluster/demo --timeout=5m`;

export const EXIT_REASONS: Scenario = {
  name: "conditions: why a node exited, and restarts that can be waited for",
  unable: ({ testCluster }) =>
    testCluster === null
      ? "only the test cluster's script can build an image whose node exits"
      : null,
  run: async (context) => {
    const { kubernetes, images, step } = context;
    const namespace = await context.createNamespace("conditions");
    const cluster = { namespace, name: "demo" };

    await step("three members, and an image whose state machine cannot be loaded", async () => {
      const spec = { replicas: 3, image: images.raft, imagePullPolicy: "Never" };
      await kubernetes.apply(raftCluster(cluster, spec));
      await buildBrokenImage(context);
      await waitReady(context, cluster);
    });

    await step("Degraded quotes why the node exits, also while it starts again", async () => {
      context.exits.expect({ program: "member", code: EXIT_CODE.configuration });
      await patchSpec(context, cluster, { image: BROKEN_IMAGE });
      const messages = await watching(context, cluster, async (watch) => {
        await restartsOf(context, cluster, 3);
        watch.checkSteady({ Available: "True", Initialized: "True" });
        return watch.of("Degraded").filter(({ status }) => status === "True");
      });
      check(messages.length > 0, "Degraded was never True");
      for (const { message } of messages) {
        check(message.includes(`cannot load the state machine ${MODULE}`), message);
      }
      console.log(`             ${messages.at(-1)?.message ?? ""}`);
      await patchSpec(context, cluster, { image: images.raft });
      await waitReady(context, cluster, 180_000);
    });

    await step("the documented restart and wait: all pods are new and ready", async () => {
      const before = await podsOf(context, cluster);
      await runInShell(context, { script: RESTART, folder: context.root, namespace });
      const after = await podsOf(context, cluster);
      const old = after.filter(({ uid }) => before.some((pod) => pod.uid === uid));
      check(after.length === 3, `${after.length} pods are there`);
      check(old.length === 0, `not restarted: ${old.map(({ name }) => name).join(", ")}`);
    });

    await step("the leader's pod deleted, three times: no condition tells of a fault", () =>
      watching(context, cluster, async (watch) => {
        for (let time = 0; time < 3; time += 1) {
          await replaceLeader(context, cluster, ({ name }) =>
            kubernetes.kubectl(["delete", "pod", name, "--namespace", namespace]),
          );
        }
        watch.checkSteady(WELL);
      }),
    );

    await step("the leader's machine drained: neither", () =>
      watching(context, cluster, async (watch) => {
        await replaceLeader(context, cluster, async ({ machine }) => {
          const which = [`--pod-selector=${selectorText(cluster.name)}`, "--ignore-daemonsets"];
          try {
            await kubernetes.kubectl(["drain", machine, ...which, "--timeout=60s"]);
          } finally {
            await kubernetes.kubectl(["uncordon", machine]);
          }
        });
        watch.checkSteady(WELL);
      }),
    );

    await step("a member's claim deleted: it is replaced, and nobody is called", () =>
      watching(context, cluster, async (watch) => {
        await replaceLeader(context, cluster, ({ name }) => {
          const claim = claimName(cluster.name, podOrdinal(cluster.name, name) ?? 0);
          const what = [`pvc/${claim}`, `pod/${name}`, "--wait=false"];
          return kubernetes.kubectl(["delete", ...what, "--namespace", namespace]);
        });
        watch.checkSteady({ Available: "True", Initialized: "True", Stalled: "False" });
      }),
    );
  },
};

const WELL = {
  Available: "True",
  Initialized: "True",
  Degraded: "False",
  Stalled: "False",
} as const;

async function watching<T>(
  context: ScenarioContext,
  cluster: ClusterRef,
  part: (watch: ConditionWatch) => Promise<T>,
): Promise<T> {
  const watch = new ConditionWatch(context, cluster);
  try {
    return await part(watch);
  } finally {
    watch.stop();
  }
}

async function buildBrokenImage({ testCluster, images }: ScenarioContext): Promise<void> {
  const folder = await createTempFolder("broken-image-");
  try {
    const lines = ["ARG BASE", "FROM ${BASE}"];
    const entrypoint = JSON.stringify(["raft-node", `--state-machine=${MODULE}`]);
    await writeFile(join(folder, "Dockerfile"), [...lines, `ENTRYPOINT ${entrypoint}`].join("\n"));
    const base = { argument: "BASE", base: images.raft };
    await testCluster?.buildImageFrom({ folder, name: BROKEN_IMAGE, ...base });
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Waits until some node has been restarted so often. */
async function restartsOf(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  count: number,
): Promise<void> {
  await waitFor(`a node that was restarted ${count} times`, 180_000, async () => {
    const pods = await kubernetes.list<PodObject>("pods", {
      namespace,
      selector: selectorText(name),
    });
    const restarts = pods.map(({ status }) => status.containerStatuses?.[0]?.restartCount ?? 0);
    return Math.max(...restarts) >= count ? restarts : null;
  });
}

/** Has the leader's pod taken away, and waits until another pod is a ready member in its place. */
async function replaceLeader(
  context: ScenarioContext,
  cluster: ClusterRef,
  take: (pod: { readonly name: string; readonly machine: string }) => Promise<unknown>,
): Promise<void> {
  const { status } = await waitReady(context, cluster);
  const leader = (await podsOf(context, cluster)).find(
    ({ name }) => name === status?.leader?.podName,
  );
  check(leader !== undefined, "status.leader names no pod");
  await take(leader);
  await waitFor(`a new pod in the place of ${leader.name}`, 120_000, async () => {
    const pods = await podsOf(context, cluster);
    return pods.some(({ name, uid }) => name === leader.name && uid !== leader.uid) ? pods : null;
  });
  await waitReady(context, cluster, 180_000);
}
