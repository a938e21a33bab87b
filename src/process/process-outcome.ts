import { RaftError } from "../core/errors.ts";
import { StateMachineError } from "../state-machine/errors.ts";
import { StorageError, type StorageErrorCode } from "../storage/types.ts";
import { describeExhaustion } from "../utils/exhaustion.ts";
import { ListenError } from "../utils/listen.ts";
import { AdminTokenError } from "../api/admin-token.ts";

/**
 * The process cannot start until something outside of it changes: a file, a module, the platform or
 * a limit.
 */
export class ConfigurationError extends Error {
  override readonly name = "ConfigurationError";
}

export type FailureReason =
  /** The failure is a bug in the program. */
  | "software"
  | "storage"
  /** No file descriptors or no inodes are left. */
  | "exhausted"
  | "configuration"
  /** Another process holds a resource that is needed, such as a port. */
  | "unavailable"
  /** The process stopped before all requests were answered. */
  | "unanswered";

/** How a node process ended. */
export type ProcessOutcome =
  | { readonly kind: "stopped" }
  /** The node has stopped in order to be started again on the same volume. */
  | { readonly kind: "restarting" }
  | { readonly kind: "failed"; readonly reason: FailureReason; readonly message: string };

const CONFIGURATION_CODES: readonly StorageErrorCode[] = ["UNSUPPORTED_PLATFORM", "NEWER_FORMAT"];

/** Classifies a fatal error; its deepest cause decides. */
export function failureReason(error: unknown): FailureReason {
  if (describeExhaustion(error) !== null) {
    return "exhausted";
  }
  if (error instanceof StorageError) {
    return CONFIGURATION_CODES.includes(error.code) ? "configuration" : "storage";
  }
  if (error instanceof StateMachineError) {
    switch (error.code) {
      case "NEWER_FORMAT":
        return "configuration";
      case "CORRUPT_ROW":
      case "CORRUPT_SNAPSHOT":
        return "storage";
      case "REJECTED":
      case "UNDECODABLE":
      case "CLOSED":
        return "software";
    }
  }
  if (error instanceof ConfigurationError || error instanceof AdminTokenError) {
    return "configuration";
  }
  if (error instanceof ListenError) {
    return "unavailable";
  }
  if (error instanceof RaftError && error.cause !== undefined) {
    return failureReason(error.cause);
  }
  return "software";
}

/**
 * Returns the message of an error. A RaftError only says where the failure happened, so the message
 * of its cause, which says what to do, is appended.
 */
function sentenceOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  return error instanceof RaftError && error.cause !== undefined
    ? `${error.message}: ${sentenceOf(error.cause)}`
    : error.message || error.name;
}

/** The outcome for a fatal error, with one sentence for the user. */
export function failedOutcome(error: unknown): ProcessOutcome & { readonly kind: "failed" } {
  return {
    kind: "failed",
    reason: failureReason(error),
    message: describeExhaustion(error) ?? sentenceOf(error),
  };
}

export function unansweredOutcome(options: { readonly shutdownGraceMs: number }): ProcessOutcome {
  return {
    kind: "failed",
    reason: "unanswered",
    message: `stopped with requests unanswered after the ${options.shutdownGraceMs} ms of --shutdown-grace-ms`,
  };
}
