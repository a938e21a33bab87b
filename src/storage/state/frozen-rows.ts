import { Buffer } from "node:buffer";
import { EMPTY_BYTES, type LogIndex } from "../../raft/types.ts";
import type { KeyValue, RowRead, RowsRequest, ScanRange } from "../../model/key-value.ts";
import { type TombstoneRun, TombstoneRuns } from "../rocksdb/tombstone-runs.ts";
import {
  fromRowKey,
  generationKey,
  isKeyAfter,
  keyAfter,
  rowKey,
  rowsEnd,
  stateRecordKey,
} from "../key-layout.ts";
import { createRecordCorruption, decodeApplied } from "../record-codec.ts";
import type { KeyRange, RocksDb, RocksDbCursor, StoredRow } from "../rocksdb/rocksdb-binding.ts";
import { createClosedError } from "../storage-errors.ts";

/**
 * The number of rows that a scan fetches in its first read from RocksDB. It is small because rows
 * beyond the scan's byte limit are fetched in vain. Each further read fetches twice as many, up to
 * ROWS_PER_READ_MAX.
 */
const ROWS_PER_READ_FIRST = 16;
const ROWS_PER_READ_MAX = 256;

/**
 * RocksDB does not report how many tombstones a read has crossed, so that is inferred from its
 * duration. A read counts as slow if, beyond the time for its rows, it takes this long, which is
 * about the time to cross 1,000 tombstones. Timing only decides which runs of tombstones are
 * remembered, never what a read returns.
 */
const SLOW_READ_MS = 0.25;
const ROW_MS = 0.004;
const BYTE_MS = 0.000_002;
/**
 * A slow read is normally repeated to confirm that a long run of RocksDB tombstones caused it. If
 * it takes this long, the run is remembered at once, without that second read.
 */
const VERY_SLOW_READ_MS = 100;

/** Receives the rows of a scan. */
interface RowSink {
  /** The most rows that the scan may still pass to this receiver. The scan stops when it is 0. */
  wanted: number;
  take(row: StoredRow): void;
}

/**
 * A read snapshot of the state machine's rows, taken when this object is created. It covers one
 * generation (the key prefix that changes with each installed Raft snapshot).
 *
 * The RocksDB binding has no snapshots, but an iterator acts as one: it never sees later writes.
 * However, its bounds are fixed, and it steps over every tombstone up to the next row, however far
 * beyond the wanted range that is. There are two remedies:
 *
 * - If the journal of recently written keys shows that the wanted range is unchanged, the live
 *   database can be read instead. A get is then a point lookup. A scan opens an iterator with
 *   exactly its bounds, unless there is no sign of tombstones and the snapshot's iterator is
 *   therefore faster.
 * - Once a read has crossed a long run of tombstones, that key range is remembered. Later
 *   reads skip it, including those of later read snapshots.
 *
 * The applied index is read through the snapshot's iterator, from a record that is written with
 * every batch of applied entries, so it always matches the rows. Until it is closed, this object
 * keeps RocksDB from freeing the memtables and files that existed when it was created.
 */
export class FrozenRows {
  readonly appliedIndex: LogIndex;
  readonly #db: RocksDb;
  readonly #generation: number;
  /**
   * This read snapshot contains all writes up to this position in the journal of recently written
   * keys, and perhaps later ones. A key that was not written after this position can be read from
   * the live database instead.
   */
  readonly #position: number;
  /**
   * The RocksDB iterator that acts as a read snapshot, since it never sees later writes. It only
   * goes forward, because opening a reverse iterator would step over all tombstones after the last
   * row.
   */
  readonly #frozen: RocksDbCursor;
  readonly #end: Uint8Array;
  #runs: TombstoneRuns;
  #isClosed = false;

