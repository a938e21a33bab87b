import { getHeapStatistics } from "node:v8";
import { MIB } from "../../utils/byte-units.ts";
import { oldHeapBytes, planHeap } from "../../utils/heap-plan.ts";

/** A longer result would come close to the longest string that V8 can build. */
const RESULT_BYTES_MAX: number = 256 * MIB;
/** A result is built as pieces of text, which are then joined, with up to two bytes a character. */
const RESULT_COPIES = 4;

/** What queries may take of a member's heap. They run one at a time, but live ones stay open. */
export interface QueryMemory {
  /** The limit for all rows that a query reads, as `weightOf` counts them. */
  readonly readBytesMax: number;
  readonly resultBytesMax: number;
  /** Returns how large a result could be with the heap that is free now, or less than 0. */
  readonly spareBytes: () => number;
  /** The limit for the key ranges that all live queries have read. */
  readonly liveRangesBytesMax: number;
}

export function queryMemoryOfHeap(oldBytes: number = oldHeapBytes()): QueryMemory {
  const { dataBytes, liveRangesBytes } = planHeap(oldBytes);
  const share = (parts: number): number => Math.floor(dataBytes / parts / MIB) * MIB;
  return {
    liveRangesBytesMax: liveRangesBytes,
    readBytesMax: share(5),
    resultBytesMax: Math.min(RESULT_BYTES_MAX, share(12)),
    spareBytes: () => (0.9 * oldBytes - getHeapStatistics().used_heap_size) / RESULT_COPIES,
  };
}
