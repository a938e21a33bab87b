import type { raft } from "../gen/proto.js";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import type { NodeTlsStatus } from "../tls/node-tls.ts";
import { decodePolicy, encodePolicy, UnknownPolicyError } from "../tls/policy-messages.ts";
import type { TlsPolicy } from "../tls/policy.ts";

/**
 * Validates and decodes the TLS policy of a request. Returns null if the request has no policy.
 *
 * @throws RpcError INVALID_ARGUMENT
 */
export function checkTlsPolicy(
  message: raft.v1.TlsPolicy.$Properties | null | undefined,
): TlsPolicy | null {
  if (message === null || message === undefined) {
    return null;
  }
  try {
    return decodePolicy(message);
  } catch (error) {
    throw error instanceof UnknownPolicyError
      ? new RpcError(RPC_CODE.INVALID_ARGUMENT, error.message)
      : error;
  }
}

export function toTlsStatus({
  policy,
  credentials,
  problem,
  revokedNames,
}: NodeTlsStatus): raft.v1.TlsStatus.$Shape {
  return {
    policy: encodePolicy(policy),
    certificate: credentials?.fingerprint ?? "",
    trusted: [...(credentials?.trustedFingerprints ?? [])],
    clientAuthorities: [...(credentials?.clientFingerprints ?? [])],
    expiresAtSeconds: Math.floor((credentials?.expiresAtMs ?? 0) / 1000),
    problem: problem ?? "",
    trustsIntermediates: true,
    revokedNames: { names: [...revokedNames] },
  };
}
