import type { ReplaceMemberOperation } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { actIn, blockedBy, waitIn } from "./decision.ts";
import type { MembershipDecision } from "./decision.ts";
import { blockedIfOverdue, bringIn, promote, removeLearner } from "./learner.ts";
import { majorityOf, namesOf, normalEvent } from "./membership-view.ts";
import type { MembershipView, ViewMember } from "./membership-view.ts";

/** Voters whose volume is known to be lost, lowest ordinal first. */
export function lostMembers(view: MembershipView): readonly ViewMember[] {
  return view.unhealthyVoters
    .filter((voter) => view.hasLostVolume(voter))
    .sort((left, right) => left.ordinal - right.ordinal);
}

/**
 * Begins to replace a voter whose volume is known to be lost. There is no delay, because waiting
 * would not bring the volume back, and meanwhile the cluster counts a voter that cannot vote.
 */
export function startReplacement(view: MembershipView, lost: ViewMember): MembershipDecision {
  const block = quorumBlock(view, lost);
  if (block !== null) {
    return block;
  }
  const node = view.nodeAt(lost.ordinal);
  if (node === null) {
    return waitIn(null, view.silenceAt(lost.ordinal));
  }
  if (node.state === "Unassigned") {
    return reserve(view, {
      lost,
      nodeId: view.highestNodeId + 1,
      storeId: node.storeId,
    });
  }
  return node.nodeId > view.leader.highestNodeId
    ? reserve(view, { lost, nodeId: node.nodeId, storeId: node.storeId })
    : blockedBy(
        "StaleVolume",
        `${lost.podName} lost the volume of node ${lost.nodeID} and has that of node ${node.nodeId}, which was removed from the cluster: delete the volume and then the pod`,
      );
}

/**
 * Writes the replacement of a voter to the resource's status again after the status was wiped.
 * `learner` has the same pod ordinal as the voter `rival`, which shows that it was replacing that
 * voter.
 */
export function resumeReplacement(
  view: MembershipView,
  rival: ViewMember,
  learner: ViewMember,
): MembershipDecision {
  return reserve(view, {
    lost: rival,
    nodeId: learner.node.nodeId,
    storeId: learner.storeID,
  });
}

/**
 * Continues the replacement of a voter whose volume is lost. The new member is added as a learner,
 * and a single configuration change then promotes it and removes the lost voter. If the lost voter
 * comes back before that, the replacement is undone.
 */
export function continueReplacement(
  view: MembershipView,
  operation: ReplaceMemberOperation,
): MembershipDecision {
  const newcomer = view.memberOf(operation.nodeID);
  const lost = view.memberOf(operation.replacesNodeID);
  if (newcomer?.role === "Voter") {
    return lost === null ? finish(view, operation) : removeReplaced(view, lost);
  }
  const undo =
    newcomer === null
      ? undoBeforeLearner(view, operation, lost)
      : undoLearner(view, newcomer, lost);
  if (undo !== null) {
    return undo;
  }
  const block = lost === null ? null : quorumBlock(view, lost);
  if (block !== null) {
    return block;
  }
  const decision =
    newcomer === null ? bringInNewcomer(view, operation) : promote(view, newcomer, lost);
  // An overdue replacement is not undone, because its ordinal belongs to a member in any case.
  return blockedIfOverdue(view, operation, decision);
}

/**
 * Removes the learner that was to replace a voter with a lost volume, if that voter is back or the
 * learner's own volume is damaged or lost. Returns null if the replacement should continue.
 */
function undoLearner(
  view: MembershipView,
  newcomer: ViewMember,
  lost: ViewMember | null,
): MembershipDecision | null {
  if (lost !== null && isBack(view, lost)) {
    return removeLearner(view, newcomer, `node ${lost.nodeID} is back`);
  }
  if (view.damageOf(newcomer)?.kind === "Permanent") {
    return removeLearner(view, newcomer, `the volume of node ${newcomer.nodeID} is damaged`);
  }
  return view.hasLostVolume(newcomer)
    ? removeLearner(view, newcomer, `the volume of node ${newcomer.nodeID} was lost`)
    : null;
}

/**
 * Ends the replacement of a voter with a lost volume while the new member is not in the Raft
 * configuration, if that voter is back or the new member was already removed. Returns null if the
 * replacement should continue.
 */
