import { Buffer } from "node:buffer";
import type { LogIndex } from "../raft/types.ts";
import { assert } from "../utils/assert.ts";
import type {
  KeyValue,
  KeyValueView,
  Postponed,
  RowRead,
  RowsRequest,
  ScanRange,
} from "../utils/key-value.ts";
import {
  fromRowKey,
  generationEnd,
  generationKey,
  rowKey,
  rowsEnd,
  stateRecordKey,
} from "./key-layout.ts";
import { createRecordCorruption, decodeApplied } from "./record-codec.ts";
import type { RocksDb, RocksDbCursor } from "./rocksdb-binding.ts";
import type { LogStore } from "./rocksdb-log.ts";
import { rowHead, wholeRow, wholeRows } from "./values/split-row.ts";
import type { Tail } from "./values/tail-reader.ts";
import type { ValueFiles } from "./values/value-files.ts";

/**
 * A scan reads few rows at first, because those beyond the end of its range are wasted. Each
 * further read takes twice as many, up to the maximum.
 */
const ROWS_PER_READ_FIRST = 16;
const ROWS_PER_READ_MAX = 256;

/**
 * The rows of one generation, frozen when this object is created. The binding has no snapshots, but
 * an iterator acts as one: it never sees later writes. An iterator has only one direction, so two
 * are needed.
 *
 * The applied index is read through the same iterators, from the record that every apply batch
 * writes, so it always matches the rows. Until its last release, a frozen state keeps the memtables
 * and files of that moment.
 */
export class FrozenState {
  readonly appliedIndex: LogIndex;
  readonly #db: RocksDb;
  readonly #files: ValueFiles;
  readonly #pin: Disposable;
  readonly #generation: number;
  readonly #forward: RocksDbCursor;
  readonly #backward: RocksDbCursor;
  #users = 1;

  constructor(
    options: { readonly generation: number },
    dependencies: Pick<LogStore, "db" | "files">,
  ) {
    const { generation } = options;
    this.#db = dependencies.db;
    this.#files = dependencies.files;
    this.#pin = this.#files.pin();
    const range = {
      column: "state",
      start: generationKey(generation),
      end: generationEnd(generation),
    } as const;
    // The writer thread may write between the creation of the two iterators. In that case they are
    // created again.
    for (;;) {
      const forward = dependencies.db.openCursor(range, { reverse: false });
      const backward = dependencies.db.openCursor(range, { reverse: true });
      const appliedIndex = readAppliedIndex(forward, generation);
      if (appliedIndex === readAppliedIndex(backward, generation)) {
        this.#generation = generation;
        this.appliedIndex = appliedIndex;
        this.#forward = forward;
        this.#backward = backward;
        return;
      }
      forward.close();
      backward.close();
    }
  }

