import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { TableFiles } from "../readers/table-files.ts";
import { REPLACE_OR_RESTORE_ADVICE } from "../storage-errors.ts";
import { StorageError } from "../types.ts";
import { checkWriteAheadLog } from "../wal/wal-check.ts";

/**
 * How many consecutive checks of RocksDB's files must find the same problem before it is reported
 * as corruption. RocksDB changes its files while they are checked, so a single check can be wrong.
 */
const ATTEMPTS = 3;
const PAUSE_MS = 1000;

/**
 * Checks that the open RocksDB database could be opened again after a restart. It checks what only
 * the next start would need: the manifest, the write-ahead log, and the presence of the table (SST)
 * files. A running database notices no damage in these, because it keeps the files open and does
 * not read them again.
 *
 * @throws StorageError CORRUPTION.
 */
export async function checkFilesForRestart(path: string): Promise<void> {
  const problem = await whyNotRestartable(path);
  if (problem === null) {
    return;
  }
  for (let attempt = 1; attempt < ATTEMPTS; attempt += 1) {
    await sleep(PAUSE_MS);
    if ((await whyNotRestartable(path)) !== problem) {
      return;
    }
  }
  throw new StorageError(problem, { code: "CORRUPTION", file: null, index: null });
}

async function whyNotRestartable(path: string): Promise<string | null> {
  try {
    const { missing, unreadable } = await new TableFiles(path).read();
    if (unreadable !== null) {
      return `${join(path, unreadable.manifest)} is damaged at offset ${unreadable.offset}; ${REPLACE_OR_RESTORE_ADVICE}`;
    }
    if (missing.length > 0) {
      const name = `${String(Math.min(...missing)).padStart(6, "0")}.sst`;
      return `${join(path, name)} is missing; ${REPLACE_OR_RESTORE_ADVICE}`;
    }
    if (!(await readdir(path)).some((name) => name.endsWith(".log"))) {
      return `the write-ahead log in ${path} is missing; ${REPLACE_OR_RESTORE_ADVICE}`;
    }
    await checkWriteAheadLog(path);
    return null;
  } catch (error) {
    if (error instanceof StorageError && error.code === "CORRUPTION") {
      return error.message;
    }
    const cause = error instanceof StorageError ? error.cause : error;
    if (errorCode(cause) === "ENOENT" || errorCode(cause) === "EIO") {
      return `a file of the database cannot be read; ${REPLACE_OR_RESTORE_ADVICE} (${errorText(cause)})`;
    }
    throw error;
  }
}
