import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import { errorCode } from "../../utils/thrown.ts";
import { loggedReason } from "../facts/logged-reason.ts";

const TAIL_BYTES = 16 * 1024;

/** Returns the offset at which the next line of a log file will begin. */
export function logEnd(logFile: string): number {
  return statSync(logFile, { throwIfNoEntry: false })?.size ?? 0;
}

/** Why a process ended, from what it has logged since `from`; null if it has logged no reason. */
export function lastWords(logFile: string, from: number): string | null {
  return loggedReason(readTail(logFile, from));
}

function readTail(path: string, from: number): string {
  let file: number;
  try {
    file = openSync(path, "r");
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return "";
    }
    throw error;
  }
  try {
    const { size } = fstatSync(file);
    // If the log is shorter than `from`, it was truncated meanwhile, so all of it is new.
    const start = Math.max(size - TAIL_BYTES, from > size ? 0 : from);
    const buffer = Buffer.alloc(size - start);
    const read = readSync(file, buffer, 0, buffer.length, start);
    const text = buffer.toString("utf8", 0, read);
    // Drop the first line if the read began in the middle of the new output, because it may be
    // incomplete.
    return start > from ? text.slice(text.indexOf("\n") + 1) : text;
  } finally {
    closeSync(file);
  }
}
