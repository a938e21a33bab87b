import { copyFile, mkdtemp, readdir, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { syncFolder } from "../../utils/durable-file.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { FULL_VOLUME_EVENTS } from "../space/full-volume.ts";
import { rewriteDurably } from "../files/rewrite-durably.ts";
import { RocksDb, type RocksDbOptions } from "../rocksdb/rocksdb-binding.ts";
import { readPlaces } from "../log/rocksdb-log.ts";
import type { ImportBinding } from "../rocksdb/rocksdb-native.ts";
import { readStoreState } from "../rocksdb/rocksdb-records.ts";
import type { SpaceWatch } from "../space/space-watch.ts";
import { StorageError } from "../types.ts";
import { rangeOfFile, rowsInUse } from "../values/referring-rows.ts";
import { ValueFiles } from "../values/value-files.ts";

// RocksDB needs space to open a database, but only the database knows which files of large values
// are unused. The RocksDB binding has no read-only mode. So on a full volume, the database is first
// opened in a scratch folder of symbolic links. All files that RocksDB creates or deletes are then
// in that folder.

/**
 * The fallback location for the temporary folder in which the database of a full volume is first
 * opened. A pod can write here even if its root file system is read-only.
 */
const SHARED_MEMORY = "/dev/shm";
/**
 * On a full volume, the database is first opened in a temporary folder elsewhere. This matches the
 * files that are symlinked into that folder instead of copied, since RocksDB only reads them. The
 * LOCK file is linked too, so that locking it keeps other processes out of the real database.
 */
const LINKED = /^(?:\d+\.(?:sst|log)|MANIFEST-\d+|LOCK)$/;
const COPIED = /^(?:CURRENT|IDENTITY)$/;
const WRITE_AHEAD_LOG = /^\d+\.log$/;
const KEYS_PER_READ = 256;

interface Dependencies {
  readonly spaceWatch: SpaceWatch;
  readonly logger: Logger;
  readonly importBinding?: ImportBinding;
}

/**
 * If the volume is short of space, deletes the files of large values that neither a row nor the log
 * refers to, and returns their numbers. It must be called before the database is opened. A failure
 * is only logged: the database may open anyway, and otherwise that attempt reports what is wrong.
 */
export async function makeRoomToOpen(
  options: RocksDbOptions,
  dependencies: Dependencies,
): Promise<readonly number[]> {
  const { spaceWatch, logger } = dependencies;
  const { freeBytes, marginBytes } = spaceWatch.space;
  const hasValueFiles = async (): Promise<boolean> =>
    (await readdir(options.path)).some((name) => name.endsWith(".values"));
  if (freeBytes >= marginBytes || !(await hasValueFiles())) {
    return [];
  }
  const failures: Record<string, string> = {};
  for (const parent of [tmpdir(), SHARED_MEMORY]) {
    try {
      const deleted = await deleteUnusedFiles({ ...options, parent }, dependencies);
      if (deleted.length > 0) {
        logger.warn(FULL_VOLUME_EVENTS.unusedFilesDeleted, { files: deleted.length, freeBytes });
        await spaceWatch.refresh();
      }
      return deleted;
    } catch (error) {
      if (error instanceof StorageError && error.code === "LOCKED") {
        return [];
      }
      failures[parent] = errorText(error);
    }
  }
  logger.warn(FULL_VOLUME_EVENTS.unusedFilesUnknown, { failures });
  return [];
}

async function deleteUnusedFiles(
  { path, parent, columns }: RocksDbOptions & { readonly parent: string },
  dependencies: Dependencies,
): Promise<readonly number[]> {
  // Makes sure that no other process has the database open. Otherwise its files could change while
  // they are being symlinked into a temporary folder.
  await RocksDb.checkUnlocked(path, dependencies);
  const scratch = await mkdtemp(join(parent, "raft-full-volume-"));
  try {
    const names = await readdir(path);
    for (const name of names) {
      if (LINKED.test(name)) {
        await symlink(resolve(path, name), join(scratch, name));
      } else if (COPIED.test(name)) {
        await copyFile(join(path, name), join(scratch, name));
      }
    }
    const db = await RocksDb.open({ path: scratch, columns, parallelism: 1 }, dependencies);
    try {
      const files = new ValueFiles({ path, hasRows: true });
      const unused = findUnusedFiles(db, [...files.sizes.keys()]);
      if (unused.length > 0) {
        // Files of large values that nothing refers to are about to be deleted. The write-ahead log
        // is synced first, because a power failure could otherwise undo the writes that removed the
        // last references to them.
        for (const name of names.filter((one) => WRITE_AHEAD_LOG.test(one))) {
          await rewriteDurably(join(path, name), 0);
        }
        await syncFolder(path);
      }
      for (const file of unused) {
        await rm(files.pathOf(file));
      }
      return unused;
    } finally {
      await db.close();
    }
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

function findUnusedFiles(db: RocksDb, files: readonly number[]): readonly number[] {
  const state = readStoreState(db);
  if (state === null) {
    return [];
  }
  const { generation, firstIndex, lastIndex } = state.log;
  const inLog = new Set<number>();
  for (const { place } of readPlaces(db, generation, { low: firstIndex, high: lastIndex + 1 })) {
    inLog.add(place.file);
  }
  return files.filter((file) => !inLog.has(file) && !hasRowsInUse(db, { file, generation }));
}

function hasRowsInUse(
  db: RocksDb,
  { file, generation }: { readonly file: number; readonly generation: number },
): boolean {
  const cursor = db.openCursor(rangeOfFile(file, generation), { reverse: false });
  try {
    for (let keys = cursor.next(1); keys.length > 0; keys = cursor.next(KEYS_PER_READ)) {
      if (rowsInUse(db, generation, keys).length > 0) {
        return true;
      }
    }
    return false;
  } finally {
    cursor.close();
  }
}
