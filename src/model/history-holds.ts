/**
 * A hold makes a cluster keep the history that a reader has yet to read. The readers are archivers
 * and mirrors.
 */

export interface HistoryHold {
  /** Identifies the reader across its restarts. */
  readonly name: string;
  /** The host name of the machine or pod on which the reader last ran. */
  readonly host: string;
  /**
   * The revisions from which the reader could continue. The oldest one that is not swept yet is
   * kept. The list is empty once the hold has been released.
   */
  readonly revisions: readonly number[];
}

/** A hold as members store and exchange it. */
export interface SharedHold extends HistoryHold {
  /** A hold replaces another hold with the same name if its version is higher. */
  readonly version: number;
  /** The time since the reader's last call. Ages, unlike times, need no agreement of the clocks. */
  readonly ageMs: number;
}

export interface HoldPolicy {
  /** How far a reader may fall behind before compaction stops waiting. With 0, it never waits. */
  readonly maxLagSeconds: number;
  /** Archivers whose host name begins with this have been removed. It is empty if none has. */
  readonly removedArchiverHost: string;
}

/**
 * With this metadata set to "1", root can read, hash and watch the revisions that a client has
 * compacted, but whose rows are still stored. etcd ignores it.
 */
export const HELD_HISTORY_HEADER = "raft-held-history";

export const HOLDS_MAX = 64;
export const HOLD_REVISIONS_MAX = 4;
/** How often a reader renews its hold. */
export const HOLD_RENEWAL_MS = 5000;
export const ARCHIVER_HOLD_PREFIX = "archive-";

export const READER_LAG_SECONDS_DEFAULT = 3600;
export const READER_LAG_SECONDS_MIN = 60;
export const READER_LAG_SECONDS_MAX = 604_800;

/** Returns the revision that a hold keeps, or null if all of its revisions are swept. */
export function heldRevision({ revisions }: HistoryHold, swept: number): number | null {
  const readable = revisions.filter((revision) => revision >= swept);
  return readable.length === 0 ? null : Math.min(...readable);
}