  constructor({ generation }: { readonly generation: number }, { db }: { readonly db: RocksDb }) {
    this.#db = db;
    this.#generation = generation;
    this.#end = rowsEnd(generation);
    this.#position = db.journal.settled;
    this.#frozen = db.openCursor(stateRange(generationKey(generation), this.#end), {
      reverse: false,
    });
    try {
      this.appliedIndex = readAppliedIndex(this.#frozen, generation);
      this.#runs = this.#inheritRuns();
    } catch (error) {
      this.#frozen.close();
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#frozen.close();
  }

  get(key: Uint8Array): Uint8Array | null {
    this.checkOpen();
    const target = rowKey(this.#generation, key);
    const { journal } = this.#db;
    if (!journal.mayHaveWritten(target, this.#position)) {
      const value = this.#db.get("state", target);
      // The value was read from the live database, which is only correct if the key is unchanged
      // since this snapshot was taken. That is checked a second time, because the writer thread may
      // have written the key during the read.
      if (!journal.mayHaveWritten(target, this.#position)) {
        return value;
      }
    }
    let found: Uint8Array | null = null;
    const sink = {
      wanted: 1,
      take: ({ value }: StoredRow): void => {
        found = value;
        sink.wanted = 0;
      },
    };
    for (const part of this.#partsOf(stateRange(target, keyAfter(target)))) {
      this.#readForward(this.#frozen, part, sink);
    }
    return found;
  }

  getWrittenOnce({ keys, bytesMax }: RowsRequest): readonly RowRead[] {
    this.checkOpen();
    return this.#db.getMany("state", {
      keys: keys.map((key) => rowKey(this.#generation, key)),
      bytesMax,
    });
  }

  /**
   * Returns the rows of a range. `rowOf` converts each stored row to the one that is returned
   * and counted towards `bytesMax`.
   */
  scan(
    range: ScanRange,
    rowOf: (key: Uint8Array, stored: Uint8Array) => KeyValue,
  ): readonly KeyValue[] {
    this.checkOpen();
    const { limit, bytesMax = Number.POSITIVE_INFINITY, reverse = false } = range;
    const rows: KeyValue[] = [];
    let bytes = 0;
    const sink = {
      wanted: limit,
      take: ({ key, value }: StoredRow): void => {
        const row = rowOf(fromRowKey(key), value);
        rows.push(row);
        bytes += row.key.length + row.value.length;
        sink.wanted = bytes >= bytesMax ? 0 : sink.wanted - 1;
      },
    };
    const end = range.end === null ? this.#end : rowKey(this.#generation, range.end);
    const parts = this.#partsOf(stateRange(rowKey(this.#generation, range.start), end));
    for (const part of reverse ? parts.toReversed() : parts) {
      if (sink.wanted > 0) {
        this.#readPart(part, { reverse }, sink);
      }
    }
    return rows;
  }

  #inheritRuns(): TombstoneRuns {
    const { tombstoneRuns } = this.#db;
    if (tombstoneRuns.current().all.length === 0) {
      return TombstoneRuns.NONE;
    }
    const rows = { start: toText(rowKey(this.#generation, EMPTY_BYTES)), end: toText(this.#end) };
    tombstoneRuns.anchor({ rows, position: this.#position }, ({ start, end }) => {
      const range = stateRange(fromText(start), fromText(end));
      const [last] = this.#db.query(range, { limit: 1, reverse: true });
      return last === undefined ? null : toText(last.key);
    });
    return tombstoneRuns.current();
  }

  /** Returns the parts of the range that are outside the known long runs of tombstones. */
  #partsOf(range: KeyRange): readonly KeyRange[] {
    if (this.#runs.all.length === 0) {
      return Buffer.compare(range.start, range.end) < 0 ? [range] : [];
    }
    return this.#runs
      .partsOf({ start: toText(range.start), end: toText(range.end) })
      .map(({ start, end }) => stateRange(fromText(start), fromText(end)));
  }

  #readPart(part: KeyRange, { reverse }: { readonly reverse: boolean }, sink: RowSink): void {
    const needsBounds =
      reverse ||
      this.#db.tombstoneRuns.takeBoundedScan() ||
      (sink.wanted > 1 && this.#hasLongRunAfter(part));
    const startedAtMs = performance.now();
    const bounded = needsBounds ? this.#openIfUnchanged(part, { reverse }) : null;
    try {
      if (!reverse) {
        this.#readForward(bounded ?? this.#frozen, part, sink, startedAtMs);
      } else if (bounded === null) {
        this.#readFrozenInReverse(part, sink);
      } else {
        this.#readInReverse(bounded, part, sink, startedAtMs);
      }
    } finally {
      bounded?.close();
    }
  }

  #hasLongRunAfter({ start }: KeyRange): boolean {
    return this.#runs.all.length > 0 && this.#runs.hasLongOneAfter(toText(start));
  }

  /**
   * Returns a new cursor over just this range, or null if the range may have changed since this
   * snapshot was taken.
   */
  #openIfUnchanged(range: KeyRange, options: { readonly reverse: boolean }): RocksDbCursor | null {
    const { journal } = this.#db;
    if (journal.mayHaveWrittenWithin(range, this.#position)) {
      return null;
    }
    const cursor = this.#db.openCursor(range, options);
    // A new cursor reads the live database, which is only correct if the range is unchanged since
    // this snapshot was taken. That is checked a second time, because the writer thread may have
    // written just before the cursor was created.
    if (journal.mayHaveWrittenWithin(range, this.#position)) {
      cursor.close();
      return null;
    }
    return cursor;
  }

  /**
   * Passes the rows of the key range `part` to `sink` in ascending order. `cursor` is either the
   * long-lived RocksDB iterator that acts as this read snapshot, or a new iterator over the live
   * database. For a new one, `openedAtMs` says when it was opened, so that opening it counts
   * towards the measured duration of the read.
   */
  #readForward(
    cursor: RocksDbCursor,
    part: KeyRange,
    sink: RowSink,
    openedAtMs: number = performance.now(),
  ): void {
    const isFrozen = cursor === this.#frozen;
    // The cursor that acts as the read snapshot does not stop at the end of the wanted range. If a
    // long run of tombstones lies ahead, it is moved one row at a time, so that the read can stop
    // before running into them.
    const countMax = isFrozen && this.#hasLongRunAfter(part) ? 1 : ROWS_PER_READ_MAX;
    if (isFrozen) {
      cursor.seek(part.start);
    }
    let startedAtMs = openedAtMs;
    let previous: Uint8Array | null = null;
    for (let count = ROWS_PER_READ_FIRST; sink.wanted > 0; count *= 2) {
      const asked = Math.min(sink.wanted, count, countMax);
      const rows = cursor.next(asked);
      const elapsedMs = performance.now() - startedAtMs;
      const last = rows.at(-1)?.key;
      const { isFinished } = cursor;
      if (this.#shouldExamine(elapsedMs, rows)) {
        const start = previous === null ? part.start : keyAfter(previous);
        const end = isFinished || last === undefined ? (isFrozen ? this.#end : part.end) : last;
        const isOneStep = asked === 1 || rows.length === 0;
        this.#examine(stateRange(start, end), { elapsedMs, isOneStep, cursor, part });
        if (last !== undefined && !isFinished) {
          cursor.seek(last);
          cursor.next(1);
        }
      }
      const reachesEnd = isFrozen && last !== undefined && Buffer.compare(last, part.end) >= 0;
      for (const row of rows) {
        if (sink.wanted === 0 || (reachesEnd && Buffer.compare(row.key, part.end) >= 0)) {
          return;
        }
        sink.take(row);
      }
      if (sink.wanted === 0 || isFinished || last === undefined || isKeyAfter(part.end, last)) {
        return;
      }
      previous = last;
      startedAtMs = performance.now();
    }
  }

  #readInReverse(cursor: RocksDbCursor, part: KeyRange, sink: RowSink, openedAtMs: number): void {
    let startedAtMs = openedAtMs;
    let { end } = part;
    for (let count = ROWS_PER_READ_FIRST; sink.wanted > 0 && !cursor.isFinished; count *= 2) {
      const rows = cursor.next(Math.min(sink.wanted, count, ROWS_PER_READ_MAX));
      const elapsedMs = performance.now() - startedAtMs;
      const start = cursor.isFinished ? part.start : (rows.at(-1)?.key ?? part.start);
      const crossed = stateRange(start, end);
      const forward = this.#shouldExamine(elapsedMs, rows)
        ? this.#openIfUnchanged(crossed, { reverse: false })
        : null;
      if (forward !== null) {
        try {
          this.#examine(crossed, {
            elapsedMs,
            isOneStep: rows.length === 0,
            cursor: forward,
            part,
          });
        } finally {
          forward.close();
        }
      }
      giveTo(sink, rows);
      end = start;
      startedAtMs = performance.now();
    }
  }

  /**
   * Reads a range of this snapshot backwards, page by page, although the cursor that acts as the
   * snapshot only goes forward. A reverse query of the live database shows where each page begins.
   * The cursor then reads forward from there, which covers only that page and any rows in it that
   * were deleted after the snapshot was taken.
   */
  #readFrozenInReverse(part: KeyRange, sink: RowSink): void {
    let { end } = part;
    while (sink.wanted > 0 && Buffer.compare(part.start, end) < 0) {
      const count = Math.min(sink.wanted, ROWS_PER_READ_FIRST);
      const latest = this.#db.query(stateRange(part.start, end), { limit: count, reverse: true });
      const start = latest[count - 1]?.key ?? part.start;
      const page: StoredRow[] = [];
      const lastRows = {
        wanted: Number.POSITIVE_INFINITY,
        take: (row: StoredRow): void => {
          if (page.push(row) > ROWS_PER_READ_MAX) {
            page.shift();
          }
        },
      };
      for (const stretch of this.#partsOf(stateRange(start, end))) {
        this.#readForward(this.#frozen, stretch, lastRows);
      }
      end = page.length === ROWS_PER_READ_MAX ? (page[0]?.key ?? start) : start;
      giveTo(sink, page.reverse());
    }
  }

  #shouldExamine(elapsedMs: number, rows: readonly StoredRow[]): boolean {
    return isSlow(elapsedMs, rows) && this.#db.tombstoneRuns.shouldExamine(elapsedMs);
  }

  /**
   * Finds and remembers the long runs of RocksDB tombstones in a range that was slow to read. It
   * reads the range again row by row and times each step: a step that crosses such a run is slow
   * again, whereas a delay from a cold disk or a busy processor does not repeat. This changes the
   * position of `read.cursor`.
   */
  #examine(
    range: KeyRange,
    read: {
      readonly elapsedMs: number;
      readonly isOneStep: boolean;
      readonly cursor: RocksDbCursor;
      /**
       * The key range that the caller wanted when the read turned out to be slow. The cursor may
       * have run past the end of this range while it skipped tombstones.
       */
      readonly part: KeyRange;
    },
  ): void {
    const { cursor, part } = read;
    if (read.isOneStep && read.elapsedMs >= VERY_SLOW_READ_MS) {
      this.#remember(range, { crossingMs: read.elapsedMs, part });
      return;
    }
    let startedAtMs = performance.now();
    let { start } = range;
    cursor.seek(start);
    while (Buffer.compare(start, range.end) < 0) {
      const rows = cursor.next(1);
      const elapsedMs = performance.now() - startedAtMs;
      const end = rows[0]?.key ?? range.end;
      const isCertain = Math.min(elapsedMs, read.elapsedMs) >= VERY_SLOW_READ_MS;
      if (isSlow(elapsedMs, rows) && (isCertain || isSlowAgain(cursor, start))) {
        this.#remember(stateRange(start, end), { crossingMs: elapsedMs, part });
      }
      start = keyAfter(end);
      startedAtMs = performance.now();
    }
  }

  #remember(
    { start, end }: KeyRange,
    { crossingMs, part }: { readonly crossingMs: number; readonly part: KeyRange },
  ): void {
    const run: TombstoneRun = {
      start: toText(start),
      end: toText(end),
      crossingMs,
      foundAtMs: performance.now(),
      keeps: "both",
      wasOverrun: Buffer.compare(end, part.end) > 0,
      anchored: null,
    };
    this.#runs = this.#runs.with(run);
    this.#db.tombstoneRuns.add(run, this.#position);
  }

  checkOpen(): void {
    if (this.#isClosed) {
      throw createClosedError();
    }
  }
}

