import { conditionOf } from "../kube-runtime/kube-object.ts";
import { type PodObservation, RAN_WELL_MS } from "../facts/host.ts";
import { CONTAINER_NAME } from "../crd/names.ts";
import { exitReason } from "./exit-reason.ts";
import type {
  ContainerStateTerminated,
  ContainerStatus,
  KubeNode,
  Pod,
} from "../kube-runtime/kube-types.ts";

/** True if the Raft node's container is running and the pod is not being deleted. */
export function isRunning(pod: Pod): boolean {
  return (
    pod.metadata.deletionTimestamp === undefined &&
    pod.status?.phase === "Running" &&
    nodeContainer(pod)?.state?.running !== undefined
  );
}

export function isReady(object: Pod | KubeNode): boolean {
  return conditionOf(object, "Ready")?.status === "True";
}

/**
 * Returns the container's restart count, or 0 if its last run was long. Kubernetes counts all
 * restarts of a pod, but an exit after a long run is not a crash loop.
 */
export function restartsOf(pod: Pod): number {
  const container = nodeContainer(pod);
  const last = lastTermination(container);
  const ranMs = Date.parse(last?.finishedAt ?? "") - Date.parse(last?.startedAt ?? "");
  return ranMs >= RAN_WELL_MS ? 0 : (container?.restartCount ?? 0);
}

/** Returns how the Raft node's container last exited. The result is empty if it never has. */
export function lastExitOf(pod: Pod): Pick<PodObservation, "lastExit"> {
  const last = lastTermination(nodeContainer(pod));
  const code = last?.exitCode ?? null;
  return code === null ? {} : { lastExit: { code, reason: exitReason(last) ?? "" } };
}

function lastTermination(
  container: ContainerStatus | undefined,
): ContainerStateTerminated | undefined {
  return container?.state?.terminated ?? container?.lastState?.terminated;
}

/** Returns when the Raft node's container was started, or null if it is not running. */
export function runsSince(pod: Pod): string | null {
  return nodeContainer(pod)?.state?.running?.startedAt ?? null;
}

/**
 * Why the pod's process does not run, or why a pod whose process runs is not ready, as far as
 * Kubernetes knows; null if nothing is known to be wrong.
 */
export function podProblem(pod: Pod): string | null {
  if (isRunning(pod)) {
    return isReady(pod) ? null : (lastExit(pod) ?? besideNode(pod, "containerStatuses"));
  }
  if (pod.metadata.deletionTimestamp !== undefined) {
    return "Terminating";
  }
  if (pod.status?.phase === "Failed") {
    return sentence(pod.status?.reason ?? "Failed", pod.status?.message ?? null);
  }
  const scheduled = conditionOf(pod, "PodScheduled");
  if (scheduled?.status === "False") {
    return sentence(scheduled?.reason ?? "Unschedulable", scheduled?.message ?? null);
  }
  const own = containerProblem(nodeContainer(pod));
  const isHeldBack = own === null || own === INITIALIZING;
  return (
    (isHeldBack ? besideNode(pod, "initContainerStatuses") : null) ??
    own ??
    pod.status?.phase ??
    "Pending"
  );
}

/** The waiting reason of a container whose init containers have not finished. */
const INITIALIZING = "PodInitializing";

/**
 * Describes how the container's previous process exited. Returns null if it had none, or if the pod
 * has been ready since.
 */
function lastExit(pod: Pod): string | null {
  const container = nodeContainer(pod);
  const exit = exitReason(container?.lastState?.terminated);
  const startedMs = Date.parse(container?.state?.running?.startedAt ?? "");
  const unreadyMs = Date.parse(conditionOf(pod, "Ready")?.lastTransitionTime ?? "");
  return exit === null || unreadyMs > startedMs ? null : `started again after ${exit}`;
}

/**
 * Describes the first problem of the pod's sidecar or init containers, which the Raft node may
 * depend on. Returns null if there is none.
 */
function besideNode(pod: Pod, kind: "containerStatuses" | "initContainerStatuses"): string | null {
  for (const container of pod.status?.[kind] ?? []) {
    const { name } = container;
    const hasDone = container.state?.terminated?.exitCode === 0;
    const problem = name === CONTAINER_NAME || hasDone ? null : containerProblem(container);
    if (problem !== null && problem !== INITIALIZING) {
      return `container ${name}: ${problem}`;
    }
  }
  return null;
}

function containerProblem(container: ContainerStatus | undefined): string | null {
  const waiting = container?.state?.waiting?.reason ?? null;
  if (waiting !== null) {
    const last = exitReason(container?.lastState?.terminated);
    const message = container?.state?.waiting?.message ?? null;
    // The message of a waiting container normally explains the problem best. In CrashLoopBackOff it
    // only states the restart delay, so the way that the last process exited is reported instead.
    return sentence(
      waiting,
      waiting === "CrashLoopBackOff" ? (last ?? message) : (message ?? last),
    );
  }
  return exitReason(container?.state?.terminated);
}

/**
 * Returns the status of the pod's main container. It is found by name, because a sidecar such as a
 * service mesh's proxy may come first.
 */
export function nodeContainer(pod: Pod | undefined): ContainerStatus | undefined {
  return (pod?.status?.containerStatuses ?? []).find(({ name }) => name === CONTAINER_NAME);
}

function sentence(reason: string, message: string | null): string {
  return message === null || message === "" ? reason : `${reason}: ${message}`;
}
