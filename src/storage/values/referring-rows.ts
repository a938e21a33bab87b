import { fromValueKey, rowKey, valueKey } from "../key-layout.ts";
import type { KeyRange, RocksDb } from "../rocksdb/rocksdb-binding.ts";
import { placeOfRow } from "./split-row.ts";
import type { ValueFiles } from "./value-files.ts";
import type { ValuePlace } from "./value-place.ts";

/** File numbers are unsigned 32-bit integers. */
const FILE_NUMBER_MAX = 0xffff_ffff;

/**
 * A row of the state machine, and the location of the part of its large value that is stored in a
 * separate file.
 */
export interface UsedRow {
  readonly key: Uint8Array;
  readonly row: Uint8Array;
  readonly place: ValuePlace;
}

/**
 * The database has an index that lists, for each file of large values, the rows whose values were
 * written to it. Returns the key range of that index for one file.
 */
export function rangeOfFile(file: number, generation: number): KeyRange {
  return {
    column: "state",
    start: valueKey(generation, { file, offset: 0 }),
    end: valueKey(generation, { file: file + 1, offset: 0 }),
  };
}

/**
 * The database has an index that lists, for each file of large values, the rows whose values were
 * written to it. Given some entries of that index (`found`), this returns the rows that still use
 * the listed location. An entry stays until its file is garbage collected, so its row may have been
 * deleted or its value moved since.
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

/**
 * Large values are stored in numbered files outside RocksDB, and an index in the database lists the
 * rows that were written to each file. Returns the lowest file number, from `first` on, that has an
 * entry in that index, or null if there is none.
 */
export function nextNamedFile(db: RocksDb, generation: number, first: number): number | null {
  const start = valueKey(generation, { file: first, offset: 0 });
  const end = valueKey(generation, { file: FILE_NUMBER_MAX, offset: 0 });
  const [row] = db.query({ column: "state", start, end }, { limit: 1 });
  return row === undefined ? null : fromValueKey(row.key).file;
}

/**
 * Returns the numbers of the files of large values that rows may refer to, but that are missing or
 * too short to contain their last value. This takes three lookups for each file and reads no value,
 * so it is cheap enough to run at each start.
 */
export function findIncompleteFiles(
  { db, files }: { readonly db: RocksDb; readonly files: ValueFiles },
  generation: number,
): readonly number[] {
  const incomplete: number[] = [];
  let file = nextNamedFile(db, generation, 0);
  for (; file !== null; file = nextNamedFile(db, generation, file + 1)) {
    files.expect(file);
    const last = db.query(rangeOfFile(file, generation), { limit: 1, reverse: true });
    const offset = last[0] === undefined ? 0 : fromValueKey(last[0].key).offset;
    const length = rowsInUse(db, generation, last)[0]?.place.length ?? 1;
    if ((files.sizes.get(file) ?? 0) < offset + length) {
      incomplete.push(file);
    }
  }
  return incomplete;
}
