import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger } from "../../grpc/rpc.ts";

/**
 * Throws if a peer's request is addressed to another member. This can happen because an address may
 * now belong to a different pod.
 */
export function checkMeant(
  meant: { readonly clusterId: string; readonly toNodeId: number },
  { clusterId, nodeId }: { readonly clusterId: string; readonly nodeId: number },
): void {
  if (meant.clusterId !== clusterId || checkInteger(meant.toNodeId, "to_node_id") !== nodeId) {
    throw new RpcError(
      RPC_CODE.FAILED_PRECONDITION,
      `the request is for node ${meant.toNodeId} of cluster ${meant.clusterId}, and this is node ${nodeId} of cluster ${clusterId}`,
    );
  }
}
