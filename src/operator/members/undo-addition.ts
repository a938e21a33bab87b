import type { AddMemberOperation } from "../crd/api-types.ts";
import { actIn, type MembershipDecision } from "./decision.ts";
import { deleteVolume } from "./delete-volume.ts";
import { isOverdue, removeLearner } from "./learner.ts";
import type { MembershipView } from "./membership-view.ts";
import { lostMembers } from "./replace.ts";
import { staleVolumeOf } from "./stale-volume.ts";

/**
 * Whether adding a member has to be undone, because the member is not wanted any more or the status
 * records that it did not join in time. A member that is already a voter is removed by scaling in
 * instead.
 */
export function isAbandoned(view: MembershipView, operation: AddMemberOperation): boolean {
  return isUnwanted(view, operation) || isRecordedTimeout(view, operation);
}

/**
 * Records in the status why a new member did not join in time. This happens before its pod is
 * deleted, because the cause cannot be found afterwards. If the member responds after all, the
 * record is withdrawn and the addition continues. Returns null if the record needs no change.
 */
export function correctTimeoutRecord(
  view: MembershipView,
  operation: AddMemberOperation,
): MembershipDecision | null {
  const isRecorded = operation.abandonedBecause !== undefined;
  const isGivenUp = hasTimedOut(view, operation);
  if (isUnwanted(view, operation) || isGivenUp === isRecorded) {
    return null;
  }
  return isGivenUp ? recordTimeout(view, operation) : withdrawTimeout(view, operation);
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
 * Undoes adding a member, one step at a time and in the reverse order: the learner is removed from
 * the configuration, its pod and its volume are deleted, and the change is cleared from the status.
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
 * Cleans up after the addition of a member was undone: waits until the member's pod is gone, and
 * then deletes its volume. The pod ends by itself, because the StatefulSet has already been scaled
 * down. Returns null if there is nothing to delete. That includes a pod whose ordinal lies between
 * those of other members, because a StatefulSet can only remove pods at the ends of its range.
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
  // A volume that existed before the addition began may hold a user's data, so a cancelled
  // scale-up keeps it. If the member is still wanted, its next attempt needs a new volume, and an
  // older one goes if the node has reported it as empty. Only then is a store id recorded.
  // A claim without the label is not seen before it has a member, so its uid was not recorded.
  const isOlder = volume?.uid === volumeUID || volume?.claim?.isUnlabelled === true;
  const isStillWanted = view.target > view.voters.length;
  const isOwn = !isOlder || (storeID !== undefined && isStillWanted);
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
  // A member that is being added but is not a learner yet may wait forever, because its pod may fit
  // on no Kubernetes node. It would then block all other membership changes, so the addition is
  // cancelled if a member with a lost volume needs to be replaced. It is also cancelled if its pod
  // ordinal is no longer wanted, which happens when an old volume from before a recovery from
  // quorum loss is deleted and frees a better range of ordinals.
  const isMisplaced =
    operation.storeID === undefined && !view.wantedOrdinals.includes(operation.ordinal);
  return wasRemoved || isMisplaced || lostMembers(view).length > 0;
}

function isRecordedTimeout(view: MembershipView, operation: AddMemberOperation): boolean {
  return operation.abandonedBecause !== undefined && hasTimedOut(view, operation);
}

/**
 * Whether an overdue member is given up. A cluster that lacks its third voter keeps waiting,
 * so that a Pending pod shows an autoscaler what is missing, and joins as soon as it runs.
 */
function hasTimedOut(view: MembershipView, operation: AddMemberOperation): boolean {
  const keepsWaiting =
    view.lacksThirdVoter &&
    operation.abandonedBecause === undefined &&
    !mayNewVolumeHelp(view, operation);
  return isOverdue(view, operation) && staleVolumeOf(view, operation) === null && !keepsWaiting;
}

/**
 * Whether undoing the addition deletes a claim that may be the obstacle. The member has either run
 * on it and vanished, as with a dead Kubernetes node, or waits for the wrong StorageClass.
 */
function mayNewVolumeHelp(view: MembershipView, { ordinal, storeID }: AddMemberOperation): boolean {
  const claim = view.volumeAt(ordinal)?.claim;
  const { storageClassName = claim?.storageClassName } = view.spec.storage;
  // If admission has chosen the class, the next claim would get it too.
  const hasOtherClass =
    claim?.isUnused === true &&
    claim.isFromTemplate !== true &&
    claim.storageClassName !== storageClassName;
  const hasVanished = storeID !== undefined && view.nodeAt(ordinal) === null;
  return (hasVanished || hasOtherClass) && view.voters.every((voter) => voter.ordinal < ordinal);
}
