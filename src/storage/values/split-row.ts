import { Buffer } from "node:buffer";
import type { KeyValueWrite, RowRead } from "../../model/key-value.ts";
import { rowKey, valueKey } from "../key-layout.ts";
import type { WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import type { Tail } from "./tail-runs.ts";
import type { ValueFiles } from "./value-files.ts";
import { PLACE_BYTES, readPlace, type ValuePlace, writePlace } from "./value-place.ts";

/**
 * A row whose last bytes are in a value file: `mark u8 | place | head`. No row of the key-value
 * machine begins with the mark, because their first byte is a small version number. Rows of other
 * machines may: their stores have no split rows (`ValueFiles.hasRows`).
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

/** Null if the row is whole. */
export function placeOfRow(row: Uint8Array): ValuePlace | null {
  return row[0] === MARK ? readPlace(row, 1) : null;
}

/** The bytes before those in the file, as a view. */
export function headOfRow(row: Uint8Array): Uint8Array {
  return row.subarray(HEAD_AT);
}

/** The first bytes of a row: all of them unless it is split. */
export function rowHead(row: Uint8Array, files: ValueFiles): Uint8Array {
  return files.hasRows && row[0] === MARK ? headOfRow(row) : row;
}

/** Writes a split row, and the key by which the collector finds it. */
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

/** Writes rows. A row refers to its last bytes if `files` finds them in a value file. */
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

/** Where the tails of rows come from. */
export interface TailSource {
  readonly files: ValueFiles;
  /** If there is such a list, tails are added to it instead of being read. */
  readonly postponed?: Tail[] | null;
  /** Returns the memory for a whole row. By default each row has its own. */
  readonly allocate?: (bytes: number) => Uint8Array;
}

/** Returns an `allocate` that cuts rows from larger blocks. */
export function sharedMemory(): (bytes: number) => Uint8Array {
  let rest: Uint8Array = NOTHING;
  return (bytes) => {
    const block =
      bytes <= rest.length ? rest : Buffer.allocUnsafeSlow(Math.max(bytes, SHARED_BLOCK_BYTES));
    rest = block.subarray(bytes);
    return block.subarray(0, bytes);
  };
}

/** The whole row. @throws StorageError VALUE_DAMAGED or READ_FAILED. */
export function wholeRow(row: Uint8Array, source: TailSource): Uint8Array {
  const place = source.files.hasRows ? placeOfRow(row) : null;
  if (place === null) {
    return row;
  }
  const bytes = wholeBytes(row, place);
  return join({ row, place }, source.allocate?.(bytes) ?? Buffer.allocUnsafeSlow(bytes), source);
}

/**
 * The whole rows, up to `bytesMax` as in `RowsRequest`. The split ones share their memory, which
 * is cheaper to allocate and to collect.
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
