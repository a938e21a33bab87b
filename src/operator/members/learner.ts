import type { AssignedNodeStatus } from "../admin/admin-client.ts";
import type { AddMemberOperation, ReplaceMemberOperation } from "../crd/api-types.ts";
import type { PodObservation } from "../facts/host.ts";
import { actIn, blockedBy, waitIn } from "./decision.ts";
import type { MembershipDecision } from "./decision.ts";
import { normalEvent } from "./membership-view.ts";
import type { MembershipView, ViewMember } from "./membership-view.ts";
import { releaseDeletedClaim } from "./delete-volume.ts";

type IncomingOperation = AddMemberOperation | ReplaceMemberOperation;

/**
 * The data and callbacks with which a new member is made a learner. They differ depending on
 * whether that member enlarges the cluster or replaces a voter that has lost its volume.
 */
export interface Incoming {
  readonly operation: IncomingOperation;
  readonly withStore: (storeID: string) => IncomingOperation;
  /**
   * Returns a copy of the status's record of the member that is being added, with a new node id and
   * store id (the id of its volume's data). It is used if the new member's volume was lost before
   * it joined.
   */
  readonly renewed: (nodeID: string, storeID: string) => IncomingOperation;
  /**
   * Decides what to do if the node of a member that is being added already has another node id than
   * the one that the operator has reserved for it.
   */
  readonly withOtherIdentity: (node: AssignedNodeStatus) => MembershipDecision;
}

/**
 * Turns a new pod into a learner: records the store id of its volume, gives the node its cluster id
 * and node id, then adds it through the leader.
 */
export function bringIn(view: MembershipView, incoming: Incoming): MembershipDecision {
  const { operation } = incoming;
  const { ordinal, nodeID, storeID } = operation;
  const seen = view.podAt(ordinal);
  const node = view.nodeAt(ordinal);
  if (seen === null || node === null) {
    return waitIn("WaitingForPod", view.silenceAt(ordinal));
  }
  const volume = view.volumeAt(ordinal);
  if (volume?.terminating === true) {
    return releaseDeletedClaim(view, volume, "WaitingForPod");
  }
  if (node.state === "Assigned" && String(node.nodeId) !== nodeID) {
    return incoming.withOtherIdentity(node);
  }
  if (storeID === undefined) {
    return actIn(
      "Joining",
      { kind: "amend", operation: incoming.withStore(node.storeId) },
      `node ${nodeID} is assigned to the store ${node.storeId} of ${seen.pod.name}`,
    );
  }
  if (node.storeId !== storeID) {
    return renew(view, incoming, node.storeId);
  }
  if (node.state === "Unassigned") {
    return actIn(
      "Joining",
      {
        kind: "join",
        node: { podName: seen.pod.name, adminAddress: seen.pod.adminAddress },
        call: { clusterId: view.leader.clusterId, nodeId: Number(nodeID), storeId: storeID },
      },
      `assigning the id of node ${nodeID} to ${seen.pod.name}`,
    );
  }
  return node.stopping
    ? waitIn("WaitingForPod", `waiting for ${seen.pod.name} (it is being stopped)`)
    : addLearner(view, { nodeID, storeID, pod: seen.pod });
}

/**
 * Reserves a new node id because the new member's volume was lost before the leader added the
 * member. A node id always belongs to a single volume, so the new volume cannot reuse the old id.
 */
function renew(view: MembershipView, incoming: Incoming, storeId: string): MembershipDecision {
  const { nodeID, ordinal } = incoming.operation;
  const highestNodeId = view.highestNodeId + 1;
  const message = `the volume of ${view.podNameAt(ordinal)} was lost before it became a member: node ${nodeID} becomes node ${highestNodeId}`;
  return actIn(
    "Joining",
    {
      kind: "reserve",
      operation: incoming.renewed(String(highestNodeId), storeId),
      highestNodeId,
      event: normalEvent("AddingMember", message),
    },
    message,
  );
}

