import { AdminError } from "../admin/admin-client.ts";
import type { ActingStep } from "./crash-points.ts";
import { HostError } from "../crd/host-error.ts";
import type { WorkloadObservation } from "../facts/host.ts";
import { LEADER_STEPS } from "../members/intent.ts";
import type { StepFailure } from "../verdicts/step-failure.ts";

export type StepOutcome =
  | { readonly kind: "done" }
  /**
   * The operator's action had no clear result, because of a write conflict or a node that did not
   * respond. That is not a failure: this reconcile ends, and the next one observes what has
   * happened.
   */
  | { readonly kind: "again"; readonly requeueAfterMs: number }
  /** The leader refused the call, which may have been planned on an outdated Raft configuration. */
  | { readonly kind: "refusedByLeader"; readonly failure: StepFailure }
  /**
   * The host (such as the Kubernetes API server) refused the action. Actions that do not depend on
   * it are still executed.
   */
  | { readonly kind: "refusedByHost"; readonly failure: StepFailure; readonly error: HostError }
  | { readonly kind: "failed"; readonly failure: StepFailure; readonly error: Error }
  /**
   * The eviction of a pod was refused for now, which is not a failure. Steps that do not depend on
   * it are still executed.
   */
  | { readonly kind: "held"; readonly why: string; readonly retryAfterMs: number };

/**
 * The delay before the retry after a write conflict. It is short, because the other writer has
 * already finished.
 */
const CONFLICT_REQUEUE_MS = 100;

interface Circumstances {
  readonly workload: WorkloadObservation | null;
  readonly progressRequeueMs: number;
}

/**
 * Classifies the error of an operator action by what it means for the rest of the reconcile.
 *
 * @throws the error itself if it comes neither from a node nor from the host (Kubernetes or the
 * local machine).
 */
export function outcomeOfError(
  step: ActingStep,
  error: unknown,
  circumstances: Circumstances,
): StepOutcome {
  if (error instanceof AdminError) {
    return outcomeOfNodeError(step, error, circumstances);
  }
  if (error instanceof HostError) {
    return outcomeOfHostError(step, error, circumstances);
  }
  throw error;
}

function outcomeOfNodeError(
  step: ActingStep,
  error: AdminError,
  { progressRequeueMs }: Circumstances,
): StepOutcome {
  if (error.code === "UNREACHABLE") {
    // The node did not respond, so it is unknown whether it has executed the operator's call. The
    // next reconcile finds that out from the node's status.
    return { kind: "again", requeueAfterMs: progressRequeueMs };
  }
  const failure = failureOf(step, error);
  return error.code === "REFUSED" && LEADER_STEPS.has(step.kind)
    ? { kind: "refusedByLeader", failure: { ...failure, blocksScaling: true } }
    : { kind: "failed", failure, error };
}

function outcomeOfHostError(
  step: ActingStep,
  error: HostError,
  { workload, progressRequeueMs }: Circumstances,
): StepOutcome {
  if (error.code === "CONFLICT") {
    return { kind: "again", requeueAfterMs: CONFLICT_REQUEUE_MS };
  }
  if (error.detail.code === "EVICTION_REFUSED") {
    const retryAfterMs = Math.max(error.detail.retryAfterMs ?? 0, progressRequeueMs);
    return { kind: "held", why: error.message, retryAfterMs };
  }
  const failure = {
    ...failureOf(step, error),
    needsPerson: error.code === "FORBIDDEN" || error.code === "INVALID",
    changesNothing: error.code === "UNAVAILABLE" && isInPlace(step, workload),
    ...(error.progress === null ? {} : { progress: error.progress }),
  };
  return { kind: "refusedByHost", failure, error };
}

/**
 * Whether the operator's action was to write the StatefulSet and the cluster's other objects
 * although the StatefulSet already exists exactly as requested. A temporary failure of such an
 * action does not make the cluster unready.
 */
function isInPlace(step: ActingStep, workload: WorkloadObservation | null): boolean {
  return (
    step.kind === "ensure" &&
    workload?.upToDate === true &&
    workload.size === step.workload.size &&
    (workload.firstOrdinal ?? 0) === (step.workload.firstOrdinal ?? 0) &&
    workload.image === step.workload.image
  );
}

function failureOf(step: ActingStep, error: Error): StepFailure {
  return { step: step.kind, message: error.message, needsPerson: false, blocksScaling: false };
}
