import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import type { NodeStatus } from "../node.ts";

/**
 * Sends clients to another member while this member has no state, because its store would look
 * empty. This happens when it has just joined, or has deleted an outdated state to make room for
 * the new one.
 *
 * The error avoids etcd's "no leader" text, which makes Go and Java clients end a watch
 * permanently.
 *
 * @throws RpcError UNAVAILABLE.
 */
export function checkServedState({
  applied,
  isStateMissing,
}: Pick<NodeStatus, "applied" | "isStateMissing">): void {
  if (isStateMissing || applied === 0) {
    throw new RpcError(
      RPC_CODE.UNAVAILABLE,
      "etcdserver: this member is receiving the cluster's state and has none to serve: use another one",
    );
  }
}
