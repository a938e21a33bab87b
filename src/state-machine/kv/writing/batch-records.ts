import type { KeyValueView } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import type { StateStore } from "../../types.ts";
import type { KvDeleteRangeCommand } from "../commands/operations.ts";
import { type CountedRecords, countLatest, type CountRequest } from "../counting/count-at.ts";
import type { KeyCounts } from "../counting/key-counts.ts";
import { existing, type LatestRecords } from "../reading/latest-records.ts";
import type { RecordCache } from "../reading/record-cache.ts";
import { type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { latestKey } from "../rows/layout.ts";
import { recordOf } from "../rows/record-rows.ts";
import { latestRows, type LocatedRecord, recordsOf } from "../rows/records-at.ts";
import { isReference, recordSize } from "../rows/stored-record.ts";
import type { LiveRow } from "./change-writer.ts";
import { DELETE_BYTES_MAX, DELETE_KEYS_MAX } from "./deletion-rules.ts";
import { readTogether } from "./prefetched-records.ts";
import type { WrittenRecords } from "./written-records.ts";

interface BatchRecordsDependencies {
  readonly store: StateStore;
  readonly cache: RecordCache;
  /** The records that the commands in this batch of log entries have written so far. */
  readonly written: WrittenRecords;
  readonly leases: {
    readonly deletions: LargeDeletions;
    /** True if this batch of log entries has ended leases whose keys still have rows. */
    readonly hasEnded: boolean;
  };
  /** The key counts of the stored rows, from before this batch of log entries. */
  readonly counts: KeyCounts;
}

/** Reads the latest records as they are after the commands of an apply batch so far. */
export class BatchRecords implements LatestRecords {
  readonly #dependencies: BatchRecordsDependencies;
  /**
   * Records that were prefetched from the store as it was before this batch of log entries, for
   * keys that are not cached; null if the key had none.
   */
  #prefetched: ReadonlyMap<string, Uint8Array | null> = new Map();
  /** The view of the store, which is opened by the first read that needs it. */
  #view: KeyValueView | null = null;
  #rangeKeysRead = 0;

  constructor(dependencies: BatchRecordsDependencies) {
    this.#dependencies = dependencies;
  }

  /** The number of keys that the commands so far have read from ranges. */
  get rangeKeysRead(): number {
    return this.#rangeKeysRead;
  }

  /** Returns a view of the stored rows, without the writes of this batch of log entries. */
  view(): KeyValueView {
    this.#view ??= this.#dependencies.store.view();
    return this.#view;
  }

  /**
   * Returns the store view and key counts for reading older revisions. They do not include the
   * writes of this batch of log entries.
   */
  past(): CountedRecords {
    const { leases, counts } = this.#dependencies;
    return { view: this.view(), deletions: leases.deletions, counts };
  }

  /** Releases the read view of the store, if one was opened. */
  close(): void {
    this.#view?.close();
    this.#view = null;
  }

  /**
   * Prefetches the latest records of these keys in one read, and drops those prefetched earlier.
   */
  prefetch(keys: readonly Uint8Array[]): void {
    const { store, cache, written } = this.#dependencies;
    this.#prefetched = readTogether(keys, {
      store,
      known: (keyString) => written.get(keyString) ?? cache.get(keyString),
    });
  }

  head(key: Uint8Array): Uint8Array | null {
    return this.latest(toByteString(key), key);
  }

  /**
   * Returns the whole record, with its value. If `record` is only a reference (the metadata and the
   * location of the value), the value is read from the store.
   */
  whole(record: Uint8Array): Uint8Array {
    return isReference(record) ? recordOf(this.view(), record) : record;
  }

  /**
   * Returns the record of `key`; null if it does not exist. It may be only a reference (the
   * metadata and the location of the value), because most writes do not need the value that they
   * replace.
   */
  latest(keyString: string, key: Uint8Array): Uint8Array | null {
    const record = this.stored(keyString, key);
    const { deletions } = this.#dependencies.leases;
    return record === null || deletions.deletionOf(key, record) !== null ? null : record;
  }

  /**
   * Returns the latest record of `key`, which may be only a reference to its value; null if there
   * is none. It also returns the record of a deleted key whose row still awaits background removal.
   */
  stored(keyString: string, key: Uint8Array): Uint8Array | null {
    const written = this.#dependencies.written.get(keyString);
    if (written !== undefined) {
      return written;
    }
    const prefetched = this.#prefetched.get(keyString);
    if (prefetched !== undefined) {
      return prefetched;
    }
    return this.#dependencies.cache.get(keyString) ?? this.view().get(latestKey(key));
  }

  wholePages(heads: readonly LocatedRecord[]): Iterable<readonly LocatedRecord[]> {
    return recordsOf(this.view(), heads);
  }

  list(bounds: KeyBounds): Iterable<readonly LocatedRecord[]> {
    return this.headsWithin(bounds);
  }

  *headsWithin(bounds: KeyBounds): Iterable<readonly LocatedRecord[]> {
    const stored = latestRows(this.view(), bounds);
    const { written, leases } = this.#dependencies;
    for (const page of existing(written.merged(stored, bounds), leases.deletions)) {
      this.#rangeKeysRead += page.length;
      yield page;
    }
  }

  /**
   * The existing keys of a range, in order; null if there are more than a command may delete.
   * Values are read only if the command returns them, so that a damaged value can be deleted.
   */
  toDelete(range: KvDeleteRangeCommand): readonly LiveRow[] | null {
    if (range.rangeEnd.length === 0) {
      const keyString = toByteString(range.key);
      const record = this.latest(keyString, range.key);
      return record === null ? [] : [{ keyString, key: range.key, record }];
    }
    const rows: LiveRow[] = [];
    let bytes = 0;
    for (const page of this.headsWithin(keyBounds(range))) {
      for (const { key, record } of page) {
        rows.push({ keyString: toByteString(key), key, record });
        bytes += key.length + recordSize(record);
        if (rows.length > DELETE_KEYS_MAX || bytes > DELETE_BYTES_MAX) {
          return null;
        }
      }
    }
    return range.prevKv
      ? [...this.wholePages(rows)]
          .flat()
          .map((row) => ({ ...row, keyString: toByteString(row.key) }))
      : rows;
  }

  *count({ bounds, max }: CountRequest): Generator<void, number, void> {
    const { written, leases } = this.#dependencies;
    if (!leases.hasEnded) {
      const added = written.movedWithin(bounds);
      return added + (yield* countLatest(this.past(), { bounds, max: max - added }));
    }
    // Leases have ended in this batch of log entries, and the key counts in memory do not show
    // which keys were deleted with them. So the keys of the range are read and counted one by one.
    let count = 0;
    for (const page of this.headsWithin(bounds)) {
      count += page.length;
      if (count > max) {
        return count;
      }
      yield;
    }
    return count;
  }
}
