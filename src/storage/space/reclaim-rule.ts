import type { StorageSpace } from "../types.ts";

/**
 * The least time between two RocksDB flushes that are forced in order to reclaim disk space.
 * Forcing a flush is costly, because it is done by writing enough dummy data to fill two memtables
 * of every column family.
 */
export const RECLAIM_PAUSE_MS = 3000;
/**
 * RocksDB is forced to flush by filling its memtables with dummy data (padding). That temporarily
 * needs this many times the size of the memtables on disk: once for the padding in the write-ahead
 * log, and once for the new table files.
 */
const COPIES = 2;
/**
 * The share of the volume's safety margin (the disk space kept free of new data) that must stay
 * free while RocksDB is forced to flush its memtables to reclaim space. If the node restarts, it
 * may need that much to open the database.
 */
const LEFT_SHARE = 1 / 16;

/** Returns true if a flush that frees no space would leave the volume's safety margin free. */
export function hasRoomToFlush(space: StorageSpace, paddingBytes: number): boolean {
  return space.freeBytes > COPIES * paddingBytes + space.marginBytes;
}

/**
 * Decides whether to force RocksDB to flush all memtables, so that it frees the disk space of
 * deleted data. A flush is forced by filling the memtables with `paddingBytes` of dummy data.
 * Returns true if that would free space, and the volume has enough room for it.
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
