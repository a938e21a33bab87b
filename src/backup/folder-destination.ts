import { createReadStream, type Dirent } from "node:fs";
import {
  access,
  constants,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  rename,
  rm,
  stat,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { fsync } from "../utils/file-sync.ts";
import { syncFolder } from "../utils/durable-file.ts";
import { describeExhaustion } from "../utils/exhaustion.ts";
import { isUnusablePath } from "../utils/missing-file.ts";
import { errorCode, errorText, isDiskFull } from "../utils/thrown.ts";
import { BackupError } from "./backup-error.ts";
import type { BackupDestination } from "./backup-destination.ts";
import { newPartPath, removeAbandonedParts } from "./part-files.ts";

/** The suffix of files that are still being written. */
const PART = ".part";
/**
 * The subfolder in which continuous backup stores its change files (the writes made after each
 * snapshot).
 */
const CHANGES = "changes";
/** The error codes by which file systems such as SMB report that they have no hard links. */
const NO_LINKS: ReadonlySet<unknown> = new Set(["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"]);

/** Backups as files in a folder, such as a mounted volume. */
export class FolderDestination implements BackupDestination {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  locationOf(key: string): string {
    return join(this.#root, key);
  }

  async write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const path = this.locationOf(key);
    try {
      await createFolder(dirname(path));
      if (isSnapshot(key)) {
        await removeAbandonedParts(dirname(path), isSnapshot);
      }
      await writeFile(path, pieces);
      await syncFolder(dirname(path));
    } catch (error) {
      throw asBackupError(error, path);
    }
  }

  async *read(key: string): AsyncGenerator<Uint8Array, void, void> {
    const path = this.locationOf(key);
    try {
      yield* createReadStream(path) as AsyncIterable<Buffer>;
    } catch (error) {
      throw asBackupError(error, path);
    }
  }

  async list(folder: string): Promise<readonly string[]> {
    return (await this.#keysIn(folder)).sort();
  }

  async storedTimes(
    folder: string,
    isWanted: (key: string) => boolean,
  ): Promise<ReadonlyMap<string, number>> {
    const times = new Map<string, number>();
    for (const key of (await this.#keysIn(folder)).filter(isWanted)) {
      // A file that was deleted meanwhile, or a broken link, has no time.
      const [found] = await Promise.allSettled([stat(this.locationOf(key))]);
      if (found.status === "fulfilled") {
        times.set(key, found.value.mtimeMs);
      } else if (!isUnusablePath(found.reason)) {
        throw asBackupError(found.reason, this.locationOf(key));
      }
    }
    return times;
  }

  async scan(folder: string, visit: (key: string, storedMs: number | null) => void): Promise<void> {
    for (const entry of await this.#entriesOf(folder)) {
      const key = `${folder}${entry.name}`;
      if (entry.isDirectory()) {
        await this.scan(`${key}/`, visit);
      } else {
        visit(key, null);
      }
    }
  }

  async #keysIn(folder: string): Promise<string[]> {
    const keys: string[][] = [];
    for (const entry of await this.#entriesOf(folder)) {
      const key = `${folder}${entry.name}`;
      const kind = await this.#kindOf(key, entry);
      if (kind === "file" && !entry.name.endsWith(PART)) {
        keys.push([key]);
      } else if (kind === "folder" && (await this.#mayEnter(key))) {
        keys.push(await this.#keysIn(`${key}/`));
      }
    }
    return keys.flat();
  }

  async #entriesOf(folder: string): Promise<readonly Dirent[]> {
    const path = this.locationOf(folder);
    try {
      return await readdir(path, { withFileTypes: true });
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return [];
      }
      throw asBackupError(error, path);
    }
  }

  /**
   * Classifies a directory entry while a backup folder is listed. A broken symbolic link counts as
   * a file, so that a restore reports it and does not silently use an older backup. Links to
   * folders are not followed, since they may form a loop. The exception is the subfolder `changes`,
   * which holds the continuous backup's files.
   */
  async #kindOf(key: string, entry: Dirent): Promise<"file" | "folder" | "other"> {
    if (!entry.isSymbolicLink()) {
      return entry.isFile() ? "file" : entry.isDirectory() ? "folder" : "other";
    }
    const [target] = await Promise.allSettled([stat(this.locationOf(key))]);
    if (key === CHANGES) {
      if (target.status === "rejected") {
        throw asBackupError(target.reason, this.locationOf(key));
      }
      return target.value.isDirectory() ? "folder" : "other";
    }
    return target.status === "rejected" || target.value.isFile() ? "file" : "other";
  }

  /**
   * Decides whether the listing of a backup folder descends into a subfolder. Unreadable
   * subfolders, such as lost+found, are skipped. The continuous backup's `changes` folder and its
   * subfolders are always entered, so that a permission problem there causes an error instead of
   * hiding backups.
   */
  async #mayEnter(key: string): Promise<boolean> {
    const [readable] = await Promise.allSettled([
      access(this.locationOf(key), constants.R_OK | constants.X_OK),
    ]);
    return (
      readable.status === "fulfilled" ||
      !isUnusablePath(readable.reason) ||
      key.split("/").includes(CHANGES)
    );
  }

  async delete(key: string): Promise<void> {
    const path = this.locationOf(key);
    try {
      await rm(path, { force: true });
    } catch (error) {
      throw asBackupError(error, path);
    }
  }
}

