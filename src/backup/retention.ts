import { BackupError } from "./backup-error.ts";
import type { BackupDestination } from "./backup-destination.ts";
import {
  HASH_SUFFIX,
  parseBaseMarkerName,
  parseSnapshotName,
  REWOUND_SUFFIX,
} from "./snapshot-names.ts";

export { snapshotName } from "./snapshot-names.ts";

const DAY_MS = 86_400_000;

export interface PrunedFolder {
  /** The key of the oldest snapshot that is left. */
  readonly oldest: string;
  /** Why an outdated one is left, such as a bucket's Object Lock; null if none is. */
  readonly refusal: string | null;
}

interface NamedSnapshot {
  readonly key: string;
  readonly timeMs: number;
  readonly revision: number;
}

/**
 * Deletes old snapshots in the folder of `key`, but not that one, which is new and complete. Leaves
 * files with other names alone. Begins with the oldest, and ends at the first that must stay.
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
  const markers = [...listed].flatMap((marker) => {
    const snapshot = parseBaseMarkerName(marker.slice(folder.length))?.snapshot;
    return snapshot === undefined ? [] : [{ marker, of: `${folder}${snapshot}` }];
  });
  for (const { key: old } of others.filter((other, at) => !isKept(other, at)).reverse()) {
    const own = markers.filter(({ of }) => of === old).map(({ marker }) => marker);
    try {
      for (const name of [`${old}${HASH_SUFFIX}`, old, `${old}${REWOUND_SUFFIX}`, ...own]) {
        if (listed.has(name)) {
          await destination.delete(name);
        }
      }
    } catch (error) {
      if (!(error instanceof BackupError)) {
        throw error;
      }
      return { oldest: old, refusal: error.message };
    }
  }
  return { oldest: others.filter(isKept).at(-1)?.key ?? key, refusal: null };
}

/** A time in the future comes from a wrong clock, so such a snapshot is placed by its revision. */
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
 * The snapshot with the highest revision since the cluster was last known to have gone back. It is
 * not the newest in time if a later one was saved from a member that lagged behind.
 */
function furthestOfHistory(
  snapshots: readonly NamedSnapshot[],
  listed: ReadonlySet<string>,
): NamedSnapshot | undefined {
  const rewound = snapshots.findIndex(({ key }) => listed.has(`${key}${REWOUND_SUFFIX}`));
  const recent = rewound < 0 ? snapshots : snapshots.slice(0, rewound + 1);
  return recent.toSorted((a, b) => b.revision - a.revision)[0];
}
