import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger } from "../../grpc/rpc.ts";

/**
 * Refuses a peer's request that names another member, because an address may lead to another pod
 * than before.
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
