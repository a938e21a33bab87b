import type { ClusterEvent } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { type SpecLimits, toUserLimits } from "../crd/user-limits.ts";
import { copied, type EventReason } from "../crd/reasons.ts";
import type { UserVerdict } from "./judge-user.ts";
import type { RaftUser, RaftUserStatus } from "./raft-user.ts";

/**
 * Returns the value for `status.storedBytes`. Small changes keep the previous value, because each
 * change would be a write to the API server.
 */
export function reportedBytes(
  before: number | undefined,
  counted: number | null,
  limits: SpecLimits,
): number | null {
  if (before === undefined || counted === null) {
    return counted ?? before ?? null;
  }
  const { storageBytes } = toUserLimits(limits);
  const step = storageBytes === 0 ? before / 20 : Math.min(before / 20, storageBytes / 100);
  return Math.abs(counted - before) > step ? counted : before;
}

/**
 * Returns the RaftUser's status with the given reason and message in its `Ready` condition. Fields
 * that are not given keep their values.
 */
export function statusWith(
  { metadata, status }: RaftUser,
  { verdict, fields }: { readonly verdict: UserVerdict; readonly fields?: RaftUserStatus },
  nowMs: number,
): RaftUserStatus {
  const [before] = status?.conditions ?? [];
  const isReady = verdict.reason === "Ready" ? "True" : "False";
  const observedGeneration = metadata.generation ?? 0;
  const lastTransitionTime =
    before?.status === isReady ? before.lastTransitionTime : rfc3339(nowMs);
  return {
    ...status,
    ...fields,
    observedGeneration,
    conditions: [
      { type: "Ready", status: isReady, ...verdict, observedGeneration, lastTransitionTime },
    ],
  };
}

export function normalEvent(reason: EventReason, message: string): ClusterEvent {
  return { type: "Normal", reason, action: "Reconcile", message };
}

/** Whether a reason of a RaftUser's `Ready` condition ends without human action. */
export function isPassing(reason: string): boolean {
  return reason === "Waiting" || reason === "ClusterUnavailable";
}

/**
 * Returns the Kubernetes event for a change of a RaftUser's `Ready` condition. Returns null if the
 * reason is unchanged and there is no new warning, or if it resolves without human action.
 */
export function eventOf(
  { status }: RaftUser,
  { verdict, warning }: { readonly verdict: UserVerdict; readonly warning?: string },
): ClusterEvent | null {
  const { reason, message } = verdict;
  const isWarned = status?.conditions?.[0]?.message.includes(warning ?? "") === true;
  if (reason === "Ready" && warning !== undefined && !isWarned) {
    return {
      type: "Warning",
      reason: "InvisibleCharacters",
      action: "Reconcile",
      message: warning,
    };
  }
  const isExpected = reason === "Ready" || reason === "ClusterClosed" || reason === "Suspended";
  return isPassing(reason) || status?.conditions?.[0]?.reason === reason
    ? null
    : {
        type: isExpected ? "Normal" : "Warning",
        reason: copied(reason),
        action: "Reconcile",
        message,
      };
}
