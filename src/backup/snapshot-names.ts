const NAME = /^(\d{8}T\d{6})Z-(\d+)\.snapshot$/;

/**
 * Appended to a snapshot's name, this gives the file with the cluster's `HashKV` result at the
 * snapshot's revision.
 */
export const HASH_SUFFIX = ".hash";

/**
 * The suffix of a marker file beside a snapshot. The marker says that when the snapshot was saved,
 * the folder already had backups with a higher revision than the cluster's, as happens after the
 * cluster is restored to an earlier state. Those backups must then count as older than this
 * snapshot, despite their higher revisions.
 */
export const REWOUND_SUFFIX = ".rewound";

/** Has a subfolder for each cluster that was saved into the backup folder of another cluster. */
export const OTHER_CLUSTERS_FOLDER = "other-clusters/";

const BASE_MARKER = /^changes\/([^/]+\.snapshot)\.([0-9A-Za-z]+)\.base$/;

/**
 * Returns the name of the marker file which says that a restore may apply the change files of `run`
 * (the sequence that one archiver process has written) on top of `snapshot`.
 */
export function baseMarkerName(snapshot: string, run: string): string {
  return `changes/${snapshot}.${run}.base`;
}

/**
 * Parses the name of a marker file, `changes/SNAPSHOT.RUN.base`, which says that a restore may
 * apply the change files of one archiver process (`run`) on top of that snapshot. Returns null for
 * any other name.
 */
export function parseBaseMarkerName(
  name: string,
): { readonly snapshot: string; readonly run: string } | null {
  const [, snapshot, run] = BASE_MARKER.exec(name) ?? [];
  return snapshot === undefined || run === undefined ? null : { snapshot, run };
}

/** Matches the name of a backup file to which compression tools or `age` have added suffixes. */
const PACKED_NAME =
  /^(.*\.(?:snapshot|hash|rewound|changes|base))(?:\.(?:gz|zip|age|zst|xz|bz2|lz4))+$/s;

/** Returns the name that a file had when it was written, such as `NAME` for `NAME.gz`. */
export function originalName(name: string): string {
  return name.endsWith(".changes") ? name : (PACKED_NAME.exec(name)?.[1] ?? name);
}

/**
 * Returns true if `name` should be read instead of `other`, a copy of the same file. An
 * uncompressed copy is preferred, because the compression may be unfinished, and after it a format
 * that raftctl reads.
 */
export function isBetterCopy(name: string, other: string | undefined): boolean {
  const original = other === undefined ? name : originalName(name);
  return name === original || (other !== original && /\.(?:gz|zip)$/.test(name));
}

/**
 * Returns the file name for a snapshot, such as `20260310T030000Z-42.snapshot`. The names sort by
 * time.
 */
export function snapshotName(unixMs: number, revision: number): string {
  return `${compactTime(unixMs)}Z-${revision}.snapshot`;
}

/** Returns the time and revision in a snapshot's file name, or null for any other name. */
export function parseSnapshotName(
  name: string,
): { readonly timeMs: number; readonly revision: number } | null {
  const [, time = "", revision] = NAME.exec(name) ?? [];
  const timeMs = parseCompactTime(time);
  return Number.isNaN(timeMs) ? null : { timeMs, revision: Number(revision) };
}

/** Formats a time in UTC for file names, such as `20260310T030000`. */
export function compactTime(unixMs: number): string {
  return new Date(unixMs).toISOString().replaceAll(/[-:]|\.\d+Z/g, "");
}

/** Parses a result of `compactTime` to milliseconds since 1970. Returns NaN for any other text. */
export function parseCompactTime(text: string): number {
  return Date.parse(text.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)$/, "$1-$2-$3T$4:$5:$6Z"));
}
