import type { BackupDestination, ListedObject } from "./backup-destination.ts";
import { isBetterCopy, originalName } from "./snapshot-names.ts";

export interface OriginalObject extends ListedObject {
  /** The key under which the object is stored, if somebody has compressed it. */
  readonly storedKey?: string;
}

export interface Listable {
  listing(...request: Parameters<BackupDestination["listing"]>): AsyncIterable<OriginalObject>;
}

/**
 * Lists a destination as it was before somebody compressed its files, so `NAME.gz` appears as
 * `NAME`. A change file appears once. Another file appears again if a better copy follows.
 */
export function withOriginalNames(stored: Pick<BackupDestination, "listing">): Listable {
  return {
    async *listing(prefix, options) {
      const best = new Map<string, string>();
      // The copies of a change file are neighbours, so no names have to be remembered for them.
      let waiting: OriginalObject | null = null;
      for await (const object of stored.listing(prefix, options)) {
        const key = originalName(object.key);
        if (waiting !== null && waiting.key !== key) {
          yield waiting;
          waiting = null;
        }
        const other = waiting === null ? best.get(key) : (waiting.storedKey ?? waiting.key);
        if (key > (options?.after ?? "") && isBetterCopy(object.key, other)) {
          waiting = key === object.key ? object : { ...object, key, storedKey: object.key };
          if (!key.endsWith(".changes")) {
            best.set(key, object.key);
          }
        }
      }
      if (waiting !== null) {
        yield waiting;
      }
    },
  };
}
