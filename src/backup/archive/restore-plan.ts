import { assertNever } from "../../utils/assert.ts";
import type { KeyValue } from "../../model/key-value.ts";
import { BackupError } from "../backup-error.ts";
import { isUnreadable } from "../unreadable-file.ts";
import {
  type ArchiveFolder,
  begunMs,
  type ChangeFileEntry,
  lastFileOf,
  newestFile,
  type SnapshotEntry,
} from "./archive-index.ts";
import { type ChangeFile, type Mark, MARKS_APART_MAX_MS } from "./change-file.ts";
import { singleFiles } from "./folder-contents.ts";
import { continues, filesAfter, filesAfterHoles, isSequence } from "./following-files.ts";
import type { History } from "./histories.ts";
import { PlannedFiles } from "./planned-files.ts";
import { readChangeFiles, storedKeyOf } from "./read-files.ts";
import { timeText } from "./timeline.ts";

/**
 * A point-in-time restore stops reading change files once it has found a recorded state that is at
 * most this much older than the requested time. If the best state so far is older, it also reads
 * the files of other archivers, which may have a closer one.
 */
const CLOSE_ENOUGH_MS = 500;
/**
 * The longest time between two recorded polls of the cluster that does not count as an outage. A
 * change file keeps only the last poll of each second, so a short break looks a second longer.
 */
const KEPT_MARKS_APART_MAX_MS = MARKS_APART_MAX_MS + 1000;

export type RestoreTarget =
  | { readonly kind: "newest" }
  | { readonly kind: "revision"; readonly revision: number }
  | { readonly kind: "time"; readonly timeMs: number };

/**
 * Describes how to get from a snapshot to the time or revision that is to be restored. All change
 * files in the plan were read and are intact.
 */
export interface RestorePlan {
  readonly revision: number;
  /** A time at which the cluster had reached the revision that will be restored. */
  readonly timeMs: number;
  /** The rows of users, roles and tenants to restore, or null to keep those of the snapshot. */
  readonly users: readonly KeyValue[] | null;
  /** The same rows as last seen up to the revision, or null if only the snapshot has them. */
  readonly earlierUsers: readonly KeyValue[] | null;
  readonly formatVersion: number;
  /** The change files to replay, in order. Their revisions may overlap. */
  readonly files: PlannedFiles;
  /** Warnings about the restore, which are shown to the user. */
  readonly notes: readonly string[];
}

/**
 * Returns the snapshots from which the restore's target time or revision may be reached, the
 * closest first.
 */
export function snapshotsBefore(
  { snapshots, files }: History,
  target: RestoreTarget,
): readonly SnapshotEntry[] {
  const isBefore = ({ revision, timeMs }: SnapshotEntry): boolean =>
    target.kind === "newest" ||
    (target.kind === "time" ? timeMs <= target.timeMs : revision <= target.revision);
  const named = snapshots.filter(isBefore).reverse();
  const timeMs = target.kind === "time" ? target.timeMs : Infinity;
  const at = files.findIndex((file) => covers(file, timeMs));
  if (at < 0) {
    return named;
  }
  // A snapshot from a machine whose clock is behind has a later state than its name says. The
  // archiver's polls lag a little too, so a snapshot that the next file reaches may still do.
  const reachedBy = (file: ChangeFileEntry | undefined): readonly SnapshotEntry[] =>
    named.filter(({ revision }) => revision <= (file?.last ?? Infinity));
  const reached = reachedBy(files[at]);
  const isWithinSpan = files
    .slice(at, at + 1)
    .some((entry) => entry.span !== undefined && timeMs <= lastFileOf(entry).sinceMs);
  return reached.length > 0 || isWithinSpan ? reached : reachedBy(files[at + 1]);
}

interface PlanRequest {
  readonly history: History;
  readonly base: SnapshotEntry & { readonly clusterId: string };
  readonly target: RestoreTarget;
  readonly signal: AbortSignal;
  /** Called with the last revision of each change file once it has been read. */
  readonly progress?: (revision: number) => void;
}