  /** Adds a user, who must call `release`. */
  retain(): this {
    assert(this.#users > 0, "a released state must not be used");
    this.#users += 1;
    return this;
  }

  release(): void {
    this.#users -= 1;
    if (this.#users === 0) {
      this.#forward.close();
      this.#backward.close();
      this.#pin[Symbol.dispose]();
    }
  }

  /** The files stay until the tails are read, even if every view is closed meanwhile. */
  readTails(tails: readonly Tail[]): Promise<void> | null {
    const reading = this.#files.tails.read(tails);
    if (reading === null) {
      return null;
    }
    this.retain();
    return reading.finally(() => this.release());
  }

  /** `postponed`, here and below, is as in `TailSource`. */
  get(key: Uint8Array, postponed: Tail[] | null): Uint8Array | null {
    const target = rowKey(this.#generation, key);
    this.#forward.seek(target);
    const [row] = this.#forward.next(1);
    return row !== undefined && Buffer.compare(row.key, target) === 0
      ? wholeRow(row.value, { files: this.#files, postponed })
      : null;
  }

  getWrittenOnce({ keys, bytesMax }: RowsRequest, postponed: Tail[] | null): readonly RowRead[] {
    const rows = this.#db.getMany("state", {
      keys: keys.map((key) => rowKey(this.#generation, key)),
      bytesMax,
    });
    return wholeRows(rows, { files: this.#files, postponed, bytesMax });
  }

  scan(range: ScanRange, postponed: Tail[] | null): readonly KeyValue[] {
    const { limit, bytesMax = Number.POSITIVE_INFINITY, reverse = false } = range;
    const bounds = {
      start: rowKey(this.#generation, range.start),
      end: range.end === null ? rowsEnd(this.#generation) : rowKey(this.#generation, range.end),
      reverse,
    };
    const cursor = reverse ? this.#backward : this.#forward;
    cursor.seek(reverse ? bounds.end : bounds.start);
    const rows: KeyValue[] = [];
    let bytes = 0;
    let rowsPerRead = ROWS_PER_READ_FIRST;
    while (rows.length < limit) {
      const read = cursor.next(Math.min(limit - rows.length, rowsPerRead));
      if (read.length === 0) {
        return rows;
      }
      for (const { key, value } of read) {
        const side = sideOf(key, bounds);
        if (side === "before") {
          continue;
        }
        if (side === "after") {
          return rows;
        }
        const row = {
          key: fromRowKey(key),
          value:
            range.areHeadsEnough === true
              ? rowHead(value, this.#files)
              : wholeRow(value, { files: this.#files, postponed }),
        };
        rows.push(row);
        bytes += row.key.length + row.value.length;
        if (bytes >= bytesMax) {
          return rows;
        }
      }
      rowsPerRead = Math.min(rowsPerRead * 2, ROWS_PER_READ_MAX);
    }
    return rows;
  }
}

/**
 * Where a row is relative to the range of a scan, in the scan's direction. Only a scan in reverse
 * finds a row before its range: it begins at the exclusive end, and a row may have that very key.
 */
function sideOf(
  key: Uint8Array,
  bounds: { readonly start: Uint8Array; readonly end: Uint8Array; readonly reverse: boolean },
): "before" | "within" | "after" {
  const isBelowEnd = Buffer.compare(key, bounds.end) < 0;
  if (!bounds.reverse) {
    return isBelowEnd ? "within" : "after";
  }
  if (!isBelowEnd) {
    return "before";
  }
  return Buffer.compare(key, bounds.start) < 0 ? "after" : "within";
}

function readAppliedIndex(cursor: RocksDbCursor, generation: number): LogIndex {
  const key = stateRecordKey(generation, "applied");
  cursor.seek(key);
  const [row] = cursor.next(1);
  if (row === undefined || Buffer.compare(row.key, key) !== 0) {
    throw createRecordCorruption("applied record", "it is missing");
  }
  return decodeApplied(row.value).index;
}

/** One reader's use of a frozen state. */
export class RocksDbStateView implements KeyValueView {
  readonly appliedIndex: LogIndex;
  #state: FrozenState | null;
  #postponed: Tail[] | null = null;

  /** Takes over one use of `state` and releases it. */
  constructor(state: FrozenState) {
    this.#state = state;
    this.appliedIndex = state.appliedIndex;
  }

  get(key: Uint8Array): Uint8Array | null {
    return this.#open().get(key, this.#postponed);
  }

  getWrittenOnce(request: RowsRequest): readonly RowRead[] {
    return this.#open().getWrittenOnce(request, this.#postponed);
  }

  scan(range: ScanRange): readonly KeyValue[] {
    return this.#open().scan(range, this.#postponed);
  }

  postponeTails<Result>(read: () => Result): Postponed<Result> {
    assert(this.#postponed === null, "tails are postponed already");
    const tails: Tail[] = [];
    this.#postponed = tails;
    try {
      return { result: read(), readTails: () => this.#open().readTails(tails) };
    } finally {
      this.#postponed = null;
    }
  }

  close(): void {
    this.#state?.release();
    this.#state = null;
  }

  #open(): FrozenState {
    assert(this.#state !== null, "a closed view must not be read");
    return this.#state;
  }
}
