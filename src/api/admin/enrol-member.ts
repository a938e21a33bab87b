import { RaftError } from "../../core/errors.ts";
import { isPassingRefusal } from "../../core/members/peer-changes.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { ServedNode } from "../served-node.ts";

/** Every learner costs the leader a connection and its share of the log. */
const LEARNERS_MAX = 16;
/** Every further voter slows each write down. The operator has the same limit. */
const VOTERS_MAX = 9;
const TOO_MANY_VOTERS = `the cluster has ${VOTERS_MAX} voters, and no more are allowed: remove one first, or start this member with voter: false`;

export interface Enrolment {
  readonly address: string;
  readonly storeId: string;
  /** It is empty if the caller does not say which cluster it means. */
  readonly clusterId: string;
  readonly wantsVote: boolean;
}

export interface MemberChange {
  readonly kind: "promote" | "remove";
  readonly clusterId: string;
  readonly nodeId: number;
}

/** Why a change was refused, as a code and as a sentence. Both are empty if it is done. */
export interface ChangeOutcome {
  readonly reason: string;
  readonly refusal: string;
}

/**
 * Adds a new embedded member as a learner, and returns its node id. The id is decided by a
 * committed configuration, so members that start together get different ones. A volume that is a
 * member already gets its id again, so that the call may be repeated.
 *
 * @throws RpcError ALREADY_EXISTS | OUT_OF_RANGE, and the errors of `addLearner`.
 */
export async function enrolMember(
  node: Pick<ServedNode, "status" | "addLearner">,
  { address, storeId, clusterId, wantsVote }: Enrolment,
  deadlineMs: number,
): Promise<number> {
  const { memberBook, confState, role, clusterId: ownClusterId } = node.status();
  checkCluster(clusterId || ownClusterId, ownClusterId);
  const { members, highestNodeId, configurationIndex } = memberBook;
  const known = members.find((member) => member.address === address || member.storeId === storeId);
  // Another member's list may be out of date, so it only says that it does not lead.
  const leads = role === "leader";
  if (leads && known !== undefined && (known.address !== address || known.storeId !== storeId)) {
    throw new RpcError(
      RPC_CODE.ALREADY_EXISTS,
      `node ${known.nodeId} at ${known.address} has the same address or folder: call remove(${known.nodeId}) on another member first`,
    );
  }
  if (leads && known === undefined && confState.learners.length >= LEARNERS_MAX) {
    throw new RpcError(
      RPC_CODE.OUT_OF_RANGE,
      `the cluster has ${LEARNERS_MAX} learners, and no more are allowed: remove some of them`,
    );
  }
  if (leads && known === undefined && wantsVote && confState.voters.length >= VOTERS_MAX) {
    throw new RpcError(RPC_CODE.OUT_OF_RANGE, TOO_MANY_VOTERS);
  }
  const nodeId = known?.nodeId ?? highestNodeId + 1;
  await node.addLearner({ member: { nodeId, address, storeId }, configurationIndex, deadlineMs });
  return nodeId;
}

/**
 * Makes one attempt to promote or remove an embedded member. A leader that is to be removed hands
 * its leadership over instead, so that the caller's next attempt goes to its successor.
 *
 * @throws RaftError or RpcError if this node does not lead, or if another attempt may succeed.
 */
export async function changeMember(
  node: Pick<ServedNode, "status" | "addPeer" | "removePeer" | "transferLeadership">,
  { kind, clusterId, nodeId }: MemberChange,
  deadlineMs: number,
): Promise<ChangeOutcome> {
  const own = node.status();
  checkCluster(clusterId, own.clusterId);
  const { voters } = own.confState;
  const leads = own.role === "leader";
  // The change is refused if the configuration is no longer the one that was checked here.
  const call = { nodeId, configurationIndex: own.memberBook.configurationIndex, deadlineMs };
  try {
    if (kind === "remove") {
      if (leads && nodeId === own.nodeId) {
        await node.transferLeadership({ nodeId: null, deadlineMs }).catch(ignoreNoSuccessor);
      }
      await node.removePeer(call);
    } else if (leads && voters.length >= VOTERS_MAX && !voters.includes(nodeId)) {
      return { reason: "tooManyVoters", refusal: TOO_MANY_VOTERS };
    } else {
      await node.addPeer({ ...call, replacesNodeId: null });
    }
    return { reason: "", refusal: "" };
  } catch (error) {
    if (error instanceof RaftError && error.detail.code === "RAFT" && !isPassingRefusal(error)) {
      return { reason: error.detail.reason, refusal: error.message };
    }
    throw error;
  }
}

/** If no voter can take over, the removal that follows says why the others have no quorum. */
function ignoreNoSuccessor(error: unknown): void {
  if (!(error instanceof RaftError && error.code === "RAFT")) {
    throw error;
  }
}

/** An address in an outdated member list may belong to a recovered or restored cluster by now. */
function checkCluster(meant: string, own: string): void {
  if (meant !== own) {
    throw new RpcError(
      RPC_CODE.FAILED_PRECONDITION,
      `the call is for cluster ${meant}, but this member belongs to cluster ${own}`,
    );
  }
}
