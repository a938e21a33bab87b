import { assert } from "../../utils/assert.ts";
import type { AssignedNodeStatus } from "../admin/admin-client.ts";
import type { AddMemberOperation } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { quantityValue } from "../crd/schema.ts";
import { actIn, blockedBy, waitIn } from "./decision.ts";
import type { MembershipDecision } from "./decision.ts";
import { releaseDeletedClaim } from "./delete-volume.ts";
import { blockedIfOverdue, bringIn, promote } from "./learner.ts";
import { majorityOf, namesOf, normalEvent } from "./membership-view.ts";
import type { MembershipView, ViewMember } from "./membership-view.ts";
import { isDiskFailingAt } from "./replacement-cause.ts";
import { clearStaleVolume, recordStaleVolume, staleVolumeOf } from "./stale-volume.ts";
import { correctTimeoutRecord, isAbandoned, undoAddition } from "./undo-addition.ts";
import { isNewerThan, isOutdated } from "./volume-change.ts";

/** Adds one member at the lowest free ordinal, with an id that was never used. */
export function startAddition(view: MembershipView): MembershipDecision {
  const { unhealthyVoters, target, voters } = view;
  const timeout = view.joinTimeout;
  if (unhealthyVoters.length > 0) {
    return blockedBy(
      "MembersNotHealthy",
      `scaling from ${voters.length} to ${target} members; waiting until the present members are healthy: ${namesOf(unhealthyVoters)}`,
    );
  }
  const ordinal = lowestFreeOrdinal(view);
  // The pause after a timeout is pointless once the pod runs, and too risky without a third voter.
  const mayPause = !view.lacksThirdVoter && view.nodeAt(ordinal) === null;
  if (
    mayPause &&
    timeout?.generation === view.generation &&
    view.nowMs < Date.parse(timeout.retryAt)
  ) {
    return blockedBy("JoinTimeout", timeout.message);
  }
  const name = view.podNameAt(ordinal);
  if (view.podAt(ordinal)?.pod.terminating === true) {
    return view.waitUntilGone(ordinal, {
      phase: null,
      message: `waiting until the earlier ${name} is gone`,
    });
  }
  const volume = view.volumeAt(ordinal);
  if (volume?.terminating === true) {
    return releaseDeletedClaim(view, volume, null);
  }
  const upcoming = view.upcomingPods.find((pod) => pod.ordinal === ordinal);
  if (upcoming?.cancelled === true) {
    return waitIn(null, `waiting until the earlier ${name} and its volume are gone`);
  }
  const isOlder = volume !== null && volume.uid !== upcoming?.volumeUID;
  const nodeId = view.highestNodeId + 1;
  return reserve(view, {
    type: "AddMember",
    nodeID: String(nodeId),
    ordinal,
    ...(isOlder && { volumeUID: volume.uid }),
    startedAt: rfc3339(view.nowMs),
  });
}

/**
 * Writes the addition of a member to the resource's status again after the status was wiped. A
 * learner in the Raft configuration shows that the addition was in progress.
 */
export function resumeAddition(view: MembershipView, learner: ViewMember): MembershipDecision {
  return reserve(view, {
    type: "AddMember",
    nodeID: learner.nodeID,
    ordinal: learner.ordinal,
    storeID: learner.storeID,
    startedAt: rfc3339(view.nowMs),
  });
}

/**
 * Continues adding a member: its pod starts on an empty volume, gets its cluster id and node id,
 * becomes a learner, and then a voter. An addition that is not wanted any more is undone. So is
 * one that takes too long, unless the cluster lacks its third voter.
 */
export function continueAddition(
  view: MembershipView,
  operation: AddMemberOperation,
): MembershipDecision {
  const member = view.memberOf(operation.nodeID);
  if (member?.role === "Voter") {
    return endAddition(view, member);
  }
  const unfit = isAbandoned(view, operation)
    ? null
    : (stopForFailingDisk(view, operation) ?? discardOutdatedClaim(view, operation));
  const correction = unfit ?? correctTimeoutRecord(view, operation);
  if (correction !== null) {
    return correction;
  }
  if (isAbandoned(view, operation)) {
    return undoAddition(view, operation);
  }
  if (member !== null) {
    return blockedIfOverdue(view, operation, promoteIfQuorumStays(view, member));
  }
  const stale = staleVolumeOf(view, operation);
  if (stale !== null) {
    return clearStaleVolume(view, operation, stale);
  }
  const decision = bringIn(view, {
    operation,
    withStore: (storeID) => ({ ...operation, storeID }),
    renewed: (nodeID, storeID) => ({ ...operation, nodeID, storeID }),
    withOtherIdentity: (node) => resolveOtherIdentity(view, operation, node),
  });
  return blockedIfOverdue(view, operation, decision);
}

