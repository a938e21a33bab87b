import { opendir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { finalNameOf } from "../part-files.ts";

/** Matches the suffixes of the files that an archiver or a backup writes into a folder. */
const KIND = /\.(changes|base|snapshot|hash|rewound|uploaded|cluster)$/;
/**
 * An unfinished file that has not been modified for this long counts as abandoned. A snapshot that
 * is still being written changes far more often.
 */
const ABANDONED_AFTER_MS = 600_000;
const CLEANING_INTERVAL_MS = 600_000;

/** Removes the leftovers in `folders` at once, and then every ten minutes. */
export async function keepClean(
  folders: readonly string[],
  note: (sentence: string) => void,
): Promise<Disposable> {
  const clean = async (): Promise<void> => {
    for (const folder of folders) {
      await removeLeftovers(folder, Date.now()).catch((error: unknown) =>
        note(`unfinished files in ${folder} were not removed: ${errorText(error)}`),
      );
    }
  };
  await clean();
  const timer = setInterval(() => void clean(), CLEANING_INTERVAL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

/**
 * Deletes the unfinished files that killed processes have left in a folder on this machine. Change
 * files are deleted at once, because an archiver that is still writing one simply writes it again.
 * A snapshot is expensive to repeat, so it must have been untouched for ten minutes.
 *
 * @throws the errors of the file system.
 */
export async function removeLeftovers(folder: string, nowMs: number): Promise<void> {
  for (const parent of [folder, join(folder, "changes")]) {
    // The names are streamed, because there may be millions of change files.
    for await (const { name } of (await ifExists(opendir(parent, { bufferSize: 4096 }))) ?? []) {
      const kind = KIND.exec(finalNameOf(name) ?? "")?.[1];
      if (kind === undefined) {
        continue;
      }
      const path = join(parent, name);
      const found = await ifExists(stat(path));
      if (found !== null && (kind === "changes" || nowMs - found.mtimeMs > ABANDONED_AFTER_MS)) {
        await rm(path, { force: true });
      }
    }
  }
}

async function ifExists<T>(reading: Promise<T>): Promise<T | null> {
  try {
    return await reading;
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return null;
    }
    throw error;
  }
}