/**
 * Plans a restore by reading and verifying the change files from the snapshot to the target.
 *
 * @throws BackupError DAMAGED, with the last good revision, if the files do not reach the target.
 */
export async function planRestore(
  folder: ArchiveFolder,
  request: PlanRequest,
): Promise<RestorePlan> {
  const { history, base, signal, progress } = request;
  const walk = new Walk(request);
  const [first] = walk.entries;
  const startsAfterHole = first !== undefined && filesAfterHoles(history.files, base).has(first);
  let before: ChangeFileEntry | null = null;
  for await (const { entry, read } of readChangeFiles(folder, singleFiles(folder, walk.entries))) {
    signal.throwIfAborted();
    if (!walk.needs(entry)) {
      break;
    }
    const location = folder.destination.locationOf(storedKeyOf(folder, entry));
    if (
      before === null ? startsAfterHole : isSequence(history.files) && !continues(entry, before)
    ) {
      const missing = { last: entry.first - 1, untilMs: entry.sinceMs };
      walk.skip(missing, `the file before ${location} is missing`);
    }
    before = entry;
    let file: ChangeFile | BackupError;
    try {
      file = await read;
    } catch (error) {
      if (!(isUnreadable(error) && walk.hasArrived(entry))) {
        throw error;
      }
      return walk.finish([
        `${error.message}; the restore does without it, since it is later than the restored state, but it may have a later change of users at the same revision`,
      ]);
    }
    if (file instanceof BackupError) {
      walk.skip(entry, file.message);
    } else if (file.clusterId === base.clusterId) {
      walk.take(entry, file);
    } else {
      walk.skip(entry, `${location} belongs to cluster ${file.clusterId}, not ${base.clusterId}`);
    }
    progress?.(entry.last);
  }
  return walk.finish([]);
}

type Point = Pick<RestorePlan, "revision" | "timeMs" | "users">;
type Extent = Pick<ChangeFileEntry, "last" | "untilMs">;

/**
 * Finds the state to restore from an archive. It is given the change files that follow a snapshot,
 * in the order of their first revisions, and stops at the requested time or revision, or at a gap
 * in the revisions.
 */
class Walk {
  /** The change files that follow the snapshot from which the restore starts. */
  readonly entries: readonly ChangeFileEntry[];
  readonly #request: PlanRequest;
  readonly #isSequence: boolean;
  /**
   * True until the change file that covers the time to be restored is reached, if there is one. The
   * files before it are replayed in full whatever their timestamps say, because the archiver's
   * clock may have been ahead.
   */
  #isEarlier: boolean;
  /** The revision to be restored, or Infinity if the restore asks for a point in time. */
  readonly #revision: number;
  /**
   * The point in time to be restored, or Infinity if the restore asks for a revision or for the
   * newest state.
   */
  readonly #timeMs: number;
  readonly #files: PlannedFiles;
  /**
   * The change files that the restore cannot use, for example because they are damaged, with the
   * reasons. That need not fail the restore, since the files of another archiver may have the same
   * changes.
   */
  readonly #skipped: { readonly entry: Extent; readonly why: string }[] = [];
  /**
   * The highest revision that the snapshot and the intact change files read so far reach without a
   * gap.
   */
  #reach: number;
  #untilMs: number;
  #formatVersion = 0;
  /**
   * True if the change files read so far show that the archiver was polling the cluster at the
   * point in time to be restored. A break of a few seconds between two polls still counts as
   * polling.
   */
  #isObserved = false;
  /**
   * The latest recorded state found so far that is not after the time or revision to be restored.
   */
  #before: Point;
  /** The poll with the latest time among those. It is another one if the clock was set back. */
  #latest: Point | null = null;
  /**
   * The earliest recorded poll of the cluster found so far that is after the time or revision to be
   * restored.
   */
  #after: Mark | null = null;
  /**
   * If the search for the state to restore has stopped at a gap in the archived revisions, this is
   * the first revision after the gap. Otherwise it is null.
   */
  #afterHole: number | null = null;

