import { access, constants, opendir, stat } from "node:fs/promises";
import { join } from "node:path";
import { KEPT_FOLDER } from "../utils/kept-backups.ts";
import { isUnusablePath } from "../utils/missing-file.ts";
import { errorCode } from "../utils/thrown.ts";
import type { ListedObject, ListingOptions } from "./backup-destination.ts";
import { asBackupError } from "./folder-errors.ts";

/** The suffix of files that are still being written. */
const PART = ".part";
/** The subfolder in which continuous backup stores its change files. */
const CHANGES = "changes/";
/**
 * A file system returns names in any order, and a long archive has more of them than fit into
 * memory. So a folder is read once for each batch of this many names.
 */
const BATCH_NAMES = 200_000;
/** This many files are looked up at once, which hides the latency of a network file system. */
const LOOKUPS_AT_ONCE = 256;

interface Options extends ListingOptions {
  readonly batchNames?: number;
}

/** Streams the files below `root` whose keys begin with `prefix`, in the order of their keys. */
export async function* listFiles(
  root: string,
  prefix: string,
  options: Options = {},
): AsyncGenerator<ListedObject, void, void> {
  const { after = "", batchNames = BATCH_NAMES, wantsAllFolders = false } = options;
  const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
  // A subfolder that sorts before `after` is still needed if `after` is in it.
  const isWanted = (name: string): boolean => {
    const key = `${folder}${name}`;
    return key.startsWith(prefix) && (key > after || after.startsWith(key)) && !name.endsWith(PART);
  };
  const range = { isWanted, after: "", count: batchNames };
  for (;;) {
    const names = await namesIn(root, folder, range);
    for (let at = 0; at < names.length; at += LOOKUPS_AT_ONCE) {
      const keys = names.slice(at, at + LOOKUPS_AT_ONCE).map((name) => `${folder}${name}`);
      for (const found of await Promise.all(keys.map((key) => lookUp(root, key)))) {
        if (found?.key.endsWith("/") === false) {
          if (found.key > after) {
            yield found;
          }
        } else if (found !== null && (wantsAllFolders || (await mayEnter(root, found.key)))) {
          yield* listFiles(root, found.key, options);
        }
      }
    }
    if (names.length < batchNames) {
      return;
    }
    range.after = names.at(-1) ?? "";
  }
}

/**
 * Returns the first `count` names after `after` that are wanted. The name of a subfolder
 * gets a slash, so that it sorts like the keys in it.
 */
async function namesIn(
  root: string,
  folder: string,
  {
    isWanted,
    after,
    count,
  }: {
    readonly isWanted: (name: string) => boolean;
    readonly after: string;
    readonly count: number;
  },
): Promise<readonly string[]> {
  const path = join(root, folder);
  let names: string[] = [];
  let last: string | undefined;
  try {
    for await (const entry of await opendir(path, { bufferSize: 4096 })) {
      const name = entry.isDirectory() ? `${entry.name}/` : entry.name;
      const isInRange = name > after && (last === undefined || name < last);
      if (isInRange && isWanted(name)) {
        if (names.push(name) > count * 1.5) {
          names = names.sort().slice(0, count);
          last = names.at(-1);
        }
      }
    }
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return [];
    }
    throw asBackupError(error, path);
  }
  return names.sort().slice(0, count);
}

/**
 * Returns null for an entry that is not listed. A broken symbolic link counts as a file, so that a
 * restore reports it and does not silently use an older backup. Links to folders are not followed,
 * since they may form a loop. The exception is the subfolder with the change files.
 */
async function lookUp(root: string, key: string): Promise<ListedObject | null> {
  const unknown = { key, storedMs: null, isCold: false };
  if (key.endsWith("/")) {
    return unknown;
  }
  const isChanges = `${key}/` === CHANGES;
  try {
    const found = await stat(join(root, key));
    if (found.isFile()) {
      return { key, storedMs: found.mtimeMs, isCold: false };
    }
    return isChanges && found.isDirectory() ? { ...unknown, key: CHANGES } : null;
  } catch (error) {
    if (isChanges || !isUnusablePath(error)) {
      throw asBackupError(error, join(root, key));
    }
    return unknown;
  }
}

/**
 * Unreadable subfolders, such as lost+found, are skipped. Those that hold backups are always
 * entered, so that a permission problem there causes an error instead of hiding backups.
 */
async function mayEnter(root: string, key: string): Promise<boolean> {
  if ([CHANGES, KEPT_FOLDER].some((name) => `/${key}`.includes(`/${name}`))) {
    return true;
  }
  const [readable] = await Promise.allSettled([
    access(join(root, key), constants.R_OK | constants.X_OK),
  ]);
  return readable.status === "fulfilled" || !isUnusablePath(readable.reason);
}
