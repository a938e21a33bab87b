import type { StorageSpace } from "../types.ts";

/**
 * The least time between two forced RocksDB flushes that reclaim disk space. To force a flush, two
 * memtables of every column family are filled with padding.
 */
export const RECLAIM_PAUSE_MS = 3000;
/**
 * How many times a forced flush needs the size of the memtables on disk: once in the write-ahead
 * log, for the padding that fills them, and once for their data in new files.
 */
const COPIES = 2;
/**
 * The share of the volume's safety margin (the disk space kept free of new data) that must stay
 * free during a forced flush, because the next start may need it.
 */
const LEFT_SHARE = 1 / 16;

/**
 * Returns true if flushing all memtables, which writes `paddingBytes`, would free space, and the
 * volume has enough space to do it.
 */
export function isReclaimWorthIt(facts: {
  readonly space: StorageSpace;
  readonly paddingBytes: number;
  readonly writeAheadLogBytes: number;
  /** True if rows were deleted since space was last reclaimed. */
  readonly hasDeleted: boolean;
}): boolean {
  const { paddingBytes, writeAheadLogBytes, hasDeleted } = facts;
  const { isShort, usedBytes, freeBytes, marginBytes } = facts.space;
  const neededBytes = COPIES * paddingBytes;
  // For a small store, the padding that is written to force a flush would be larger than all the
  // files that the flush could free.
  const isLarge = isShort || usedBytes > paddingBytes;
  return (
    isLarge &&
    (hasDeleted || writeAheadLogBytes > neededBytes) &&
    freeBytes > neededBytes + marginBytes * LEFT_SHARE
  );
}
