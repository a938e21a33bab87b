import type { RowRead } from "../../model/key-value.ts";
import { assert } from "../../utils/assert.ts";
import { lacksDescriptors } from "../../utils/exhaustion.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { noSpaceError } from "../space/full-volume.ts";
import { LatestTombstoneRuns } from "./tombstone-runs.ts";
import { type ColumnName, isKeyAfter, keyAfter, SYNC_MARK_KEY } from "../key-layout.ts";
import {
  type ImportBinding,
  importBinding,
  loadBinding,
  type Native,
  type NativeBinding,
  type NativeRow,
} from "./rocksdb-native.ts";
import { createClosedError, REPLACE_OR_RESTORE_ADVICE } from "../storage-errors.ts";
import { SyncedSequence } from "../wal/sync-mark.ts";
import { StorageError, type StorageErrorDetail } from "../types.ts";
import { WriteJournal } from "./write-journal.ts";

const NO_SPACE = /No space left on device|Disk quota exceeded/;
const DATA_FILE = /\S*(?:\d+\.(?:sst|log)|MANIFEST-\d+|CURRENT)/;

/**
 * Converts an error of the native RocksDB binding to a StorageError. The binding has no code for a
 * full disk and does not name the damaged file, so both are parsed from the message of the pinned
 * RocksDB version. No other code depends on those messages.
 */
function translate(
  error: unknown,
  failed: {
    readonly attempt: string;
    readonly path: string;
    readonly fallback: StorageErrorDetail;
  },
): StorageError {
  if (error instanceof StorageError) {
    return error;
  }
  const { attempt, path, fallback } = failed;
  const text = errorText(error);
  const code = errorCode(error);
  const where = `cannot ${attempt} the database in ${path}`;
  if (NO_SPACE.test(text)) {
    return noSpaceError(error, { where, path });
  }
  // RocksDB can report a folder that it cannot list as corrupt, but a member that only lacks file
  // descriptors must not be replaced.
  switch (lacksDescriptors(error) ? null : code) {
    case "LEVEL_CORRUPTION": {
      const file = DATA_FILE.exec(text)?.[0] ?? null;
      return new StorageError(
        `${where}: ${file ?? "a file"} is damaged; ${REPLACE_OR_RESTORE_ADVICE} (${text})`,
        { code: "CORRUPTION", file, index: null },
        { cause: error },
      );
    }
    case "LEVEL_LOCKED":
      return new StorageError(
        `${where}: another process has it open; stop that process first (${text})`,
        { code: "LOCKED", path },
        { cause: error },
      );
    default:
      return new StorageError(`${where}: ${text}`, fallback, { cause: error });
  }
}

export interface WriteOperation {
  readonly column: ColumnName;
  readonly key: Uint8Array;
  /** The value to put, or null to delete the key. */
  readonly value: Uint8Array | null;
}

/** Returns the total size of the operations' keys and values. */
export function bytesOf(operations: readonly WriteOperation[]): number {
  return operations.reduce(
    (bytes, { key, value }) => bytes + key.byteLength + (value?.byteLength ?? 0),
    0,
  );
}

export interface KeyRange {
  readonly column: ColumnName;
  /** The first key of the range. */
  readonly start: Uint8Array;
  /** The range ends before this key. */
  readonly end: Uint8Array;
}

export interface StoredRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface ColumnMemory {
  /** The most memory that the column's memtables use. */
  readonly memtableBytes: number;
  readonly cacheBytes: number;
}

export interface RocksDbOptions {
  readonly path: string;
  readonly columns: Readonly<Record<ColumnName, ColumnMemory>>;
  /**
   * The number of threads that flush and merge files. The default is half the number of processors.
   */
  readonly parallelism?: number;
}

/**
 * The native RocksDB binding allows six memtables for each column family, each a quarter of its
 * `memtableMemoryBudget` option.
 */
export const MEMTABLES_PER_COLUMN = 6;
const MEMTABLE_BUDGET_SHARE: number = 4 / MEMTABLES_PER_COLUMN;

/**
 * The size of a file's blocks, which are read, checked and compressed as a whole. With the usual 4
 * KiB, each value of that size would be a block of its own. Then merging files takes two fifths
 * more CPU, and common parts of neighbouring values are not compressed.
 */
const BLOCK_BYTES: number = 16 * 1024;

/** The highest value that the native RocksDB binding accepts for its size and count limits. */
const INT32_MAX = 2 ** 31 - 1;

/**
 * About how many bytes of rows one read from a RocksDB cursor returns at most. The last row may
 * exceed this limit.
 */
