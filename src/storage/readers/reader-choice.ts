import type { StorageSpace } from "../types.ts";
import { resumeBytesOf } from "../space/space-watch.ts";

/**
 * A volume is critically full, and even deletions are refused, once less than this share of its
 * safety margin (the disk space that should always stay free) is left.
 */
const CRITICAL_SHARE = 9 / 16;
/**
 * Read snapshots are normally aborted only if that frees enough disk space for writes to resume. On
 * a critically full volume, it is enough to free this share of the safety margin (the disk space
 * that should always stay free).
 */
const CRITICAL_GAIN_SHARE = 1 / 16;

/** Disk space that becomes free once all the reads that hold it have finished. */
export interface PinnedSpace<Holder> {
  readonly bytes: number;
  readonly holders: readonly Holder[];
}

/**
 * Returns true if the volume is so full that even reads that are about to finish may be aborted to
 * free disk space.
 */
export function isCritical({
  freeBytes,
  marginBytes,
}: Pick<StorageSpace, "freeBytes" | "marginBytes">): boolean {
  return freeBytes < marginBytes * CRITICAL_SHARE;
}

/**
 * Chooses which readers (open read snapshots) to end on a volume that is short of space, and
 * returns the bytes that each holds. It starts with the reader that holds the most, and takes only
 * as many as are needed for writes to resume. It chooses none if ending readers would not help.
 */
export function chooseReaders<Holder>(
  pinned: readonly PinnedSpace<Holder>[],
  facts: {
    readonly space: Pick<StorageSpace, "freeBytes" | "marginBytes">;
    readonly isSpared: (holder: Holder) => boolean;
  },
): ReadonlyMap<Holder, number> {
  const { space, isSpared } = facts;
  const freeable = pinned.filter(({ holders }) => holders.length > 0 && !holders.some(isSpared));
  const freedBy = (isEnded: (holder: Holder) => boolean): number =>
    freeable.reduce((sum, { bytes, holders }) => sum + (holders.every(isEnded) ? bytes : 0), 0);
  const missingBytes = resumeBytesOf(space) - space.freeBytes;
  const allBytes = freedBy(() => true);
  const helps =
    allBytes >= missingBytes ||
    (isCritical(space) && allBytes >= space.marginBytes * CRITICAL_GAIN_SHARE);
  const chosen = new Map<Holder, number>();
  if (!helps) {
    return chosen;
  }
  const totals = new Map<Holder, number>();
  for (const { bytes, holders } of freeable) {
    for (const holder of holders) {
      totals.set(holder, (totals.get(holder) ?? 0) + bytes);
    }
  }
  for (const [holder, bytes] of [...totals].toSorted((left, right) => right[1] - left[1])) {
    if (freedBy((one) => chosen.has(one)) >= missingBytes) {
      break;
    }
    chosen.set(holder, bytes);
  }
  return chosen;
}
