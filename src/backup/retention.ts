import { indexBeside, UNPLACED_APART_MAX_MS, UNPLACED_RUN } from "./archive/archive-index.ts";
import { REFUSALS_MAX } from "./archive/deletion.ts";
import { FolderContents, type ListedFolder } from "./archive/folder-contents.ts";
import { listArchive } from "./archive/list-archive.ts";
import { BackupError } from "./backup-error.ts";
import type { BackupDestination } from "./backup-destination.ts";
import { withOriginalNames } from "./original-names.ts";
import { HASH_SUFFIX, originalName, parseSnapshotName, REWOUND_SUFFIX } from "./snapshot-names.ts";
import { SKEW_MAX_MS, type TimedBackup, UPLOAD_MAX_MS, withLikelyTimes } from "./wrong-clocks.ts";

export { snapshotName } from "./snapshot-names.ts";

const DAY_MS = 86_400_000;

export interface PrunedFolder {
  /**
   * The object key (path) of the snapshot with the earliest name that remains in the backup folder
   * after outdated snapshots were deleted.
   */
  readonly oldest: string;
  /**
   * Why an outdated snapshot was not deleted, for example because of a bucket's Object Lock. It is
   * null if all outdated snapshots were deleted.
   */
  readonly refusal: string | null;
}

interface NamedSnapshot extends TimedBackup {
  readonly key: string;
  readonly likelyMs: number;
}

/** Whether a snapshot comes from the same cluster as the one that was just saved. */
export type SnapshotOwner = "own" | "other" | "unknown";

export interface PruneRequest {
  /** The snapshot that was just saved. */
  readonly key: string;
  readonly keep: number;
  readonly keepDays: number;
  readonly nowMs: number;
  /** Tells whose a snapshot is. Leave it out only if no other cluster can write to the folder. */
  readonly ownerOf?: (key: string) => Promise<SnapshotOwner>;
  /**
   * Reads a snapshot that has no hash beside it, and tells whether it could be restored. The hash
   * is written after the check, so such a snapshot may never have been checked.
   */
  readonly isIntact?: (key: string) => Promise<boolean>;
  /** Called for each snapshot as soon as it is deleted, with the reason. */
  readonly onDeleted?: (key: string, why: string) => void;
}

type Pruned = Pick<BackupDestination, "listing" | "delete">;

/**
 * Deletes outdated snapshots from the folder that contains the snapshot that was just saved. It
 * begins with the oldest, and goes on past those that are under a hold. It never deletes the new
 * snapshot, the snapshots that a continuous backup needs for point-in-time recovery, or files with
 * other names, such as compressed copies. A snapshot is too old only if its name and the
 * destination's clock both say so. Snapshots that may be another cluster's are neither counted nor
 * deleted. That includes a cluster that this one has replaced, since no backup proves the descent.
 * A snapshot that could not be checked takes the place of no older one.
 */
export async function pruneFolder(
  destination: Pruned,
  request: PruneRequest,
): Promise<PrunedFolder> {
  const { key } = request;
  const folder = key.slice(0, key.lastIndexOf("/") + 1);
  const { others } = await FolderContents.of({ destination, key: folder });
  const listed = new Map([...others].map(([name, { storedMs }]) => [`${folder}${name}`, storedMs]));
  const owned: Record<SnapshotOwner, string[]> = { own: [], other: [], unknown: [] };
  for (const one of [...listed.keys()].sort()) {
    if (parseSnapshotName(one.slice(folder.length)) !== null) {
      owned[one === key ? "own" : ((await request.ownerOf?.(one)) ?? "own")].push(one);
    }
  }
  const all = newestFirst({ ...request, folder, listed, own: owned.own });
  const { outdated, doubted, unchecked } = await judgeChecked(all, { ...request, listed });
  const unarchived = await withoutArchived({ destination, key: folder }, outdated, others.keys());
  const spared = outdated.length - unarchived.length;
  const left = new Set(Object.values(owned).flat());
  const onDeleted = (old: string, why: string): void => {
    left.delete(old);
    request.onDeleted?.(old, why);
  };
  const gone = new Set(outdated.map((one) => one.key));
  const keptMs = Math.min(...all.map((one) => (gone.has(one.key) ? Infinity : one.timeMs)));
  const strays = indexBeside([...others.values()])
    .strays.filter(({ timeMs }) => timeMs < keptMs)
    .map(({ name }) => `${folder}${name}`);
  const failure = await deleteSnapshots(destination, unarchived.toReversed(), {
    listed,
    strays,
    onDeleted,
  });
  const refusals = [
    failure ?? false,
    owned.other.length > 0 &&
      `another cluster saved ${someText(owned.other, folder)}: give each cluster a folder of its own, or, if this cluster replaces the other, delete what you no longer need by hand`,
    owned.unknown.length > 0 &&
      `${someText(owned.unknown, folder)} cannot be read, and may come from another cluster: give the key or the permission to read, or delete what you no longer need by hand`,
    unchecked.length > 0 &&
      `${someText(unchecked, folder)} could not be checked, so an older snapshot is kept for each: find out why with raftctl snapshot status`,
    spared > 0 &&
      `${spared === 1 ? "one snapshot belongs" : `${spared} snapshots belong`} to an archive, whose changes could not be restored otherwise; let raftctl archive --keep-days (in Kubernetes, continuous.days) delete what is outdated, or give up the archive by stopping it and removing the subfolder changes/`,
    doubted > 0 &&
      `the destination's clock does not confirm that ${doubted === 1 ? "one snapshot is" : `${doubted} snapshots are`} older than ${daysText(request.keepDays)}: check the clocks of this machine and of the destination, unless the files were copied there later`,
  ].filter((refusal) => refusal !== false);
  const oldest = [...left].sort()[0] ?? key;
  return { oldest, refusal: refusals.length === 0 ? null : refusals.join("; ") };
}

