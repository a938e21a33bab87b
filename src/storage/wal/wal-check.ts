import { open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { fsync } from "../../utils/file-sync.ts";
import { REPLACE_OR_RESTORE_ADVICE } from "../storage-errors.ts";
import { StorageError } from "../types.ts";
import { readWalFile, type WalFile, WalOrderError } from "./wal-file.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";

const ADVICE = `RocksDB would silently forget all that was written after it, votes and acknowledged entries included; ${REPLACE_OR_RESTORE_ADVICE}`;

/**
 * A place in the write-ahead log where unsynced writes are missing, although later writes are
 * there.
 */
export interface WalHole {
  readonly file: string;
  readonly offset: number;
  /**
   * The offset, in the write-ahead log file, at which the first incomplete or missing write batch
   * begins. The log is cut off there.
   */
  readonly batchOffset: number;
  /**
   * A power failure can lose unsynced writes in the middle of RocksDB's write-ahead log. These are
   * the log files after the one in which that happened. They contain only later writes, and are
   * deleted when the log is cut off at the point of the loss.
   */
  readonly laterFiles: readonly string[];
}

export interface WalFindings {
  /**
   * The write-ahead log files whose last write was cut short by a crash, each with the offset of
   * that write.
   */
  readonly torn: readonly TornFile[];
  /**
   * The place where unsynced writes are missing before later ones, at which the write-ahead log
   * must be cut off before RocksDB opens the database. Null if there is none.
   */
  readonly hole: WalHole | null;
}

interface TornFile {
  readonly file: string;
  readonly tornAt: number;
}

function createWalCorruption(file: string, offset: number, what: string): StorageError {
  return new StorageError(
    `the write-ahead log ${file} is damaged at offset ${offset}: ${what}; ${ADVICE}`,
    { code: "CORRUPTION", file, index: null },
  );
}

/**
 * Checks the write-ahead log of a closed database, and distinguishes damage from writes that a
 * crash cut short. RocksDB does not: it recovers the log up to the first damage, or even past it,
 * without an error.
 *
 * @throws StorageError CORRUPTION naming file and offset; READ_FAILED.
 */
export async function checkWriteAheadLog(path: string): Promise<WalFindings> {
  const files = await readLogFiles(path);
  const torn: TornFile[] = [];
  let nextSequence: number | null = null;
  for (const [at, walFile] of files.entries()) {
    const { file, tear, end } = walFile;
    const offset = tear?.offset ?? end;
    const laterFiles = files.slice(at + 1);
    nextSequence = walFile.nextSequence ?? nextSequence;
    switch (judgeEnd(walFile, { laterFiles, nextSequence })) {
      case "complete":
        break;
      case "torn":
        torn.push({ file, tornAt: offset });
        break;
      case "hole": {
        const hole = {
          file,
          offset,
          batchOffset: tear?.batchOffset ?? end,
          laterFiles: laterFiles.map((later) => later.file),
        };
        return { torn, hole };
      }
    }
  }
  return { torn, hole: null };
}

/**
 * Classifies the place where the valid records of a write-ahead log file end:
 *
 * - "complete" or "torn": no later write exists after a missing one. The file is complete, or its
 *   last write was cut short by a crash and never acknowledged.
 * - "hole": writes are missing although later ones exist, and the missing writes were never synced.
 *   A power failure can cause that, because unsynced pages reach the disk in any order.
 * - Corruption, which is thrown: the missing writes had been synced, or nothing proves that they
 *   had not.
 *
 * Each batch records how far the log was synced when it was written. Damage after the last position
 * recorded that way cannot be told from a torn write.
 *
 * @param after.nextSequence is the sequence number of the first write that is missing, if any is.
 * @throws StorageError CORRUPTION
 */
function judgeEnd(
  walFile: WalFile,
  after: { readonly laterFiles: readonly WalFile[]; readonly nextSequence: number | null },
): "complete" | "torn" | "hole" {
  const { file, tear } = walFile;
  const { laterFiles, nextSequence } = after;
  if (tear?.isHole === true) {
    if (wasNeverSynced(nextSequence, [walFile, ...laterFiles])) {
      return "hole";
    }
    const what = "a record fails its check and valid ones follow it";
    throw createWalCorruption(file, tear.offset, what);
  }
  const lost = findLostWrites(nextSequence, laterFiles);
  if (lost === null) {
    return tear === null ? "complete" : "torn";
  }
  if (wasNeverSynced(nextSequence, laterFiles)) {
    return "hole";
  }
  if (tear === null) {
    // This write-ahead log file ends cleanly, but the next one does not continue its sequence
    // numbers. That is not corruption: RocksDB deletes the log files that it no longer needs in any
    // order, so a file in between may be gone.
    return "complete";
  }
  const what = `it breaks off, and ${lost.missing} writes are missing before ${lost.before}`;
  throw createWalCorruption(file, tear.offset, what);
}

/**
 * Checks whether the next write-ahead log files continue with the expected sequence number,
 * `nextSequence`. If not, it returns how many writes are missing, and the file that follows them.
 * Otherwise it returns null.
 */
function findLostWrites(
  nextSequence: number | null,
  laterFiles: readonly WalFile[],
): { readonly before: string; readonly missing: number } | null {
  if (nextSequence === null) {
    return null;
  }
  for (const { file, firstSequence } of laterFiles) {
    if (firstSequence !== null) {
      const missing = firstSequence - nextSequence;
      return missing > 0 ? { before: file, missing } : null;
    }
  }
  return null;
}

/**
 * Returns true if the sync marks (each batch's record of the last synced sequence number) prove
 * that the write numbered `sequence` was never synced: each file with batches has marks, and all of
 * them are lower. Files of the first release have no marks.
 */
function wasNeverSynced(sequence: number | null, files: readonly WalFile[]): boolean {
  return (
    sequence !== null &&
    files.every(({ syncedTo, firstSequence, tear }) => {
      const hasBatches = firstSequence !== null || tear?.isHole === true;
      return syncedTo === null ? !hasBatches : syncedTo < sequence;
    })
  );
}

/**
 * Durably truncates the write-ahead log at a hole, where a power failure lost unsynced writes but
 * kept later ones. Otherwise RocksDB might skip the hole and apply the writes after it. The log
 * files after the hole are deleted first, so that the next start still finds the hole if this is
 * interrupted by a crash.
 *
 * @throws StorageError OPEN_FAILED
 */
export async function cutWriteAheadLog(path: string, hole: WalHole): Promise<void> {
  try {
    for (const file of hole.laterFiles) {
      await rm(file, { force: true });
    }
    await withFile(path, "r", fsync);
    await withFile(hole.file, "r+", async (file) => {
      // The write-ahead log is cut one byte into the incomplete write batch, and not just before
      // it. RocksDB then sees a torn write, and so still checks that the end of the log is
      // consistent with its SST files.
      await file.truncate(hole.batchOffset + 1);
      await fsync(file);
    });
  } catch (error) {
    throw new StorageError(
      `cannot cut off a torn write in the write-ahead log ${hole.file}: ${errorText(error)}; this user must be able to write to the folder`,
      { code: "OPEN_FAILED", path },
      { cause: error },
    );
  }
}

async function withFile(
  path: string,
  flags: "r" | "r+",
  body: (file: Awaited<ReturnType<typeof open>>) => Promise<void>,
): Promise<void> {
  const file = await open(path, flags);
  try {
    await body(file);
  } finally {
    await file.close();
  }
}

/** Reads and parses all files of RocksDB's write-ahead log in the folder, oldest first. */
async function readLogFiles(path: string): Promise<readonly WalFile[]> {
  const names = (await readdir(path))
    .filter((name) => /^\d+\.log$/.test(name))
    .sort((left, right) => Number.parseInt(left, 10) - Number.parseInt(right, 10));
  const files: WalFile[] = [];
  for (const name of names) {
    const file = await readLogFile(join(path, name));
    if (file !== null) {
      files.push(file);
    }
  }
  return files;
}

/**
 * Reads one file of the write-ahead log. Returns null if the file has disappeared since it was
 * listed. Another process then uses the database, and opening it will report that.
 */
async function readLogFile(file: string): Promise<WalFile | null> {
  try {
    return await readWalFile(file);
  } catch (error) {
    if (error instanceof WalOrderError) {
      throw createWalCorruption(file, error.offset, error.message);
    }
    if (errorCode(error) === "ENOENT") {
      return null;
    }
    throw new StorageError(
      `cannot read the write-ahead log ${file}: ${errorText(error)}`,
      { code: "READ_FAILED" },
      { cause: error },
    );
  }
}
