import type { StorageSpace } from "../types.ts";

/** The least time between two reclaims: each writes two memtables of padding for every column. */
export const RECLAIM_PAUSE_MS = 3000;
/**
 * Until RocksDB has flushed the memtables, they are on disk twice: the padding in the write-ahead
 * log, and their data in new files.
 */
const COPIES = 2;
/** Share of the margin that a reclaim leaves free meanwhile: the next start may need it. */
const LEFT_SHARE = 1 / 16;

/** Whether flushing all memtables, which writes `paddingBytes`, would free space, and has space. */
export function isReclaimWorthIt(facts: {
  readonly space: StorageSpace;
  readonly paddingBytes: number;
  readonly writeAheadLogBytes: number;
  /** Rows were deleted since the last time. */
  readonly hasDeleted: boolean;
}): boolean {
  const { paddingBytes, writeAheadLogBytes, hasDeleted } = facts;
  const { isShort, usedBytes, freeBytes, marginBytes } = facts.space;
  const neededBytes = COPIES * paddingBytes;
  // All files of a small store take less than is written to free a part of them.
  const isLarge = isShort || usedBytes > paddingBytes;
  return (
    isLarge &&
    (hasDeleted || writeAheadLogBytes > neededBytes) &&
    freeBytes > neededBytes + marginBytes * LEFT_SHARE
  );
}
