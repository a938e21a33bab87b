import type { PodObservation } from "./host.ts";

/**
 * A pod's deletion counts as overdue this long after its grace period. Even a healthy Kubernetes
 * node needs some time to release the volumes and report that the pod is gone.
 */
const OVERDUE_AFTER_MS = 30_000;

/**
 * Returns a sentence for the user about a pod that still exists although its deletion is overdue,
 * or null for any other pod. Until such a pod is gone, it may still be writing to its volume.
 */
export function overduePodSentence(pod: PodObservation, nowMs: number): string | null {
  const { name, termination } = pod;
  return termination === null || nowMs < Date.parse(termination.dueAt) + OVERDUE_AFTER_MS
    ? null
    : `${name} should have been gone by ${termination.dueAt}; ${termination.ifOverdue}`;
}
