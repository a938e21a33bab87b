import { toByteString } from "../../bytes.ts";
import type { StateStore } from "../../types.ts";
import { latestKey } from "../rows/layout.ts";

/**
 * The maximum total size of the records that are prefetched together. The rest are read one by one.
 */
const PREFETCH_BYTES_MAX: number = 1024 * 1024;

/**
 * Prefetches the rows of the current records of `keys` in one read, except those for which `known`
 * returns a record. The result maps each key, as a byte string, to its row, or to null if it has
 * none. The result is empty if the store does not support batched reads (`readRows`).
 */
export function readTogether(
  keys: readonly Uint8Array[],
  {
    store,
    known,
  }: {
    readonly store: StateStore;
    readonly known: (keyString: string) => Uint8Array | null;
  },
): ReadonlyMap<string, Uint8Array | null> {
  const prefetched = new Map<string, Uint8Array | null>();
  const { readRows } = store;
  if (readRows === undefined) {
    return prefetched;
  }
  const needed = new Map<string, Uint8Array>();
  for (const key of keys) {
    const keyString = toByteString(key);
    const record = known(keyString);
    if (record === null) {
      needed.set(keyString, latestKey(key));
    } else {
      prefetched.set(keyString, record);
    }
  }
  if (needed.size > 0) {
    const rows = readRows({ keys: [...needed.values()], bytesMax: PREFETCH_BYTES_MAX });
    let at = 0;
    for (const keyString of needed.keys()) {
      const row = rows[at];
      at += 1;
      if (row !== undefined) {
        prefetched.set(keyString, row);
      }
    }
  }
  return prefetched;
}
