import { nearlyFull } from "../../storage/space/full-volume.ts";
import type { StorageSpace } from "../../storage/types.ts";
import { assertNever } from "../../utils/assert.ts";

/**
 * A proposal is written to the log and to the state, and once more when the files of each are
 * merged.
 */
export const COPIES = 4;

/** What a proposal does to the space, which decides how much of the margin it may use. */
export type SpaceUse =
  /** It adds data. */
  | "grow"
  /** As before, but so little that it counts only if there are many. */
  | "growSlightly"
  /** It deletes data, whose space is free only after a compaction. */
  | "delete"
  /** It frees the space of deleted and overwritten data. */
  | "compact";

/**
 * The share of the margin that each must leave. A write that ends a shortage comes last: deletions
 * cannot use up the space for compactions, nor for the small write with which some clients begin
 * one. RocksDB needs the other half of the margin to merge files.
 */
const LEFT_SHARES: Readonly<Record<SpaceUse, number>> = {
  // Also while more than the margin is free, however large the proposal is.
  grow: 5 / 8,
  delete: 9 / 16,
  growSlightly: 17 / 32,
  compact: 1 / 2,
};

type FreeSpace = Omit<StorageSpace, "usedBytes">;

/** The space that a proposal needs. */
export interface SpaceRequest {
  readonly bytes: number;
  /** Of the proposals before it that are not on all volumes yet. */
  readonly waitingBytes: number;
  readonly use: SpaceUse;
}

/**
 * Null if a proposal may be appended, else the reason as a sentence. It must be decided before
 * appending, because every member has to apply what is in the log, whether it has space or not.
 *
 * A proposal may itself use part of the margin. Otherwise large ones would be refused on a volume
 * that is not short yet: no space would be freed for them, and no alarm would tell.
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
