import {
  type ConfChangeRequest,
  type ConfState,
  EMPTY_BYTES,
  type LogIndex,
  type NodeId,
  type RaftStatus,
} from "../../raft/index.ts";
import type { MemberAddress, MemberBook } from "../../storage/types.ts";
import { assertNever } from "../../utils/assert.ts";
import { RaftError, type RaftErrorDetail } from "../errors.ts";
import { keepsUp } from "../peer-activity.ts";
import { encodeMemberContext } from "./member-context.ts";

/** A membership request, named after the ConfChange that it becomes. */
export type MembershipRequest =
  | { readonly kind: "addLearner"; readonly member: MemberAddress }
  /**
   * Makes a learner a voter. If `replacesNodeId` is not null, that voter is removed in the same
   * change.
   */
  | {
      readonly kind: "addPeer";
      readonly nodeId: NodeId;
      readonly replacesNodeId: NodeId | null;
    }
  | { readonly kind: "removePeer"; readonly nodeId: NodeId };

/** What the leader knows at the moment when it decides on a membership change. */
export interface MembershipFacts {
  readonly status: RaftStatus;
  readonly memberBook: MemberBook;
  /** The index of the configuration on which the caller planned the change. */
  readonly configurationIndex: LogIndex;
  /**
   * The most log entries that a learner may lag behind the leader and still be promoted to a voter.
   */
  readonly learnerLagEntriesMax: number;
}

export type MembershipPlan =
  | { readonly kind: "propose"; readonly change: ConfChangeRequest }
  /** The configuration is already as requested, so nothing is proposed. This makes retries safe. */
  | { readonly kind: "done" };

/**
 * Decides on a membership change, without side effects. If the configuration already is as
 * requested, the result is `done`. Otherwise the caller must have planned on the current
 * configuration.
 *
 * @throws RaftError NOT_LEADER | RAFT, naming the broken rule.
 */
export function planMembershipChange(
  request: MembershipRequest,
  facts: MembershipFacts,
): MembershipPlan {
  const { status, memberBook } = facts;
  if (status.role !== "leader") {
    throw new RaftError(
      `node ${status.id} does not lead: send the membership change to ${status.leader === null ? "the leader, once there is one" : `node ${status.leader}`}`,
      { code: "NOT_LEADER", leader: status.leader },
    );
  }
  if (isFulfilled(request, status.confState, memberBook)) {
    return { kind: "done" };
  }
  if (facts.configurationIndex !== memberBook.configurationIndex) {
    throw createRefused(
      "configurationChanged",
      `the change was planned on the configuration of index ${facts.configurationIndex}, but the current one has index ${memberBook.configurationIndex}: read the configuration again and retry`,
    );
  }
  switch (request.kind) {
    case "addLearner":
      return planAddLearner(request.member, facts);
    case "addPeer":
      return planAddPeer(request, facts);
    case "removePeer":
      return planRemovePeer(request.nodeId, facts);
    default:
      return assertNever(request);
  }
}

function isFulfilled(
  request: MembershipRequest,
  confState: ConfState,
  memberBook: MemberBook,
): boolean {
  switch (request.kind) {
    case "addLearner":
      return memberBook.members.some(
        ({ nodeId, storeId, address }) =>
          nodeId === request.member.nodeId &&
          storeId === request.member.storeId &&
          address === request.member.address,
      );
    case "addPeer":
      return (
        confState.voters.includes(request.nodeId) &&
        (request.replacesNodeId === null || !hasPart(confState, request.replacesNodeId))
      );
    case "removePeer":
      return !hasPart(confState, request.nodeId) && request.nodeId <= memberBook.highestNodeId;
    default:
      return assertNever(request);
  }
}

/**
 * Plans the configuration change that adds a new member as a learner, or that changes the address
 * of an existing member (one with the same node id and volume id). An existing member is added
 * again in its current role, so the Raft configuration stays the same and only the stored member
 * list gets the new address.
 */
function planAddLearner(
  member: MemberAddress,
  { status, memberBook }: MembershipFacts,
): MembershipPlan {
  const { members, highestNodeId } = memberBook;
  checkReachable(member);
  checkNoConflict(member, { status, members });
  const isPresent = members.some(
    ({ nodeId, storeId }) => nodeId === member.nodeId && storeId === member.storeId,
  );
  if (!isPresent && member.nodeId <= highestNodeId) {
    throw createRefused(
      "idReused",
      `node id ${member.nodeId} was used before, the highest one is ${highestNodeId}: use an id above it`,
    );
  }
  const isVoter = isPresent && status.confState.voters.includes(member.nodeId);
  return {
    kind: "propose",
    change: {
      version: "v1",
      change: { type: isVoter ? "addNode" : "addLearnerNode", nodeId: member.nodeId },
      context: encodeMemberContext([member]),
    },
  };
}

/**
 * Checks that a new member has an address and a volume id. Peers need the address to connect and
 * the volume id to identify the member. Without either, the member would be in the configuration
 * but never be contacted.
 */
function checkReachable({ nodeId, address, storeId }: MemberAddress): void {
  for (const [field, value] of [
    ["address", address],
    ["storeId", storeId],
  ] as const) {
    if (value === "") {
      throw createRefused(
        "invalidMember",
        `node ${nodeId} cannot become a member: its ${field} is empty, and without it no member could reach it`,
      );
    }
  }
}

