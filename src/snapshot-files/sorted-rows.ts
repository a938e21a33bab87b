import { Buffer } from "node:buffer";
import { randomUUID } from "node:crypto";
import { closeSync, mkdirSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { toByteString } from "../state-machine/bytes.ts";
import type { StateStage } from "../state-machine/types.ts";
import { assert } from "../utils/assert.ts";
import { readUint32, writeUint32 } from "../utils/bytes.ts";
import { firstIndex } from "../utils/first-index.ts";
import type { KeyValue, KeyValueView, KeyValueWrite, ScanRange } from "../model/key-value.ts";

/**
 * Rows are sorted in memory until they take this much, and are then written to a temporary file as
 * one sorted run of an external merge sort.
 */
const RUN_BYTES = 32 * 1024 * 1024;
/** The memory that a row waiting to be sorted takes besides its key and value. */
const ROW_OVERHEAD_BYTES = 120;
/** Rows are read in blocks of about this size. The first key of each block stays in memory. */
const BLOCK_BYTES = 32 * 1024;
/** Each row begins with the lengths of its key and its value. */
const ROW_HEADER_BYTES = 8;
/** A deletion has this number in place of the length of a value. */
const DELETED = 0xffff_ffff;
/**
 * While sorted rows are merged, the event loop gets an iteration after this many blocks of rows, so
 * that signals and timers can run.
 */
const BLOCKS_PER_SLICE = 128;
/**
 * A view keeps the blocks that it has read last, so that lookups in ascending order read each block
 * about once, even if they alternate between a few tables.
 */
const CACHED_BLOCKS = 8;

/** A row that is encoded in `bytes`, from `start` to just before `end`. */
interface Row {
  /** The key as a byte string, which is compared faster than a Buffer. */
  readonly key: string;
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

interface Block {
  readonly firstKey: string;
  readonly position: number;
  readonly length: number;
}

export interface SortedRowsOptions {
  /** The folder for temporary files. It is created if it is missing. */
  readonly parent: string;
  readonly signal: AbortSignal;
  readonly runBytes?: number;
}

/**
 * Sorts rows in temporary files with an external merge sort, so that a state of any size can be
 * read without RocksDB. The last write of a key counts. Rows that arrive in key order form a single
 * run, which needs no merge. The rows can be read until this object is disposed of.
 */
export class SortedRows implements StateStage, Disposable {
  readonly #options: SortedRowsOptions;
  readonly #runBytes: number;
  #file: BlockFile;
  #runs: Block[][] = [];
  /** The last key of the last run. */
  #lastKey = "";
  #waiting: Row[] = [];
  /** The waiting rows are copied to this memory, because the caller may reuse its buffers. */
  #memory = Buffer.alloc(0);

  constructor(options: SortedRowsOptions) {
    this.#options = options;
    this.#runBytes = options.runBytes ?? RUN_BYTES;
    this.#file = new BlockFile(options.parent);
  }

  async write(writes: readonly KeyValueWrite[]): Promise<void> {
    this.#options.signal.throwIfAborted();
    for (const write of writes) {
      const value = write.op === "put" ? write.value : null;
      const length = ROW_HEADER_BYTES + write.key.length + (value?.length ?? 0);
      const used = (this.#waiting.at(-1)?.end ?? 0) + this.#waiting.length * ROW_OVERHEAD_BYTES;
      const isFull = used > 0 && used + length > this.#runBytes;
      if (isFull) {
        this.#writeRun();
      }
      this.#add(write.key, value, length);
      if (isFull) {
        await nextIteration();
      }
    }
  }

  /**
   * Ends the writing, and returns the rows in key order. Each iteration merges the runs as it reads
   * them, so this needs disk space for only one copy of the rows.
   */
  sorted(): Iterable<KeyValue> {
    this.#endWriting();
    return { [Symbol.iterator]: () => puts(this.#merged(this.#file)) };
  }

  /**
   * Ends the writing, and returns a view of the rows. Unless they arrived in key order, this needs
   * disk space for a second copy until it returns.
   */
  async view(): Promise<KeyValueView> {
    const { parent, signal } = this.#options;
    this.#endWriting();
    if (this.#runs.length > 1) {
      using unmerged = this.#file;
      this.#file = new BlockFile(parent);
      const blocks: Block[] = [];
      for (const block of this.#file.append(this.#merged(unmerged))) {
        if (blocks.push(block) % BLOCKS_PER_SLICE === 0) {
          await nextIteration();
          signal.throwIfAborted();
        }
      }
      this.#runs = [blocks];
    }
    return viewOf(this.#file, this.#runs[0] ?? []);
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]();
  }

  #add(key: Uint8Array, value: Uint8Array | null, length: number): void {
    if (this.#memory.length < length) {
      this.#memory = Buffer.allocUnsafe(Math.max(length, this.#runBytes));
    }
    const bytes = this.#memory;
    const start = this.#waiting.at(-1)?.end ?? 0;
    const at = writeUint32(bytes, writeUint32(bytes, start, key.length), value?.length ?? DELETED);
    bytes.set(key, at);
    if (value !== null) {
      bytes.set(value, at + key.length);
    }
    this.#waiting.push(rowAt(bytes, start));
  }

  #writeRun(): void {
    // The sort is stable, and for rows that are in order it only compares each with the next.
    const rows = this.#waiting
      .sort((left, right) => (left.key < right.key ? -1 : Number(left.key !== right.key)))
      .filter((row, at, all) => row.key !== all[at + 1]?.key);
    this.#waiting = [];
    const [first, last] = [rows[0], rows.at(-1)];
    if (first !== undefined && last !== undefined) {
      const continued = first.key > this.#lastKey ? this.#runs.pop() : undefined;
      const run = continued ?? [];
      run.push(...this.#file.append(rows));
      this.#runs.push(run);
      this.#lastKey = last.key;
    }
  }

  #endWriting(): void {
    this.#writeRun();
    this.#memory = Buffer.alloc(0);
  }

  #merged(file: BlockFile): Iterable<Row> {
    return merge(this.#runs.map((blocks) => file.rows(blocks)));
  }
}

/** A temporary file without a name, so that even a killed process leaves no plaintext behind. */
class BlockFile implements Disposable {
  #descriptor: number | null;
  #size = 0;
  #block = Buffer.allocUnsafe(2 * BLOCK_BYTES);

  constructor(parent: string) {
    mkdirSync(parent, { recursive: true, mode: 0o700 });
    const path = join(parent, `.raftctl-scratch-${randomUUID()}`);
    this.#descriptor = openSync(path, "ax+", 0o600);
    unlinkSync(path);
  }

  /** Writes the rows in blocks, and yields each block once it is written. */
  *append(rows: Iterable<Row>): Generator<Block, void, void> {
    let length = 0;
    for (const { bytes, start, end } of rows) {
      if (length + end - start > this.#block.length) {
        this.#block = Buffer.concat([this.#block], BLOCK_BYTES + end - start);
      }
      length += bytes.copy(this.#block, length, start, end);
      if (length >= BLOCK_BYTES) {
        yield this.#writeBlock(length);
        length = 0;
      }
    }
    if (length > 0) {
      yield this.#writeBlock(length);
    }
  }

  *rows(blocks: readonly Block[]): Generator<Row, void, void> {
    for (const { position, length } of blocks) {
      const bytes = Buffer.allocUnsafe(length);
      const found = readSync(this.#open(), bytes, 0, length, position);
      assert(found === length, "a temporary file has {} bytes of a block of {}", found, length);
      for (let at = 0; at < length;) {
        const row = rowAt(bytes, at);
        at = row.end;
        yield row;
      }
    }
  }

  [Symbol.dispose](): void {
    if (this.#descriptor !== null) {
      closeSync(this.#descriptor);
      this.#descriptor = null;
    }
  }

  #writeBlock(length: number): Block {
    const position = this.#size;
    writeFileSync(this.#open(), this.#block.subarray(0, length));
    this.#size += length;
    return { firstKey: rowAt(this.#block, 0).key, position, length };
  }

  #open(): number {
    assert(this.#descriptor !== null, "a temporary file is used after it was closed");
    return this.#descriptor;
  }
}

function rowAt(bytes: Buffer, start: number): Row {
  const keyEnd = start + ROW_HEADER_BYTES + readUint32(bytes, start);
  const valueBytes = readUint32(bytes, start + 4);
  const key = bytes.toString("latin1", start + ROW_HEADER_BYTES, keyEnd);
  return { key, bytes, start, end: valueBytes === DELETED ? keyEnd : keyEnd + valueBytes };
}

/** Returns the key and value of a row, or null if it is a deletion. */
function putOf({ key, bytes, start, end }: Row): KeyValue | null {
  const keyEnd = start + ROW_HEADER_BYTES + key.length;
  return readUint32(bytes, start + 4) === DELETED
    ? null
    : { key: bytes.subarray(start + ROW_HEADER_BYTES, keyEnd), value: bytes.subarray(keyEnd, end) };
}

function* puts(rows: Iterable<Row>): Generator<KeyValue, void, void> {
  for (const row of rows) {
    const put = putOf(row);
    if (put !== null) {
      yield put;
    }
  }
}

/** Merges sorted runs. If several have the same key, the row of the last run counts. */
function* merge(runs: readonly Iterable<Row>[]): Generator<Row, void, void> {
  if (runs.length <= 1) {
    yield* runs[0] ?? [];
    return;
  }
  const half = runs.length >>> 1;
  const older = merge(runs.slice(0, half));
  let old = older.next();
  for (const row of merge(runs.slice(half))) {
    for (; old.done !== true && old.value.key <= row.key; old = older.next()) {
      if (old.value.key !== row.key) {
        yield old.value;
      }
    }
    yield row;
  }
  for (; old.done !== true; old = older.next()) {
    yield old.value;
  }
}

function viewOf(file: BlockFile, blocks: readonly Block[]): KeyValueView {
  const cache: { readonly number: number; readonly rows: readonly Row[] }[] = [];
  /**
   * Returns the index of the only block of sorted rows that can contain `key`, or -1 if the key
   * sorts before all blocks.
   */
  const blockOf = (key: string): number => firstIndex(blocks, ({ firstKey }) => firstKey > key) - 1;
  const rowsOf = (number: number): readonly Row[] => {
    let cached = cache.find((block) => block.number === number);
    if (cached === undefined) {
      cached = { number, rows: number < 0 ? [] : [...file.rows(blocks.slice(number, number + 1))] };
      cache.unshift(cached);
      cache.splice(CACHED_BLOCKS);
    }
    return cached.rows;
  };
  function* within(range: ScanRange): Generator<Row, void, void> {
    const [start, end] = [toByteString(range.start), range.end && toByteString(range.end)];
    const [first, last] = [blockOf(start), end === null ? blocks.length - 1 : blockOf(end)];
    for (let step = 0; step <= last - first; step += 1) {
      const rows = rowsOf(range.reverse === true ? last - step : first + step);
      const part = rows.slice(indexOf(rows, start), end === null ? undefined : indexOf(rows, end));
      yield* range.reverse === true ? part.toReversed() : part;
    }
  }
  return {
    get: (bytes) => {
      const key = toByteString(bytes);
      const rows = rowsOf(blockOf(key));
      const row = rows[indexOf(rows, key)];
      return row?.key === key ? (putOf(row)?.value ?? null) : null;
    },
    scan: (range) => {
      const rows: KeyValue[] = [];
      let bytes = 0;
      for (const row of puts(within(range))) {
        rows.push(row);
        bytes += row.key.length + row.value.length;
        if (rows.length >= range.limit || bytes >= (range.bytesMax ?? Number.POSITIVE_INFINITY)) {
          break;
        }
      }
      return rows;
    },
    // There is nothing to close: the temporary file behind this view belongs to `SortedRows`, and
    // never changes.
    close: () => undefined,
  };
}

/** Returns the index of the first row whose key is not below `key`. */
function indexOf(rows: readonly Row[], key: string): number {
  return firstIndex(rows, (row) => row.key >= key);
}
