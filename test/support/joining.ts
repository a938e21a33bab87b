import { raft } from "../../src/gen/proto.js";
import type { RaftNodeProcess } from "./raft-node-process.ts";

/** What the leader must know about a node to add it to the cluster. */
export interface NewMember {
  readonly nodeId: number;
  readonly storeId: string;
  readonly peerAddress: string;
}

/** Returns the node that claims to be the leader with the highest term, or null if none does. */
export function latestLeader<Node extends { readonly status: raft.v1.StatusResponse }>(
  nodes: readonly Node[],
): Node | null {
  const leaders = nodes.filter(({ status }) => status.role === raft.v1.Role.LEADER);
  return leaders.toSorted((left, right) => right.status.term - left.status.term)[0] ?? null;
}

/**
 * Tells an unassigned node which cluster it joins, and with which id.
 *
 * @throws Error if the node refuses.
 */
export async function assignToCluster(
  node: RaftNodeProcess,
  { clusterId, nodeId, peerAddress }: Omit<NewMember, "storeId"> & { readonly clusterId: string },
): Promise<NewMember> {
  const { storeId } = await node.status();
  const request = raft.v1.JoinRequest.encode({ clusterId, nodeId, storeId }).finish();
  if ((await node.admin("Join", request, Boolean)) === null) {
    throw new Error(`Join of node ${nodeId} was refused`);
  }
  return { nodeId, storeId, peerAddress };
}

/** Encodes the request for `AddLearnerNode`. */
export function addLearnerRequest(member: NewMember, configurationIndex: number): Uint8Array {
  return raft.v1.AddLearnerNodeRequest.encode({ ...member, configurationIndex }).finish();
}

/** Encodes the request for `AddNode`, which promotes a learner to a voter. */
export function promoteRequest(nodeId: number, configurationIndex: number): Uint8Array {
  return raft.v1.AddNodeRequest.encode({ nodeId, configurationIndex }).finish();
}
