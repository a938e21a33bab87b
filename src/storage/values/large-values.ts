import type { Entry, LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import { LARGE_VALUE_BYTES } from "../../model/key-value.ts";
import { raftKey } from "../key-layout.ts";
import { OpenReaders } from "../readers/open-readers.ts";
import { decodeValuesSynced, encodeValuesSynced, type LogPlace } from "../record-codec.ts";
import type { RocksDb, WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import type { LogBounds } from "../store-state.ts";
import type { StorageSpace } from "../types.ts";
import { CopyPermits } from "./copy-permits.ts";
import { rangeOfFile } from "./referring-rows.ts";
import { StagedValues } from "./staged-values.ts";
import { type Collected, ValueCollector } from "./value-collector.ts";
import { ValueFiles } from "./value-files.ts";
import { ValueStream } from "./value-stream.ts";

/** On a small volume, two files of this size are a small part of the margin. */
const FILE_BYTES_MIN: number = 1024 * 1024;
const FILE_BYTES_MAX: number = 32 * 1024 * 1024;

/** How long deletions add up before all files are looked at. */
const PAUSE_MS = 60_000;
/** The same on a volume that is short of space. */
const PAUSE_SHORT_MS = 3000;

/** The collector takes a further step for so many values that a turn has appended. */
const VALUES_PER_STEP = 32;
/** A turn after so long without any is idle, and has this many steps. */
const IDLE_MS = 20;
const STEPS_IDLE = 16;

const SETTLED = Promise.resolve();

/** What a batch with large entries writes besides them. */
export interface AppendedValues {
  readonly operations: readonly WriteOperation[];
  readonly bytes: number;
  /** Must resolve before the entries are acknowledged. Rejects with a StorageError. */
  readonly durable: Promise<void>;
}

/**
 * Writes the data of large entries once: to value files, to which the log and the state machine's
 * rows refer.
 */
export class LargeValues {
  readonly files: ValueFiles;
  readonly readers: OpenReaders = new OpenReaders();
  readonly permits: CopyPermits = new CopyPermits(this);
  readonly #db: RocksDb;
  readonly #fileBytesMax: number;
  readonly #log: ValueStream;
  /** The snapshots that are being received, by their generation. */
  readonly #stages = new Map<number, StagedValues>();
  readonly #collector: ValueCollector;
  /** The last entry of the log with data in each file. */
  readonly #lastIndexes = new Map<number, LogIndex>();
  /** Rows were deleted since all files were looked at; perhaps also by an earlier process. */
  #isDue = true;
  #lookedAtMs = -Infinity;
  #collectedAtMs = -Infinity;
  /** Values since the last turn of the collector. */
  #appendedCount = 0;
  /** The end of the last values, until a later batch has recorded that they are synced. */
  #unmarkedEnd: LogPlace | null = null;

  constructor(
    options: {
      readonly path: string;
      readonly volumeBytes: number;
      readonly hasValueFiles?: boolean;
    },
    { db }: { readonly db: RocksDb },
  ) {
    const { path, volumeBytes, hasValueFiles = false } = options;
    const files = new ValueFiles({ path, hasRows: hasValueFiles || readValuesSynced(db) !== null });
    const fileBytesMax = Math.min(FILE_BYTES_MAX, Math.max(FILE_BYTES_MIN, volumeBytes / 256));
    this.files = files;
    this.#db = db;
    this.#fileBytesMax = fileBytesMax;
    this.#log = new ValueStream({ fileBytesMax }, { files });
    this.#collector = new ValueCollector(
      { fileBytesMax },
      { db, files, readers: this.readers, permits: this.permits },
    );
  }

  /** Null if the batch has nothing to write but its entries. */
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

  /** Begins the value files of a staged generation. They stay until `installed` or `discard`. */
  stage(generation: number): StagedValues {
    const stage = new StagedValues({ generation, fileBytesMax: this.#fileBytesMax }, this);
    this.#stages.set(generation, stage);
    return stage;
  }

  /**
   * Makes the values of a staged generation durable, and returns the operations that belong at the
   * start of the batch that installs it. A store must have a sync mark once it has split rows,
   * because programs that open it without `hasValueFiles` recognize such rows by that mark.
   */
  async prepareInstall(generation: number): Promise<readonly WriteOperation[]> {
    const stage = this.#stages.get(generation);
    if (stage === undefined || stage.files.size === 0) {
      return [];
    }
    await stage.sync();
    return readValuesSynced(this.#db) === null ? [markOf({ file: 0, offset: 0 })] : [];
  }

  /** A staged generation has durably replaced all rows, so the files of the old rows can go. */
  async installed(log: Pick<LogBounds, "generation" | "firstIndex">): Promise<void> {
    await this.removeAll(log.firstIndex);
    this.#stages.delete(log.generation);
  }

  /** Deletes the value files of a staged generation. */
  async discard(generation: number): Promise<void> {
    const stage = this.#stages.get(generation);
    await stage?.close();
    for (const file of stage?.files ?? []) {
      this.files.discard(file);
    }
    this.#stages.delete(generation);
  }

  /**
   * Deletes the files that neither the log nor any row has ever referred to, such as those of a
   * snapshot that a crash interrupted. Must be called at the start, after the log has been read.
   */
  removeUnreferenced({ generation, firstIndex }: LogBounds): void {
    for (const file of this.files.sizes.keys()) {
      const isNamed = this.#db.query(rangeOfFile(file, generation), { limit: 1 }).length > 0;
      if (!isNamed && !this.#isNeeded(file, firstIndex)) {
        this.remove(file);
      }
    }
  }

  /** Notes where the data of an entry is that was read from the log. */
  found({ file }: LogPlace, index: LogIndex): void {
    this.files.expect(file);
    this.#lastIndexes.set(file, index);
  }

  /**
   * What to write in this turn to free the space of values that no row refers to. Each must be
   * written before the next one is asked for.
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
    // More writes in a turn need more steps, or the collector would fall behind. A turn without any
    // has time, and the next one may be a tick away.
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

  /** Rows have been deleted. */
  collectSoon(): void {
    this.#isDue = true;
  }

  /** No row refers to the file any more, also after a power failure. */
  remove(file: number): void {
    this.#lastIndexes.delete(file);
    this.permits.forget(file);
    this.files.remove(file);
  }

  /** No row refers to any file. Only those that the log or a staged snapshot needs stay. */
  async removeAll(firstIndex: LogIndex): Promise<void> {
    await this.#collector.stop();
    for (const file of this.files.sizes.keys()) {
      if (!this.#isNeeded(file, firstIndex) && !this.#collector.isWriting(file)) {
        this.remove(file);
      }
    }
  }

  /** Whether the log that begins with `firstIndex`, or a stage, may have data in the file. */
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

/** Records that all values before this place are durable. */
function markOf(place: LogPlace): WriteOperation {
  return { column: "default", key: raftKey("valuesSynced"), value: encodeValuesSynced(place) };
}

/** Null if the store has never had a value file. */
export function readValuesSynced(db: RocksDb): LogPlace | null {
  const record = db.get("default", raftKey("valuesSynced"));
  return record === null ? null : decodeValuesSynced(record);
}

/** Waits for all of them, also if one fails, and rejects with the first error. */
export async function allWritten(writes: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(writes)) {
    if (result.status === "rejected") {
      throw result.reason;
    }
  }
}
