import { RPC_CODE, type RpcCode, RpcError } from "../grpc/rpc-error.ts";
import type { RpcContext, RpcMethod } from "../grpc/rpc.ts";
import { relay, type RelayHooks } from "../utils/relay.ts";
import { NO_LEADER_TEXT, toEtcdStatus } from "./status.ts";

/**
 * Maps the codes of failures that are this member's fault, not the request's, to codes that make
 * clients try another member.
 */
const OWN_FAULTS: ReadonlyMap<RpcCode, RpcCode> = new Map([
  [RPC_CODE.UNKNOWN, RPC_CODE.UNAVAILABLE],
  [RPC_CODE.RESOURCE_EXHAUSTED, RPC_CODE.UNAVAILABLE],
  // Clients retry at another member after both INTERNAL and UNAVAILABLE. DATA_LOSS becomes
  // INTERNAL, so that the server still logs the error.
  [RPC_CODE.DATA_LOSS, RPC_CODE.INTERNAL],
]);

const RESUMING: RelayHooks<Uint8Array, Uint8Array> = {
  map: (response) => response,
  failed: toResumable,
};

/**
 * Wraps a stream that clients can resume at another member, such as a watch or a lease keep-alive,
 * so that its errors let them do so.
 *
 * Clients resume after UNAVAILABLE and INTERNAL. Any other code permanently ends the watches of
 * etcd's Go client and of jetcd. So does the text "no leader", which is therefore sent only to
 * clients that require a leader.
 */
export function resumable(method: RpcMethod): RpcMethod {
  if (method.kind !== "stream") {
    return method;
  }
  return {
    ...method,
    call: (requests: AsyncIterable<Uint8Array>, context: RpcContext) =>
      relay(() => method.call(requests, context), RESUMING),
  };
}

/** Returns the error with which a stream must end so that its client resumes it elsewhere. */
export function toResumable(error: unknown): unknown {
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
