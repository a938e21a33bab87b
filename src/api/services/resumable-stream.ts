import { RPC_CODE, type RpcCode, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext, RpcMethod } from "../../grpc/rpc.ts";
import { NO_LEADER_TEXT, toEtcdStatus } from "../status.ts";

/** For faults of this member, not of the request: the code on which clients try another member. */
const OWN_FAULTS: ReadonlyMap<RpcCode, RpcCode> = new Map([
  [RPC_CODE.UNKNOWN, RPC_CODE.UNAVAILABLE],
  [RPC_CODE.RESOURCE_EXHAUSTED, RPC_CODE.UNAVAILABLE],
  // It is written to the log, too.
  [RPC_CODE.DATA_LOSS, RPC_CODE.INTERNAL],
]);

/**
 * For a stream that clients continue at another member: a watch, or one that keeps leases alive.
 *
 * They do so on UNAVAILABLE and INTERNAL. Any other code ends the watches of etcd's Go client and
 * of jetcd for good, and so does the text "no leader", which is for those that require one.
 */
export function resumable(method: RpcMethod): RpcMethod {
  if (method.kind !== "stream") {
    return method;
  }
  return {
    ...method,
    call: async function* call(requests: AsyncIterable<Uint8Array>, context: RpcContext) {
      try {
        yield* method.call(requests, context);
      } catch (error) {
        throw toResumable(error);
      }
    },
  };
}

function toResumable(error: unknown): unknown {
  if (error instanceof RpcError) {
    return error;
  }
  const { code, message } = toEtcdStatus(error);
  if (message === NO_LEADER_TEXT && error instanceof Error) {
    return new RpcError(RPC_CODE.UNAVAILABLE, `etcdserver: ${error.message}`, { cause: error });
  }
  const ownFault = OWN_FAULTS.get(code);
  return ownFault === undefined ? error : new RpcError(ownFault, message, { cause: error });
}
