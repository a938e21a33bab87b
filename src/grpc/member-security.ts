import { type OutgoingSecurity, secureContextOf } from "../tls/secure-socket.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";
import type { ChannelSecurity } from "./unary-client.ts";

/**
 * Returns the TLS settings for a gRPC channel to a member, or null for plaintext.
 *
 * @throws RpcError UNAVAILABLE if members must use TLS and this program cannot.
 */
export function memberSecurity(outgoing: OutgoingSecurity): ChannelSecurity | null {
  if (outgoing.kind === "impossible") {
    throw new RpcError(RPC_CODE.UNAVAILABLE, outgoing.reason);
  }
  return outgoing.kind === "plaintext"
    ? null
    : { secureContext: secureContextOf(outgoing.credentials), hosts: outgoing.hosts };
}