function isSnapshot(name: string): boolean {
  return name.endsWith(".snapshot");
}

async function createFolder(path: string): Promise<void> {
  try {
    await mkdir(path, { recursive: true, mode: 0o700 });
  } catch (error) {
    // EEXIST from `mkdir` means that a file has the folder's name. It is reported as REFUSED,
    // because the code EXISTS would tell the caller that the backup file itself already exists.
    throw errorCode(error) === "EEXIST"
      ? new BackupError("REFUSED", `${path} is a file, not a folder`, { cause: error })
      : error;
  }
}

/**
 * Writes and syncs a file under a temporary name, and gives it its final name once it is complete.
 */
async function writeFile(path: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
  const part = newPartPath(path);
  try {
    const file = await open(part, "w", 0o600);
    try {
      for await (const piece of pieces) {
        await file.writeFile(piece);
      }
      await fsync(file);
    } finally {
      await file.close();
    }
    await nameFile(part, path);
  } finally {
    await rm(part, { force: true });
  }
}

/**
 * Gives a finished file its final name. It uses a hard link where possible, because unlike a
 * rename, a link never replaces an existing file.
 */
async function nameFile(part: string, path: string): Promise<void> {
  try {
    await link(part, path);
  } catch (error) {
    if (!NO_LINKS.has(errorCode(error))) {
      throw error;
    }
    if (await exists(path)) {
      throw existsAlready(path, error);
    }
    await rename(part, path);
  }
}

/** Whether the name is taken, even by a symbolic link that leads nowhere. */
export async function exists(path: string): Promise<boolean> {
  try {
    await lstat(path);
    return true;
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return false;
    }
    throw error;
  }
}

function existsAlready(path: string, cause: unknown): BackupError {
  return new BackupError("EXISTS", `${path} already exists: give another name`, { cause });
}

/**
 * Converts an error of the file system to a BackupError. Other errors, such as those of the stream
 * that is being written, are returned unchanged.
 */
function asBackupError(error: unknown, path: string): unknown {
  if (isDiskFull(error)) {
    const problem = describeExhaustion(error) ?? `${path} cannot be written: its disk is full`;
    return new BackupError("FULL", problem, { cause: error });
  }
  switch (errorCode(error)) {
    case "EEXIST":
      return existsAlready(path, error);
    case "ENOENT":
      return new BackupError("MISSING", `no file ${path}`, { cause: error });
    case "EACCES":
    case "EPERM":
    case "EROFS":
    case "ENOTDIR":
    case "EISDIR":
    case "ELOOP":
    case "ENAMETOOLONG":
      return new BackupError("REFUSED", `${path} cannot be used: ${errorText(error)}`, {
        cause: error,
      });
    default:
      return error;
  }
}