const CURSOR_BYTES_MAX = 1024 * 1024;

/**
 * The offset of the WriteJournal (the record of recently written keys) in the memory that the main
 * and writer threads share. The last synced RocksDB sequence number is stored before it.
 */
const JOURNAL_OFFSET: number = Float64Array.BYTES_PER_ELEMENT;

/**
 * An open database, and the only user of the native RocksDB binding: returned values are checked or
 * copied here, and errors are converted to StorageErrors. Everything except open and close is
 * synchronous. Every method throws StorageError.
 */
export class RocksDb {
  /**
   * The recent writes to the state machine's column family, by the main thread or the writer
   * thread.
   */
  readonly journal: WriteJournal;
  /** The long runs of tombstones that reads have found in the state machine's column family. */
  readonly tombstoneRuns: LatestTombstoneRuns;
  readonly #binding: NativeBinding;
  readonly #db: Native;
  /**
   * For each column family, the options that select it in a call of the RocksDB binding. They are
   * created once, because every written row needs them.
   */
  readonly #columns: Readonly<Record<string, { readonly column: Native }>>;
  readonly #path: string;
  readonly #synced: SyncedSequence;
  #batch: Native | null = null;
  #isOpen = true;
  readonly #cursorHost: CursorHost;

  private constructor(
    binding: NativeBinding,
    parts: {
      readonly db: Native;
      readonly columns: Readonly<Record<string, Native>>;
      readonly path: string;
      readonly synced: SyncedSequence;
    },
  ) {
    this.#binding = binding;
    this.#db = parts.db;
    this.#columns = Object.fromEntries(
      Object.entries(parts.columns).map(([name, column]) => [name, { column }]),
    );
    this.#path = parts.path;
    this.#synced = parts.synced;
    this.journal = new WriteJournal(parts.synced.shared, JOURNAL_OFFSET);
    this.#cursorHost = {
      binding,
      isOpen: () => this.#isOpen,
      read: (body) => this.#run("read", { code: "READ_FAILED" }, body),
    };
    this.tombstoneRuns = new LatestTombstoneRuns({ journal: this.journal });
  }

  /**
   * Checks whether another process has the database open. RocksDB is told not to open an existing
   * database, but it takes the lock before it finds one.
   *
   * @throws StorageError LOCKED
   */
  static async checkUnlocked(
    path: string,
    dependencies: { readonly importBinding?: ImportBinding } = {},
  ): Promise<void> {
    const binding = await loadBinding(dependencies.importBinding ?? importBinding);
    const db = binding.db_init(path);
    const error = await new Promise<unknown>((resolve) => {
      binding.db_open(db, { createIfMissing: false, errorIfExists: true }, resolve);
    });
    const failure = translate(error, {
      attempt: "open",
      path,
      fallback: { code: "OPEN_FAILED", path },
    });
    if (failure.code === "LOCKED") {
      throw failure;
    }
  }

  /** @throws StorageError UNSUPPORTED_PLATFORM, LOCKED, CORRUPTION, DISK_FULL or OPEN_FAILED. */
  static async open(
    options: RocksDbOptions,
    dependencies: { readonly importBinding?: ImportBinding } = {},
  ): Promise<RocksDb> {
    const { path, columns, parallelism } = options;
    const binding = await loadBinding(dependencies.importBinding ?? importBinding);
    const db = binding.db_init(path);
    const columnOptions = Object.entries(columns).map(([name, memory]) => [
      name,
      {
        compaction: "level",
        memtableMemoryBudget: Math.floor(memory.memtableBytes * MEMTABLE_BUDGET_SHARE),
        cacheSize: memory.cacheBytes,
        cacheIndexAndFilterBlocks: true,
        blockSize: BLOCK_BYTES,
        // RocksDB compresses SST files from the second level on even with this option off. Turning
        // it on would only train a compression dictionary for each such file, which takes a third
        // of the CPU that a put costs the database.
        compression: false,
      },
    ]);
    const opened = await new Promise<Readonly<Record<string, Native>>>((resolve, reject) => {
      binding.db_open(
        db,
        {
          createIfMissing: true,
          // Our own corruption check of RocksDB's write-ahead log needs uncompressed records.
          walCompression: false,
          cacheSize: 0,
          ...(parallelism === undefined ? {} : { parallelism }),
          columns: Object.fromEntries(columnOptions),
        },
        (error, opened) => {
          if (opened === undefined) {
            reject(
              translate(error, {
                attempt: "open",
                path,
                fallback: { code: "OPEN_FAILED", path },
              }),
            );
          } else {
            resolve(opened);
          }
        },
      );
    });
    const synced = new SyncedSequence(new SharedArrayBuffer(JOURNAL_OFFSET + WriteJournal.BYTES));
    // While RocksDB opens, it flushes everything that it recovers from its write-ahead log to SST
    // files. So all writes up to the latest sequence number are durable, and are recorded as
    // synced.
    synced.raise(binding.db_get_latest_sequence(db));
    return new RocksDb(binding, { db, columns: opened, path, synced });
  }

  /**
   * Uses a database that another thread of this process has opened. That thread must close it,
   * after this one has finished.
   */
  static async attach(options: {
    readonly handle: bigint;
    readonly path: string;
    readonly synced: SharedArrayBuffer;
  }): Promise<RocksDb> {
    const binding = await loadBinding(importBinding);
    const db = binding.db_init(options.handle);
    const columns = binding.db_open(db, {}, () => undefined);
    if (columns === undefined) {
      throw createClosedError();
    }
    const synced = new SyncedSequence(options.synced);
    return new RocksDb(binding, { db, columns, path: options.path, synced });
  }

  /** The handle that another thread passes to `attach` in order to use this database. */
  get handle(): bigint {
    this.#checkOpen();
    return this.#binding.db_get_handle(this.#db);
  }

  /**
   * The memory in which the main thread and the writer thread share the sequence number of the last
   * synced write and the journal of recently written keys. Pass it to `attach` in the other thread.
   */
  get synced(): SharedArrayBuffer {
    return this.#synced.shared;
  }

  /** The sequence number of the last write. */
  get lastSequence(): number {
    return this.#binding.db_get_latest_sequence(this.#db);
  }

  /**
   * Converts a failed write to a StorageError, for code that syncs the database's files itself,
   * bypassing RocksDB.
   */
  writeError(error: unknown): StorageError {
    return translate(error, {
      attempt: "write to",
      path: this.#path,
      fallback: { code: "WRITE_FAILED" },
    });
  }

  /**
   * Records that all writes up to this RocksDB sequence number are durable. It is called by code
   * that has synced the write-ahead log file itself, bypassing RocksDB.
   */
  syncedThrough(sequence: number): void {
    this.#synced.raise(sequence);
  }

  /**
   * Writes the operations to RocksDB as one atomic batch, in the given order. With `sync`, they are
   * durable when this returns. Two threads must never write at the same time, because after a
   * synced write everything up to RocksDB's latest sequence number is recorded as durable, which
   * could include the other thread's unsynced write.
   */
  write(operations: readonly WriteOperation[], options: { readonly sync: boolean }): void {
    this.#run("write to", { code: "WRITE_FAILED" }, () => {
      const batch = this.#emptyBatch();
      this.#binding.batch_put(batch, SYNC_MARK_KEY, this.#synced.mark(), null);
      for (const { column, key, value } of operations) {
        // The binding looks up the properties of any options anew for each row.
        const rowOptions = column === "default" ? null : this.#columnOf(column);
        if (value === null) {
          this.#binding.batch_del(batch, key, rowOptions);
        } else {
          this.#binding.batch_put(batch, key, value, rowOptions);
        }
      }
      const stateWrites = operations.filter(({ column }) => column === "state");
      if (stateWrites.length > 0) {
        this.tombstoneRuns.keepUp();
        this.journal.record(stateWrites);
      }
      this.#binding.batch_write(this.#db, batch, { sync: options.sync });
      if (stateWrites.length > 0) {
        this.journal.settle();
      }
      if (options.sync) {
        this.#synced.raise(this.lastSequence);
      }
    });
  }

  /**
   * Returns an empty native batch. One batch is reused and keeps the memory of the largest so far,
   * because Node.js does not know the size of native batches and would free many of them late.
   */
  #emptyBatch(): Native {
    if (this.#batch === null) {
      this.#batch = this.#binding.batch_init();
    } else {
      this.#binding.batch_clear(this.#batch);
    }
    return this.#batch;
  }

  /**
   * Deletes all keys of the range with one RocksDB range tombstone, without a sync. Every ordinary
   * batch records how far the write-ahead log is synced, for the corruption check at the next
   * start. A range deletion cannot carry that record, so an otherwise empty batch is written before
   * it.
   */
  deleteRange({ column, start, end }: KeyRange): void {
    this.write([], { sync: false });
    this.#run("write to", { code: "WRITE_FAILED" }, () => {
      if (column === "state") {
        this.journal.recordDeletion({ start, end });
      }
      this.#binding.db_clear(this.#db, { ...this.#columnOf(column), gte: start, lt: end });
      this.journal.settle();
    });
  }

  /**
   * If the range has at most `rowsMax` rows, writes a range tombstone into each gap around them. If
   * it has more, and finding them has taken `slowMs`, only the gaps up to there are covered.
   * Returns how much of the range was covered.
   *
   * This deletes no row, provided that no other thread writes meanwhile. So the journal need not
   * know of it, and open views keep reading from the live database.
   */
  coverGaps(
    range: KeyRange,
    { rowsMax, slowMs }: { readonly rowsMax: number; readonly slowMs: number },
  ): "whole" | "part" | "none" {
    const startedAtMs = performance.now();
    const keys = this.queryKeys(range, { limit: rowsMax + 1 });
    const isWhole = keys.length <= rowsMax;
    if (!isWhole && performance.now() - startedAtMs < slowMs) {
      return "none";
    }
    let { start } = range;
    for (const end of isWhole ? [...keys, range.end] : keys) {
      const gap = { ...this.#columnOf(range.column), gte: start, lt: end };
      this.write([], { sync: false });
      this.#run("write to", { code: "WRITE_FAILED" }, () => this.#binding.db_clear(this.#db, gap));
      start = keyAfter(end);
    }
    return isWhole ? "whole" : "part";
  }

  /**
   * True while memtables are written to files, which frees the write-ahead log, or files are
   * merged, which frees the space of deleted and overwritten data.
   */
  get isSettling(): boolean {
    return ["rocksdb.num-running-flushes", "rocksdb.num-running-compactions"].some((name) => {
      const running = this.#run("read", { code: "READ_FAILED" }, () =>
        this.#binding.db_get_property(this.#db, name),
      );
      return Number(running) > 0;
    });
  }

  get(column: ColumnName, key: Uint8Array): Uint8Array | null {
    const [value] = this.#run("read", { code: "READ_FAILED" }, () =>
      this.#binding.db_get_many_sync(this.#db, [key], this.#columnOf(column)),
    );
    if (value === null) {
      throw new StorageError(`cannot read the database in ${this.#path}: the read was aborted`, {
        code: "READ_FAILED",
      });
    }
    return value ?? null;
  }

  /**
   * Reads the value of each key. Once the values reach `bytesMax` in total, the remaining keys are
   * not read and yield undefined.
   */
  getMany(
    column: ColumnName,
    { keys, bytesMax }: { readonly keys: readonly Uint8Array[]; readonly bytesMax: number },
  ): readonly RowRead[] {
    const rows = this.#run("read", { code: "READ_FAILED" }, () =>
      this.#binding.db_get_many_sync(this.#db, keys, {
        ...this.#columnOf(column),
        highWaterMarkBytes: Math.min(bytesMax, INT32_MAX),
      }),
    );
    // The binding returns undefined for a missing row and null for one that it did not read.
    return rows.map((row) => (row === undefined ? null : (row ?? undefined)));
  }

  /**
   * Returns the first `limit` rows of the range, or with `reverse` the last ones, in descending
   * order.
   */
  query(
    { column, start, end }: KeyRange,
    { limit, reverse = false }: { readonly limit: number; readonly reverse?: boolean },
  ): readonly StoredRow[] {
    const { rows } = this.#run("read", { code: "READ_FAILED" }, () =>
      this.#binding.db_query(this.#db, {
        ...this.#columnOf(column),
        gte: start,
        lt: end,
        limit,
        // When the RocksDB binding reaches the row limit, it still steps to one more row, which is
        // slow if many tombstones lie in between. It does not do that when it stops at the byte
        // limit. So a query for one row sets the byte limit to 0, which stops it after the first
        // row.
        highWaterMarkBytes: limit === 1 ? 0 : INT32_MAX,
        reverse,
        keyEncoding: "buffer",
        valueEncoding: "buffer",
      }),
    );
    return toRows(rows);
  }

  /** Returns all keys of the range, or the first `limit`, without values. */
  queryKeys(
    { column, start, end }: KeyRange,
    { limit = INT32_MAX }: { readonly limit?: number } = {},
  ): readonly Uint8Array[] {
    const { rows, finished } = this.#run("read", { code: "READ_FAILED" }, () =>
      this.#binding.db_query(this.#db, {
        ...this.#columnOf(column),
        gte: start,
        lt: end,
        limit,
        values: false,
        keyEncoding: "buffer",
      }),
    );
    // A caller may delete the gaps between these keys, so none may be missing.
    assert(finished, "a query of keys must reach its limit or the end of its range");
    return rows.filter((key) => key !== null && key !== undefined);
  }

  /**
   * A cursor over the current contents of the range. It sees no later writes, and keeps the current
   * files on disk until it is closed.
   */
  openCursor(
    { column, start, end }: KeyRange,
    { reverse, fillCache = true }: { readonly reverse: boolean; readonly fillCache?: boolean },
  ): RocksDbCursor {
    const iterator = this.#run("read", { code: "READ_FAILED" }, () =>
      this.#binding.iterator_init(this.#db, {
        column: this.#columnOf(column).column,
        gte: start,
        lt: end,
        reverse,
        keyEncoding: "buffer",
        valueEncoding: "buffer",
        fillCache,
        highWaterMarkBytes: CURSOR_BYTES_MAX,
      }),
    );
    return new RocksDbCursor(iterator, { reverse }, this.#cursorHost);
  }

  /** Syncs the write-ahead log and closes. Idempotent. */
  async close(): Promise<void> {
    if (!this.#isOpen) {
      return;
    }
    this.#isOpen = false;
    await new Promise<void>((resolve, reject) => {
      this.#binding.db_close(this.#db, (error) => {
        if (error === null || error === undefined) {
          resolve();
        } else {
          reject(
            translate(error, {
              attempt: "close",
              path: this.#path,
              fallback: { code: "WRITE_FAILED" },
            }),
          );
        }
      });
    });
  }

  #columnOf(name: ColumnName): { readonly column: Native } {
    const column = this.#columns[name];
    assert(column !== undefined, "the database must have the column {}", name);
    return column;
  }

  #run<T>(attempt: string, fallback: StorageErrorDetail, body: () => T): T {
    this.#checkOpen();
    try {
      return body();
    } catch (error) {
      throw translate(error, { attempt, path: this.#path, fallback });
    }
  }

  #checkOpen(): void {
    if (!this.#isOpen) {
      throw createClosedError();
    }
  }
}

