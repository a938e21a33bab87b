import { BackupError, hasCode } from "./backup-error.ts";

/** A file is intact, but has a format that this release does not read. */
export class UnsupportedFileError extends BackupError {
  constructor(message: string) {
    super("REFUSED", message);
  }
}

/**
 * Returns true if an error says that one file cannot be read, while others may be. Unlike an outage
 * or wrong credentials, that is a reason to do without the file.
 */
export function isUnreadable(error: unknown): error is BackupError {
  return hasCode(error, "DENIED", "NO_KEY") || error instanceof UnsupportedFileError;
}
