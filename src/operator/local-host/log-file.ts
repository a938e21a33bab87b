import { mkdirSync, openSync, renameSync, statSync } from "node:fs";
import { copyFile, readdir, stat, truncate } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorCode } from "../../utils/thrown.ts";

const BYTES_MAX = 16 * 1024 * 1024;

/** Opens a log for appending. A log that has grown too large is first renamed to `.1`. */
export function openLog(path: string): number {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > BYTES_MAX) {
    renameSync(path, `${path}.1`);
  }
  return openSync(path, "a", 0o600);
}

/**
 * Trims logs that running processes are writing: each is copied and then emptied. Lines that are
 * written in between are lost.
 */
export async function trimLogs(folder: string, bytesMax: number = BYTES_MAX): Promise<void> {
  for (const name of await logsIn(folder)) {
    const path = join(folder, name);
    if ((await stat(path)).size > bytesMax) {
      await copyFile(path, `${path}.1`);
      await truncate(path);
    }
  }
}

/** Returns the names of the current log files in a folder. */
export async function logsIn(folder: string): Promise<readonly string[]> {
  try {
    return (await readdir(folder)).filter((name) => name.endsWith(".log"));
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return [];
    }
    throw error;
  }
}
