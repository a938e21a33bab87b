import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns the sizes of the files in a folder, by their names. An open store deletes files at any
 * time, so one that is gone before it can be measured is left out.
 */
export function fileSizes(folder: string, names: RegExp): ReadonlyMap<string, number> {
  const sizes = new Map<string, number>();
  for (const name of readdirSync(folder).filter((one) => names.test(one))) {
    const found = statSync(join(folder, name), { throwIfNoEntry: false });
    if (found !== undefined) {
      sizes.set(name, found.size);
    }
  }
  return sizes;
}

/** Returns the total size of the files in a folder whose names match. */
export function bytesOf(folder: string, names: RegExp): number {
  return [...fileSizes(folder, names).values()].reduce((sum, size) => sum + size, 0);
}
