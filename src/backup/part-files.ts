import { randomUUID } from "node:crypto";
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";

const PART_NAME = /^(.+)\.[0-9a-f-]{36}\.part$/s;
/**
 * An unfinished file that has not been modified for this long counts as abandoned. A file that is
 * still being written or verified has changed more recently.
 */
const ABANDONED_AFTER_MS = 3_600_000;

/** Returns a temporary name for writing a file. No two writers get the same name. */
export function newPartPath(path: string): string {
  return `${path}.${randomUUID()}.part`;
}

/** Returns the name that a file from `newPartPath` was meant to get, or null for any other file. */
export function finalNameOf(name: string): string | null {
  return PART_NAME.exec(name)?.[1] ?? null;
}

/**
 * Deletes the unfinished files that killed programs have left in a folder, if `isOurs` accepts the
 * name that they would have got. A failure is ignored, because it must not prevent a backup: an
 * account may have the right to add files to a folder, but not to list or delete them.
 */
export async function removeAbandonedParts(
  folder: string,
  isOurs: (name: string) => boolean,
): Promise<void> {
  const [listing] = await Promise.allSettled([readdir(folder)]);
  await Promise.allSettled(
    (listing.status === "fulfilled" ? listing.value : []).map(async (part) => {
      const name = finalNameOf(part);
      const path = join(folder, part);
      if (name !== null && isOurs(name)) {
        if (Date.now() - (await stat(path)).mtimeMs > ABANDONED_AFTER_MS) {
          await rm(path);
        }
      }
    }),
  );
}
