import { Buffer } from "node:buffer";
import type { Entry, LogIndex } from "../../raft/types.ts";
import {
  decodeRecord,
  encodeRun,
  entryRecordBytes,
  placeOfRecord,
  type ReadData,
  recordsOf,
} from "./entry-codec.ts";
import { fromLogKey, generationKey, logKey } from "../key-layout.ts";
import { createRecordCorruption, type LogPlace } from "../record-codec.ts";
import type { KeyRange, RocksDb, StoredRow, WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import { isValueDamaged } from "../values/damage-reports.ts";
import type { ValuePlace } from "../values/value-place.ts";
import type { ValueFiles } from "../values/value-files.ts";
import type { LogBounds, StoreState } from "../store-state.ts";

// Reads and writes the Raft log in RocksDB's log column. Entries that were persisted together are
// stored as one value, which is called a run.

/**
 * The two places that hold the Raft log: the database, and separate files with the data of large
 * entries.
 */
export interface LogStore {
  readonly db: RocksDb;
  readonly files: ValueFiles;
}

/** The log indexes from `low` to `high` (exclusive). */
interface IndexRange {
  readonly low: LogIndex;
  readonly high: LogIndex;
}

/**
 * The size limit for a run, which is a group of entries stored as one value. Only a single entry
 * may be larger. The limit exists because the whole run is read to find one entry.
 */
const RUN_BYTES_MAX = 256 * 1024;
/**
 * How many runs (groups of log entries stored as one database value) are read ahead in one call.
 * Reading more is cheap, but the caller may stop early.
 */
const RUNS_PER_READ = 8;

/**
 * Returns the database writes that append `entries` to the log. Conflicting entries must be
 * truncated first.
 */
export function appendOperations(
  { files }: Pick<LogStore, "files">,
  generation: number,
  entries: readonly Entry[],
): readonly WriteOperation[] {
  const operations: WriteOperation[] = [];
  let run: Entry[] = [];
  let runBytes = 0;
  const finishRun = (): void => {
    const first = run[0];
    if (first !== undefined) {
      const key = logKey(generation, first.index);
      operations.push({ column: "log", key, value: encodeRun(run, files) });
    }
    run = [];
    runBytes = 0;
  };
  for (const entry of entries) {
    const recordBytes = entryRecordBytes(entry);
    if (runBytes + recordBytes > RUN_BYTES_MAX) {
      finishRun();
    }
    run.push(entry);
    runBytes += recordBytes;
  }
  finishRun();
  return operations;
}

/**
 * Returns the database writes that remove all log entries from `from` on. Entries are stored in
 * groups (runs), so this deletes whole runs and shortens the one that contains `from`.
 */
export function truncateOperations(
  db: RocksDb,
  bounds: LogBounds,
  from: LogIndex,
): readonly WriteOperation[] {
  const { generation, lastIndex } = bounds;
  const operations: WriteOperation[] = [];
  const tail = {
    column: "log",
    start: logKey(generation, from),
    end: logKey(generation, lastIndex + 1),
  } as const;
  for (const key of db.queryKeys(tail)) {
    operations.push({ column: "log", key, value: null });
  }
  if (from > bounds.firstIndex) {
    const run = findRun(db, generation, from - 1);
    const records = recordsOf(run.value, run.firstIndex);
    const kept = records.slice(0, from - run.firstIndex);
    if (kept.length < records.length) {
      operations.push({ column: "log", key: run.key, value: Buffer.concat(kept) });
    }
  }
  return operations;
}

/**
 * Returns the database writes that overwrite stored log entries with `entries`, which have the same
 * indexes. The other entries stay as they are.
 */
export function replaceOperations(
  { db, files }: LogStore,
  generation: number,
  entries: readonly Entry[],
): readonly WriteOperation[] {
  const runs = new Map<LogIndex, { readonly key: Uint8Array; readonly records: Uint8Array[] }>();
  for (const entry of entries) {
    const { key, value, firstIndex } = findRun(db, generation, entry.index);
    const run = runs.get(firstIndex) ?? { key, records: [...recordsOf(value, firstIndex)] };
    run.records[entry.index - firstIndex] = encodeRun([entry], files);
    runs.set(firstIndex, run);
  }
  return [...runs.values()].map(({ key, records }) => ({
    column: "log",
    key,
    value: Buffer.concat(records),
  }));
}

/**
 * Returns the range of log keys that can be deleted after a compaction: all keys of the current log
 * before the stored group of entries that contains `firstIndex`, or all of them if the log is
 * empty.
 */
export function compactedRange(db: RocksDb, bounds: LogBounds): KeyRange {
  const { generation, firstIndex, lastIndex } = bounds;
  const end =
    firstIndex > lastIndex
      ? logKey(generation, firstIndex)
      : findRun(db, generation, firstIndex).key;
  return { column: "log", start: generationKey(generation), end };
}

function findRun(
  db: RocksDb,
  generation: number,
  index: LogIndex,
): StoredRow & { readonly firstIndex: LogIndex } {
  const [row] = db.query(
    { column: "log", start: generationKey(generation), end: logKey(generation, index + 1) },
    { limit: 1, reverse: true },
  );
  if (row === undefined) {
    throw createRecordCorruption(`log entry ${index}`, "it is missing", { index });
  }
  return { ...row, firstIndex: fromLogKey(row.key) };
}

/**
 * Yields the entries of the range, which must exist. They are read only as far as the caller
 * iterates. The iteration stops before the first entry whose data in a value file is damaged.
 *
 * @throws StorageError CORRUPTION naming the first entry that is missing or fails its check.
 */
export function* readEntries(
  store: LogStore,
  generation: number,
  range: IndexRange,
): Generator<Entry, void, undefined> {
  for (const { entry, isDamaged } of readStoredEntries(store, generation, range)) {
    if (isDamaged) {
      return;
    }
    yield entry;
  }
}

export interface StoredEntry {
  /**
   * The log entry as read from disk. If its data, which large entries keep in a separate file, is
   * damaged, the data is replaced by zeros and only the other fields are valid.
   */
  readonly entry: Entry;
  readonly isDamaged: boolean;
  /** The file and offset of a large entry's data, or null if the data is in the database. */
  readonly place: ValuePlace | null;
}

/**
 * Yields the log entries of the range. If a large entry's data is damaged in its separate file,
 * this reports it for repair, yields the entry marked as damaged, and continues.
 */
export function* readStoredEntries(
  { db, files }: LogStore,
  generation: number,
  range: IndexRange,
): Generator<StoredEntry, void, undefined> {
  for (const { record, index } of readRecords(db, generation, range)) {
    let isDamaged = false;
    const read: ReadData = (place) => {
      try {
        const data = files.read(place);
        // Remembers where in a file this log entry's data is stored. When the entry is applied, the
        // state machine's rows can then refer to that place instead of storing a copy.
        files.remember(data, place);
        return data;
      } catch (error) {
        if (!isValueDamaged(error)) {
          throw error;
        }
        files.damage.add({ place, index });
        isDamaged = true;
        return new Uint8Array(place.length);
      }
    };
    const entry = decodeRecord(record, index, read);
    yield { entry, isDamaged, place: placeOfRecord(record) };
  }
}

/**
 * Yields the file and offset of each large entry's data. Entries whose data is in the database are
 * skipped.
 */
export function* readPlaces(
  db: RocksDb,
  generation: number,
  range: IndexRange,
): Generator<{ readonly place: ValuePlace; readonly index: LogIndex }, void, undefined> {
  for (const { record, index } of readRecords(db, generation, range)) {
    const place = placeOfRecord(record);
    if (place !== null) {
      yield { place, index };
    }
  }
}

function* readRecords(
  db: RocksDb,
  generation: number,
  { low, high }: IndexRange,
): Generator<{ readonly record: Uint8Array; readonly index: LogIndex }, void, undefined> {
  if (low >= high) {
    return;
  }
  const first = findRun(db, generation, low);
  let next = low;
  const cursor = db.openCursor(
    { column: "log", start: first.key, end: logKey(generation, high) },
    { reverse: false },
  );
  try {
    for (let rows = cursor.next(1); rows.length > 0; rows = cursor.next(RUNS_PER_READ)) {
      for (const { key, value } of rows) {
        const runIndex = fromLogKey(key);
        const records = recordsOf(value, runIndex);
        if (runIndex > next || runIndex + records.length <= next) {
          throw createRecordCorruption(`log entry ${next}`, "it is missing", { index: next });
        }
        for (const record of records.slice(next - runIndex, high - runIndex)) {
          yield { record, index: next };
          next += 1;
        }
      }
    }
  } finally {
    cursor.close();
  }
  if (next < high) {
    throw createRecordCorruption(`log entry ${next}`, "it is missing", { index: next });
  }
}

/**
 * Returns the index of the first large log entry whose data was only partly written to its separate
 * file because of a power failure (a torn write), or null if there is none. Only entries of the
 * last write before the failure, which were never acknowledged, can be torn. They are not applied,
 * and their data lies at or after `synced`, the position up to which the file is known to be
 * durable.
 */
export function findTornEntry(
  { db, files }: LogStore,
  { log, applied }: Pick<StoreState, "log" | "applied">,
  synced: LogPlace,
): LogIndex | null {
  const range = { low: Math.max(applied.index + 1, log.firstIndex), high: log.lastIndex + 1 };
  for (const { place, index } of readPlaces(db, log.generation, range)) {
    if (place.file === synced.file && place.offset >= synced.offset && !files.isWhole(place)) {
      return index;
    }
  }
  return null;
}
