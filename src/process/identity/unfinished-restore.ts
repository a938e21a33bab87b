import { lstat, open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { fsync } from "../../utils/file-sync.ts";
import { RocksDb } from "../../storage/rocksdb/rocksdb-binding.ts";
import { syncFolder } from "../../utils/durable-file.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { isUnusablePath } from "../../utils/missing-file.ts";

/** This marker file is in the data folder from the first write of a restore until its end. */
const MARK_FILE = "unfinished-restore";
/** Files and folders that file systems create in an empty volume. */
const NOT_DATA: ReadonlySet<string> = new Set(["lost+found"]);

/**
 * Checks that the folder does not hold the remains of an interrupted restore, because a node that
 * started on them would begin an empty cluster.
 *
 * @throws ConfigurationError
 */
export async function checkNoUnfinishedRestore(dataDir: string): Promise<void> {
  if (await isRestoreUnfinished(dataDir)) {
    throw new ConfigurationError(
      `the restore of a snapshot to ${dataDir} was not finished: run raftctl snapshot restore again, or empty the folder`,
    );
  }
}

/** Durably marks the folder as holding an unfinished restore. Call it before the first write. */
export async function markUnfinished(dataDir: string): Promise<void> {
  const mark = await open(join(dataDir, MARK_FILE), "w");
  try {
    await mark.writeFile("run raftctl snapshot restore again\n");
    await fsync(mark);
  } finally {
    await mark.close();
  }
  await syncFolder(dataDir);
}

/**
 * Durably removes the marker of an unfinished restore. A marker that came back after a crash would
 * keep a member with data from starting.
 */
export async function markFinished(dataDir: string): Promise<void> {
  await rm(join(dataDir, MARK_FILE));
  await syncFolder(dataDir);
}

/**
 * Deletes the remains of an interrupted restore, if there are any.
 *
 * @throws StorageError LOCKED if that restore is still running, for example after its terminal was
 * closed.
 */
export async function deleteUnfinishedRestore(dataDir: string): Promise<void> {
  if (!(await isRestoreUnfinished(dataDir))) {
    return;
  }
  await RocksDb.checkUnlocked(dataDir);
  // The file that marks the folder as an unfinished restore is deleted last. If this cleanup is
  // interrupted too, the remaining files are then still recognized as unfinished.
  const names = (await dataIn(dataDir)).filter((name) => name !== MARK_FILE);
  for (const name of [...names, MARK_FILE]) {
    await rm(join(dataDir, name), { recursive: true, force: true });
  }
}

/** The names of the files and folders in an existing folder that are not the file system's own. */
export async function dataIn(dataDir: string): Promise<readonly string[]> {
  return (await readdir(dataDir)).filter((name) => !NOT_DATA.has(name));
}

/** Returns true if a restore to this folder was interrupted or is still running. */
export async function isRestoreUnfinished(dataDir: string): Promise<boolean> {
  try {
    await lstat(join(dataDir, MARK_FILE));
    return true;
  } catch (error) {
    if (!isUnusablePath(error)) {
      throw error;
    }
    // If the data folder itself is unusable, that is reported when it is opened next.
    return false;
  }
}
