import { consecutiveRevisions, type RevisionRuler } from "./counting/written-revisions.ts";

/**
 * How much history is kept. Revisions beyond either bound may be compacted. A bound of 0 is off.
 */
export interface HistoryBounds {
  /** A revision is kept for this long after a newer one has replaced it as the latest. */
  readonly maxAgeSeconds: number;
  /** How many revisions before the latest one are kept. Skipped revisions do not count. */
  readonly maxRevisions: number;
}

export const UNBOUNDED_HISTORY: HistoryBounds = { maxAgeSeconds: 0, maxRevisions: 0 };

/**
 * Returns false if neither bound is set, so that all history is kept until a client compacts it.
 */
export function isBounded({ maxAgeSeconds, maxRevisions }: HistoryBounds): boolean {
  return maxAgeSeconds > 0 || maxRevisions > 0;
}

/**
 * The smallest allowed settings for how much revision history is retained. With less, a watch that
 * reconnects could not resume where it stopped.
 */
export const HISTORY_AGE_SECONDS_MIN = 60;
export const HISTORY_REVISIONS_MIN = 1000;
/** The largest allowed age of the history, which is ten years. */
export const HISTORY_AGE_SECONDS_MAX = 315_360_000;
export const HISTORY_REVISIONS_MAX = 1_000_000_000_000;

/**
 * Automatic compaction advances in steps of the history retention limit divided by this number.
 * More steps would follow the limit more closely, but would compact more often.
 */
const GRAINS = 100;

export interface RevisionMark {
  readonly atMs: number;
  /** The latest revision at the time `atMs`. */
  readonly revision: number;
}

/**
 * Finds the revision up to which history exceeds its retention limits and may be compacted. It
 * remembers when it saw each revision. Every member tracks this, because any member may become the
 * leader.
 */
export class HistoryWindow {
  /**
   * Samples of which revision was the latest at which time, oldest first. Of the samples that are
   * older than the history's maximum age, only the newest is kept.
   */
  readonly #marks: RevisionMark[];

  /** `marks` are those of an earlier process. */
  constructor(marks: readonly RevisionMark[] = []) {
    this.#marks = [...marks];
  }

  get marks(): readonly RevisionMark[] {
    return this.#marks;
  }

  /**
   * Records the latest applied revision, and returns the revision up to which history may be
   * compacted (0 for none). Call it about every second. A member that lags sees a revision late,
   * and so treats it as younger than it is.
   */
  look(
    now: RevisionMark,
    bounds: HistoryBounds,
    ruler: RevisionRuler = consecutiveRevisions({ ...now, compacted: 0 }),
  ): number {
    return Math.max(this.#beyondAge(now, bounds), beyondRevisions(ruler, bounds));
  }

  #beyondAge(now: RevisionMark, { maxAgeSeconds }: HistoryBounds): number {
    // The marks stay, because a member learns the operator's limits only after its start.
    if (maxAgeSeconds === 0) {
      return 0;
    }
    const maxAgeMs = maxAgeSeconds * 1000;
    const last = this.#marks.at(-1);
    if (
      last === undefined ||
      (now.revision > last.revision && now.atMs - last.atMs >= maxAgeMs / GRAINS)
    ) {
      this.#marks.push(now);
    }
    const outdated = this.#marks.findLastIndex(({ atMs }) => now.atMs - atMs >= maxAgeMs);
    this.#marks.splice(0, outdated);
    return outdated === -1 ? 0 : Math.min(now.revision, this.#marks[0]?.revision ?? 0);
  }
}

/**
 * Returns the revision up to which history may be compacted so that the last `maxRevisions`
 * revisions are kept. It is rounded down to a multiple of a hundredth of `maxRevisions`, so that
 * not every write is followed by a compaction.
 */
export function beyondRevisions(ruler: RevisionRuler, { maxRevisions }: HistoryBounds): number {
  const grain = Math.max(1, Math.floor(maxRevisions / GRAINS));
  return maxRevisions === 0 ? 0 : Math.floor(ruler.beforeLast(maxRevisions) / grain) * grain;
}
