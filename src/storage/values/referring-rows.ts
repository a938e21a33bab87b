import { fromValueKey, rowKey, valueKey } from "../key-layout.ts";
import type { KeyRange, RocksDb } from "../rocksdb-binding.ts";
import { placeOfRow } from "./split-row.ts";
import type { ValuePlace } from "./value-place.ts";

/** A row of the state machine, and where its last bytes are. */
export interface UsedRow {
  readonly key: Uint8Array;
  readonly row: Uint8Array;
  readonly place: ValuePlace;
}

/** The range of the `valueKey`s that name places in a file. */
export function rangeOfFile(file: number, generation: number): KeyRange {
  return {
    column: "state",
    start: valueKey(generation, { file, offset: 0 }),
    end: valueKey(generation, { file: file + 1, offset: 0 }),
  };
}

/**
 * The rows that still have the places that these `valueKey`s name. Such a key stays until its file
 * is collected, so the row may have been deleted or moved since.
 */
export function rowsInUse(
  db: RocksDb,
  generation: number,
  found: readonly { readonly key: Uint8Array }[],
): readonly UsedRow[] {
  const named = found.map(({ key }) => fromValueKey(key));
  const keys = named.map(({ key }) => rowKey(generation, key));
  const rows = db.getMany("state", { keys, bytesMax: Number.MAX_SAFE_INTEGER });
  return named.flatMap(({ file, offset, key }, at) => {
    const row = rows[at] ?? null;
    const place = row === null ? null : placeOfRow(row);
    return row !== null && place?.file === file && place.offset === offset
      ? [{ key, row, place }]
      : [];
  });
}
