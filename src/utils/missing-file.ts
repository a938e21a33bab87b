import { statSync } from "node:fs";
import { errorCode } from "./thrown.ts";

/** True if the error says that there is no such file. Any other error leaves that question open. */
function isMissingFile(error: unknown): boolean {
  const code = errorCode(error);
  return code === "ENOENT" || code === "ENOTDIR";
}

/**
 * Returns false only if the file is certainly missing. `existsSync` also returns false after an
 * I/O error, so that a caller would act as if a setting or a marker had never been stored.
 */
export function mayExist(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return !isMissingFile(error);
  }
}

/** True if a path is missing, forbidden or malformed. Other errors, such as EIO, may pass. */
export function isUnusablePath(error: unknown): boolean {
  const code = String(errorCode(error));
  return isMissingFile(error) || ["EACCES", "EPERM", "ELOOP", "ENAMETOOLONG"].includes(code);
}
