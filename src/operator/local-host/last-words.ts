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
    // `from` is the log file's size when the process started, so the process's own output begins
    // there. If the file is now shorter, it was truncated meanwhile, and all of it is that
    // process's output. In either case, only the last 16 KiB are read.
    const start = Math.max(size - TAIL_BYTES, from > size ? 0 : from);
    const buffer = Buffer.alloc(size - start);
    const read = readSync(file, buffer, 0, buffer.length, start);
    const text = buffer.toString("utf8", 0, read);
    // If only the end of the process's output was read, the text may begin in the middle of a line,
    // so its first line is dropped.
    return start > from ? text.slice(text.indexOf("\n") + 1) : text;
  } finally {
    closeSync(file);
  }
}