  constructor(request: PlanRequest) {
    const { history, base, target } = request;
    this.#request = request;
    this.#revision = revisionOf(target, history);
    this.#timeMs = target.kind === "time" ? target.timeMs : Infinity;
    this.entries = filesAfter(history.files, base);
    this.#isSequence = isSequence(history.files);
    this.#isEarlier = this.#isSequence && this.entries.some((one) => covers(one, this.#timeMs));
    this.#files = new PlannedFiles(this.entries);
    this.#reach = base.revision;
    this.#untilMs = base.timeMs;
    this.#before = { revision: base.revision, timeMs: base.timeMs, users: null };
  }

  /** Moves on to the next change file, and returns false if the restore has no use for it. */
  needs(entry: ChangeFileEntry): boolean {
    const { first } = entry;
    this.#isEarlier &&= !covers(entry, this.#timeMs);
    const isClose = this.#isObserved && this.#timeMs - this.#before.timeMs <= CLOSE_ENOUGH_MS;
    const isPassed = this.#isSequence && this.#after !== null && this.#untilMs >= this.#timeMs;
    if (isClose || isPassed) {
      return false;
    }
    // Stop reading change files once they begin beyond the revision to be restored. A file that
    // begins right after that revision is still needed, since it may record a change of users,
    // which does not raise the revision.
    if (first > Math.min(this.#revision, this.#after?.revision ?? Infinity) + 1) {
      return false;
    }
    if (first > this.#reach + 1) {
      this.#afterHole = first;
      return false;
    }
    return true;
  }

  /**
   * Returns true if a restore can do without the given change file, because the earlier files
   * already give a state that the cluster had at the time or revision to be restored.
   */
  hasArrived({ first }: ChangeFileEntry): boolean {
    const { target, base } = this.#request;
    if (target.kind === "time") {
      return this.#isObserved || base.timeMs === target.timeMs;
    }
    const hasUsers = this.#before.revision === this.#revision || this.#after !== null;
    return target.kind === "revision" && hasUsers && first > this.#revision;
  }

  skip(entry: Extent, why: string): void {
    this.#skipped.push({ entry, why });
  }

  take(entry: ChangeFileEntry, file: ChangeFile): void {
    const timeMs = this.#isEarlier ? Infinity : this.#timeMs;
    if (entry.last > this.#reach || (file.history?.leaseReadings.length ?? 0) > 0) {
      this.#files.add({ ...entry, isAnyTimeRestored: timeMs === Infinity });
      this.#reach = Math.max(this.#reach, entry.last);
    }
    this.#untilMs = Math.max(this.#untilMs, entry.untilMs);
    this.#formatVersion = Math.max(this.#formatVersion, file.formatVersion);
    this.#isObserved ||= hasObserved(entry, file, this.#timeMs);
    for (const mark of file.marks) {
      // Skip a recorded poll of the cluster that saw a revision beyond the end of its change file,
      // if the restore needs later files too. The members' volumes may have been rolled back before
      // those files were written, so the same revision number may stand for other data in them.
      if (mark.revision > file.last && this.#revision > file.last && mark.timeMs <= timeMs) {
        continue;
      }
      if (mark.revision > this.#revision || mark.timeMs > timeMs) {
        const isFirst = this.#after === null || (!this.#isSequence && isLater(this.#after, mark));
        this.#after = isFirst ? mark : this.#after;
      } else if (this.#replacesBefore(mark)) {
        this.#before = mark;
        this.#latest = mark.timeMs >= (this.#latest?.timeMs ?? 0) ? mark : this.#latest;
      }
    }
  }

  /**
   * Returns true if `mark`, a recorded poll of the cluster, is a later state than the best
   * candidate for the restore so far. Changes of users do not raise the revision, so polls of the
   * same revision are ordered by the order in which they were written, or by their time if that
   * order is unknown.
   */
  #replacesBefore(mark: Mark): boolean {
    const before = this.#before;
    if (mark.revision !== before.revision) {
      return mark.revision > before.revision;
    }
    if (before.users === null) {
      // The best candidate for the restore so far is the snapshot itself (`users` is null only
      // then), whose time is known only to the second. A recorded poll of the cluster at the same
      // revision is a better candidate, unless the poll is from before the snapshot was begun.
      return mark.timeMs >= begunMs(this.#request.base);
    }
    return this.#isSequence || mark.timeMs > before.timeMs;
  }

  finish(moreNotes: readonly string[]): RestorePlan {
    const point = this.#request.target.kind === "time" ? this.#pointAtTime() : this.#pointAt();
    const files = this.#files.endingAt(point.revision);
    const loss = this.#isSequence
      ? ", so leases without keys that were granted or ended in its time may be missing or come back"
      : "";
    const notes = this.#skipped.map(({ why }) => `${why}; the restore does without it${loss}`);
    if (this.#request.target.kind === "time" && !this.#isTimeKnown()) {
      notes.push(
        `nothing was recorded between ${timeText(point.timeMs)} and ${timeText(this.#timeMs)}, but the keys and users were the same before and afterwards`,
      );
    }
    const before = this.#before;
    if (before.revision < point.revision && point.timeMs - before.timeMs > MARKS_APART_MAX_MS) {
      notes.push(
        `revision ${point.revision} was written while the archiver was away, so the users are those of ${timeText(point.timeMs)}, and leases without keys are those of ${timeText(before.timeMs)}`,
      );
    }
    const facts = { earlierUsers: before.users, formatVersion: this.#formatVersion };
    return { ...point, ...facts, files, notes: [...notes, ...moreNotes] };
  }

  /**
   * Returns the state to restore when the restore asks for a revision or for the newest state.
   * Changes of users do not raise the revision, so the users come from the archiver's last poll of
   * the cluster at that revision, or else from its first poll after it. The users are thus never
   * older than the keys, and a deleted user does not come back.
   */
  #pointAt(): Point {
    const revision = this.#revision;
    const point = this.#before.revision === revision ? this.#before : this.#after;
    // The newest state cannot be restored safely if a damaged or missing change file is newer than
    // all intact ones. Even if no key changed in that file, it may have the only record that a
    // user's access or a lease was revoked.
    const isUnsure =
      this.#request.target.kind === "newest" &&
      this.#skipped.some(({ entry }) => entry.untilMs > this.#untilMs);
    if (point === null || this.#reach < revision || isUnsure) {
      throw this.#unreachable();
    }
    return { ...point, revision };
  }

  #pointAtTime(): Point {
    const point = this.#before;
    const isPassed =
      this.#untilMs >= this.#timeMs ||
      this.#request.history.snapshots.some(
        ({ revision, timeMs }) => revision <= this.#reach && timeMs >= this.#timeMs,
      );
    const isKnown = this.#isTimeKnown();
    const isUnsure =
      !isKnown &&
      this.#skipped.some(({ entry }) => entry.untilMs >= Math.min(point.timeMs + 1, this.#timeMs));
    if (!isPassed || isUnsure || point.revision > this.#reach) {
      throw this.#unreachable();
    }
    const after = this.#after;
    const latest = this.#isSequence ? (this.#latest ?? point) : point;
    if (isKnown || (isUnchanged(point, after) && isUnchanged(latest, after))) {
      return point;
    }
    if (after === null) {
      throw this.#unreachable();
    }
    const [from, until] = [timeText(latest.timeMs), timeText(after.timeMs + 999)];
    throw new BackupError(
      "MISSING",
      `${targetText(this.#request.target)} cannot be restored: the archiver did not observe the cluster between ${from} and ${until}, so the times of those changes are unknown; restore one of these two times, or a revision from ${latest.revision} to ${after.revision}`,
    );
  }

  /**
   * True if the cluster's state at the point in time to be restored is known, because the archiver
   * was polling the cluster then or a snapshot was saved then.
   */
  #isTimeKnown(): boolean {
    const { revision, timeMs } = this.#before;
    const isSaved = this.#request.history.snapshots.some(
      (snapshot) => snapshot.timeMs === this.#timeMs && snapshot.revision <= revision,
    );
    const ageMs = this.#timeMs - timeMs;
    return (this.#isObserved || isSaved) && ageMs >= 0 && ageMs <= MARKS_APART_MAX_MS;
  }

  #unreachable(): BackupError {
    const { history, target } = this.#request;
    const reach = this.#reach;
    const damage =
      this.#skipped.find(({ entry }) => entry.last > reach) ?? this.#skipped.at(-1) ?? null;
    const resumed = history.snapshots.find(({ revision }) => revision > reach);
    const holeEnd = Math.min((this.#afterHole ?? Infinity) - 1, resumed?.revision ?? Infinity);
    const cause =
      damage !== null && (damage.entry.last > reach || holeEnd === Infinity)
        ? damage.why
        : holeEnd === Infinity
          ? "the archive ends before it"
          : `the changes of the revisions ${reach + 1} to ${holeEnd} are missing`;
    const later =
      resumed === undefined
        ? ""
        : `, and the next one is ${resumed.revision} (${timeText(resumed.timeMs)})`;
    return new BackupError(
      "DAMAGED",
      `${targetText(target)} cannot be restored: ${cause}; the last good revision is ${reach} (${timeText(this.#untilMs)})${later}`,
    );
  }
}

