import { integerAt, listAt, textAt, valueAt } from "../../utils/json.ts";
import { conditionOf, type KubeObject } from "../kube-runtime/kube-object.ts";
import { type PodObservation, RAN_WELL_MS } from "../facts/host.ts";
import { CONTAINER_NAME } from "../crd/names.ts";
import { exitReason } from "./exit-reason.ts";

/** True if the Raft node's container is running and the pod is not being deleted. */
export function isRunning(pod: KubeObject): boolean {
  return (
    pod.metadata.deletionTimestamp === undefined &&
    textAt(pod, "status", "phase") === "Running" &&
    valueAt(nodeContainer(pod), "state", "running") !== undefined
  );
}

export function isReady(pod: KubeObject): boolean {
  return textAt(conditionOf(pod, "Ready"), "status") === "True";
}

/**
 * Returns the container's restart count, or 0 if its last run was long. Kubernetes counts all
 * restarts of a pod, but an exit after a long run is not a crash loop.
 */
export function restartsOf(pod: KubeObject): number {
  const container = nodeContainer(pod);
  const last = lastTermination(container);
  const ranMs =
    Date.parse(textAt(last, "finishedAt") ?? "") - Date.parse(textAt(last, "startedAt") ?? "");
  return ranMs >= RAN_WELL_MS ? 0 : (integerAt(container, "restartCount") ?? 0);
}

/** Returns how the Raft node's container last exited. The result is empty if it never has. */
export function lastExitOf(pod: KubeObject): Pick<PodObservation, "lastExit"> {
  const last = lastTermination(nodeContainer(pod));
  const code = integerAt(last, "exitCode");
  return code === null ? {} : { lastExit: { code, reason: exitReason(last) ?? "" } };
}

function lastTermination(container: unknown): unknown {
  return valueAt(container, "state", "terminated") ?? valueAt(container, "lastState", "terminated");
}

/** Returns when the Raft node's container was started, or null if it is not running. */
export function runsSince(pod: KubeObject): string | null {
  return textAt(nodeContainer(pod), "state", "running", "startedAt");
}

/**
 * Why the pod's process does not run, or why a pod whose process runs is not ready, as far as
 * Kubernetes knows; null if nothing is known to be wrong.
 */
export function podProblem(pod: KubeObject): string | null {
  if (isRunning(pod)) {
    return isReady(pod) ? null : (lastExit(pod) ?? besideNode(pod, "containerStatuses"));
  }
  if (pod.metadata.deletionTimestamp !== undefined) {
    return "Terminating";
  }
  if (textAt(pod, "status", "phase") === "Failed") {
    return sentence(textAt(pod, "status", "reason") ?? "Failed", textAt(pod, "status", "message"));
  }
  const scheduled = conditionOf(pod, "PodScheduled");
  if (textAt(scheduled, "status") === "False") {
    return sentence(textAt(scheduled, "reason") ?? "Unschedulable", textAt(scheduled, "message"));
  }
  const own = containerProblem(nodeContainer(pod));
  const isHeldBack = own === null || own === INITIALIZING;
  return (
    (isHeldBack ? besideNode(pod, "initContainerStatuses") : null) ??
    own ??
    textAt(pod, "status", "phase") ??
    "Pending"
  );
}

/** The waiting reason of a container whose init containers have not finished. */
const INITIALIZING = "PodInitializing";

/**
 * Describes how the container's previous process exited. Returns null if it had none, or if the pod
 * has been ready since.
 */
function lastExit(pod: KubeObject): string | null {
  const container = nodeContainer(pod);
  const exit = exitReason(valueAt(container, "lastState", "terminated"));
  const startedMs = Date.parse(textAt(container, "state", "running", "startedAt") ?? "");
  const unreadyMs = Date.parse(textAt(conditionOf(pod, "Ready"), "lastTransitionTime") ?? "");
  return exit === null || unreadyMs > startedMs ? null : `started again after ${exit}`;
}

/**
 * Describes the first problem of the pod's sidecar or init containers, which the Raft node may
 * depend on. Returns null if there is none.
 */
function besideNode(
  pod: KubeObject,
  kind: "containerStatuses" | "initContainerStatuses",
): string | null {
  for (const container of listAt(pod, "status", kind)) {
    const name = textAt(container, "name");
    const hasDone = integerAt(container, "state", "terminated", "exitCode") === 0;
    const problem = name === CONTAINER_NAME || hasDone ? null : containerProblem(container);
    if (problem !== null && problem !== INITIALIZING) {
      return `container ${name ?? "?"}: ${problem}`;
    }
  }
  return null;
}

function containerProblem(container: unknown): string | null {
  const waiting = textAt(container, "state", "waiting", "reason");
  if (waiting !== null) {
    const last = exitReason(valueAt(container, "lastState", "terminated"));
    const message = textAt(container, "state", "waiting", "message");
    // The message of a waiting container normally explains the problem best. In CrashLoopBackOff it
    // only states the restart delay, so the way that the last process exited is reported instead.
    return sentence(
      waiting,
      waiting === "CrashLoopBackOff" ? (last ?? message) : (message ?? last),
    );
  }
  return exitReason(valueAt(container, "state", "terminated"));
}

/**
 * Returns the status of the pod's main container. It is found by name, because a sidecar such as a
 * service mesh's proxy may come first.
 */
export function nodeContainer(pod: KubeObject | undefined): unknown {
  return listAt(pod, "status", "containerStatuses").find(
    (container) => textAt(container, "name") === CONTAINER_NAME,
  );
}

function sentence(reason: string, message: string | null): string {
  return message === null || message === "" ? reason : `${reason}: ${message}`;
}
