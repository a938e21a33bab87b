import type { ClusterObservation } from "../facts/ask.ts";
import type { ClusterMemory } from "./cluster-memory.ts";

/**
 * If somebody changes one of a cluster's Kubernetes objects during a reconcile, the next reconcile
 * is brought forward to restore that object, but waits at least this long.
 */
const REPAIR_REQUEUE_MS_MIN = 100;

/**
 * Returns the delay before the next reconcile. It adjusts `plannedMs`, the delay that the
 * operator's plan asks for, if an action has to be retried or an object restored. While members are
 * changing or missing, the delay stays short even if the host (such as the Kubernetes API server)
 * has refused an action.
 * @throws HostError if the host refused an action and nothing else is in progress. The work queue
 * then retries with backoff.
 */
export function nextReconcileMs(
  observation: ClusterObservation,
  plannedMs: number | null,
  circumstances: {
    readonly memory: ClusterMemory;
    /** True if the operator expects no change in the cluster soon. */
    readonly isSettled: boolean;
    readonly isDamaged: boolean;
    readonly nowMs: number;
  },
): number | null {
  const { memory, isSettled, isDamaged, nowMs } = circumstances;
  const [refusal] = memory.hostRefusals;
  if (refusal === undefined) {
    return isDamaged && mayRepair(observation)
      ? earlierOf(plannedMs, Math.max(memory.repairInMs(nowMs), REPAIR_REQUEUE_MS_MIN))
      : plannedMs;
  }
  const { detail } = refusal.error;
  if (detail.code === "UNAVAILABLE" && detail.retryAfterMs !== null) {
    return Math.min(detail.retryAfterMs, plannedMs ?? Infinity);
  }
  const isInitialized = observation.cluster.status?.clusterID !== undefined;
  if (isInitialized && plannedMs !== null && !isSettled) {
    return plannedMs;
  }
  throw refusal.error;
}

function mayRepair({ cluster: { metadata, spec } }: ClusterObservation): boolean {
  return !spec.paused && metadata.deletionTimestamp === undefined;
}

/**
 * Returns the delay before the next reconcile. It is the shorter of `plannedMs`, which the
 * operator's plan asks for, and `repairMs`, after which the operator may restore a Kubernetes
 * object that somebody has changed by hand. If no reconcile is planned, the result stays null, and
 * only a change leads to another reconcile.
 */
function earlierOf(plannedMs: number | null, repairMs: number): number | null {
  return plannedMs === null ? null : Math.min(plannedMs, repairMs);
}
