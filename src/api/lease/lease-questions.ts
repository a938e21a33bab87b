import { Buffer } from "node:buffer";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { NodeId } from "../../raft/types.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import { toInt64 } from "../../utils/bytes.ts";
import type { LeaseQuestion, LeaseTime } from "./lessor.ts";

const ID_BYTES = 8;
const UNKNOWN = -1;
const ENDING = -2;

export function toTimesRequest(
  questions: readonly LeaseQuestion[],
  meant: { readonly clusterId: string; readonly toNodeId: NodeId },
): raft.v1.LeaseTimesRequest.$Shape {
  return {
    ...meant,
    renewed: encodeIds(questions.filter(({ isRenewal }) => isRenewal)),
    asked: encodeIds(questions.filter(({ isRenewal }) => !isRenewal)),
  };
}

/** @throws RpcError INVALID_ARGUMENT. */
export function toQuestions({
  renewed,
  asked,
}: Pick<raft.v1.LeaseTimesRequest, "renewed" | "asked">): readonly LeaseQuestion[] {
  return [
    ...decodeIds(renewed).map((id) => ({ id, isRenewal: true })),
    ...decodeIds(asked).map((id) => ({ id, isRenewal: false })),
  ];
}

export function toLeftMs(times: readonly LeaseTime[]): number[] {
  return times.map((time) =>
    time === "unknown" ? UNKNOWN : time === "ending" ? ENDING : Math.floor(time),
  );
}

/**
 * Converts the leader's response to one result for each of the `questions` (requests to renew a
 * lease or to read its remaining time), in their order. The results must be reordered, because the
 * response (`leftMs`) lists all renewals first.
 */
export function fromAnswer(
  questions: readonly LeaseQuestion[],
  leftMs: readonly number[],
): readonly LeaseTime[] {
  if (leftMs.length !== questions.length) {
    throw new RpcError(
      RPC_CODE.INTERNAL,
      `the leader gave ${leftMs.length} answers to ${questions.length} questions about leases`,
    );
  }
  let renewed = 0;
  let asked = questions.filter(({ isRenewal }) => isRenewal).length;
  return questions.map(({ isRenewal }) => {
    const time = leftMs[isRenewal ? renewed : asked] ?? UNKNOWN;
    renewed += isRenewal ? 1 : 0;
    asked += isRenewal ? 0 : 1;
    return time === UNKNOWN ? "unknown" : time === ENDING ? "ending" : time;
  });
}

function encodeIds(questions: readonly LeaseQuestion[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(questions.length * ID_BYTES);
  for (const [at, { id }] of questions.entries()) {
    bytes.writeBigInt64BE(BigInt(id), at * ID_BYTES);
  }
  return bytes;
}

function decodeIds(bytes: Uint8Array): readonly LeaseId[] {
  if (bytes.length % ID_BYTES !== 0) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `ids of leases have ${ID_BYTES} bytes each, found ${bytes.length} bytes`,
    );
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return Array.from({ length: bytes.length / ID_BYTES }, (_, at) =>
    toInt64(view.getBigInt64(at * ID_BYTES)),
  );
}
