import { randomUUID } from "node:crypto";
import type { Logger } from "../../utils/logger.ts";
import type { EntryWindow } from "../log/entry-window.ts";
import type { LogSizes } from "../log/log-sizes.ts";
import { type ColumnName, generationKey, rowRange } from "../key-layout.ts";
import { createRecordCorruption } from "../record-codec.ts";
import type { KeyRange, RocksDb } from "../rocksdb/rocksdb-binding.ts";
import {
  compactedRange,
  findTornEntry,
  type LogStore,
  readStoredEntries,
  truncateOperations,
} from "../log/rocksdb-log.ts";
import { recordOperations } from "../rocksdb/rocksdb-records.ts";
import { createStoreState, type StoreState, stateTorn } from "../store-state.ts";
import { type LargeValues, readValuesSynced } from "../values/large-values.ts";
import { TermRuns } from "../log/term-runs.ts";

// The work that is done once, when a store is opened.

/** Creates a new volume with a random store id. Its records are durable when this returns. */
export function createStore(db: RocksDb): StoreState {
  const state = createStoreState(randomUUID());
  db.write(recordOperations(null, state), { sync: true });
  return state;
}

/**
 * Truncates the log where a power failure left the data of its last entries partly written (a torn
 * write). Those entries were never acknowledged. After a mere process crash, their data may be
 * intact in the page cache without being on disk, so it is written and synced again before they can
 * be acknowledged.
 */
export async function cutTornEntries(
  store: LogStore,
  state: StoreState,
  { logger }: { readonly logger: Logger },
): Promise<StoreState> {
  const synced = readValuesSynced(store.db);
  if (synced === null) {
    return state;
  }
  await store.files.syncAgain(synced);
  const torn = findTornEntry(store, state, synced);
  if (torn === null) {
    return state;
  }
  const next = stateTorn(state, torn);
  const operations = [
    ...truncateOperations(store.db, state.log, torn),
    ...recordOperations(state, next),
  ];
  store.db.write(operations, { sync: true });
  logger.warn(
    "a crash or power failure tore values that were never synced: the log is cut off there, no acknowledged write is lost",
    { firstIndex: torn, lastIndex: state.log.lastIndex },
  );
  return next;
}

/**
 * Reads and checks the whole Raft log once. Keeps its terms and sizes in memory, and caches the
 * newest entries in `window`.
 */
export function readLog(
  store: LogStore,
  { log }: StoreState,
  {
    window,
    sizes,
    values,
  }: { readonly window: EntryWindow; readonly sizes: LogSizes; readonly values: LargeValues },
): TermRuns {
  const termRuns = new TermRuns();
  let term = log.previousTerm;
  const range = { low: log.firstIndex, high: log.lastIndex + 1 };
  for (const { entry, isDamaged, place } of readStoredEntries(store, log.generation, range)) {
    if (entry.term < term) {
      throw createRecordCorruption(
        `log entry ${entry.index}`,
        `its term ${entry.term} is below ${term}, the term before it`,
        { index: entry.index },
      );
    }
    term = entry.term;
    termRuns.append([entry]);
    if (isDamaged) {
      window.clear();
    } else {
      window.append([entry]);
    }
    sizes.append([entry]);
    if (place !== null) {
      values.found(place, entry.index);
    }
  }
  return termRuns;
}

/**
 * Deletes obsolete data when the store is opened:
 * - the rows and log entries of snapshots that were replaced or never installed,
 * - rows that were discarded to make space for an incoming snapshot,
 * - log entries that an interrupted log compaction has left behind.
 *
 * Returns the column families that should be flushed to free the space.
 */
export function deleteLeftovers(
  db: RocksDb,
  { log, applied }: StoreState,
): ReadonlySet<ColumnName> {
  const columns = new Set<ColumnName>();
  const isDeleted = (range: KeyRange): boolean => {
    const isLeft = db.query(range, { limit: 1 }).length > 0;
    if (isLeft) {
      db.deleteRange(range);
    }
    return isLeft;
  };
  for (const range of [
    ...generationRanges(0, log.generation),
    ...generationRanges(log.generation + 1, 0xffff_ffff),
    ...(applied.isMissing === true
      ? [{ column: "state" as const, ...rowRange(log.generation) }]
      : []),
  ]) {
    if (isDeleted(range)) {
      columns.add(range.column);
    }
  }
  isDeleted(compactedRange(db, log));
  return columns;
}

/**
 * Returns the ranges of all log and state keys whose generation (the key prefix that each incoming
 * snapshot gets) is from `first` to `end` (exclusive).
 */
export function generationRanges(first: number, end: number): readonly KeyRange[] {
  const range = { start: generationKey(first), end: generationKey(end) };
  return [
    { column: "log", ...range },
    { column: "state", ...range },
  ];
}
