import { createReadStream } from "node:fs";
import { link, lstat, mkdir, open, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fsync } from "../utils/file-sync.ts";
import { syncFolder } from "../utils/durable-file.ts";
import { errorCode } from "../utils/thrown.ts";
import { BackupError } from "./backup-error.ts";
import {
  type BackupDestination,
  type ListedObject,
  type ListingOptions,
} from "./backup-destination.ts";
import { asBackupError, existsAlready } from "./folder-errors.ts";
import { listFiles } from "./folder-listing.ts";
import { newPartPath, removeAbandonedParts } from "./part-files.ts";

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
    const sourceErrors = new Set<unknown>();
    async function* watched(): AsyncGenerator<Uint8Array, void, void> {
      try {
        yield* pieces;
      } catch (error) {
        sourceErrors.add(error);
        throw error;
      }
    }
    try {
      await createFolder(dirname(path));
      if (isSnapshot(key)) {
        await removeAbandonedParts(dirname(path), isSnapshot);
      }
      await writeFile(path, watched());
      await syncFolder(dirname(path));
    } catch (error) {
      throw sourceErrors.has(error) ? error : asBackupError(error, path);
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

  listing(prefix: string, options?: ListingOptions): AsyncIterable<ListedObject> {
    return listFiles(this.#root, prefix, options);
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
