import { Buffer } from "node:buffer";
import { randomUUID } from "node:crypto";
import { closeSync, mkdirSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { scanPages } from "../state-machine/kv/rows/pages.ts";
import type { StateStage } from "../state-machine/types.ts";
import { assert } from "../utils/assert.ts";
import { firstIndex } from "../utils/first-index.ts";
import type { KeyValue, KeyValueView, KeyValueWrite, ScanRange } from "../model/key-value.ts";

/**
 * Rows are sorted in memory until they take this much, and are then written to a temporary file as
 * one sorted run of an external merge sort.
 */
const RUN_BYTES = 32 * 1024 * 1024;
/** The memory that a row waiting to be sorted takes besides its key and value. */
const ROW_OVERHEAD_BYTES = 200;
/** Rows are read in blocks of about this size. The first key of each block stays in memory. */
const BLOCK_BYTES = 16 * 1024;
/** Each row begins with the lengths of its key and its value. A deletion has the length -1. */
const ROW_HEADER_BYTES = 8;
/**
 * While sorted rows are merged, the event loop gets an iteration after this many blocks of rows, so
 * that signals and timers can run.
 */
const BLOCKS_PER_SLICE = 256;

interface Row {
  readonly key: Buffer;
  /** The row's value, or null if the key was deleted. */
  readonly value: Buffer | null;
}

interface Block {
  readonly firstKey: Buffer;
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
 * read without RocksDB. The last write of a key counts. The files need space for two copies of the
 * rows while they are merged, and for one copy afterwards.
 */
export class SortedRows implements StateStage, Disposable {
  readonly #options: SortedRowsOptions;
  readonly #runs: (readonly Block[])[] = [];
  readonly #waiting = new Map<string, Buffer | null>();
  #waitingBytes = 0;
  #file: BlockFile;

  constructor(options: SortedRowsOptions) {
    this.#options = options;
    this.#file = new BlockFile(options.parent);
  }

  async write(writes: readonly KeyValueWrite[]): Promise<void> {
    this.#options.signal.throwIfAborted();
    for (const write of writes) {
      // The caller may reuse its buffers, so the bytes are copied.
      const value = write.op === "put" ? Buffer.from(write.value) : null;
      this.#waiting.set(Buffer.from(write.key).toString("latin1"), value);
      this.#waitingBytes += ROW_OVERHEAD_BYTES + write.key.length + (value?.length ?? 0);
    }
    if (this.#waitingBytes >= (this.#options.runBytes ?? RUN_BYTES)) {
      await this.#writeRun();
    }
  }

  /**
   * Merges all rows that were written to this sorter, and returns a view that reads them in key
   * order. The view is valid until this object is disposed of.
   */
  async finish(): Promise<KeyValueView> {
    const { parent, signal } = this.#options;
    await this.#writeRun();
    using unmerged = this.#file;
    this.#file = new BlockFile(parent);
    const runs = this.#runs.map((blocks) => unmerged.rows(blocks));
    return viewOf(this.#file, await this.#file.append(merge(runs), signal));
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]();
  }

  async #writeRun(): Promise<void> {
    const rows = [...this.#waiting.keys()]
      .toSorted()
      .map((key) => ({ key: Buffer.from(key, "latin1"), value: this.#waiting.get(key) ?? null }));
    this.#waiting.clear();
    this.#waitingBytes = 0;
    this.#runs.push(await this.#file.append(rows, this.#options.signal));
  }
}

/** A temporary file without a name, so that even a killed process leaves no plaintext behind. */
class BlockFile implements Disposable {
  #descriptor: number | null;
  #size = 0;

  constructor(parent: string) {
    mkdirSync(parent, { recursive: true, mode: 0o700 });
    const path = join(parent, `.raftctl-scratch-${randomUUID()}`);
    this.#descriptor = openSync(path, "ax+", 0o600);
    unlinkSync(path);
  }

  async append(rows: Iterable<Row>, signal: AbortSignal): Promise<readonly Block[]> {
    const blocks: Block[] = [];
    for (const { firstKey, bytes } of encodeBlocks(rows)) {
      writeFileSync(this.#open(), bytes);
      blocks.push({ firstKey, position: this.#size, length: bytes.length });
      this.#size += bytes.length;
      if (blocks.length % BLOCKS_PER_SLICE === 0) {
        await nextIteration();
        signal.throwIfAborted();
      }
    }
    return blocks;
  }

  *rows(blocks: readonly Block[]): Generator<Row, void, void> {
    for (const block of blocks) {
      yield* this.read(block);
    }
  }

  read({ position, length }: Block): readonly Row[] {
    const bytes = Buffer.allocUnsafe(length);
    const found = readSync(this.#open(), bytes, 0, length, position);
    assert(found === length, "a temporary file has {} bytes of a block of {}", found, length);
    const rows: Row[] = [];
    for (let at = 0; at < length; ) {
      const keyEnd = at + ROW_HEADER_BYTES + bytes.readInt32LE(at);
      const valueBytes = bytes.readInt32LE(at + 4);
      const key = bytes.subarray(at + ROW_HEADER_BYTES, keyEnd);
      at = keyEnd + Math.max(valueBytes, 0);
      rows.push({ key, value: valueBytes < 0 ? null : bytes.subarray(keyEnd, at) });
    }
    return rows;
  }

  [Symbol.dispose](): void {
    if (this.#descriptor !== null) {
      closeSync(this.#descriptor);
      this.#descriptor = null;
    }
  }

  #open(): number {
    assert(this.#descriptor !== null, "a temporary file is used after it was closed");
    return this.#descriptor;
  }
}

function* encodeBlocks(
  rows: Iterable<Row>,
): Generator<{ readonly firstKey: Buffer; readonly bytes: Buffer }, void, void> {
  let firstKey: Buffer | null = null;
  let parts: Buffer[] = [];
  let length = 0;
  for (const { key, value } of rows) {
    const header = Buffer.allocUnsafe(ROW_HEADER_BYTES);
    header.writeInt32LE(key.length, 0);
    header.writeInt32LE(value?.length ?? -1, 4);
    // The first key of each block of rows stays in memory as an index. It is copied, because it may
    // be a slice of a larger buffer, all of which it would otherwise keep from being freed.
    firstKey ??= Buffer.from(new Uint8Array(key).buffer);
    parts.push(header, key, ...(value === null ? [] : [value]));
    length += ROW_HEADER_BYTES + key.length + (value?.length ?? 0);
    if (length >= BLOCK_BYTES) {
      yield { firstKey, bytes: Buffer.concat(parts) };
      [firstKey, parts, length] = [null, [], 0];
    }
  }
  if (firstKey !== null) {
    yield { firstKey, bytes: Buffer.concat(parts) };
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
    for (; old.done !== true && old.value.key.compare(row.key) <= 0; old = older.next()) {
      if (!old.value.key.equals(row.key)) {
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
  /**
   * Returns the index of the only block of sorted rows that can contain `key`, or -1 if the key
   * sorts before all blocks.
   */
  const blockOf = (key: Uint8Array): number =>
    firstIndex(blocks, ({ firstKey }) => firstKey.compare(key) > 0) - 1;
  const rowsOf = (number: number): readonly Row[] => {
    const block = blocks[number];
    return block === undefined ? [] : file.read(block);
  };
  function* within({ start, end, reverse = false }: ScanRange): Generator<KeyValue, void, void> {
    const [first, last] = [blockOf(start), end === null ? blocks.length - 1 : blockOf(end)];
    for (let step = 0; step <= last - first; step += 1) {
      const rows = reverse ? rowsOf(last - step).toReversed() : rowsOf(first + step);
      for (const { key, value } of rows) {
        if (value !== null && key.compare(start) >= 0 && (end === null || key.compare(end) < 0)) {
          yield { key, value };
        }
      }
    }
  }
  return {
    get: (key) => rowsOf(blockOf(key)).find((row) => row.key.equals(key))?.value ?? null,
    scan: (range) => {
      const rows: KeyValue[] = [];
      let bytes = 0;
      for (const row of within(range)) {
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

/** Returns all rows of a view in key order, in pages of limited size. */
export function pagesOf(view: KeyValueView): Iterable<readonly KeyValue[]> {
  return scanPages(view, { start: new Uint8Array(0), end: null });
}