/** The keys of a folder's files, each with the time at which it was stored. */
type Listed = ReadonlyMap<string, number | undefined>;

/**
 * Deletes snapshots, each before the files that describe it, so that one under a hold stays whole.
 * If that is interrupted, the next run deletes those files as `strays`. Returns the reasons why
 * files remain, or null.
 */
async function deleteSnapshots(
  destination: Pruned,
  snapshots: Verdict["outdated"],
  facts: Required<Pick<PruneRequest, "onDeleted">> & {
    readonly listed: Listed;
    readonly strays: readonly string[];
  },
): Promise<string | null> {
  const { listed, strays, onDeleted } = facts;
  // A restore from a compressed copy of a snapshot still needs the files beside the original.
  const copied = new Set(
    [...listed.keys()].filter((one) => !one.endsWith(".snapshot")).map(originalName),
  );
  const deletions = [
    ...snapshots.map(({ key, why }) => async (): Promise<void> => {
      await destination.delete(key);
      onDeleted(key, why);
      const beside = copied.has(key) ? [] : [`${key}${HASH_SUFFIX}`, `${key}${REWOUND_SUFFIX}`];
      for (const one of beside.filter((name) => listed.has(name))) {
        await destination.delete(one);
      }
    }),
    ...strays.map((key) => () => destination.delete(key)),
  ];
  const failures: BackupError[] = [];
  for (const deletion of deletions) {
    try {
      await deletion();
    } catch (error) {
      if (!(error instanceof BackupError)) {
        throw error;
      }
      if (failures.push(error) === REFUSALS_MAX || error.code !== "DENIED") {
        break;
      }
    }
  }
  const [first, ...later] = failures;
  const last = later.at(-1)?.message;
  return later.length === 0
    ? (first?.message ?? null)
    : `${failures.length} deletions failed, the first because ${first?.message}, and the last because ${last}`;
}

interface Verdict {
  /** The newest comes first. */
  readonly outdated: readonly { readonly key: string; readonly why: string }[];
  /** How many others look too old by their names, but not by the destination's clock. */
  readonly doubted: number;
  /** The snapshots for whose sake others are outdated. */
  readonly reliedOn: readonly string[];
}

/** Judges again until every snapshot that the verdict relies on is known to be intact. */
async function judgeChecked(
  all: readonly NamedSnapshot[],
  request: PruneRequest & { readonly listed: Listed },
): Promise<Verdict & { readonly unchecked: readonly string[] }> {
  const { listed, isIntact } = request;
  const intact = new Set([request.key]);
  const unchecked = new Set<string>();
  for (;;) {
    const verdict = judge(all, request, unchecked);
    const before = unchecked.size;
    for (const key of verdict.reliedOn) {
      if (isIntact !== undefined && !intact.has(key) && !listed.has(`${key}${HASH_SUFFIX}`)) {
        ((await isIntact(key)) ? intact : unchecked).add(key);
      }
    }
    if (unchecked.size === before) {
      return { ...verdict, unchecked: [...unchecked].sort() };
    }
  }
}

