import { chmod, mkdir, readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "../../utils/logger.ts";
import { errorCode, errorText, isDiskFull } from "../../utils/thrown.ts";
import { noSpaceError } from "../space/full-volume.ts";
import { RocksDb } from "../rocksdb/rocksdb-binding.ts";
import type { ImportBinding } from "../rocksdb/rocksdb-native.ts";
import { REPLACE_OR_RESTORE_ADVICE } from "../storage-errors.ts";
import { StorageError } from "../types.ts";
import { checkWriteAheadLog, cutWriteAheadLog } from "../wal/wal-check.ts";

/** The RocksDB file that names the newest manifest. RocksDB treats a folder without it as empty. */
const CURRENT_FILE = "CURRENT";

/**
 * Creates the folder, or checks its files before RocksDB reads them.
 *
 * @throws StorageError CORRUPTION, READ_FAILED, DISK_FULL, NO_INODES, LOCKED, UNSUPPORTED_PLATFORM
 * or OPEN_FAILED.
 */
export async function prepareFolder(
  path: string,
  dependencies: { readonly logger: Logger; readonly importBinding?: ImportBinding },
): Promise<void> {
  let names: readonly string[];
  try {
    await mkdir(path, { recursive: true, mode: 0o700 });
    names = await readdir(path);
    if (names.includes(CURRENT_FILE)) {
      await closeToOthers(path);
    }
  } catch (error) {
    const reason = errorText(error);
    throw isDiskFull(error)
      ? noSpaceError(error, { where: `cannot make the folder ${path}`, path })
      : new StorageError(
          `cannot open the folder ${path}: ${reason}; it must be a folder that this user may read and write`,
          { code: "OPEN_FAILED", path },
          { cause: error },
        );
  }
  if (names.includes(CURRENT_FILE)) {
    // The steps before RocksDB takes its lock may delete files, which their owner could still need.
    await RocksDb.checkUnlocked(path, dependencies);
  }
  const data = names.filter((name) => /^\d+\.(sst|log)$/.test(name));
  if (!names.includes(CURRENT_FILE) && data.length > 0) {
    const file = join(path, CURRENT_FILE);
    throw new StorageError(
      `the file ${file} is missing and ${data.length} data files are there: RocksDB would start an empty database over them; ${REPLACE_OR_RESTORE_ADVICE}`,
      { code: "CORRUPTION", file, index: null },
    );
  }
  await recoverWriteAheadLog(path, dependencies);
}

/**
 * Removes world access from a data folder, which earlier releases created readable for everybody.
 *
 * Only users who cannot write to the folder, and so cannot run a node on it, lose access. A group
 * that can write keeps it: a Kubernetes volume must open for any user of its group (fsGroup), also
 * after `runAsUser` has changed, and OpenShift chooses another uid for each namespace. New folders
 * can be private to this user, because a volume's folder is mounted and never created by the node.
 */
async function closeToOthers(path: string): Promise<void> {
  const { mode, uid } = await stat(path);
  const areOthersReading = (mode & 0o007) !== 0 && (mode & 0o002) === 0;
  if (uid !== process.getuid?.() || !areOthersReading) {
    return;
  }
  const closed = mode & ((mode & 0o020) === 0 ? 0o7700 : 0o7770);
  await chmod(path, closed).catch((error: unknown) => {
    // Some file systems do not support changing permissions, so these errors of `chmod` are
    // ignored.
    if (!["EPERM", "EACCES", "EROFS", "ENOTSUP", "EINVAL"].includes(String(errorCode(error)))) {
      throw error;
    }
  });
}

async function recoverWriteAheadLog(
  path: string,
  dependencies: { readonly logger: Logger; readonly importBinding?: ImportBinding },
): Promise<void> {
  const { logger } = dependencies;
  let { torn, hole } = await checkWriteAheadLog(path);
  if (hole !== null) {
    // The write-ahead log seems to have a hole (unreadable data before valid records), but that can
    // also happen while another process is writing it. So this makes sure that no process has the
    // database open, and the log is then checked again.
    await RocksDb.checkUnlocked(path, dependencies);
    ({ torn, hole } = await checkWriteAheadLog(path));
  }
  for (const { file, tornAt } of torn) {
    logger.warn("a write was cut short by a crash and is dropped", { file, tornAt });
  }
  if (hole !== null) {
    const { file, offset, laterFiles } = hole;
    await cutWriteAheadLog(path, hole);
    logger.warn(
      "a power failure tore writes that were never synced: the write-ahead log is cut off there, no acknowledged write is lost",
      { file, tornAt: offset, deletedFiles: laterFiles },
    );
  }
}

/** The size of the file system that contains the folder. */
export async function fileSystemBytes(path: string): Promise<number> {
  const { blocks, bsize } = await statfs(path);
  return blocks * bsize;
}
