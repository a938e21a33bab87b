import { Buffer } from "node:buffer";
import type { KeyValueWrite, RowHead, RowRead } from "../../model/key-value.ts";
import { rowKey, valueKey } from "../key-layout.ts";
import type { WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import type { Tail } from "./tail-runs.ts";
import type { ValueFiles } from "./value-files.ts";
import { PLACE_BYTES, readPlace, type ValuePlace, writePlace } from "./value-place.ts";

/**
 * Marks a row whose large value is stored partly in a separate file. Such a row consists of this
 * byte, the location in that file, and the value's first bytes. It cannot be confused with an
 * ordinary row of the key-value state machine, whose first byte is a small version number. Rows of
 * other state machines may begin with this byte, so their stores always keep whole rows in the
 * database (see `ValueFiles.hasRows`).
 */
const MARK = 0xfe;
const HEAD_AT: number = 1 + PLACE_BYTES;
const NOTHING = Buffer.alloc(0);
const SHARED_BLOCK_BYTES: number = 256 * 1024;

function encodeSplitRow(head: Uint8Array, place: ValuePlace): Uint8Array {
  const row = Buffer.allocUnsafe(HEAD_AT + head.byteLength);
  row[0] = MARK;
  writePlace(row, 1, place);
  row.set(head, HEAD_AT);
  return row;
}

/**
 * Returns the file and offset at which the rest of a row's large value is stored, or null if the
 * database has the whole row.
 */
export function placeOfRow(row: Uint8Array): ValuePlace | null {
  return row[0] === MARK ? readPlace(row, 1) : null;
}

/**
 * For a row whose large value ends in a separate file, returns the first bytes of the value, which
 * are in the database, without copying them.
 */
export function headOfRow(row: Uint8Array): Uint8Array {
  return row.subarray(HEAD_AT);
}

/**
 * Returns the part of a row's value that is in the database: its first bytes if the rest is in a
 * separate file, or else all of it.
 */
export function rowHead(row: Uint8Array, files: ValueFiles): RowHead {
  const place = files.hasRows ? placeOfRow(row) : null;
  return place === null ? { value: row } : { value: headOfRow(row), tailBytes: place.length };
}

/**
 * Returns the writes for a row whose large value ends in a separate file: the row itself, and the
 * index entry by which the garbage collector finds it.
 */
export function splitRowOperations(
  generation: number,
  { key, head }: { readonly key: Uint8Array; readonly head: Uint8Array },
  place: ValuePlace,
): readonly WriteOperation[] {
  return [
    { column: "state", key: rowKey(generation, key), value: encodeSplitRow(head, place) },
    { column: "state", key: valueKey(generation, place, key), value: NOTHING },
  ];
}

/**
 * Converts the state machine's writes to database operations. If `files` already has the end of a
 * large value on disk, the row stores a reference instead of those bytes.
 */
export function rowOperations(
  generation: number,
  writes: readonly KeyValueWrite[],
  files: Pick<ValueFiles, "find"> | null,
): readonly WriteOperation[] {
  const operations: WriteOperation[] = [];
  for (const write of writes) {
    const split = write.op === "put" ? (write.split ?? null) : null;
    const place = split === null ? null : (files?.find(split.tail) ?? null);
    if (split !== null && place !== null) {
      operations.push(
        ...splitRowOperations(generation, { key: write.key, head: split.head }, place),
      );
    } else {
      const key = rowKey(generation, write.key);
      operations.push({ column: "state", key, value: write.op === "put" ? write.value : null });
    }
  }
  return operations;
}

/**
 * Says how the tails of large values, which are the parts stored in separate files outside the
 * database, are read.
 */
export interface TailSource {
  readonly files: ValueFiles;
  /**
   * If this list is given, the parts of large values that are in separate files are added to it for
   * a later read instead of being read now.
   */
  readonly postponed?: Tail[] | null;
  /**
   * Allocates the buffer in which a large value is reassembled from its part in the database and
   * its part in a separate file. By default, each value gets a new buffer.
   */
  readonly allocate?: (bytes: number) => Uint8Array;
}

/**
 * Returns an allocator that hands out buffers as slices of larger shared blocks, which is cheaper
 * than a separate allocation for each row that is read.
 */
export function sharedMemory(): (bytes: number) => Uint8Array {
  let rest: Uint8Array = NOTHING;
  return (bytes) => {
    const block =
      bytes <= rest.length ? rest : Buffer.allocUnsafeSlow(Math.max(bytes, SHARED_BLOCK_BYTES));
    rest = block.subarray(bytes);
    return block.subarray(0, bytes);
  };
}

/**
 * Returns a row's complete value. The end of a large value is read from the separate file that
 * holds it.
 *
 * @throws StorageError VALUE_DAMAGED or READ_FAILED.
 */
export function wholeRow(row: Uint8Array, source: TailSource): Uint8Array {
  const place = source.files.hasRows ? placeOfRow(row) : null;
  if (place === null) {
    return row;
  }
  const bytes = wholeBytes(row, place);
  return join({ row, place }, source.allocate?.(bytes) ?? Buffer.allocUnsafeSlow(bytes), source);
}

/**
 * Returns the complete values of several rows, reading the ends of large values from their separate
 * files. Once the values reach `bytesMax` in total, the remaining ones are returned as undefined.
 * The large values share one buffer, which is cheaper to allocate and to collect.
 */
export function wholeRows(
  rows: readonly RowRead[],
  source: TailSource & { readonly bytesMax: number },
): readonly RowRead[] {
  const whole = [...rows];
  const split: (SplitRow & { readonly at: number })[] = [];
  let bytes = 0;
  let splitBytes = 0;
  for (const [at, row] of rows.entries()) {
    if (row === null || row === undefined) {
      continue;
    }
    const place = source.files.hasRows ? placeOfRow(row) : null;
    if (bytes >= source.bytesMax) {
      whole[at] = undefined;
    } else if (place === null) {
      bytes += row.byteLength;
    } else {
      split.push({ row, place, at });
      bytes += wholeBytes(row, place);
      splitBytes += wholeBytes(row, place);
    }
  }
  const memory = splitBytes === 0 ? NOTHING : Buffer.allocUnsafeSlow(splitBytes);
  let end = 0;
  for (const one of split) {
    const start = end;
    end += wholeBytes(one.row, one.place);
    whole[one.at] = join(one, memory.subarray(start, end), source);
  }
  return whole;
}

interface SplitRow {
  readonly row: Uint8Array;
  readonly place: ValuePlace;
}

function wholeBytes(row: Uint8Array, place: ValuePlace): number {
  return row.byteLength - HEAD_AT + place.length;
}

function join({ row, place }: SplitRow, whole: Uint8Array, source: TailSource): Uint8Array {
  const head = headOfRow(row);
  whole.set(head);
  const tail = { place, target: whole.subarray(head.byteLength) };
  if (source.postponed === undefined || source.postponed === null) {
    source.files.readInto(tail.target, place);
  } else {
    source.postponed.push(tail);
  }
  return whole;
}
