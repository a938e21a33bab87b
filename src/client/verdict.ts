import { LEADER_TRAILER, NOT_DONE_TRAILER, REFUSAL_TRAILER } from "../api/status.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import type { CallError } from "../grpc/unary-client.ts";
import type { CommandOutcome } from "./client-error.ts";

/**
 * The kind of a request decides whether it is safe to retry. A plain `command` has no client
 * session or idempotency key that deduplicates it,
 * so a retry could take effect a second time.
 */
export type RequestKind = "query" | "command" | "sessionCommand" | "keyedCommand";

/** The retry state of a request: what is known from its failed attempts so far. */
export interface Progress {
  /** True if an earlier attempt may have taken effect. */
  readonly isUncertain: boolean;
  /** The number of attempts that failed with an internal error or data loss on the member. */
  readonly faults: number;
}

export const NO_PROGRESS: Progress = { isUncertain: false, faults: 0 };

export type Verdict =
  | { readonly kind: "repeat"; readonly progress: Progress }
  | { readonly kind: "fail"; readonly outcome: CommandOutcome }
  /** The session has ended and the command had no effect, so it can be sent in a new session. */
  | { readonly kind: "sessionEnded" };

/**
 * A request fails after this many internal errors. An error on one member may come from a damaged
 * volume, but errors on several members in a row indicate a bug.
 */
const FAULTS_MAX = 3;
const FAULTS: ReadonlySet<number> = new Set([RPC_CODE.INTERNAL, RPC_CODE.DATA_LOSS]);
/** After these codes a command may have taken effect. */
const UNCERTAIN: ReadonlySet<number> = new Set([
  RPC_CODE.UNAVAILABLE,
  RPC_CODE.UNKNOWN,
  RPC_CODE.DEADLINE_EXCEEDED,
  RPC_CODE.CANCELLED,
  ...FAULTS,
]);
/**
 * These gRPC codes mean that the cluster refuses the command itself. Any earlier attempt with an
 * unknown outcome must have been refused for the same reason, so the command certainly had no
 * effect.
 */
const DECISIVE: ReadonlySet<number> = new Set([
  RPC_CODE.INVALID_ARGUMENT,
  RPC_CODE.OUT_OF_RANGE,
  RPC_CODE.NOT_FOUND,
  RPC_CODE.FAILED_PRECONDITION,
  RPC_CODE.UNIMPLEMENTED,
]);

/**
 * Decides whether to retry a request after a failed attempt. `before` is what is known from the
 * earlier attempts.
 */
export function judge(
  error: Pick<CallError, "code" | "metadata">,
  { kind, before }: { readonly kind: RequestKind; readonly before: Progress },
): Verdict {
  const { code, metadata } = error;
  const [refusal] = metadata.get(REFUSAL_TRAILER);
  // Retry if the error has a gRPC trailer which proves that the attempt had no effect. One trailer
  // says so explicitly. The other names the leader, and comes from a member that did not forward
  // the request there.
  if ([NOT_DONE_TRAILER, LEADER_TRAILER].some((name) => metadata.get(name).length > 0)) {
    return { kind: "repeat", progress: before };
  }
  if (UNCERTAIN.has(code)) {
    const faults = before.faults + (FAULTS.has(code) ? 1 : 0);
    if (kind === "command" || faults >= FAULTS_MAX) {
      return { kind: "fail", outcome: kind === "query" ? "notDone" : "unknown" };
    }
    return { kind: "repeat", progress: { isUncertain: kind !== "query", faults } };
  }
  // Another member would only stall on the same command. An earlier attempt may have passed its own
  // trial run on other rows.
  if (refusal === "trial") {
    return { kind: "fail", outcome: before.isUncertain ? "unknown" : "notDone" };
  }
  const isRepeatable = kind === "sessionCommand" || kind === "keyedCommand";
  // This one refusal is not kept under a key, so a delayed attempt may succeed after an upgrade.
  if (kind === "keyedCommand" && code === RPC_CODE.UNIMPLEMENTED && before.isUncertain) {
    return { kind: "fail", outcome: "unknown" };
  }
  // The state machine's own refusal is the kept result of every attempt, whatever its code.
  if (isRepeatable && refusal === "state-machine") {
    return { kind: "fail", outcome: "notDone" };
  }
  if (isRepeatable && code === RPC_CODE.FAILED_PRECONDITION) {
    if (refusal === "session-ended") {
      return before.isUncertain ? { kind: "fail", outcome: "unknown" } : { kind: "sessionEnded" };
    }
    if (refusal === "result-not-kept") {
      return { kind: "fail", outcome: "done" };
    }
  }
  // The member refused this attempt of the request. If an earlier attempt may have taken effect, a
  // refusal such as a full disk does not tell whether it did, so retry until the outcome is known.
  // Fail as not done if no earlier attempt is in doubt, or if the status code (`DECISIVE`) shows
  // that every attempt must have been refused.
  return before.isUncertain && !DECISIVE.has(code)
    ? { kind: "repeat", progress: before }
    : { kind: "fail", outcome: "notDone" };
}
