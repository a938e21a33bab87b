import { Buffer } from "node:buffer";
import type { LogIndex } from "../raft/types.ts";
import type { KeyValue, RowRead, RowsRequest, ScanRange } from "../utils/key-value.ts";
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

/**
 * A scan reads few rows at first, because those beyond the end of its range are wasted. Each
 * further read takes twice as many, up to the maximum.
 */
const ROWS_PER_READ_FIRST = 16;
const ROWS_PER_READ_MAX = 256;

/**
 * The stored rows of one generation, frozen when this object is created. The binding has no
 * snapshots, but an iterator acts as one: it never sees later writes. An iterator has only one
 * direction, so two are needed.
 *
 * The applied index is read through the same iterators, from the record that every apply batch
 * writes, so it always matches the rows. Until it is closed, this object keeps the memtables and
 * files of that moment.
 */
export class FrozenRows {
  readonly appliedIndex: LogIndex;
  readonly #db: RocksDb;
  readonly #generation: number;
  readonly #forward: RocksDbCursor;
  readonly #backward: RocksDbCursor;

  constructor({ generation }: { readonly generation: number }, { db }: { readonly db: RocksDb }) {
    this.#db = db;
    this.#generation = generation;
    const range = {
      column: "state",
      start: generationKey(generation),
      end: generationEnd(generation),
    } as const;
    // The writer thread may write between the creation of the two iterators. In that case they are
    // created again.
    for (;;) {
      const forward = db.openCursor(range, { reverse: false });
      const backward = db.openCursor(range, { reverse: true });
      const appliedIndex = readAppliedIndex(forward, generation);
      if (appliedIndex === readAppliedIndex(backward, generation)) {
        this.appliedIndex = appliedIndex;
        this.#forward = forward;
        this.#backward = backward;
        return;
      }
      forward.close();
      backward.close();
    }
  }

  close(): void {
    this.#forward.close();
    this.#backward.close();
  }

  get(key: Uint8Array): Uint8Array | null {
    const target = rowKey(this.#generation, key);
    this.#forward.seek(target);
    const [row] = this.#forward.next(1);
    return row !== undefined && Buffer.compare(row.key, target) === 0 ? row.value : null;
  }

  getWrittenOnce({ keys, bytesMax }: RowsRequest): readonly RowRead[] {
    return this.#db.getMany("state", {
      keys: keys.map((key) => rowKey(this.#generation, key)),
      bytesMax,
    });
  }

  /** `valueOf` converts each stored row to the value that is returned and counted. */
  scan(range: ScanRange, valueOf: (stored: Uint8Array) => Uint8Array): readonly KeyValue[] {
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
        const row = { key: fromRowKey(key), value: valueOf(value) };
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
