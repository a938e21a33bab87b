import type { ClusterObservation } from "../facts/ask.ts";
import { overduePodSentence } from "../facts/overdue-pod.ts";

/** How long a new pod may take to become a healthy member before that is reported as a problem. */
const START_PATIENCE_MS = 60_000;
/**
 * How long a member whose pod does not exist is still reported as restarting and not as unhealthy.
 * The limit is generous, because Kubernetes either creates a missing pod at once or reports why it
 * cannot, and such a report ends the wait early.
 */
const MISSING_PATIENCE_MS = 600_000;

/**
 * Whether a member is only down because its pod is being replaced, either by the operator for a new
 * spec, or by somebody who drains a Kubernetes node or deletes the pod.
 */
export function isRestarting(
  facts: { readonly observation: ClusterObservation; readonly nowMs: number },
  podName: string,
): boolean {
  const { observation, nowMs } = facts;
  const pod = observation.pods.find((seen) => seen.pod.name === podName)?.pod;
  if (pod === undefined) {
    return (observation.workload?.whyPodIsMissing ?? null) === null && wasFine(observation, nowMs);
  }
  if (pod.terminating) {
    return pod.termination !== null && overduePodSentence(pod, nowMs) === null;
  }
  return (
    pod.createdAt !== null &&
    nowMs - Date.parse(pod.createdAt) < START_PATIENCE_MS &&
    pod.restarts === 0 &&
    !hasStartError(pod)
  );
}

/** Whether Kubernetes reports an error for a pod, such as an image that cannot be pulled. */
export function hasStartError({ problem }: { readonly problem: string | null }): boolean {
  return /Err|BackOff|Invalid|Failed/.test(problem ?? "");
}

/**
 * The reasons that the status condition Ready has while the operator restarts one member after
 * another.
 */
const STOPPING_A_MEMBER: ReadonlySet<string> = new Set([
  "RollingUpdate",
  "MemberRestarting",
  "MovingMember",
]);

/**
 * Whether the status condition Ready, as last written, is True, or has been False only for a
 * limited time because of a planned restart.
 */
function wasFine({ cluster }: ClusterObservation, nowMs: number): boolean {
  const ready = cluster.status?.conditions?.find(({ type }) => type === "Ready");
  return (
    ready !== undefined &&
    (ready.status === "True" ||
      (STOPPING_A_MEMBER.has(ready.reason) &&
        nowMs - Date.parse(ready.lastTransitionTime) < MISSING_PATIENCE_MS))
  );
}