function giveTo(sink: RowSink, rows: readonly StoredRow[]): void {
  for (const row of rows) {
    if (sink.wanted > 0) {
      sink.take(row);
    }
  }
}

function isSlow(elapsedMs: number, rows: readonly StoredRow[]): boolean {
  const leftMs = elapsedMs - SLOW_READ_MS - rows.length * ROW_MS;
  return leftMs > 0 && leftMs > BYTE_MS * rows.reduce((sum, { value }) => sum + value.length, 0);
}

/**
 * Repeats a slow cursor step from `start` to the next row, and returns true if it is slow again.
 * That tells a run of tombstones from a thread that was merely interrupted. The cursor ends at the
 * same row as before.
 */
function isSlowAgain(cursor: RocksDbCursor, start: Uint8Array): boolean {
  const startedAtMs = performance.now();
  cursor.seek(start);
  const rows = cursor.next(1);
  return isSlow(performance.now() - startedAtMs, rows);
}

function stateRange(start: Uint8Array, end: Uint8Array): KeyRange {
  return { column: "state", start, end };
}

function toText(key: Uint8Array): string {
  return (Buffer.isBuffer(key) ? key : Buffer.from(key)).toString("latin1");
}

function fromText(text: string): Uint8Array {
  return Buffer.from(text, "latin1");
}

function readAppliedIndex(cursor: RocksDbCursor, generation: number): LogIndex {
  // The key under which the applied index is stored sorts first in the cursor's range. The cursor
  // is new and still at the start of that range, so no seek is needed.
  const [row] = cursor.next(1);
  if (row === undefined || Buffer.compare(row.key, stateRecordKey(generation, "applied")) !== 0) {
    throw createRecordCorruption("applied record", "it is missing");
  }
  return decodeApplied(row.value).index;
}
