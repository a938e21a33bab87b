import { RPC_CODE, rpcCodeName } from "../grpc/rpc-error.ts";
import { type CallError, type ClientMethod, isCallError } from "../grpc/unary-client.ts";
import { assertNever } from "../utils/assert.ts";
import { Backoff } from "../utils/backoff.ts";
import type { CallLimits } from "./call-limits.ts";
import { type CommandOutcome, RaftClientError } from "./client-error.ts";
import type { MemberConnection } from "./member-connection.ts";
import { type Members, NoMemberError } from "./members.ts";
import { judge, NO_PROGRESS, type Progress, type RequestKind } from "./verdict.ts";

/** The cluster has ended the session in which a command was sent. The command had no effect. */
export class SessionEndedError extends Error {
  override readonly name = "SessionEndedError";
}

const UNKNOWN_OUTCOME = "the command may or may not have taken effect";

/**
 * Sends a request and retries it until it succeeds, is refused or times out. After a failure, the
 * retry goes to another member if possible.
 *
 * @throws RaftClientError; SessionEndedError.
 */
export async function send<Request, Response>(
  call: {
    readonly method: ClientMethod<Request, Response>;
    readonly request: Request;
    readonly kind: RequestKind;
    /**
     * The id of the cluster in which the request's session was opened. A cluster that was recovered
     * without a quorum has a new id, and may reuse the number of a lost session for a new one.
     */
    readonly clusterId?: string;
  },
  { limits, members }: { readonly limits: CallLimits; readonly members: Members },
): Promise<Response> {
  const { method, request, kind, clusterId } = call;
  const { deadlineMs, signal } = limits;
  const backoff = new Backoff({ baseMs: 10, maxMs: 500 }, members.environment);
  let progress = NO_PROGRESS;
  let lastFailure: string | null = null;
  for (;;) {
    let connection: MemberConnection | null = null;
    try {
      connection = await limits.within(members.connection());
      if (clusterId !== undefined && clusterId !== members.clusterId) {
        throw sessionLost(progress);
      }
      // Check that the connection to the member is still usable. Another request may have failed on
      // it and dropped it while this request was waiting for it.
      if (connection.isReady) {
        return await connection.request({ method, request, deadlineMs, signal });
      }
    } catch (error) {
      if (signal.aborted) {
        // The request has timed out or was cancelled. A command's outcome is then unknown if an
        // earlier attempt may have taken effect, or if this attempt had a connection and so may
        // have reached the member.
        const isUncertain = progress.isUncertain || (connection !== null && kind !== "query");
        throw givenUp(signal.reason, { outcome: isUncertain ? "unknown" : "notDone", lastFailure });
      }
      if (error instanceof NoMemberError) {
        lastFailure = error.message;
      } else if (connection !== null && isCallError(error)) {
        lastFailure = error.details;
        progress = progressAfter(error, { kind, before: progress });
        if (error.code !== RPC_CODE.RESOURCE_EXHAUSTED) {
          members.leave(connection, error);
        }
      } else {
        throw error;
      }
    }
    // Wait before the next attempt. A timeout or cancellation ends this wait early without an
    // error, and the next attempt then throws.
    await limits.pause(backoff.nextMs());
  }
}

/**
 * Returns the retry state of a request after a failed attempt.
 *
 * @throws RaftClientError or SessionEndedError if the request must not be retried.
 */
export function progressAfter(
  error: CallError,
  facts: { readonly kind: RequestKind; readonly before: Progress },
): Progress {
  const verdict = judge(error, facts);
  switch (verdict.kind) {
    case "repeat":
      return verdict.progress;
    case "sessionEnded":
      throw new SessionEndedError(error.details, { cause: error });
    case "fail":
      throw new RaftClientError(describe([error.details], verdict.outcome), {
        code: rpcCodeName(error.code),
        outcome: verdict.outcome,
        cause: error,
      });
    default:
      return assertNever(verdict);
  }
}

function sessionLost({ isUncertain }: Progress): Error {
  const message = "a new cluster has taken the place of the one that knew the session";
  return isUncertain
    ? new RaftClientError(describe([message], "unknown"), {
        code: "FAILED_PRECONDITION",
        outcome: "unknown",
      })
    : new SessionEndedError(message);
}

/**
 * Builds the error of a request that timed out or was cancelled. It adds the last failure and the
 * command's outcome to the abort reason.
 */
function givenUp(
  reason: unknown,
  facts: { readonly outcome: CommandOutcome; readonly lastFailure: string | null },
): unknown {
  if (!(reason instanceof RaftClientError)) {
    return reason;
  }
  const { outcome, lastFailure } = facts;
  const parts = [reason.message, ...(lastFailure === null ? [] : [lastFailure])];
  const { code, cause } = reason;
  return new RaftClientError(describe(parts, outcome), { code, outcome, cause });
}

function describe(parts: readonly string[], outcome: CommandOutcome): string {
  return [...parts, ...(outcome === "unknown" ? [UNKNOWN_OUTCOME] : [])].join("; ");
}
