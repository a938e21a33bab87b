import type { Pod } from "../../../../src/operator/kube-runtime/kube-types.ts";
import { KubeApiServer } from "../../../support/kube-apiserver.ts";
import { longestPauseMs } from "../../../support/ledger-writer.ts";
import type { AcknowledgedWrites } from "../acknowledged-writes.ts";
import { type ClusterRef, raftCluster, untilCluster, waitReady } from "../clients.ts";
import {
  apiServerProgram,
  CONFIG_MAPS,
  createConfigMaps,
  namesAt,
  whyNoApiServer,
} from "../control-plane.ts";
import { KILLED } from "../exit-watch.ts";
import { medianOf, printFigures } from "../figures.ts";
import { isReady, waitFor } from "../kubernetes.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { containerOf, isServing } from "../trouble/world.ts";
import { proxyTo, secretOf } from "../user-secrets.ts";

const ORDINALS = [0, 1, 2];
const ROUNDS = 5;
/** These writes take longer than an election timeout, so they include the whole failover. */
const WRITES_IN_WINDOW = 100;
const WAIT_MAX_MS = 300_000;

/** It prints the gaps, and fails only if a write is lost or the cluster does not recover. */
export const FAILOVER_GAP: Scenario = {
  name: "measured: the gap in a kube-apiserver's writes after a crash of the leader",
  unable: whyNoApiServer,
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("gap");
    const cluster = { namespace, name: "demo" };
    const files = await step("three members with TLS, and a user", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: ORDINALS.length }));
      await kubernetes.apply({
        apiVersion: "raft.crabmq.io/v1alpha1",
        kind: "RaftUser",
        metadata: { namespace, name: "app" },
        spec: { clusterName: cluster.name, access: "Root" },
      });
      await waitReady(context, cluster, WAIT_MAX_MS);
      return await secretOf(context, "app", namespace);
    });
    await using cleanup = new AsyncDisposableStack();
    const addresses: string[] = [];
    // A pod keeps its address when its container restarts.
    for (const ordinal of ORDINALS) {
      const proxy = await proxyTo(context, cluster, ordinal);
      cleanup.defer(() => proxy.close());
      addresses.push(proxy.address);
    }
    const [address = null, ...others] = addresses;
    const endpoints = others.map((other) => `--etcd-servers=https://${other}`);
    await using server = await step("an API server with all members as endpoints", () =>
      KubeApiServer.start(apiServerProgram(), { address, files }, endpoints),
    );
    await using writes = createConfigMaps(server);
    await writes.continued();

    const calm: number[] = [];
    const gaps: number[] = [];
    for (let round = 1; round <= ROUNDS; round += 1) {
      await step(`crash ${round}, and the member is back`, async () => {
        calm.push(await longestGapAfter(writes, () => Promise.resolve()));
        gaps.push(await crashLeader(context, cluster, writes));
      });
    }
    printFigures("longest gap without a crash, in ms", calm);
    printFigures("longest gap after a crash, in ms", gaps);
    console.log(`             a crash adds ${medianOf(gaps) - medianOf(calm)} ms to the median`);
    await step("no write is lost", () => writes.verify(() => namesAt(server, CONFIG_MAPS)));
  },
};

async function longestGapAfter(
  writes: AcknowledgedWrites,
  event: () => Promise<void>,
): Promise<number> {
  const lastBefore = writes.acknowledged.length - 1;
  await event();
  await writes.untilMore(WRITES_IN_WINDOW, { waitMs: WAIT_MAX_MS });
  return longestPauseMs(writes.acknowledged.slice(lastBefore));
}

/** Kills the leader's container, waits until all is well again, and returns the gap in writes. */
async function crashLeader(
  context: ScenarioContext,
  cluster: ClusterRef,
  writes: AcknowledgedWrites,
): Promise<number> {
  const { kubernetes, testCluster, exits } = context;
  const leader = (await waitReady(context, cluster, WAIT_MAX_MS)).status?.leader;
  check(testCluster !== null && leader !== undefined, "there is no leader to kill");
  const readPod = async (): Promise<Pod | undefined> =>
    (await kubernetes.get<Pod>("pod", { ...cluster, name: leader.podName })) ?? undefined;
  const containerId = containerOf(await readPod())?.containerID;
  check(containerId !== undefined, `${leader.podName} has no container`);
  exits.expect({ program: "member", code: KILLED, containerId });

  const gapMs = await longestGapAfter(writes, () => testCluster.kill(containerId));

  await waitFor(`${leader.podName} to serve again`, WAIT_MAX_MS, async () => {
    const pod = await readPod();
    return containerOf(pod)?.containerID !== containerId && isServing(pod) ? true : null;
  });
  await untilCluster(
    context,
    cluster,
    "a leader in a later term",
    (seen) => isReady(seen) && Number(seen.status?.leader?.term) > Number(leader.term),
  );
  return gapMs;
}
