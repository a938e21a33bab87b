import type { RpcCodeName } from "../grpc/rpc-error.ts";

/**
 * Whether a failed command took effect:
 * - `notDone`: it certainly did not, so it can be proposed again.
 * - `unknown`: it may or may not have.
 * - `done`: it did, but its result is not available.
 */
export type CommandOutcome = "notDone" | "unknown" | "done";

/**
 * The error of a failed client request. If the state machine refused the request, the message is
 * the state machine's own.
 */
export class RaftClientError extends Error {
  override readonly name = "RaftClientError";
  /** The gRPC code, such as INVALID_ARGUMENT. */
  readonly code: RpcCodeName;
  /** Whether the failed command took effect. For a query, this is always `notDone`. */
  readonly outcome: CommandOutcome;

  constructor(
    message: string,
    options: ErrorOptions & { readonly code: RpcCodeName; readonly outcome: CommandOutcome },
  ) {
    super(message, options);
    this.code = options.code;
    this.outcome = options.outcome;
  }
}