function undoBeforeLearner(
  view: MembershipView,
  { nodeID }: ReplaceMemberOperation,
  lost: ViewMember | null,
): MembershipDecision | null {
  // The new member is not in the Raft configuration. Node ids are handed out in ascending order, so
  // if its id is not above the highest that the leader has seen, it was added as a learner earlier
  // and has been removed since.
  const wasRemoved = Number(nodeID) <= view.leader.highestNodeId;
  if (!wasRemoved && (lost === null || !isBack(view, lost))) {
    return null;
  }
  const message = `node ${nodeID} does not become a member`;
  return actIn(
    "RollingBack",
    { kind: "end", event: normalEvent("ReplacementUndone", message), joinTimeout: null },
    message,
  );
}

/**
 * Whether a voter whose volume was lost runs on that volume again. It does not have to keep up,
 * because a fault of its network is no reason to give up its data.
 */
function isBack(view: MembershipView, lost: ViewMember): boolean {
  return lost.isHealthy || view.nodeOf(lost)?.leaderId === view.leader.nodeId;
}

function bringInNewcomer(
  view: MembershipView,
  operation: ReplaceMemberOperation,
): MembershipDecision {
  return bringIn(view, {
    operation,
    withStore: (storeID) => ({ ...operation, storeID }),
    renewed: (nodeID, storeID) => ({ ...operation, nodeID, storeID }),
    withOtherIdentity: ({ nodeId }) =>
      blockedBy(
        "StaleVolume",
        `the volume of ${view.podNameAt(operation.ordinal)} belongs to node ${nodeId}, which is not a member: delete the volume and then the pod`,
        "WaitingForPod",
      ),
  });
}

/**
 * Blocks replacing a voter that has lost its volume unless a majority of the current voters is
 * healthy without it, and returns null otherwise. This means that the only voter of a cluster
 * cannot be replaced.
 */
function quorumBlock(view: MembershipView, lost: ViewMember): MembershipDecision | null {
  const healthy = view.voters.length - view.unhealthyVoters.length;
  return healthy >= majorityOf(view.voters.length)
    ? null
    : blockedBy(
        "WouldLoseQuorum",
        `${lost.podName} lost the volume of node ${lost.nodeID}, which can only be replaced if ${majorityOf(view.voters.length)} of ${view.voters.length} voters are healthy; not healthy: ${namesOf(view.unhealthyVoters)}`,
      );
}

function reserve(
  view: MembershipView,
  replacement: { readonly lost: ViewMember; readonly nodeId: number; readonly storeId: string },
): MembershipDecision {
  const { lost, nodeId, storeId } = replacement;
  const message = `replacing node ${lost.nodeID} on ${lost.podName}, whose volume is gone, with node ${nodeId}`;
  return actIn(
    null,
    {
      kind: "reserve",
      operation: {
        type: "ReplaceMember",
        nodeID: String(nodeId),
        ordinal: lost.ordinal,
        storeID: storeId,
        replacesNodeID: lost.nodeID,
        startedAt: rfc3339(view.nowMs),
      },
      highestNodeId: Math.max(view.highestNodeId, nodeId),
      event: normalEvent("ReplacingMember", message),
    },
    message,
  );
}

function finish(view: MembershipView, operation: ReplaceMemberOperation): MembershipDecision {
  const name = view.podNameAt(operation.ordinal);
  const message = `node ${operation.nodeID} on ${name} has taken the place of node ${operation.replacesNodeID}`;
  return actIn(
    "Finishing",
    { kind: "end", event: normalEvent("MemberReplaced", message), joinTimeout: null },
    message,
  );
}

/**
 * Removes a voter that has lost its volume and whose replacement is already a voter. Normally one
 * configuration change does both, so this is only needed if somebody has promoted the new member
 * without removing the old one.
 */
function removeReplaced(view: MembershipView, old: ViewMember): MembershipDecision {
  const message = `removing node ${old.nodeID}, which was replaced`;
  return actIn(
    "Removing",
    {
      kind: "removeNode",
      leader: view.leaderTarget,
      call: { configurationIndex: view.leader.configurationIndex, nodeId: old.node.nodeId },
      event: normalEvent("RemovingNode", message),
    },
    message,
  );
}
