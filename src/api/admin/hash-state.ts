import { ADMIN } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { longUnaryMethod, type RpcContext, type RpcMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { NodeAccess } from "../node-access.ts";

/**
 * Creates the `HashState` method of `raft.v1.Admin`, which returns a hash of this member's state
 * machine data.
 */
export function hashStateMethod({ access }: { readonly access: NodeAccess }): RpcMethod {
  let isHashing = false;
  const hashState = async (context: RpcContext): Promise<raft.v1.HashStateResponse.$Shape> => {
    const { node } = access.running();
    if (isHashing) {
      throw new RpcError(
        RPC_CODE.RESOURCE_EXHAUSTED,
        "the state is being hashed already: try again when that is done",
      );
    }
    isHashing = true;
    try {
      return await node.hashState({ signal: context.signal });
    } finally {
      isHashing = false;
    }
  };
  return longUnaryMethod(ADMIN.HashState, (_request, context) => hashState(context));
}
