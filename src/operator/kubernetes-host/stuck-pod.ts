import { assertNever } from "../../utils/assert.ts";
import type { KubeMetadata, KubeObject } from "../kube-runtime/kube-object.ts";
import type { Pod } from "../kube-runtime/kube-types.ts";

/**
 * The taint that makes Kubernetes delete a dead Kubernetes node's pods and detach their volumes
 * without waiting for its kubelet.
 */
const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
/**
 * The finalizer that protects a volume claim while a pod uses it. Kubernetes sets and removes it
 * automatically.
 */
const CLAIM_IN_USE = "kubernetes.io/pvc-protection";

/**
 * The state of a Kubernetes node. It is `silent` if its kubelet does not report, and `unknown` if
 * the operator may not read Kubernetes nodes.
 */
export type KubernetesNodeState = "working" | "silent" | "gone" | "unknown";

/**
 * Explains why a deleted pod still exists after its grace period, and what to do about it. Commands
 * that affect more than this pod are only suggested for a Kubernetes node that does not respond.
 */
export function whatKeeps(pod: Pod, state: KubernetesNodeState): string {
  const held = whatHolds("pod", pod.metadata);
  // Once no grace period is left, only a finalizer can keep the pod from being deleted.
  if (held !== null && isForced(pod)) {
    return held;
  }
  const sentence = whatToDo(pod, state);
  return held === null ? sentence : `${sentence}; after that, ${held}`;
}

/** Whether a pod that is being deleted has no grace period, as after a deletion by force. */
export function isForced(pod: Pod): boolean {
  return (pod.metadata.deletionGracePeriodSeconds ?? 0) === 0;
}

/**
 * Explains which finalizers block the deletion of a volume claim. Returns null if the claim is not
 * being deleted, or if Kubernetes will release it by itself.
 */
export function whatKeepsClaim({ metadata }: KubeObject): string | null {
  return metadata.deletionTimestamp === undefined
    ? null
    : whatHolds("persistentvolumeclaim", metadata);
}

function whatHolds(kind: string, metadata: KubeMetadata): string | null {
  const { name, namespace = "default", finalizers = [] } = metadata;
  const others = finalizers.filter((finalizer) => finalizer !== CLAIM_IN_USE);
  const [which, it] = others.length === 1 ? ["finalizer", "it"] : ["finalizers", "them"];
  return others.length === 0
    ? null
    : `the ${which} ${others.join(", ")} must be removed by the program that has set ${it}; if that program no longer exists, remove ${it} with kubectl edit ${kind} ${name} --namespace ${namespace}`;
}

function whatToDo(pod: Pod, state: KubernetesNodeState): string {
  const { name, namespace = "default" } = pod.metadata;
  const node = pod.spec?.nodeName ?? null;
  const where = `${name} --namespace ${namespace}`;
  const command = `kubectl delete pod ${where} --force`;
  if (node === null) {
    return `no Kubernetes node was found for it, so nothing of it runs: ${command}`;
  }
  switch (state) {
    case "working":
      return `its Kubernetes node ${node} is ready, but has not stopped the pod: kubectl describe pod ${where} shows why, such as a volume that cannot be unmounted`;
    case "silent":
      return `its Kubernetes node ${node} is not ready: it may be dead or cut off, and the pod may still run there and write to its volume: once that node is switched off or fenced for certain, release the pod and its volume with kubectl taint node ${node} ${OUT_OF_SERVICE}; or delete only the pod, in which case its volume may stay attached there for 6 more minutes: ${command}`;
    case "gone":
      return `its Kubernetes node ${node} was removed from the Kubernetes cluster, and the pod may still run there and write to its volume: once that node is switched off for certain, ${command}`;
    case "unknown":
      return `kubectl get node ${node} shows whether its Kubernetes node is ready, and kubectl describe pod ${where} shows what the pod waits for; once that node is switched off or fenced for certain, ${command}`;
    default:
      return assertNever(state);
  }
}
