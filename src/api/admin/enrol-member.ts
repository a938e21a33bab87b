import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { MemberAddress } from "../../storage/types.ts";
import type { ServedNode } from "../served-node.ts";

/** Every learner costs the leader a connection and its share of the log. */
const LEARNERS_MAX = 16;

/**
 * Adds a new embedded member as a learner, and returns its node id. The id is decided by a
 * committed configuration, so members that start together get different ones. A volume that is a
 * member already gets its id again, so that the call may be repeated.
 *
 * @throws RpcError ALREADY_EXISTS | OUT_OF_RANGE, and the errors of `addLearner`.
 */
export async function enrolMember(
  node: Pick<ServedNode, "status" | "addLearner">,
  { address, storeId }: Omit<MemberAddress, "nodeId">,
  deadlineMs: number,
): Promise<number> {
  const { memberBook, confState, role } = node.status();
  const { members, highestNodeId, configurationIndex } = memberBook;
  const known = members.find((member) => member.address === address || member.storeId === storeId);
  // Another member's list may be out of date, so it only says that it does not lead.
  const leads = role === "leader";
  if (leads && known !== undefined && (known.address !== address || known.storeId !== storeId)) {
    throw new RpcError(
      RPC_CODE.ALREADY_EXISTS,
      `node ${known.nodeId} at ${known.address} has the same address or folder: call removePeer(${known.nodeId}) on the leader first`,
    );
  }
  if (leads && known === undefined && confState.learners.length >= LEARNERS_MAX) {
    throw new RpcError(
      RPC_CODE.OUT_OF_RANGE,
      `the cluster has ${LEARNERS_MAX} learners, and no more are allowed: call addPeer or removePeer for some of them`,
    );
  }
  const nodeId = known?.nodeId ?? highestNodeId + 1;
  await node.addLearner({ member: { nodeId, address, storeId }, configurationIndex, deadlineMs });
  return nodeId;
}
