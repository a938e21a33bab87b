/** The application has used its rows from a callback, after its command or query had ended. */
export class LateUseError extends Error {
  override readonly name = "LateUseError";

  constructor() {
    super(
      "rows can only be used until the command or query has returned: to act later, use context.timers instead of setTimeout",
    );
  }
}

/** Nothing was read or written, so the member can continue even if nobody catches this error. */
export function isLateUse(error: unknown): boolean {
  // A module may have built its state machine with another copy of this package.
  return error instanceof Error && error.name === "LateUseError";
}
