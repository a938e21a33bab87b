import { selectorText } from "../../../src/operator/crd/names.ts";
import type { Secret } from "../../../src/operator/kube-runtime/kube-types.ts";
import type { ClusterRef } from "./clients.ts";
import { conditionOf, waitFor } from "./kubernetes.ts";
import type { ScenarioContext } from "./scenario.ts";

const WAIT_MS = 180_000;

/**
 * Deletes all Secrets of a cluster that has a namespace to itself. Returns a function that puts
 * them back, and that fails if the operator has written one of them in the meantime.
 */
export async function deleteSecrets(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
): Promise<() => Promise<void>> {
  const kubectl = (...args: string[]): Promise<string> =>
    kubernetes.kubectl([...args, `--namespace=${namespace}`]);
  // A changed pod makes its kubelet refresh its mounts, and the operator read the Secrets.
  const touchPods = (): Promise<string> =>
    kubectl(
      "annotate",
      "pods",
      `--selector=${selectorText(name)}`,
      "--overwrite",
      `touched=${Date.now()}`,
    );
  const saved = await kubernetes.list<Secret>("secrets", { namespace });
  await kubectl("delete", "secrets", "--all");
  await touchPods();
  return async () => {
    const items = saved.map((secret) => {
      const { uid: _uid, resourceVersion: _version, ...metadata } = secret.metadata;
      return { ...secret, metadata };
    });
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await kubernetes.kubectl(["create", "--filename=-"], list);
    await touchPods();
  };
}

export async function untilSecretsMissed(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
): Promise<void> {
  await waitFor("the status to name the missing Secrets", WAIT_MS, async () => {
    const found = await kubernetes.raftCluster(cluster);
    return (found !== null && conditionOf(found, "Stalled")?.reason === "SecretMissing") || null;
  });
}
