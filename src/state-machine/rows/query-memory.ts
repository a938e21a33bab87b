import { getHeapStatistics } from "node:v8";
import { MIB } from "../../utils/byte-units.ts";

/** This much of the heap's limit is for young objects, and holds nothing for long. */
const YOUNG_BYTES: number = 48 * MIB;
const OLD_BYTES_MIN: number = 32 * MIB;
/** A longer result would come close to the longest string that V8 can build. */
const RESULT_BYTES_MAX: number = 256 * MIB;
/** A result is built as pieces of text, which are then joined, with up to two bytes a character. */
const RESULT_COPIES = 4;
/** Live queries leave this much of the heap to the member itself, and to the running command. */
const BESIDE_LIVE_BYTES: number = 56 * MIB;
const LIVE_BYTES_MIN: number = 6 * MIB;
/** The heap memory of one live query's stream, with the few ranges of keys that it always gets. */
const LIVE_QUERY_BYTES = 13 * 1024;
const LIVE_QUERIES_MAX = 50_000;
const LIVE_RANGES_BYTES_MAX: number = 96 * MIB;

/** What queries may take of a member's heap. They run one at a time, but live ones stay open. */
export interface QueryMemory {
  /** The limit for all rows that a query reads, as `weightOf` counts them. */
  readonly readBytesMax: number;
  readonly resultBytesMax: number;
  /** Returns how large a result could be with the heap that is free now, or less than 0. */
  readonly spareBytes: () => number;
  readonly liveQueriesMax: number;
  /** The limit for the key ranges that all live queries have read. */
  readonly liveRangesBytesMax: number;
}

/** Returns how much the heap can hold for long. */
export function oldHeapBytes(): number {
  return Math.max(OLD_BYTES_MIN, getHeapStatistics().heap_size_limit - YOUNG_BYTES);
}

export function queryMemoryOfHeap(oldBytes: number = oldHeapBytes()): QueryMemory {
  const share = (parts: number): number => Math.floor(oldBytes / parts / MIB) * MIB;
  const liveBytes = Math.max(LIVE_BYTES_MIN, 0.7 * (oldBytes - BESIDE_LIVE_BYTES));
  return {
    liveQueriesMax: Math.min(LIVE_QUERIES_MAX, Math.floor((0.9 * liveBytes) / LIVE_QUERY_BYTES)),
    liveRangesBytesMax: Math.min(LIVE_RANGES_BYTES_MAX, Math.floor(0.1 * liveBytes)),
    readBytesMax: share(5),
    resultBytesMax: Math.min(RESULT_BYTES_MAX, share(12)),
    spareBytes: () => (0.9 * oldBytes - getHeapStatistics().used_heap_size) / RESULT_COPIES,
  };
}
