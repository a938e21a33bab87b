import { archiveIndexOf, UNPLACED_APART_MAX_MS, UNPLACED_RUN } from "./archive/archive-index.ts";
import { BackupError } from "./backup-error.ts";
import type { BackupDestination } from "./backup-destination.ts";
import { HASH_SUFFIX, parseSnapshotName, REWOUND_SUFFIX, storedNames } from "./snapshot-names.ts";

export { snapshotName } from "./snapshot-names.ts";

const DAY_MS = 86_400_000;

export interface PrunedFolder {
  /**
   * The object key (path) of the oldest snapshot that remains in the backup folder after outdated
   * snapshots were deleted.
   */
  readonly oldest: string;
  /**
   * Why an outdated snapshot was not deleted, for example because of a bucket's Object Lock. It is
   * null if all outdated snapshots were deleted.
   */
  readonly refusal: string | null;
}

interface NamedSnapshot {
  readonly key: string;
  readonly timeMs: number;
  readonly revision: number;
}

/**
 * Deletes outdated snapshots from the folder that contains `key`, the snapshot that was just saved.
 * It begins with the oldest, and stops at the first that cannot be deleted. It never deletes the
 * new snapshot, the snapshots that a continuous backup needs for point-in-time recovery, or files
 * with other names, such as compressed copies.
 */
export async function pruneFolder(
  destination: Pick<BackupDestination, "list" | "delete">,
  request: {
    readonly key: string;
    readonly keep: number;
    readonly keepDays: number;
    readonly nowMs: number;
  },
): Promise<PrunedFolder> {
  const { key, keep, keepDays, nowMs } = request;
  const folder = key.slice(0, key.lastIndexOf("/") + 1);
  const listed = new Set(await destination.list(folder));
  const all = newestFirst(
    [...listed].flatMap((other) => {
      const found = parseSnapshotName(other.slice(folder.length));
      return found === null ? [] : [{ ...found, key: other }];
    }),
    nowMs,
  );
  const furthest = furthestOfHistory(all, listed);
  const others = all.filter((other) => other.key !== key);
  const isKept = (other: NamedSnapshot, at: number): boolean =>
    other === furthest || (at < keep - 1 && nowMs - other.timeMs <= keepDays * DAY_MS);
  const archived = snapshotsOfArchive([...listed].map((name) => name.slice(folder.length)));
  const outdated = others.filter((other, at) => !isKept(other, at)).map((other) => other.key);
  const compressed = storedNames([...listed].filter((name) => !name.endsWith(".snapshot")));
  const spared: string[] = [];
  for (const old of outdated.reverse()) {
    if (archived.has(old.slice(folder.length))) {
      spared.push(old);
      continue;
    }
    try {
      // Delete the snapshot together with the `.hash` and `.rewound` metadata files beside it. If
      // somebody has made a compressed copy of the snapshot, keep those two files, because a
      // restore from the copy still needs them.
      const names = compressed.has(old)
        ? [old]
        : [`${old}${HASH_SUFFIX}`, old, `${old}${REWOUND_SUFFIX}`];
      for (const name of names) {
        if (listed.has(name)) {
          await destination.delete(name);
        }
      }
    } catch (error) {
      if (!(error instanceof BackupError)) {
        throw error;
      }
      return { oldest: spared[0] ?? old, refusal: error.message };
    }
  }
  const oldest = spared[0] ?? others.filter(isKept).at(-1)?.key ?? key;
  const count = spared.length === 1 ? "one snapshot belongs" : `${spared.length} snapshots belong`;
  const why = `${count} to an archive, whose changes could not be restored otherwise; let raftctl archive --keep-days (in Kubernetes, continuous.days) delete what is outdated, or give up the archive by stopping it and removing the subfolder changes/`;
  return { oldest, refusal: spared.length === 0 ? null : why };
}

/**
 * Returns the names of the snapshots on top of which a continuous backup's change files can be
 * applied. Pruning must keep all of them, not just the oldest, because the continuous backup can
 * delete its own outdated change files only up to a later snapshot from which a restore can start
 * instead.
 */
function snapshotsOfArchive(names: readonly string[]): ReadonlySet<string> {
  const { snapshots, files, markers } = archiveIndexOf([...storedNames(names).keys()]);
  // Find the time up to which snapshots may be needed by a continuous backup of release 0.3.0.
  // Later releases write a marker file for each snapshot that their change files build on, but
  // 0.3.0 does not. So every snapshot counts as needed if it is not newer than that release's last
  // change file, plus a margin for a change file that is not uploaded yet.
  const unmarkedUntilMs = files
    .filter(({ place }) => place.run === UNPLACED_RUN)
    .reduce((last, { untilMs }) => Math.max(last, untilMs + UNPLACED_APART_MAX_MS), -Infinity);
  return new Set([
    ...markers.map(({ snapshot }) => snapshot),
    ...snapshots.filter(({ timeMs }) => timeMs <= unmarkedUntilMs).map(({ name }) => name),
  ]);
}

/**
 * Sorts snapshots by time, the newest first. A timestamp after `nowMs` comes from a wrong clock, so
 * such a snapshot is sorted as older than every snapshot with a higher revision.
 */
function newestFirst(snapshots: readonly NamedSnapshot[], nowMs: number): readonly NamedSnapshot[] {
  const timeOf = ({ timeMs, revision }: NamedSnapshot): number =>
    timeMs <= nowMs
      ? timeMs
      : Math.min(
          timeMs,
          ...snapshots.filter((one) => one.revision > revision).map((one) => one.timeMs),
        );
  return snapshots.toSorted((a, b) => timeOf(b) - timeOf(a) || b.revision - a.revision);
}

/**
 * Returns the snapshot with the highest revision. It need not be the latest in time, because a
 * later snapshot may come from a lagging member. If a `.rewound` marker file in `listed` shows that
 * the cluster was rolled back, snapshots from before the last rollback are ignored. `snapshots`
 * must be sorted newest first.
 */
function furthestOfHistory(
  snapshots: readonly NamedSnapshot[],
  listed: ReadonlySet<string>,
): NamedSnapshot | undefined {
  const rewound = snapshots.findIndex(({ key }) => listed.has(`${key}${REWOUND_SUFFIX}`));
  const recent = rewound < 0 ? snapshots : snapshots.slice(0, rewound + 1);
  return recent.toSorted((a, b) => b.revision - a.revision)[0];
}
