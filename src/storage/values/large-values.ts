import type { Entry, LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { Pending } from "../../utils/pending.ts";
import { LARGE_VALUE_BYTES } from "../../model/key-value.ts";
import { raftKey } from "../key-layout.ts";
import { OpenReaders } from "../readers/open-readers.ts";
import { decodeValuesSynced, encodeValuesSynced, type LogPlace } from "../record-codec.ts";
import type { RocksDb, WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import type { LogBounds } from "../store-state.ts";
import type { StorageSpace } from "../types.ts";
import { CopyPermits } from "./copy-permits.ts";
import { KnownPlaces } from "./known-places.ts";
import { rangeOfFile } from "./referring-rows.ts";
import { StagedValues } from "./staged-values.ts";
import { type Collected, ValueCollector } from "./value-collector.ts";
import { ValueFiles } from "./value-files.ts";
import { ValueStream } from "./value-stream.ts";

/**
 * The lower limit for the size at which a file of large values is closed and a new one begun. Even
 * on a small volume, two files of this size are a small part of the disk space that is kept free.
 */
const FILE_BYTES_MIN: number = 1024 * 1024;
const FILE_BYTES_MAX: number = 32 * 1024 * 1024;

/**
 * The least time between two passes of the garbage collector over all files of large values. The
 * pause lets one pass handle many deleted rows.
 */
const PAUSE_MS = 60_000;
/**
 * The least time between two garbage collection passes over all files of large values, on a volume
 * that is short of space.
 */
const PAUSE_SHORT_MS = 3000;

/**
 * Each time the garbage collector of large values runs, it does one extra step for every so many
 * values that were written since its previous run, so that it keeps up with the writes.
 */
const VALUES_PER_STEP = 32;
/**
 * If the garbage collector of large values last ran at least this long ago, and no large value was
 * written since, the store counts as idle. The collector then does more steps at once (STEPS_IDLE).
 */
const IDLE_MS = 20;
const STEPS_IDLE = 16;

const SETTLED = Promise.resolve();

/**
 * The extra writes that accompany a batch of log entries whose large data goes to a separate file
 * outside RocksDB.
 */
export interface AppendedValues {
  readonly operations: readonly WriteOperation[];
  readonly bytes: number;
  /**
   * Resolves once the data of the large log entries is synced to its file. The entries must not be
   * acknowledged before that. Rejects with a StorageError.
   */
  readonly durable: Promise<void>;
}

/**
 * Stores the data of large log entries in value files (append-only files outside RocksDB), to which
 * both the log and the state machine's rows refer. The data is thus written only once.
 */
export class LargeValues {
  readonly files: ValueFiles;
  readonly places: KnownPlaces;
  readonly readers: OpenReaders = new OpenReaders();
  readonly permits: CopyPermits = new CopyPermits(this);
  readonly #db: RocksDb;
  readonly #fileBytesMax: number;
  readonly #log: ValueStream;
  /**
   * The writers of large values for the snapshots that are being received, by each snapshot's key
   * prefix (its generation).
   */
  readonly #stages = new Map<number, StagedValues>();
  readonly #collector: ValueCollector;
  /** For each file of large values, the index of the last log entry that has its data there. */
  readonly #lastIndexes = new Map<number, LogIndex>();
  /**
   * True if rows were deleted since the garbage collector's last pass over all files of large
   * values. It starts as true, because an earlier process may have deleted rows.
   */
  #isDue = true;
  #lookedAtMs = -Infinity;
  #collectedAtMs = -Infinity;
  /**
   * The number of large values that were written since the garbage collector last ran. It decides
   * how many steps the next run does.
   */
  #appendedCount = 0;
  /**
   * The position in the file of large values at which the data of the most recently appended log
   * entries ends. The next write to the Raft log also stores this position in RocksDB, as a record
   * of how far that file is synced. It is null if no such record is pending.
   */
  #unmarkedEnd: LogPlace | null = null;

  constructor(
    options: {
      readonly path: string;
      readonly volumeBytes: number;
      readonly windowBytesMax: number;
      readonly hasValueFiles?: boolean;
    },
    { db }: { readonly db: RocksDb },
  ) {
    const { path, volumeBytes, hasValueFiles = false } = options;
    const files = new ValueFiles({ path, hasRows: hasValueFiles || readValuesSynced(db) !== null });
    const fileBytesMax = Math.min(FILE_BYTES_MAX, Math.max(FILE_BYTES_MIN, volumeBytes / 256));
    this.files = files;
    this.places = new KnownPlaces({ bytesMax: files.hasRows ? options.windowBytesMax / 2 : 0 });
    this.#db = db;
    this.#fileBytesMax = fileBytesMax;
    this.#log = new ValueStream({ fileBytesMax }, { files });
    this.#collector = new ValueCollector(
      { fileBytesMax },
      { db, files, readers: this.readers, permits: this.permits },
    );
  }

  /**
   * Appends the data of the large log entries among `entries` to a file outside RocksDB. Returns
   * the extra RocksDB writes that must go into the same batch as the entries, and a promise for the
   * file's sync. Returns null if neither is needed.
   */
  append(entries: readonly Entry[]): AppendedValues | null {
    const large = entries.filter(({ data }) => data.byteLength >= LARGE_VALUE_BYTES);
    if (large.length === 0) {
      const end = this.#unmarkedEnd;
      this.#unmarkedEnd = null;
      return end === null ? null : { operations: [markOf(end)], bytes: 0, durable: SETTLED };
    }
    const { start, places, durable } = this.#log.append(large.map(({ data }) => data));
    let bytes = 0;
    for (const [at, { data, index }] of large.entries()) {
      const place = places[at];
      assert(place !== undefined, "each value must have a place");
      this.files.remember(data, place);
      this.#lastIndexes.set(place.file, index);
      bytes += place.length;
    }
    this.#unmarkedEnd = { file: start.file, offset: start.offset + bytes };
    if (start.offset === 0) {
      this.#collector.lookAtMore();
    }
    this.#appendedCount += large.length;
    return { operations: [markOf(start)], bytes, durable };
  }

  /**
   * Creates the writer for the large values of a snapshot that is being received. Its files are
   * kept at least until `installed` or `discard` is called.
   */
  stage(generation: number): StagedValues {
    const stage = new StagedValues({ generation, fileBytesMax: this.#fileBytesMax }, this);
    this.#stages.set(generation, stage);
    return stage;
  }

  /**
   * Syncs the files with the large values of a received snapshot, and returns the writes that must
   * begin the RocksDB batch that installs the snapshot.
   *
   * If the database does not have the record `valuesSynced` yet, which says how far such files are
   * synced, those writes create it. Its presence also tells a program that later opens the store
   * that rows may refer to such files, even if that program does not pass the option
   * `hasValueFiles`.
   */
  async prepareInstall(generation: number): Promise<readonly WriteOperation[]> {
    const stage = this.#stages.get(generation);
    if (stage === undefined || stage.files.size === 0) {
      return [];
    }
    await stage.sync();
    return readValuesSynced(this.#db) === null ? [markOf({ file: 0, offset: 0 })] : [];
  }

  /**
   * Deletes the files of large values that only the previous rows referred to. It is called once an
   * installed Raft snapshot has durably replaced all rows of the state machine.
   */
  async installed(log: Pick<LogBounds, "generation" | "firstIndex">): Promise<void> {
    await this.removeAll(log.firstIndex);
    this.#stages.delete(log.generation);
  }

  /**
   * Deletes the files of large values that were written for an incoming snapshot that will not be
   * installed.
   */
  async discard(generation: number): Promise<void> {
    const stage = this.#stages.get(generation);
    await stage?.close();
    // The cache also has the places of the snapshot's rows, and must not outlive their files.
    this.places.clear();
    for (const file of stage?.files ?? []) {
      this.files.discard(file);
    }
    this.#stages.delete(generation);
  }

  /**
   * Deletes the files of large values that neither the log nor any row has ever referred to, such
   * as those of an incoming snapshot that a crash interrupted. It must be called while the store is
   * being opened, after the Raft log has been read.
   */
  removeUnreferenced({ generation, firstIndex }: LogBounds): void {
    for (const file of this.files.sizes.keys()) {
      const isNamed = this.#db.query(rangeOfFile(file, generation), { limit: 1 }).length > 0;
      if (!isNamed && !this.#isNeeded(file, firstIndex)) {
        this.remove(file);
      }
    }
  }

  /**
   * Records that the data of the log entry `index` is in the given file of large values, so that
   * the file is kept while the log has that entry. It is called while the store is being opened and
   * reads its Raft log.
   */
  found({ file }: LogPlace, index: LogIndex): void {
    this.files.expect(file);
    this.#lastIndexes.set(file, index);
  }

  /**
   * Runs some steps of the garbage collector, which frees the space of large values that no row
   * refers to, and yields the resulting writes. The caller must write each one before it asks for
   * the next.
   */
  *collect(
    { generation, firstIndex }: { readonly generation: number; readonly firstIndex: LogIndex },
    watch: { readonly space: StorageSpace },
  ): Generator<Collected, void, undefined> {
    const now = performance.now();
    const { isShort } = watch.space;
    const isWanted = this.#isDue || isShort || this.permits.hasPostponed;
    const pauseMs = isShort ? PAUSE_SHORT_MS : PAUSE_MS;
    if (isWanted && now - this.#lookedAtMs >= pauseMs) {
      this.#isDue = false;
      this.#lookedAtMs = now;
      this.#collector.lookAtAll();
    }
    const isNeeded = (file: number): boolean => this.#isNeeded(file, firstIndex);
    // The number of garbage collection steps grows with the number of large values written since
    // the last call, or collection would fall behind. An idle store does many steps, since it has
    // the time and the next call may be a whole Raft tick away.
    const count = this.#appendedCount;
    const isIdle = count === 0 && now - this.#collectedAtMs >= IDLE_MS;
    this.#appendedCount = 0;
    this.#collectedAtMs = now;
    let steps = isIdle ? STEPS_IDLE : 1 + Math.floor(count / VALUES_PER_STEP);
    for (; steps > 0 && this.#collector.hasStep; steps -= 1) {
      const collected = this.#collector.step({ generation, space: watch.space, isNeeded });
      if (collected !== null) {
        yield collected;
      }
    }
  }

  /**
   * Notes that rows have been deleted, so that the garbage collector examines all files of large
   * values soon.
   */
  collectSoon(): void {
    this.#isDue = true;
  }

  /**
   * Removes a file of large values. Call it only once the writes that removed the last references
   * to the file are durable, so that a power failure cannot bring back a row that refers to it.
   */
  remove(file: number): void {
    this.#lastIndexes.delete(file);
    this.permits.forget(file);
    this.files.remove(file);
  }

  /**
   * Removes all files of large values except those that the log or an incoming snapshot needs. Call
   * it only if no row refers to any file.
   */
  async removeAll(firstIndex: LogIndex): Promise<void> {
    this.places.clear();
    await this.#collector.stop();
    for (const file of this.files.sizes.keys()) {
      if (!this.#isNeeded(file, firstIndex) && !this.#collector.isWriting(file)) {
        this.remove(file);
      }
    }
  }

  /**
   * Returns true if this file of large values may hold data of the Raft log, whose first entry is
   * now `firstIndex`, or of a snapshot that is being received.
   */
  #isNeeded(file: number, firstIndex: LogIndex): boolean {
    const last = this.#lastIndexes.get(file);
    return (
      file === this.#log.current ||
      (last !== undefined && last >= firstIndex) ||
      [...this.#stages.values()].some(({ files }) => files.has(file))
    );
  }

  async close(): Promise<void> {
    await this.#collector.close();
    await this.#log.close();
    for (const stage of this.#stages.values()) {
      await stage.close();
    }
    this.files.close();
  }
}

/**
 * Returns the database write which records that the data of large log entries, stored in files
 * outside RocksDB, is synced to disk up to the position `place`.
 */
function markOf(place: LogPlace): WriteOperation {
  return { column: "default", key: raftKey("valuesSynced"), value: encodeValuesSynced(place) };
}

/**
 * Returns the position up to which the files of large values are known to be synced, or null if the
 * store has never had such a file.
 */
export function readValuesSynced(db: RocksDb): LogPlace | null {
  const record = db.get("default", raftKey("valuesSynced"));
  return record === null ? null : decodeValuesSynced(record);
}

/**
 * Begins `write` beside the write of large values that is already running. Waits for both to
 * finish, even if one fails, and then rejects with the first error, if any.
 */
export async function allWritten(write: () => Pending, values: Promise<void>): Promise<void> {
  const writing = new Promise((resolve) => resolve(write()));
  for (const result of await Promise.allSettled([writing, values])) {
    if (result.status === "rejected") {
      throw result.reason;
    }
  }
}
