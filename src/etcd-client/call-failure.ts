import { CANNOT_SERVE_TEXT, NOT_DONE_TRAILER } from "../api/status.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import { type CallError, isCallError } from "../grpc/unary-client.ts";
import { USER_EMPTY } from "../state-machine/kv/auth/auth-texts.ts";
import { EXIT_CODE } from "../cli/exit-codes.ts";
import { CliError } from "../cli/raftctl/shell/cli-error.ts";
import { CLOSED_SPACE_HEADER, closedText } from "../model/spaces.ts";

/**
 * The gRPC status codes after which a write may or may not have taken effect. UNAVAILABLE is
 * included because it is also reported when the connection breaks after the request was sent.
 */
const UNKNOWN_OUTCOME: ReadonlySet<number> = new Set([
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

/**
 * Returns true if the error means that the member runs a custom state machine, and therefore does
 * not serve the etcd API.
 */
export function isOtherMachine(error: unknown): boolean {
  return isCallError(error) && error.code === RPC_CODE.UNIMPLEMENTED;
}

export function callFailed(facts: {
  readonly method: string;
  readonly writes: boolean;
  readonly endpoint: string;
  readonly error: CallError;
}): CliError {
  const { method, writes, endpoint, error } = facts;
  if (isOtherMachine(error)) {
    return new CliError(
      `${endpoint} runs a custom state machine instead of the key-value store: write to it with propose, and read with query`,
      EXIT_CODE.failure,
      { cause: error },
    );
  }
  const [closedAs] = error.metadata.get(CLOSED_SPACE_HEADER);
  if (closedAs !== undefined) {
    const message = `${method} at ${endpoint}: ${closedText(String(closedAs))}`;
    return new CliError(message, EXIT_CODE.unavailable, { cause: error });
  }
  const hint = error.details === USER_EMPTY.message ? "; log in with --login NAME:PASSWORD" : "";
  const details = describeDetails(error);
  const said = `${method} at ${endpoint}: ${details}${hint}`;
  if (writes && UNKNOWN_OUTCOME.has(error.code) && !isNotDone(error)) {
    return new CliError(
      `${said}; it may or may not have taken effect: read before you write again`,
      EXIT_CODE.temporary,
      { cause: error },
    );
  }
  const isAway = error.code === RPC_CODE.UNAVAILABLE || error.code === RPC_CODE.DEADLINE_EXCEEDED;
  return new CliError(said, isAway ? EXIT_CODE.unavailable : EXIT_CODE.failure, { cause: error });
}

function describeDetails({ details }: CallError): string {
  if (details === CANNOT_SERVE_TEXT) {
    return "this member cannot serve: raftctl status names the cause";
  }
  // The gRPC library goes on with its inner steps, such as "LB pick: 0.003s".
  const [, seconds] = /^Deadline exceeded after ([\d.]+)s/.exec(details) ?? [];
  return seconds === undefined
    ? details
    : `no answer within ${Number(Number(seconds).toFixed(1))} s`;
}

/** Returns true if a call was refused because a mirror or a restore has closed its key space. */
export function isClosedSpace(error: unknown): boolean {
  return isCallError(error) && error.metadata.get(CLOSED_SPACE_HEADER).length > 0;
}

/** Returns the response, or null if the call fails with this gRPC code. */
export async function unless<T>(code: number, call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof CliError && isCallError(error.cause) && error.cause.code === code) {
      return null;
    }
    throw error;
  }
}
