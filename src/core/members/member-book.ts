import type { ConfChangeRequest, ConfState, LogIndex, NodeId } from "../../raft/index.ts";
import type { MemberAddress, MemberBook } from "../../storage/types.ts";
import { FORMAT_VERSION_FIRST } from "../../model/format-versions.ts";
import { decodeFormatContext, decodeMemberContext } from "./member-context.ts";

/** All ids in the configuration, in ascending order, including the outgoing half of a joint one. */
export function memberIds(confState: ConfState): readonly NodeId[] {
  const ids = new Set([
    ...confState.voters,
    ...confState.learners,
    ...confState.votersOutgoing,
    ...confState.learnersNext,
  ]);
  return [...ids].sort((left, right) => left - right);
}

/**
 * Returns true if the node id belongs to a former member, and so is never used again. That holds
 * for every id that is not in the member list and not above the highest id that the cluster has
 * assigned so far.
 */
export function isRemovedMember(nodeId: NodeId, book: MemberBook): boolean {
  return nodeId <= book.highestNodeId && !book.members.some((member) => member.nodeId === nodeId);
}

/** Returns the single changes of a ConfChange (v1) or a ConfChangeV2 as one list. */
export function listChanges(
  request: ConfChangeRequest,
): readonly { readonly type: string; readonly nodeId: NodeId }[] {
  return request.version === "v1" ? [request.change] : request.changes;
}

/**
 * Returns the member book (the list of members' addresses and volumes) after the change at `index`
 * has been applied and `confState` is in force. New members come from the change's `context` field,
 * members that left the configuration are removed, and the highest id never decreases.
 *
 * @throws MemberContextError if the change's context cannot be read.
 */
export function updateMemberBook(
  book: MemberBook,
  applied: {
    readonly index: LogIndex;
    readonly change: ConfChangeRequest;
    readonly confState: ConfState;
  },
): MemberBook {
  const byId = new Map<NodeId, MemberAddress>();
  for (const member of [...book.members, ...decodeMemberContext(applied.change.context)]) {
    byId.set(member.nodeId, member);
  }
  const ids = memberIds(applied.confState);
  const members: MemberAddress[] = [];
  for (const nodeId of ids) {
    members.push(byId.get(nodeId) ?? { nodeId, address: "", storeId: "" });
  }
  const highestNodeId = Math.max(
    book.highestNodeId,
    ...ids,
    ...listChanges(applied.change).map((change) => change.nodeId),
  );
  const formatVersion = Math.max(
    book.formatVersion ?? FORMAT_VERSION_FIRST,
    decodeFormatContext(applied.change.context) ?? FORMAT_VERSION_FIRST,
  );
  return {
    members,
    highestNodeId,
    configurationIndex: applied.index,
    ...(formatVersion > FORMAT_VERSION_FIRST ? { formatVersion } : {}),
  };
}
