export type MemberEndedCode =
  /** The member was removed from its cluster. */
  | "REMOVED"
  /** The member's cluster was replaced by a new one in a recovery. */
  | "ABANDONED"
  /** The member's data is damaged, differs from the majority's, or is a copy of another's. */
  | "WITHDRAWN"
  /** A fatal error, such as a failed disk, has stopped the member. */
  | "FAILED"
  /** The admin API has told the member to restart. */
  | "RESTARTING";

/** Says why a member will never serve again. The message says what to do. */
export class MemberEndedError extends Error {
  override readonly name = "MemberEndedError";
  readonly code: MemberEndedCode;

  constructor(message: string, code: MemberEndedCode) {
    super(message);
    this.code = code;
  }
}
