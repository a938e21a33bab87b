import { Buffer } from "node:buffer";
import type { KeyValue, KeyValueWrite, ScanRange } from "./key-value.ts";

type Chunk = readonly KeyValue[];

/** Maximum rows in a chunk; a fuller one is split in two. */
const CHUNK_ROWS_MAX = 64;

/** Finds by binary search the first position for which `isBelow` is false, or else `length`. */
function partition(length: number, isBelow: (position: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBelow(middle)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

function isKeyBelow(rows: Chunk, position: number, key: Uint8Array): boolean {
  const row = rows[position];
  return row !== undefined && Buffer.compare(row.key, key) < 0;
}

function countBelow(rows: Chunk, key: Uint8Array): number {
  return partition(rows.length, (position) => isKeyBelow(rows, position, key));
}

export interface RowsEditor {
  readonly rows: OrderedRows;
  put(row: KeyValue): void;
  delete(key: Uint8Array): void;
}

/**
 * Immutable rows in key order. A write returns a new object that shares all chunks except the
 * changed one, so a view is simply a reference to an older object.
 */
export class OrderedRows {
  static readonly EMPTY: OrderedRows = new OrderedRows([]);

  /**
   * All rows, divided into small arrays (chunks). No chunk is empty, and keys ascend within and
   * across chunks.
   */
  readonly #chunks: readonly Chunk[];

  private constructor(chunks: readonly Chunk[]) {
    this.#chunks = chunks;
  }

  get(key: Uint8Array): Uint8Array | null {
    const row = this.firstFrom(key);
    return row !== undefined && Buffer.compare(row.key, key) === 0 ? row.value : null;
  }

  /** Returns the row with this key, or else the one with the next higher key. */
  firstFrom(key: Uint8Array): KeyValue | undefined {
    const chunk = this.#chunks[this.#chunkOf(key)];
    return chunk?.[countBelow(chunk, key)];
  }

  /**
   * Returns a copy of this sorted set of rows with the writes applied in order. If a key is written
   * twice, the last write counts.
   */
  written(writes: readonly KeyValueWrite[]): OrderedRows {
    const chunks = [...this.#chunks];
    for (const write of writes) {
      // The caller of a put may reuse its key and value buffers afterwards, so copies are stored,
      // as a disk would do.
      const copy =
        write.op === "put"
          ? { key: new Uint8Array(write.key), value: new Uint8Array(write.value) }
          : null;
      replace(chunks, write.key, copy);
    }
    return new OrderedRows(chunks);
  }

  /**
   * Returns a copy that is changed in place, which for many single writes takes far less time and
   * memory than `written`. A row that is put must not be changed afterwards.
   */
  edit(): RowsEditor {
    const chunks = [...this.#chunks];
    return {
      rows: new OrderedRows(chunks),
      put: (row) => replace(chunks, row.key, row),
      delete: (key) => replace(chunks, key, null),
    };
  }

  scan({ start, end, reverse = false, limit, bytesMax }: ScanRange): readonly KeyValue[] {
    const rows: KeyValue[] = [];
    let bytes = 0;
    for (const row of reverse ? this.#descending(end) : this.#ascending(start)) {
      const isPast = reverse
        ? Buffer.compare(row.key, start) < 0
        : end !== null && Buffer.compare(row.key, end) >= 0;
      if (isPast || rows.length >= limit || bytes >= (bytesMax ?? Number.POSITIVE_INFINITY)) {
        break;
      }
      rows.push(row);
      bytes += row.key.length + row.value.length;
    }
    return rows;
  }

  /**
   * Returns the index of the chunk (a small sorted array of rows) that contains `key`. If no row
   * has that key, it returns the chunk with the next higher key.
   */
  #chunkOf(key: Uint8Array): number {
    return findChunk(this.#chunks, key);
  }

  *#ascending(start: Uint8Array): Generator<KeyValue> {
    for (let number = this.#chunkOf(start); number < this.#chunks.length; number += 1) {
      const chunk = this.#chunks[number] ?? [];
      for (let at = countBelow(chunk, start); at < chunk.length; at += 1) {
        const row = chunk[at];
        if (row !== undefined) {
          yield row;
        }
      }
    }
  }

  *#descending(end: Uint8Array | null): Generator<KeyValue> {
    const last = this.#chunks.length - 1;
    for (
      let number = end === null ? last : Math.min(this.#chunkOf(end), last);
      number >= 0;
      number -= 1
    ) {
      const chunk = this.#chunks[number] ?? [];
      for (let at = (end === null ? chunk.length : countBelow(chunk, end)) - 1; at >= 0; at -= 1) {
        const row = chunk[at];
        if (row !== undefined) {
          yield row;
        }
      }
    }
  }
}

function findChunk(chunks: readonly Chunk[], key: Uint8Array): number {
  return partition(chunks.length, (number) => {
    const chunk = chunks[number] ?? [];
    return isKeyBelow(chunk, chunk.length - 1, key);
  });
}

/**
 * Replaces the row with this key, or deletes it if `row` is null. Its chunk is not changed but
 * replaced: by none if it has become empty, by two halves if it is too large, and otherwise by one.
 */
function replace(chunks: Chunk[], key: Uint8Array, row: KeyValue | null): void {
  const number = Math.min(findChunk(chunks, key), Math.max(chunks.length - 1, 0));
  const rows = [...(chunks[number] ?? [])];
  const at = countBelow(rows, key);
  const old = rows[at];
  const found = old !== undefined && Buffer.compare(old.key, key) === 0;
  rows.splice(at, found ? 1 : 0, ...(row === null ? [] : [row]));
  const half = rows.length >>> 1;
  const parts = rows.length > CHUNK_ROWS_MAX ? [rows.slice(0, half), rows.slice(half)] : [rows];
  chunks.splice(number, 1, ...(rows.length === 0 ? [] : parts));
}
