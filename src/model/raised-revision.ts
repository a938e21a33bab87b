import { COPIED_REVISION_MAX } from "./keyspaces.ts";

/** More revisions than a lost cluster can have made after the last one that is known. */
export const LOST_REVISIONS = 1_000_000_000;

/** Every raise adds at least this much, which is what the floor gains in one second. */
export const RAISE_MIN = 100_000;

const FLOOR_START_MS = Date.UTC(2026, 0, 1);
/**
 * The floor rises by 100,000 revisions a second. That is several times faster than a cluster can
 * write, so a cluster that began at the floor stays below the floor of any later moment.
 */
const FLOOR_REVISIONS_PER_MS = 100;
/**
 * The floor stops here, in the year 2105. Even with a wrong clock, a cluster therefore has thirty
 * trillion revisions left below `COPIED_REVISION_MAX`, which mirrors and recoveries need.
 */
const FLOOR_MAX = 250_000_000_000_000;

/**
 * Returns the revision at which a restored or recovered cluster continues, so that it never gives
 * out a revision that a client has seen before. The floor, which follows from the time, covers the
 * revisions that nobody knows any more, such as those of an earlier restore of the same backup.
 * Only a cluster that is above the floor, or has a clock that is far behind, gets a fixed number.
 */
export function raisedRevision({
  highestKnown,
  nowMs,
}: {
  readonly highestKnown: number;
  /** The current time is given in milliseconds since 1970. */
  readonly nowMs: number;
}): number {
  const floor = Math.min(Math.floor((nowMs - FLOOR_START_MS) * FLOOR_REVISIONS_PER_MS), FLOOR_MAX);
  // A cluster that went above the floor without need would be above the next restore too.
  const raised =
    highestKnown < floor && floor > LOST_REVISIONS
      ? Math.max(floor, highestKnown + RAISE_MIN)
      : highestKnown + LOST_REVISIONS;
  return Math.min(raised, COPIED_REVISION_MAX);
}
