import { CANNOT_SERVE_TEXT, NOT_DONE_TRAILER } from "../api/status.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { type CallError, isCallError } from "../grpc/unary-client.ts";
import { CLOSED_KEYSPACE_HEADER } from "../model/keyspaces.ts";
import { USER_EMPTY } from "../state-machine/kv/auth/auth-texts.ts";
import { EtcdError, type FailedCall } from "./etcd-error.ts";

/**
 * The gRPC status codes of an outage, after which a write may or may not have taken effect.
 * UNAVAILABLE is included because it is also reported when the connection breaks after the request
 * was sent.
 */
export const OUTAGE_CODES: ReadonlySet<number> = new Set([
  RPC_CODE.UNAVAILABLE,
  RPC_CODE.UNKNOWN,
  RPC_CODE.DEADLINE_EXCEEDED,
  RPC_CODE.CANCELLED,
  RPC_CODE.INTERNAL,
]);

/** Returns true if it is safe to retry the failed call on another member. */
export function mayAskAnother(method: { readonly writes: boolean }, error: CallError): boolean {
  return error.code === RPC_CODE.UNAVAILABLE && (!method.writes || isNotDone(error));
}

/**
 * Returns true if the member reported in a trailer that the request had no effect. A broken
 * connection gives no such guarantee.
 */
function isNotDone({ metadata }: CallError): boolean {
  return metadata.get(NOT_DONE_TRAILER).length > 0;
}

export function callFailed({
  writes,
  ...call
}: Pick<FailedCall, "method" | "endpoint" | "error"> & { readonly writes: boolean }): EtcdError {
  const { error } = call;
  const problem = problemOf(error);
  const isAway = error.code === RPC_CODE.UNAVAILABLE || error.code === RPC_CODE.DEADLINE_EXCEEDED;
  let outcome: FailedCall["outcome"] = isAway ? "unavailable" : "refused";
  if (problem.kind === "closed") {
    outcome = "unavailable";
  } else if (writes && OUTAGE_CODES.has(error.code) && !isNotDone(error)) {
    outcome = "unknown";
  }
  return new EtcdError({ kind: "call", ...call, outcome, problem }, { cause: error });
}

function problemOf({ code, details, metadata }: CallError): FailedCall["problem"] {
  if (code === RPC_CODE.UNIMPLEMENTED) {
    return { kind: "customMachine" };
  }
  const [state] = metadata.get(CLOSED_KEYSPACE_HEADER);
  if (state !== undefined) {
    return { kind: "closed", state: String(state) };
  }
  if (details === USER_EMPTY.message) {
    return { kind: "needsLogin" };
  }
  if (details === CANNOT_SERVE_TEXT) {
    return { kind: "cannotServe" };
  }
  // The gRPC library goes on with its inner steps, such as "LB pick: 0.003s".
  const [, seconds] = /^Deadline exceeded after ([\d.]+)s/.exec(details) ?? [];
  return seconds === undefined ? { kind: "other" } : { kind: "timeout", seconds: Number(seconds) };
}

/** Returns the facts if the error is that of a single call, and null otherwise. */
export function failedCall(error: unknown): FailedCall | null {
  return error instanceof EtcdError && error.failure.kind === "call" ? error.failure : null;
}

/** Returns the gRPC code of the call that has caused the error, or null if none has. */
export function codeOf(error: unknown): number | null {
  return error instanceof Error && isCallError(error.cause) ? error.cause.code : null;
}

/** Returns the response, or null if the call fails with one of these gRPC codes. */
export async function unless<T>(codes: readonly number[], call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    if (codes.includes(codeOf(error) ?? -1)) {
      return null;
    }
    throw error;
  }
}