function covers({ sinceMs, untilMs }: ChangeFileEntry, timeMs: number): boolean {
  return sinceMs <= timeMs && timeMs <= untilMs;
}

/**
 * Returns true if the change file shows that the archiver was polling the cluster at `timeMs`. The
 * file's name gives the period of polling, but in release 0.3.0 that period hides short outages, so
 * the times of the polls (`marks`) inside the file are checked too.
 */
function hasObserved(entry: ChangeFileEntry, { marks, last }: ChangeFile, timeMs: number): boolean {
  const before = marks.findLast((mark) => mark.timeMs <= timeMs && mark.revision <= last);
  if (before?.timeMs === timeMs) {
    return true;
  }
  const afterMs = marks.find((mark) => mark.timeMs > timeMs)?.timeMs ?? Infinity;
  return (
    covers(entry, timeMs) && afterMs - (before?.timeMs ?? entry.sinceMs) <= KEPT_MARKS_APART_MAX_MS
  );
}

function isUnchanged({ revision, users }: Point, after: Mark | null): boolean {
  return after?.revision === revision && users !== null && isSameRows(users, after.users);
}

function isSameRows(left: readonly KeyValue[], right: readonly KeyValue[]): boolean {
  return (
    left.length === right.length &&
    left.every(({ key, value }, at) => {
      const other = right[at];
      return (
        other !== undefined &&
        Buffer.compare(key, other.key) === 0 &&
        Buffer.compare(value, other.value) === 0
      );
    })
  );
}

function isLater(left: Omit<Point, "users">, right: Omit<Point, "users">): boolean {
  return (left.revision - right.revision || left.timeMs - right.timeMs) > 0;
}

function revisionOf(target: RestoreTarget, { snapshots, files }: History): number {
  switch (target.kind) {
    case "newest":
      return Math.max(snapshots.at(-1)?.revision ?? 0, newestFile(files)?.last ?? 0);
    case "revision":
      return target.revision;
    case "time":
      return Infinity;
    default:
      return assertNever(target);
  }
}

export function targetText(target: RestoreTarget): string {
  switch (target.kind) {
    case "newest":
      return "the newest state";
    case "revision":
      return `revision ${target.revision}`;
    case "time":
      return `the state of ${timeText(target.timeMs)}`;
    default:
      return assertNever(target);
  }
}
