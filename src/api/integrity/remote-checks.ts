import { Buffer } from "node:buffer";
import { MEMBER_CHECKS } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type ClientMethod, isCallError } from "../../grpc/unary-client.ts";
import type { NodeId } from "../../raft/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import { callMember } from "../member-channel.ts";
import { fromCopyMessage, toComparisonMessage, toWantedMessage } from "./integrity-messages.ts";
import type { MemberChecks } from "./integrity-port.ts";

const SHORT_CALL_MS = 5000;
/**
 * Hashing a peer's state may take hours, so that call has no deadline. It fails only if the peer
 * answers no pings for this long.
 */
const SILENCE_MAX_MS = 60_000;
/**
 * The largest accepted response from a peer. It exceeds the largest value that any member accepts.
 */
const ANSWER_BYTES_MAX: number = 72 * 1024 * 1024;
const UNAVAILABLE: number = RPC_CODE.UNAVAILABLE;

export interface RemoteMember {
  readonly clusterId: string;
  readonly nodeId: NodeId;
  /** `host:port` of the member's peer port. */
  readonly address: string;
  /** The `authorization` header for calls to peers. */
  readonly authorization: string;
  readonly security: OutgoingSecurity;
}

/**
 * Returns a gRPC client that fetches stored values and state hashes from another member, for data
 * integrity checks. These calls are rare, so each one opens its own connection.
 */
export function remoteChecks(member: RemoteMember): MemberChecks {
  const meant = { clusterId: member.clusterId, toNodeId: member.nodeId };
  return {
    fetchValues: async (wanted, { signal }) => {
      const request = { ...meant, values: wanted.map(toWantedMessage) };
      const limits = { signal, timeoutMs: SHORT_CALL_MS };
      return (await call(member, MEMBER_CHECKS.FetchValues, request, limits)).copies.map(
        fromCopyMessage,
      );
    },
    hashAt: async (index, { signal }) => {
      const limits = { signal, timeoutMs: Number.POSITIVE_INFINITY };
      const { hash, appliedIndex } = await call(
        member,
        MEMBER_CHECKS.HashAt,
        { ...meant, index },
        limits,
      );
      return hash.length > 0
        ? { kind: "hash", hash: Buffer.from(hash).toString("hex") }
        : { kind: "passed", appliedIndex };
    },
    report: async ({ comparison, outvotedNodeIds }, { signal }) => {
      const request = {
        ...meant,
        comparison: toComparisonMessage(comparison),
        outvotedNodeIds: [...outvotedNodeIds],
      };
      await call(member, MEMBER_CHECKS.ReportComparison, request, {
        signal,
        timeoutMs: SHORT_CALL_MS,
      });
    },
  };
}

async function call<Request, Response>(
  member: RemoteMember,
  method: ClientMethod<Request, Response>,
  request: Request,
  { signal, timeoutMs }: { readonly signal: AbortSignal; readonly timeoutMs: number },
): Promise<Response> {
  const { address, authorization, security } = member;
  const limits = { answerBytesMax: ANSWER_BYTES_MAX, silenceMaxMs: SILENCE_MAX_MS };
  try {
    return await callMember(
      address,
      { method, request, timeoutMs },
      { authorization, security, signal, ...limits },
    );
  } catch (error) {
    if (!isCallError(error)) {
      throw error;
    }
    const code = error.code === UNAVAILABLE ? RPC_CODE.UNAVAILABLE : RPC_CODE.FAILED_PRECONDITION;
    throw new RpcError(code, error.details, { cause: error });
  }
}
