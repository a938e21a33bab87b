import { describeExhaustion } from "../utils/exhaustion.ts";
import { errorCode, errorText, isDiskFull } from "../utils/thrown.ts";
import { BackupError } from "./backup-error.ts";

export function existsAlready(path: string, cause: unknown): BackupError {
  return new BackupError("EXISTS", `${path} already exists: give another name`, { cause });
}

/**
 * Converts the error of a system call in a backup folder. An error without a definite meaning, such
 * as the EIO or ESTALE of a network file system, is temporary.
 */
export function asBackupError(error: unknown, path: string): BackupError {
  if (error instanceof BackupError) {
    return error;
  }
  const options = { cause: error };
  if (isDiskFull(error)) {
    const problem = describeExhaustion(error) ?? `${path} cannot be written: its disk is full`;
    return new BackupError("FULL", problem, options);
  }
  const unusable = `${path} cannot be used: ${errorText(error)}`;
  switch (errorCode(error)) {
    case "EEXIST":
      return existsAlready(path, error);
    case "ENOENT":
      return new BackupError("MISSING", `no file ${path}`, options);
    case "EACCES":
    case "EPERM":
      return new BackupError("DENIED", unusable, options);
    case "EROFS":
    case "ENOTDIR":
    case "EISDIR":
    case "ELOOP":
    case "ENAMETOOLONG":
      return new BackupError("REFUSED", unusable, options);
    default:
      return new BackupError("UNAVAILABLE", describeExhaustion(error) ?? unusable, options);
  }
}