/** What a cursor needs from its database. */
interface CursorHost {
  readonly binding: NativeBinding;
  isOpen(): boolean;
  read<T>(body: () => T): T;
}

export class RocksDbCursor {
  readonly #iterator: Native;
  readonly #isReverse: boolean;
  readonly #host: CursorHost;
  #isOpen = true;
  /**
   * True once this cursor has reached its end or failed. It prevents further reads, because the
   * native RocksDB binding aborts the process if an iterator is moved past its end or after an
   * error.
   */
  #isFinished = false;
  /** The key of the last row that a forward cursor has returned since its last seek, or null. */
  #lastKey: Uint8Array | null = null;

  constructor(iterator: Native, { reverse }: { readonly reverse: boolean }, host: CursorHost) {
    this.#iterator = iterator;
    this.#isReverse = reverse;
    this.#host = host;
  }

  /** True once `next` has reached the end of the range. */
  get isFinished(): boolean {
    return this.#isFinished;
  }

  /**
   * Moves to the first key at or above `target`, or in reverse to the last one at or below it. A
   * target outside the range finds nothing.
   */
  seek(target: Uint8Array): void {
    // A long scan seeks to where its previous page has ended, and the iterator is there already.
    if (!this.#isFinished && this.#lastKey !== null && isKeyAfter(target, this.#lastKey)) {
      return;
    }
    this.#lastKey = null;
    this.#isFinished = true;
    this.#read(() => this.#host.binding.iterator_seek(this.#iterator, target));
    this.#isFinished = false;
  }

  /** The next rows, at most `count` and not much more than a mebibyte; empty at the end. */
  next(count: number): readonly StoredRow[] {
    if (this.#isFinished || count <= 0) {
      return [];
    }
    this.#isFinished = true;
    const { rows, finished } = this.#read(() =>
      this.#host.binding.iterator_nextv_sync(this.#iterator, count),
    );
    this.#isFinished = finished;
    this.#lastKey = this.#isReverse ? null : (rows.at(-2) ?? null);
    return toRows(rows);
  }

  /** Closes the cursor. Calling it again does nothing. */
  close(): void {
    if (this.#isOpen && this.#host.isOpen()) {
      this.#host.binding.iterator_close(this.#iterator);
    }
    this.#isOpen = false;
  }

  #read<T>(body: () => T): T {
    if (!this.#isOpen) {
      throw createClosedError();
    }
    return this.#host.read(body);
  }
}

function toRows(flat: readonly NativeRow[]): readonly StoredRow[] {
  const rows: StoredRow[] = [];
  for (let at = 0; at + 1 < flat.length; at += 2) {
    const key = flat[at];
    const value = flat[at + 1];
    if (key !== null && key !== undefined && value !== null && value !== undefined) {
      rows.push({ key, value });
    }
  }
  return rows;
}