function addLearner(
  view: MembershipView,
  learner: { readonly nodeID: string; readonly storeID: string; readonly pod: PodObservation },
): MembershipDecision {
  const { nodeID, storeID, pod } = learner;
  const message = `adding node ${nodeID} on ${pod.name} as a learner`;
  return actIn(
    "AddingLearner",
    {
      kind: "addLearnerNode",
      leader: view.leaderTarget,
      call: {
        configurationIndex: view.leader.configurationIndex,
        nodeId: Number(nodeID),
        storeId: storeID,
        peerAddress: pod.peerAddress,
      },
      event: normalEvent("AddingLearner", message),
    },
    message,
  );
}

/**
 * Turns a learner into a voter once it has caught up. If it replaces a voter, that voter is removed
 * in the same change.
 */
export function promote(
  view: MembershipView,
  learner: ViewMember,
  replaces: ViewMember | null,
): MembershipDecision {
  const { nodeID, podName } = learner;
  if (!view.hasCaughtUp(learner)) {
    return waitIn("CatchingUp", `node ${nodeID} on ${podName} is catching up with the leader`);
  }
  const instead = replaces === null ? "" : ` in place of node ${replaces.nodeID}`;
  const message = `making node ${nodeID} on ${podName} a voter${instead}`;
  return actIn(
    "Promoting",
    {
      kind: "addNode",
      leader: view.leaderTarget,
      call: {
        configurationIndex: view.leader.configurationIndex,
        nodeId: Number(nodeID),
        replacesNodeId: replaces === null ? null : Number(replaces.nodeID),
      },
      event: normalEvent("PromotingLearner", message),
    },
    message,
  );
}

/**
 * Corrects the address that the cluster records for a healthy member whose volume has moved to a
 * pod with a different address. Returns null if all addresses are right.
 */
export function correctMovedAddress(view: MembershipView): MembershipDecision | null {
  for (const member of view.members) {
    const pod = member.isHealthy ? view.podOf(member) : null;
    if (pod !== null && pod.peerAddress !== member.address) {
      const message = `node ${member.nodeID} moved from ${member.address} to ${pod.peerAddress}`;
      return actIn(
        null,
        {
          kind: "addLearnerNode",
          leader: view.leaderTarget,
          call: {
            configurationIndex: view.leader.configurationIndex,
            nodeId: member.node.nodeId,
            storeId: member.storeID,
            peerAddress: pod.peerAddress,
          },
          event: normalEvent("MemberMoved", message),
        },
        message,
      );
    }
  }
  return null;
}

export function removeLearner(
  view: MembershipView,
  learner: ViewMember,
  because: string,
): MembershipDecision {
  const message = `removing the learner to undo its addition: ${because}`;
  return actIn(
    "RollingBack",
    {
      kind: "removeNode",
      leader: view.leaderTarget,
      call: {
        configurationIndex: view.leader.configurationIndex,
        nodeId: Number(learner.nodeID),
      },
      event: normalEvent("RemovingLearner", message),
    },
    message,
  );
}

/**
 * Whether the join timeout has passed and the new member is silent. A member that is in contact
 * is never overdue, because a large snapshot may take any amount of time.
 */
export function isOverdue(view: MembershipView, operation: IncomingOperation): boolean {
  const { nodeID, ordinal, startedAt } = operation;
  const learner = view.memberOf(nodeID);
  const isAlive = learner === null ? view.nodeAt(ordinal) !== null : view.isHeardFrom(learner);
  return !isAlive && view.hasPassedSince(startedAt, view.spec.membership.joinTimeoutSeconds * 1000);
}

/** Reports an overdue member that the operator keeps waiting for, with its present obstacle. */
export function blockedIfOverdue(
  view: MembershipView,
  operation: IncomingOperation,
  decision: MembershipDecision,
): MembershipDecision {
  return decision.kind === "wait" && isOverdue(view, operation)
    ? blockedBy(
        "JoinTimeout",
        `node ${operation.nodeID} has not joined: ${view.silenceAt(operation.ordinal)}`,
        decision.phase,
      )
    : decision;
}
