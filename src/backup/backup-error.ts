/**
 * The kinds of failure of a backup operation:
 * - `EXISTS`, `MISSING`: the object does, or does not, exist
 * - `DAMAGED`: a file, or the archive, lacks a part of what it should have
 * - `REFUSED`: a setting or a permission must change first
 * - `FULL`: no space is left
 * - `UNAVAILABLE`: there was no response, and trying again may help
 */
export type BackupErrorCode = "EXISTS" | "MISSING" | "DAMAGED" | "REFUSED" | "FULL" | "UNAVAILABLE";

/** Reading or writing backups has failed. The message tells the user what would help. */
export class BackupError extends Error {
  override readonly name = "BackupError";
  readonly code: BackupErrorCode;

  constructor(code: BackupErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
