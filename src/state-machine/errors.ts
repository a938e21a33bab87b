import type { CommandRejection } from "./types.ts";

export type StateMachineErrorDetail =
  /** The state machine refuses a read. This is the caller's mistake, and the node continues. */
  | { readonly code: "REJECTED"; readonly rejection: CommandRejection }
  /** The bytes are not a command, query or result. */
  | { readonly code: "UNDECODABLE" }
  /**
   * The data was written by a newer version of this software. The node must stop, because it cannot
   * interpret the data.
   */
  | { readonly code: "NEWER_FORMAT"; readonly found: number; readonly supported: number }
  /** A stored row is invalid: the node must stop. */
  | { readonly code: "CORRUPT_ROW" }
  /** A snapshot is damaged, incomplete or out of order, and must not be installed. */
  | { readonly code: "CORRUPT_SNAPSHOT"; readonly chunk: number }
  | { readonly code: "CLOSED" };

export type StateMachineErrorCode = StateMachineErrorDetail["code"];

/**
 * An error of a state machine. NEWER_FORMAT and CORRUPT_ROW are fatal to the node; all others fail
 * a single call.
 */
export class StateMachineError extends Error {
  override readonly name = "StateMachineError";
  readonly detail: StateMachineErrorDetail;

  constructor(message: string, detail: StateMachineErrorDetail, options?: ErrorOptions) {
    super(message, options);
    this.detail = detail;
  }

  get code(): StateMachineErrorCode {
    return this.detail.code;
  }
}

export function corruptSnapshot(chunk: number, reason: string): StateMachineError {
  return new StateMachineError(
    `chunk ${chunk} of the snapshot is refused: ${reason}; nothing was installed; request it again`,
    { code: "CORRUPT_SNAPSHOT", chunk },
  );
}
