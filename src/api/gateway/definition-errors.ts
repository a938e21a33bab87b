/** The errors of a definition's calls over HTTP, as in docs/extending/clients.md. */
import { RPC_CODE, type RpcCodeName, type RpcError, rpcCodeName } from "../../grpc/rpc-error.ts";
import { decodeError } from "../../state-machine/rows/application-error.ts";
import { causeOf, isNoSuchCall } from "../../state-machine/rows/refusal-cause.ts";
import type { CommandRejection } from "../../state-machine/types.ts";
import { LEADER_TRAILER, NOT_DONE_TRAILER, REFUSAL_TRAILER } from "../status.ts";

const STATUSES = {
  invalid: 400,
  denied: 403,
  resultLost: 410,
  refused: 422,
  limit: 429,
  bug: 500,
  unavailable: 503,
  unknown: 504,
} as const;

/**
 * Each layer has its own limit for the size of a request. Only the code and the text of an error
 * come back from a gRPC call, so the refusals are recognized by their texts.
 */
const OVERSIZED: readonly RegExp[] = [
  /^the body of a request may have \d+ bytes/,
  /^Received message larger than max /,
  /^a proposal of \d+ bytes is too large/,
  /^the request of a live query may have at most \d+ bytes/,
];
/**
 * These limits are exceeded by the call itself, however idle the member is. The shorter time that a
 * query gets for a minute after a timeout is not among them.
 */
const LASTING: readonly RegExp[] = [
  /^a call may have at most \d+ JSON values/,
  / (?:reads|returns) more than \d+ bytes, which is this member's limit: /,
  / took longer than \S+ s, the limit of --query-timeout-seconds: /,
  / has nearly filled this member's heap: /,
];

export interface HttpFailure {
  readonly status: number;
  readonly body: {
    readonly error: keyof typeof STATUSES;
    /** The code of an `ApplicationError`, or else the name of the gRPC code. */
    readonly code: string;
    readonly message: string;
    readonly outcome: "notDone" | "unknown" | "done";
    /** This is present if the call has exceeded a limit that a retry would exceed again. */
    readonly lasting?: true;
  };
}

/** How far a call has come. Only a command that was sent can have an unknown outcome. */
export type Stage = "request" | "query" | "command";

const REJECTIONS: readonly (CommandRejection & RpcCodeName)[] = [
  "INVALID_ARGUMENT",
  "OUT_OF_RANGE",
  "FAILED_PRECONDITION",
  "NOT_FOUND",
  "UNIMPLEMENTED",
  "RESOURCE_EXHAUSTED",
];

export function failureOf(error: RpcError, stage: Stage): HttpFailure {
  const { message, trailers } = error;
  const name = rpcCodeName(error.code);
  const failure = (kind: keyof typeof STATUSES, status: number = STATUSES[kind]): HttpFailure => {
    const outcome = kind === "unknown" ? "unknown" : kind === "resultLost" ? "done" : "notDone";
    return { status, body: { error: kind, code: name, message, outcome } };
  };
  const lasting = ({ status, body }: HttpFailure): HttpFailure => ({
    status,
    body: { ...body, lasting: true },
  });
  const refusal = trailers[REFUSAL_TRAILER];
  if (refusal === "trial") {
    return lasting(failure("limit"));
  }
  const code = REJECTIONS.find((one) => one === name);
  if (error.code === RPC_CODE.UNAUTHENTICATED || error.code === RPC_CODE.PERMISSION_DENIED) {
    return failure("denied", error.code === RPC_CODE.UNAUTHENTICATED ? 401 : 403);
  }
  if (NOT_DONE_TRAILER in trailers || LEADER_TRAILER in trailers) {
    return failure("unavailable");
  }
  if (code === undefined) {
    return failure(stage === "command" ? "unknown" : "unavailable");
  }
  if (refusal === "result-not-kept") {
    return failure("resultLost");
  }
  if (isNoSuchCall({ code, message }) || (stage === "request" && code === "NOT_FOUND")) {
    return failure("invalid", 404);
  }
  if (stage === "request" && code === "UNIMPLEMENTED") {
    return failure("invalid", 405);
  }
  const cause = causeOf({ code, message });
  // Without this trailer, it is the member that has refused the command, and not the application.
  if (cause === "refused" && stage === "command" && refusal === undefined) {
    return failure("unavailable");
  }
  const matches = (texts: readonly RegExp[]): boolean => texts.some((text) => text.test(message));
  if (cause !== "refused" && refusal === undefined && matches(OVERSIZED)) {
    return lasting(failure(cause, 413));
  }
  if (cause === "limit" && (refusal === "state-machine" || matches(LASTING))) {
    return lasting(failure(cause));
  }
  const { status, body } = failure(cause);
  const own = decodeError(error);
  return { status, body: own === null ? body : { ...body, code: own.code, message: own.message } };
}