/**
 * Checks that no other member has the same volume or address. Two members on one volume would be
 * one member with two votes, and of two members with one address only one can be reached. But a
 * replacement gets the address of the member that lost its volume, because it runs in the same pod.
 * So an address counts as free if its member is not connected.
 */
function checkNoConflict(
  member: MemberAddress,
  { status, members }: { readonly status: RaftStatus; readonly members: readonly MemberAddress[] },
): void {
  for (const { nodeId, storeId, address } of members) {
    if (nodeId !== member.nodeId && storeId === member.storeId) {
      throw createRefused(
        "memberConflict",
        `volume ${storeId} is that of node ${nodeId}: node ${member.nodeId} needs one of its own`,
      );
    }
    if (nodeId !== member.nodeId && address === member.address && isHeardFrom(status, nodeId)) {
      throw createRefused(
        "memberConflict",
        `address ${address} is that of node ${nodeId}: node ${member.nodeId} needs one of its own`,
      );
    }
  }
}

function planAddPeer(
  request: { readonly nodeId: NodeId; readonly replacesNodeId: NodeId | null },
  facts: MembershipFacts,
): MembershipPlan {
  const { status, learnerLagEntriesMax } = facts;
  const { nodeId, replacesNodeId } = request;
  const progress = status.progress?.find(({ id }) => id === nodeId);
  if (progress === undefined) {
    throw createRefused(
      "notAMember",
      `node ${nodeId} is not in the configuration: add it as a learner first`,
    );
  }
  // Refuse to promote a learner that has not acknowledged any entry. A new learner counts as active
  // before its first response, and if the log is short it hardly lags, so the other checks would
  // pass. Promoting it could cost the quorum if it is in fact unreachable.
  if (progress.match === 0) {
    throw createRefused(
      "learnerBehind",
      `learner ${nodeId} has not acknowledged anything to this leader yet: promote it when it has caught up`,
    );
  }
  if (progress.lag > learnerLagEntriesMax || progress.state === "snapshot") {
    throw createRefused(
      "learnerBehind",
      `learner ${nodeId} lacks ${progress.lag} entries, allowed are ${learnerLagEntriesMax}: promote it when it has caught up`,
    );
  }
  if (progress.shortfall !== undefined) {
    throw createRefused(
      "learnerBehind",
      `learner ${nodeId} does not keep up with the leader: promote it when it has caught up`,
    );
  }
  if (replacesNodeId === null) {
    checkQuorumRemains(status, [...status.confState.voters, nodeId]);
    return {
      kind: "propose",
      change: { version: "v1", change: { type: "addNode", nodeId }, context: EMPTY_BYTES },
    };
  }
  if (!hasPart(status.confState, replacesNodeId)) {
    throw createRefused("notAMember", `node ${replacesNodeId}, to be replaced, is not a member`);
  }
  checkQuorumRemains(
    status,
    status.confState.voters.filter((id) => id !== replacesNodeId).concat(nodeId),
  );
  return {
    kind: "propose",
    change: {
      version: "v2",
      transition: "auto",
      changes: [
        { type: "removeNode", nodeId: replacesNodeId },
        { type: "addNode", nodeId },
      ],
      context: EMPTY_BYTES,
    },
  };
}

function planRemovePeer(nodeId: NodeId, { status }: MembershipFacts): MembershipPlan {
  if (!hasPart(status.confState, nodeId)) {
    throw createRefused("notAMember", `node ${nodeId} was never a member: nothing to remove`);
  }
  checkQuorumRemains(
    status,
    status.confState.voters.filter((id) => id !== nodeId),
  );
  return {
    kind: "propose",
    change: { version: "v1", change: { type: "removeNode", nodeId }, context: EMPTY_BYTES },
  };
}

/**
 * Checks that a majority of the new voters responds and keeps up. Otherwise nothing could be
 * committed after the change.
 */
function checkQuorumRemains(status: RaftStatus, voters: readonly NodeId[]): void {
  const active = voters.filter(
    (id) => id === status.id || status.progress?.some((peer) => peer.id === id && keepsUp(peer)),
  );
  const needed = Math.floor(voters.length / 2) + 1;
  if (active.length < needed) {
    throw createRefused(
      "wouldLoseQuorum",
      `of the voters [${voters.join(", ")}] that would remain, ${active.length} respond and keep up, but ${needed} are needed`,
    );
  }
}

function hasPart(confState: ConfState, nodeId: NodeId): boolean {
  return [
    confState.voters,
    confState.learners,
    confState.votersOutgoing,
    confState.learnersNext,
  ].some((ids) => ids.includes(nodeId));
}

function createRefused(
  reason: Extract<RaftErrorDetail, { readonly code: "RAFT" }>["reason"],
  message: string,
): RaftError {
  return new RaftError(message, { code: "RAFT", reason });
}

function isHeardFrom(status: RaftStatus, nodeId: NodeId): boolean {
  return (
    nodeId === status.id ||
    status.progress?.some(({ id, recentActive }) => id === nodeId && recentActive) === true
  );
}
