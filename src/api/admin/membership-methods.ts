import { ADMIN } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import type { LogIndex, NodeId } from "../../raft/index.ts";
import { checkMemberRequest, checkNodeId } from "../identity-request.ts";
import type { NodeAccess } from "../node-access.ts";
import { type RpcContext, type RpcMethod, checkInteger, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

/** The methods of `raft.v1.Admin` that change who is a member, who votes and who leads. */
export function createMembershipMethods(dependencies: {
  readonly access: NodeAccess;
}): readonly RpcMethod[] {
  const { access } = dependencies;

  const addLearner = async (
    request: raft.v1.AddLearnerNodeRequest,
    context: RpcContext,
  ): Promise<raft.v1.MembershipResponse.$Shape> => {
    const member = checkMemberRequest(request);
    const configurationIndex = await access
      .running()
      .node.addLearner({ member, ...fencedCall(request, context) });
    return { configurationIndex };
  };

  const addNode = async (
    request: raft.v1.AddNodeRequest,
    context: RpcContext,
  ): Promise<raft.v1.MembershipResponse.$Shape> => {
    const nodeId = checkNodeId(request.nodeId, "node_id");
    const replacesNodeId = checkOptionalNodeId(request.replacesNodeId, "replaces_node_id");
    if (replacesNodeId === nodeId) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `replaces_node_id must be another node than node_id, found ${nodeId} for both`,
      );
    }
    const configurationIndex = await access
      .running()
      .node.addPeer({ nodeId, replacesNodeId, ...fencedCall(request, context) });
    return { configurationIndex };
  };

  const removeNode = async (
    request: raft.v1.RemoveNodeRequest,
    context: RpcContext,
  ): Promise<raft.v1.MembershipResponse.$Shape> => {
    const nodeId = checkNodeId(request.nodeId, "node_id");
    const configurationIndex = await access
      .running()
      .node.removePeer({ nodeId, ...fencedCall(request, context) });
    return { configurationIndex };
  };

  const transferLeadership = async (
    request: raft.v1.TransferLeadershipRequest,
    context: RpcContext,
  ): Promise<raft.v1.TransferLeadershipResponse.$Shape> => {
    const nodeId = checkOptionalNodeId(request.nodeId, "node_id");
    const leaderId = await access
      .running()
      .node.transferLeadership({ nodeId, ...fencedCall(request, context) });
    return { leaderId };
  };

  return [
    unaryMethod(ADMIN.AddLearnerNode, addLearner),
    unaryMethod(ADMIN.AddNode, addNode),
    unaryMethod(ADMIN.RemoveNode, removeNode),
    unaryMethod(ADMIN.TransferLeadership, transferLeadership),
  ];
}

function fencedCall(
  request: { readonly configurationIndex: number },
  context: RpcContext,
): {
  readonly configurationIndex: LogIndex;
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
} {
  return {
    configurationIndex: checkInteger(request.configurationIndex, "configuration_index"),
    deadlineMs: context.deadlineMs,
    signal: context.signal,
  };
}

/** Validates a node id field in which 0 means "no node", and returns null for 0. */
function checkOptionalNodeId(value: number, field: string): NodeId | null {
  return checkInteger(value, field) === 0 ? null : checkNodeId(value, field);
}
