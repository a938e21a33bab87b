import type { AddMemberOperation } from "../crd/api-types.ts";
import { actIn, type MembershipDecision } from "./decision.ts";
import { deleteVolume } from "./delete-volume.ts";
import { removeLearner } from "./learner.ts";
import type { MembershipView } from "./membership-view.ts";
import { lostMembers } from "./replace.ts";
import { staleVolumeOf } from "./stale-volume.ts";

/**
 * Whether the addition has to be undone: the member is not wanted any more, or did not join in time
 * and this is recorded. One that is already a voter is scaled in instead.
 */
export function isAbandoned(view: MembershipView, operation: AddMemberOperation): boolean {
  return isUnwanted(view, operation) || isRecordedTimeout(view, operation);
}

/**
 * Records why a member did not join in time. This comes before its pod is deleted, because
 * afterwards nobody could tell. If the member answers after all, the record is withdrawn and the
 * addition continues. Null if the record is right.
 */
export function correctTimeoutRecord(
  view: MembershipView,
  operation: AddMemberOperation,
): MembershipDecision | null {
  const isRecorded = operation.abandonedBecause !== undefined;
  const isOverdue = hasTimedOut(view, operation);
  if (isUnwanted(view, operation) || isOverdue === isRecorded) {
    return null;
  }
  return isOverdue ? recordTimeout(view, operation) : withdrawTimeout(view, operation);
}

function recordTimeout(view: MembershipView, operation: AddMemberOperation): MembershipDecision {
  const { nodeID, ordinal } = operation;
  const { joinTimeoutSeconds } = view.spec.membership;
  const why = `node ${nodeID} on ${view.podNameAt(ordinal)} did not join within ${joinTimeoutSeconds} s: ${view.whyMissingAt(ordinal)}`;
  const abandoned = { ...operation, abandonedBecause: why };
  return actIn("RollingBack", { kind: "amend", operation: abandoned }, why);
}

function withdrawTimeout(view: MembershipView, operation: AddMemberOperation): MembershipDecision {
  const { abandonedBecause: _withdrawn, ...continued } = operation;
  return actIn(
    "WaitingForPod",
    { kind: "amend", operation: continued },
    `${view.podNameAt(operation.ordinal)} responds again`,
  );
}

/**
 * Undoes an addition, one step at a time and in the reverse order: the learner is removed from the
 * configuration, its pod and its volume are deleted, and the operation ends.
 */
export function undoAddition(
  view: MembershipView,
  operation: AddMemberOperation,
): MembershipDecision {
  const why = whyUndone(view, operation);
  const learner = view.memberOf(operation.nodeID);
  return learner === null
    ? (deletePodAndVolume(view, operation, why.message) ?? endAddition(why))
    : removeLearner(view, learner, why.message);
}

interface WhyUndone {
  readonly isTimeout: boolean;
  readonly message: string;
}

function whyUndone(view: MembershipView, operation: AddMemberOperation): WhyUndone {
  const { nodeID, ordinal, abandonedBecause } = operation;
  const isStillWanted = view.target > view.voters.length;
  return abandonedBecause !== undefined && isStillWanted && isRecordedTimeout(view, operation)
    ? { isTimeout: true, message: abandonedBecause }
    : {
        isTimeout: false,
        message: `node ${nodeID} on ${view.podNameAt(ordinal)} is no longer needed, has a lost or damaged volume, or has to wait for a repair`,
      };
}

/**
 * The workload has shrunk already, so the pod only has to go. Null if nothing is left to delete. A
 * StatefulSet can only remove pods at the ends of its range, so any other pod stays.
 */
function deletePodAndVolume(
  view: MembershipView,
  operation: AddMemberOperation,
  why: string,
): MembershipDecision | null {
  const { nodeID, ordinal, storeID, volumeUID } = operation;
  if (!view.canRemovePodAt(ordinal)) {
    return null;
  }
  if (view.podAt(ordinal) !== null) {
    const message = `${why}: waiting until its pod is gone`;
    return view.waitUntilGone(ordinal, { phase: "RollingBack", message });
  }
  const volume = view.volumeAt(ordinal);
  // One that was there before may hold a user's data, unless the node has reported it as empty.
  const isOwn = storeID !== undefined || volume?.uid !== volumeUID;
  return volume === null || !isOwn
    ? null
    : deleteVolume(volume, {
        phase: "RollingBack",
        because: `it was made for node ${nodeID}, which did not become a member`,
      });
}

function endAddition({ isTimeout, message }: WhyUndone): MembershipDecision {
  return actIn(
    "RollingBack",
    {
      kind: "end",
      event: {
        type: isTimeout ? "Warning" : "Normal",
        reason: isTimeout ? "JoinTimeout" : "AdditionUndone",
        action: "Scale",
        message,
      },
      joinTimeout: isTimeout ? message : null,
    },
    message,
  );
}

function isUnwanted(view: MembershipView, operation: AddMemberOperation): boolean {
  const isLargeEnough = view.target <= view.voters.length;
  const hasNoOrdinal = operation.ordinal < 0;
  if (isLargeEnough || hasNoOrdinal) {
    return true;
  }
  const learner = view.memberOf(operation.nodeID);
  if (learner !== null) {
    return view.hasLostVolume(learner) || view.damageOf(learner)?.kind === "Permanent";
  }
  const wasRemoved = Number(operation.nodeID) <= view.leader.highestNodeId;
  // The addition may be waiting for a pod that fits on no Kubernetes node. So it gives way to the
  // replacement of a lost member, and to a lower ordinal that an abandoned volume has freed.
  const isMisplaced =
    operation.storeID === undefined && !view.wantedOrdinals.includes(operation.ordinal);
  return wasRemoved || isMisplaced || lostMembers(view).length > 0;
}

function isRecordedTimeout(view: MembershipView, operation: AddMemberOperation): boolean {
  return operation.abandonedBecause !== undefined && hasTimedOut(view, operation);
}

/** Only time without contact counts: a large snapshot may take as long as it needs. */
function hasTimedOut(view: MembershipView, operation: AddMemberOperation): boolean {
  const { nodeID, ordinal, startedAt } = operation;
  const learner = view.memberOf(nodeID);
  const isAlive = learner === null ? view.nodeAt(ordinal) !== null : view.isHeardFrom(learner);
  return (
    !isAlive &&
    staleVolumeOf(view, operation) === null &&
    view.hasPassedSince(startedAt, view.spec.membership.joinTimeoutSeconds * 1000)
  );
}