/** The `unchecked` snapshots are not counted, but become outdated like any other. */
function judge(
  all: readonly NamedSnapshot[],
  { key, keep, keepDays, nowMs }: PruneRequest,
  unchecked: ReadonlySet<string>,
): Verdict {
  const furthest = furthestOfHistory(all, new Set());
  const furthestChecked = furthestOfHistory(all, unchecked);
  const counted: string[] = [];
  let isAnyTooMany = false;
  // The new snapshot shows what time it is at the destination.
  const storedNowMs = all.find((snapshot) => snapshot.key === key)?.storedMs;
  const outdated: { readonly key: string; readonly why: string }[] = [];
  let doubted = 0;
  // After a rollback, revisions cannot confirm the place of a snapshot whose name is in the future,
  // so it pushes out only others of its kind.
  const hasRollback = all.some(({ isRewound }) => isRewound);
  const newer = { all: 0, certain: 0 };
  for (const other of all.filter((snapshot) => snapshot.key !== key)) {
    const isCertain = !hasRollback || other.timeMs <= nowMs + SKEW_MAX_MS;
    const at = isCertain ? newer.certain : newer.all;
    if (!unchecked.has(other.key)) {
      newer.all += 1;
      newer.certain += Number(isCertain);
      counted.push(other.key);
    }
    const ageAt = (now: number, ms: number): number =>
      now - (ms > now + SKEW_MAX_MS ? other.likelyMs : ms);
    const namedAgeMs = ageAt(nowMs, other.timeMs);
    const storedAgeMs =
      storedNowMs === undefined || other.storedMs === undefined
        ? 0
        : ageAt(storedNowMs, other.storedMs);
    if (other === furthest || other === furthestChecked) {
      continue;
    }
    if (at >= keep - 1) {
      const why = keep === 1 ? "it is not the newest" : `it is not among the newest ${keep}`;
      outdated.push({ key: other.key, why });
      isAnyTooMany = true;
    } else if (Math.min(namedAgeMs, storedAgeMs) > keepDays * DAY_MS) {
      outdated.push({ key: other.key, why: `it is older than ${daysText(keepDays)}` });
    } else if (namedAgeMs > keepDays * DAY_MS && namedAgeMs - storedAgeMs > UPLOAD_MAX_MS) {
      doubted += 1;
    }
  }
  const gone = new Set(outdated.map((one) => one.key));
  const reliedOn = counted.filter((one) =>
    isAnyTooMany ? !gone.has(one) : gone.size > 0 && one === furthestChecked?.key,
  );
  return { outdated, doubted, reliedOn };
}

function someText(keys: readonly string[], folder: string): string {
  const last = keys.at(-1)?.slice(folder.length) ?? "";
  return keys.length === 1 ? last : `${keys.length} snapshots up to ${last}`;
}

function daysText(days: number): string {
  return days === 1 ? "one day" : `${days} days`;
}

/**
 * Leaves out the snapshots on top of which a continuous backup's change files can be applied.
 * Pruning must keep all of them, not just the oldest, because the continuous backup can delete its
 * own outdated change files only up to a later snapshot from which a restore can start instead.
 */
async function withoutArchived(
  { destination, key }: ListedFolder,
  outdated: Verdict["outdated"],
  names: Iterable<string>,
): Promise<Verdict["outdated"]> {
  const { markers } = indexBeside([...names].map((name) => ({ name: originalName(name) })));
  const marked = new Set(markers.map(({ snapshot }) => `${key}${snapshot}`));
  const unmarked = outdated.filter((one) => !marked.has(one.key));
  if (unmarked.length === 0) {
    return [];
  }
  // Find the time up to which snapshots may be needed by a continuous backup of release 0.3.0.
  // Later releases write a marker file for each snapshot that their change files build on, but
  // 0.3.0 does not. So every snapshot counts as needed if it is not newer than that release's last
  // change file, plus a margin for a change file that is not uploaded yet.
  const { snapshots, files } = await listArchive({
    destination: withOriginalNames(destination),
    key,
  });
  const untilMs = files
    .filter(({ place }) => place.run === UNPLACED_RUN)
    .reduce((last, file) => Math.max(last, file.untilMs + UNPLACED_APART_MAX_MS), -Infinity);
  const needed = new Set(
    snapshots.flatMap((one) => (one.timeMs <= untilMs ? `${key}${one.name}` : [])),
  );
  return unmarked.filter((one) => !needed.has(one.key));
}

/** Returns the cluster's snapshots, the newest first, even if some come from a wrong clock. */
function newestFirst(
  facts: PruneRequest & {
    readonly folder: string;
    readonly listed: Listed;
    readonly own: readonly string[];
  },
): readonly NamedSnapshot[] {
  const { folder, listed } = facts;
  const snapshots = facts.own.flatMap((key) => {
    const found = parseSnapshotName(key.slice(folder.length));
    const isRewound = listed.has(`${key}${REWOUND_SUFFIX}`);
    return found === null ? [] : [{ ...found, key, isRewound, storedMs: listed.get(key) }];
  });
  return withLikelyTimes(snapshots, facts.nowMs).toSorted(
    (a, b) => b.likelyMs - a.likelyMs || b.revision - a.revision,
  );
}

/**
 * Returns the snapshot with the highest revision. It need not be the latest in time, because a
 * later snapshot may come from a lagging member. If the cluster was rolled back, snapshots from
 * before the last rollback are ignored. `snapshots` must be sorted newest first.
 */
function furthestOfHistory(
  snapshots: readonly NamedSnapshot[],
  ignored: ReadonlySet<string>,
): NamedSnapshot | undefined {
  const rewound = snapshots.findIndex(({ isRewound }) => isRewound);
  const recent = rewound < 0 ? snapshots : snapshots.slice(0, rewound + 1);
  return recent
    .filter(({ key }) => !ignored.has(key))
    .toSorted((a, b) => b.revision - a.revision)[0];
}
