/**
 * A backup has two times: the one in its name, from the clock of the machine that saved it, and the
 * one at which the destination stored it, from the destination's clock. Either clock may be wrong,
 * and copying a file changes the second time. Where they disagree, the revisions tell the order.
 */

/** Two clocks that differ by no more than this count as agreeing. */
export const SKEW_MAX_MS = 60_000;
/** A file that was stored longer than this after the time in its name may have a wrong name. */
export const UPLOAD_MAX_MS = 3_600_000;
/** Names have whole seconds, so this is the smallest step that orders two backups. */
const STEP_MS = 1000;

export interface TimedBackup {
  /** The time in the backup's name. */
  readonly timeMs: number;
  /** When the destination stored the backup, or undefined if that is unknown. */
  readonly storedMs: number | undefined;
  readonly revision: number;
  /** True if the cluster was rolled back before it, so that earlier revisions may be higher. */
  readonly isRewound: boolean;
}

/**
 * Adds `likelyMs` to each backup, the time by which it should be ordered. This is the time in its
 * name, unless that contradicts the destination's clock or is in the future.
 */
export function withLikelyTimes<Backup extends TimedBackup>(
  backups: readonly Backup[],
  nowMs: number,
): readonly (Backup & { readonly likelyMs: number })[] {
  const agreed = backups.filter(clocksAgree);
  const rewinds = backups.filter(({ isRewound }) => isRewound);
  const placed = backups.map((backup) => ({
    ...backup,
    likelyMs: clocksAgree(backup) ? backup.timeMs : placeBetween(backup, { agreed, rewinds }),
  }));
  const isPast = ({ likelyMs }: Placed): boolean => likelyMs <= nowMs + SKEW_MAX_MS;
  const past = placed.filter(isPast).toSorted((a, b) => a.likelyMs - b.likelyMs);
  const rewind = past.findLastIndex(({ isRewound }) => isRewound);
  const recent = past.slice(Math.max(0, rewind));
  return placed.map((one) => {
    if (!isPast(one)) {
      return { ...one, likelyMs: placeBefore(one, recent) };
    }
    // If a destination's clock is always behind, all names are ahead, but none is in the future.
    const others = one.timeMs > nowMs + SKEW_MAX_MS ? recent : recent.filter((b) => !isAhead(b));
    return isAhead(one) ? { ...one, likelyMs: placeCopy(one, others, placed) } : one;
  });
}

type Placed = TimedBackup & { readonly likelyMs: number };

/** Whether the time in a backup's name is later than the time at which it was stored. */
export function isAhead({ timeMs, storedMs = timeMs }: TimedBackup): boolean {
  return timeMs - storedMs > SKEW_MAX_MS;
}

function clocksAgree({ timeMs, storedMs = timeMs }: TimedBackup): boolean {
  return timeMs - storedMs <= SKEW_MAX_MS && storedMs - timeMs <= UPLOAD_MAX_MS;
}

/**
 * Places a backup whose two times disagree. It gets the earlier time, but goes after the backups
 * with lower revisions that were made between the two times, unless a rollback explains those.
 */
function placeBetween(
  backup: TimedBackup,
  others: Readonly<Record<"agreed" | "rewinds", readonly TimedBackup[]>>,
): number {
  const fromMs = earlierTime(backup);
  const untilMs = Math.max(backup.timeMs, backup.storedMs ?? 0);
  const isBetween = (other: TimedBackup): boolean =>
    other !== backup && fromMs <= earlierTime(other) && earlierTime(other) <= untilMs;
  return others.rewinds.some(isBetween)
    ? fromMs
    : others.agreed
        .filter((other) => other.revision < backup.revision && isBetween(other))
        .reduce((latest, { timeMs }) => Math.max(latest, timeMs + STEP_MS), fromMs);
}

function earlierTime({ timeMs, storedMs = timeMs }: TimedBackup): number {
  return Math.min(timeMs, storedMs);
}

/**
 * Places a backup whose name is ahead. It may have been stored by a copy of the folder, long after
 * it was made. So it goes before the first of the `recent` backups that has a higher revision, and
 * before a rollback that was copied along with it and that no other backup explains.
 */
function placeCopy(backup: Placed, recent: readonly Placed[], all: readonly Placed[]): number {
  if (backup.isRewound) {
    return backup.likelyMs;
  }
  const abandons = (other: Placed): boolean =>
    other.isRewound &&
    (!clocksAgree(other) || backup.likelyMs - (other.storedMs ?? 0) <= SKEW_MAX_MS) &&
    all.every((one) => one.revision <= other.revision || isAhead(one));
  const last = recent.findLast((other) => !isAhead(other));
  const next = recent.find(
    (other) => other.revision > backup.revision || (other === last && abandons(other)),
  );
  return Math.min(backup.likelyMs, (next?.likelyMs ?? Infinity) - STEP_MS);
}

/**
 * Places a backup that is in the future by both of its times. It goes before the first backup that
 * has reached its revision, and before a rollback that nothing has followed yet. `recent` are the
 * backups of the past since the last rollback, the oldest first.
 */
function placeBefore(backup: Placed, recent: readonly Placed[]): number {
  const last = recent.at(-1);
  const next =
    recent.find(({ revision }) => revision >= backup.revision) ??
    (last?.isRewound === true && !backup.isRewound ? last : undefined);
  return next === undefined ? backup.likelyMs : next.likelyMs - STEP_MS;
}