/** Stops adding the successor of a member with a failing disk, if its disk fails the same way. */
function stopForFailingDisk(
  view: MembershipView,
  { nodeID, ordinal }: AddMemberOperation,
): MembershipDecision | null {
  return isNewerThan(view.replacements.failedDisk, nodeID) && isDiskFailingAt(view, ordinal)
    ? blockedBy(
        "ReplacementRefused",
        `the new volume of ${view.podNameAt(ordinal)} fails with I/O errors too, so the operator tries no other: repair the storage, and then delete that volume, which no voter uses, and its pod`,
        "WaitingForPod",
      )
    : null;
}

/**
 * Deletes the new member's claim if it still waits for a volume that the spec no longer asks for,
 * as after a mistyped StorageClass was corrected. Such a claim has never held any data.
 */
function discardOutdatedClaim(
  view: MembershipView,
  { ordinal }: AddMemberOperation,
): MembershipDecision | null {
  const volume = view.volumeAt(ordinal);
  const change = view.volumeChange;
  if (volume?.claim?.isUnused !== true || volume.terminating || !change?.isTemplateCurrent) {
    return null;
  }
  if (volume.claim.isFromTemplate === true) {
    // Only admission can have made this claim differ, and the next one would be no better.
    return null;
  }
  const { uid, name, requestedBytes } = volume;
  const wantedBytes = quantityValue(change.record.size) ?? Infinity;
  const podUid = view.podAt(ordinal)?.pod.uid ?? null;
  const because = "it is still unbound, and spec.storage has changed";
  return isOutdated(volume, change.record) || (requestedBytes ?? 0) > Math.ceil(wantedBytes)
    ? actIn(
        "WaitingForPod",
        { kind: "discardVolume", ordinal, uid, name, podUid, force: false, because },
        `giving up the claim ${name}: ${because}`,
      )
    : null;
}

function endAddition(view: MembershipView, { nodeID, podName }: ViewMember): MembershipDecision {
  const message = `node ${nodeID} on ${podName} is a member: ${view.voters.length} of ${view.target}`;
  return actIn(
    "Finishing",
    { kind: "end", event: normalEvent("MemberAdded", message), joinTimeout: null },
    message,
  );
}

/**
 * Promotes the learner, unless too few voters would be healthy afterwards. One more voter may raise
 * the number that a majority needs.
 */
function promoteIfQuorumStays(view: MembershipView, learner: ViewMember): MembershipDecision {
  const votersAfter = view.voters.length + 1;
  const healthyAfter = votersAfter - view.unhealthyVoters.length;
  return healthyAfter < majorityOf(votersAfter) && view.hasCaughtUp(learner)
    ? blockedBy(
        "WouldLoseQuorum",
        `node ${learner.nodeID} has caught up, but of ${votersAfter} voters only ${healthyAfter} would be healthy: ${namesOf(view.unhealthyVoters)} must come back first`,
        "Promoting",
      )
    : promote(view, learner, null);
}

/**
 * Handles the case that the node of a member that is being added already has a different node id
 * than the one reserved for it. If that id is above all that the leader knows, an operator assigned
 * it and then lost the resource's status, so the addition continues with that id. Otherwise the id
 * belongs to a member that was removed, and the volume holds stale data.
 */
function resolveOtherIdentity(
  view: MembershipView,
  operation: AddMemberOperation,
  { nodeId, storeId }: AssignedNodeStatus,
): MembershipDecision {
  return nodeId > view.leader.highestNodeId
    ? reserve(view, { ...operation, nodeID: String(nodeId), storeID: storeId })
    : recordStaleVolume(view, operation, nodeId);
}

/**
 * True if the member that is being added must have no pod, because its volume belongs to a removed
 * member or the addition is being undone. The StatefulSet must then not include its ordinal.
 */
export function leavesOrdinal(view: MembershipView, operation: AddMemberOperation): boolean {
  const member = view.memberOf(operation.nodeID);
  return (
    member === null && (staleVolumeOf(view, operation) !== null || isAbandoned(view, operation))
  );
}

function lowestFreeOrdinal(view: MembershipView): number {
  const taken = new Set(view.members.map(({ ordinal }) => ordinal));
  const free = view.wantedOrdinals.find((ordinal) => !taken.has(ordinal));
  assert(free !== undefined, "a member is only added while a wanted ordinal has none");
  return free;
}

function reserve(view: MembershipView, operation: AddMemberOperation): MembershipDecision {
  const message = `adding node ${operation.nodeID} on ${view.podNameAt(operation.ordinal)}: ${view.voters.length} of ${view.target} members`;
  return actIn(
    null,
    {
      kind: "reserve",
      operation,
      highestNodeId: Math.max(view.highestNodeId, Number(operation.nodeID)),
      event: normalEvent("AddingMember", message),
    },
    message,
  );
}
