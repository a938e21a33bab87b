/**
 * The kinds of failure of a backup operation:
 * - `EXISTS`, `MISSING`: the object does, or does not, exist
 * - `DAMAGED`: a file, or the archive, lacks a part of what it should have
 * - `DENIED`: the destination has said that it does not allow this operation on this object, as
 *   when a permission is missing, or the object is under a legal hold or in cold storage
 * - `NO_KEY`: the encryption key that a file or a folder needs was not given
 * - `REFUSED`: another setting must change first, such as wrong credentials
 * - `FULL`: no space is left
 * - `UNAVAILABLE`: every other failure, also one that is not understood. Trying again may help.
 *
 * Only `DENIED` and `NO_KEY` are reasons to skip a check.
 */
export type BackupErrorCode =
  "EXISTS" | "MISSING" | "DAMAGED" | "DENIED" | "NO_KEY" | "REFUSED" | "FULL" | "UNAVAILABLE";

/** Reading or writing backups has failed. The message tells the user what would help. */
export class BackupError extends Error {
  override readonly name = "BackupError";
  readonly code: BackupErrorCode;

  constructor(code: BackupErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export function hasCode<Code extends BackupErrorCode>(
  error: unknown,
  ...codes: readonly Code[]
): error is BackupError & { readonly code: Code } {
  return error instanceof BackupError && codes.some((code) => code === error.code);
}
