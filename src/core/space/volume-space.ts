import { nearlyFull } from "../../storage/space/full-volume.ts";
import type { StorageSpace } from "../../storage/types.ts";
import { assertNever } from "../../utils/assert.ts";

/**
 * How many times a proposal's size it may take on disk. It is written to the log and to the state,
 * and each copy is written once more when RocksDB merges its files.
 */
export const COPIES = 4;

/**
 * What a proposal does to the disk space. This decides how much of the volume's margin (its reserve
 * of free space) the proposal may use.
 */
export type SpaceUse =
  /** The proposal makes the stored data larger, as an ordinary put does. */
  | "grow"
  /** The proposal adds so little data that it matters only if there are many like it. */
  | "growSlightly"
  /** The proposal deletes data, whose space becomes free only after a compaction. */
  | "delete"
  /** The proposal frees the space of deleted and overwritten data. */
  | "compact";

/**
 * Each volume has a margin (a reserve of free space). This table gives the share of the margin that
 * must still be free after each kind of proposal. The writes that end a shortage of space are
 * refused last: deletions cannot use up the space for compactions, nor for the small write with
 * which some clients begin a compaction. RocksDB needs the remaining half of the margin to merge
 * files.
 */
const LEFT_SHARES: Readonly<Record<SpaceUse, number>> = {
  // A proposal that adds data must leave 5/8 of the volume's reserve of free space. This is checked
  // even if the reserve is still untouched, so that one large proposal cannot use it up.
  grow: 5 / 8,
  delete: 9 / 16,
  growSlightly: 17 / 32,
  compact: 1 / 2,
};

type FreeSpace = Omit<StorageSpace, "usedBytes">;

/** The space that a proposal needs. */
export interface SpaceRequest {
  readonly bytes: number;
  /**
   * The total size of earlier proposals that are still pending, and so are not stored on all
   * members' volumes yet.
   */
  readonly waitingBytes: number;
  readonly use: SpaceUse;
}

/**
 * Returns a sentence that says why the volume has no space for a proposal, or null if the proposal
 * may be appended. This must be decided before appending, because every member has to apply what is
 * in the log, whether it has space or not.
 *
 * A proposal may itself use part of the margin (the volume's reserve of free space). Otherwise
 * large proposals would be refused on a volume that is not short of space yet, so no space would be
 * freed for them and no alarm would be raised.
 */
export function whyNotEnoughSpace(space: FreeSpace, proposal: SpaceRequest): string | null {
  const { freeBytes, marginBytes, isShort } = space;
  const { bytes, waitingBytes, use } = proposal;
  const beforeBytes = freeBytes - COPIES * waitingBytes;
  const isAllowed = beforeBytes - COPIES * bytes >= marginBytes * LEFT_SHARES[use];
  switch (use) {
    case "grow":
      return isAllowed && !isShort && beforeBytes >= marginBytes
        ? null
        : nearlyFull(space, "writes");
    case "delete":
      return isAllowed ? null : nearlyFull(space, "deletions");
    case "growSlightly":
    case "compact":
      return isAllowed ? null : nearlyFull(space, "compactions");
    default:
      return assertNever(use);
  }
}

/** Why writes are refused until space is freed; null while there is space. */
export function describeShortage(space: StorageSpace | undefined): string | null {
  return space?.isShort === true ? `writes are refused: ${nearlyFull(space, "writes")}` : null;
}
