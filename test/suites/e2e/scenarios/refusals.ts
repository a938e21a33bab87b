import { claimName, podName, statefulSetName } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, messageWith, raftCluster, scale, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

/** What a cluster lives through where others have a say: webhooks, quotas, and hands. */
export const REFUSALS: Scenario = {
  name: "a webhook that cannot be reached, a limit range, a quota, a restart by hand: told, and got over",
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = { namespace: await context.createNamespace("refusals"), name: "refused" };
    const { namespace } = cluster;
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      await waitReady(context, cluster);
    });

    await step("kubectl rollout restart: every pod is new", () => restart(context, cluster));

    await kubernetes.apply(unreachableWebhook(namespace));
    try {
      await step("no webhook answers, a spec cannot be written: a lost volume is replaced", () =>
        replaceLostVolume(context, cluster),
      );
    } finally {
      await kubernetes.kubectl(["delete", "validatingwebhookconfiguration", namespace]);
    }
    await step("it is gone: Ready with the new spec", () => waitReady(context, cluster, 240_000));

    const limits = { name: "narrow", namespace };
    await kubernetes.apply({
      apiVersion: "v1",
      kind: "LimitRange",
      metadata: limits,
      spec: { limits: [{ type: "Container", max: { memory: "64Mi" } }] },
    });
    const large = { namespace, name: "large" };
    await step("a limit range below what the first pod asks for: told in its words", async () => {
      await kubernetes.apply(raftCluster(large));
      const text = "maximum memory usage per Container";
      console.log(`             ${await messageWith(context, large, { type: "Ready", text })}`);
    });
    await kubernetes.kubectl(["delete", "limitrange", limits.name, "--namespace", namespace]);
    await step("it is gone: Ready", () => waitReady(context, large, 300_000));
    await kubernetes.kubectl(["delete", "raftcluster", large.name, "--namespace", namespace]);

    const quota = { name: "small", namespace };
    await kubernetes.apply({
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: quota,
      spec: { hard: { pods: "3" } },
    });
    await step("a quota without room for the fourth: the condition has its words", async () => {
      await scale(context, cluster, 4);
      const message = await messageWith(context, cluster, { type: "Ready", text: "quota" });
      console.log(`             ${message}`);
    });
    await kubernetes.kubectl(["delete", "resourcequota", quota.name, "--namespace", namespace]);
    await step("it is gone: Ready with four", async () => {
      const { status } = await waitReady(context, cluster, 300_000);
      check(status?.members?.length === 4, `${status?.members?.length ?? 0} members`);
    });
  },
};

async function restart(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { namespace, name } = cluster;
  const before = (await podsOf(context, cluster)).map(({ uid }) => uid);
  const what = ["rollout", "restart", `statefulset/${statefulSetName(name)}`];
  await context.kubernetes.kubectl([...what, "--namespace", namespace]);
  await waitFor("three new pods", 180_000, async () => {
    const now = await podsOf(context, cluster);
    return now.length === 3 && now.every(({ uid }) => !before.includes(uid)) ? true : null;
  });
  await waitReady(context, cluster);
}

async function replaceLostVolume(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const { namespace, name } = cluster;
  const patch = JSON.stringify({ spec: { logLevel: "debug" } });
  const where = ["--namespace", namespace];
  await kubernetes.kubectl(["patch", "raft", name, ...where, "--type=merge", "--patch", patch]);
  await messageWith(context, cluster, { type: "Degraded", text: "webhook" });
  const lost = [`pvc/${claimName(name, 1)}`, `pod/${podName(name, 1)}`];
  await kubernetes.kubectl(["delete", ...lost, ...where, "--wait=false"]);
  await waitFor("the lost member to be replaced", 180_000, async () => {
    const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
    const ids = status?.members?.map(({ nodeID }) => nodeID) ?? [];
    return ids.length === 3 && ids.includes("4") && status?.quorum?.healthyVoters === 3
      ? true
      : null;
  });
}

/** Its Service does not exist, so the API server refuses what it would be asked about. */
function unreachableWebhook(namespace: string): unknown {
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: namespace },
    webhooks: [
      {
        name: "nobody.example.com",
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        failurePolicy: "Fail",
        clientConfig: { service: { namespace, name: "nobody" } },
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        rules: [
          {
            apiGroups: ["", "apps"],
            apiVersions: ["v1"],
            resources: ["services", "statefulsets"],
            operations: ["CREATE", "UPDATE"],
          },
        ],
      },
    ],
  };
}
