import { locationText, parseLocation } from "../../../backup/bucket-providers.ts";
import { withoutKeptFolder } from "../../../utils/kept-backups.ts";
import { usedSettings } from "../../../operator/backup/backup-settings.ts";
import {
  bucketOf,
  destinationFor,
  isInBucket,
  pathOf,
  withoutPrefix,
} from "../../../operator/backup/destination-bucket.ts";
import {
  type Destination,
  folderOf,
  type RaftBackup,
} from "../../../operator/backup/raft-backup.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";

/** The fields of `spec.bootstrap.restore` that say where a backup folder is and how it is read. */
export interface FolderAccess {
  readonly source: Destination;
  /**
   * The backup folder's path within the bucket or volume. It begins with the prefix that is
   * configured for the backup destination, and ends with a slash.
   */
  readonly path: string;
  readonly encryption?: { readonly secretName: string };
}

/**
 * A folder with the backups of an earlier cluster of the same name, or with backups from before the
 * destination was changed.
 */
export interface EarlierFolder {
  /** The folder's display name: its location in a bucket, or `volume CLAIM: PATH`. */
  readonly folder: string;
  readonly knownFrom: "status" | "RaftBackup" | "recovery" | "restore";
  /**
   * The latest time that the backups in this folder are known to cover; they may reach further.
   * Null if no time is known.
   */
  readonly until: string | null;
  readonly restore: FolderAccess;
}

interface Settings {
  readonly destination: Destination;
  readonly encryption?: FolderAccess["encryption"] | undefined;
}

/**
 * Returns the folder that the cluster's new backups go to. Returns null if `spec.backup` is not set
 * or the cluster has no ID yet.
 */
export function currentFolder({ metadata, spec, status }: RaftCluster): FolderAccess | null {
  const clusterID = status?.clusterID;
  return spec.backup === undefined || clusterID === undefined
    ? null
    : accessTo(spec.backup, folderOf(spec.backup.destination, { ...metadata, clusterID }));
}

/** Returns the folder that contains a RaftBackup's file, or null if the backup is not complete. */
export function folderOfBackup(backup: RaftBackup): FolderAccess | null {
  const { status } = backup;
  const used = usedSettings(backup);
  const location = status?.phase === "Complete" ? status.location : undefined;
  return location === undefined || used === null
    ? null
    : accessTo(used, parentOf(pathOf(location)));
}

export function nameOf({ source, path }: FolderAccess): string {
  const bucket = bucketOf(source);
  return bucket === null
    ? `volume ${source.volume?.claimName}: ${path}`
    : locationText(bucket, path);
}

/**
 * Collects the earlier backup folders that a RaftCluster and its RaftBackups mention, the newest
 * last. `backups` are the RaftBackups with this cluster name, the oldest first. Unlike the
 * cluster's status, they still exist after the cluster is deleted.
 */
export function earlierFolders(
  cluster: RaftCluster | null,
  backups: readonly RaftBackup[],
): readonly EarlierFolder[] {
  const mentions = [
    ...(cluster === null ? [] : mentionedBy(cluster, backups)),
    ...backups.flatMap((backup) => {
      const access = folderOfBackup(backup);
      const isCurrent = access?.path.endsWith(`/${cluster?.status?.clusterID}/`);
      return access === null || isCurrent === true
        ? []
        : [mention(access, "RaftBackup", backup.status?.completedAt)];
    }),
  ];
  const found = new Map<string, EarlierFolder>();
  // Merge the entries for the same backup folder, which both the RaftCluster and its RaftBackups
  // may refer to. The later entry's storage and encryption settings win, because the RaftBackups
  // come last in `mentions` and record how their files were really written.
  for (const next of mentions) {
    const known = found.get(next.folder);
    const encryption = next.restore.encryption ?? known?.restore.encryption;
    const restore = { ...next.restore, ...(encryption && { encryption }) };
    const reachesFurther = known !== undefined && (known.until ?? "") > (next.until ?? "");
    found.set(next.folder, { ...(reachesFurther ? known : next), restore });
  }
  const current = cluster === null ? null : currentFolder(cluster);
  return [...found.values()]
    .filter(({ folder }) => current === null || folder !== nameOf(current))
    .toSorted((one, other) => (one.until ?? "").localeCompare(other.until ?? ""));
}

function mentionedBy(
  { metadata, spec, status }: RaftCluster,
  backups: readonly RaftBackup[],
): readonly EarlierFolder[] {
  const { backup } = spec;
  const { source, path = "", encryption } = spec.bootstrap?.restore ?? {};
  const restoredFrom = source === undefined ? [] : [{ destination: source, encryption }];
  const settings: readonly Settings[] = [
    ...(backup === undefined ? [] : [backup]),
    ...backups.flatMap((one) => usedSettings(one) ?? []).toReversed(),
    ...restoredFrom,
  ];
  const archived = (status?.earlierArchives ?? []).flatMap(({ folder, recoverableUntil }) => {
    const location = parseLocation(folder);
    if (location === null) {
      return [];
    }
    const known = settings.find(({ destination }) => isInBucket(destination, location));
    const access = accessTo(known ?? { destination: destinationFor(location) }, location.key);
    return [mention(access, "status", recoverableUntil)];
  });
  const abandoned = (status?.abandoned?.clusterIDs ?? []).flatMap((clusterID) => {
    const isRecorded = archived.some(({ folder }) => folder.endsWith(`/${clusterID}/`));
    if (backup === undefined || isRecorded) {
      return [];
    }
    const key = folderOf(backup.destination, { ...metadata, clusterID });
    return [mention(accessTo(backup, key), "recovery")];
  });
  // A cluster that was created from a backup names the folder of that backup in its spec. That
  // folder is listed among the cluster's own earlier backup folders only if its path has this
  // cluster's namespace and name, because it may instead hold an uploaded file or the backups of
  // another cluster.
  const parts = parentOf(path).split("/");
  const isOwn = parts.at(-4) === metadata.namespace && parts.at(-3) === metadata.name;
  const restored = restoredFrom.map((one) => mention(accessTo(one, parentOf(path)), "restore"));
  const found = (status?.bootstrap?.found ?? []).flatMap(({ clusterID, time }) => {
    const key = backup && folderOf(backup.destination, { ...metadata, clusterID });
    return backup && key ? [mention(accessTo(backup, key), "status", time)] : [];
  });
  return [...abandoned, ...archived, ...found, ...(isOwn ? restored : [])];
}

function mention(
  restore: FolderAccess,
  knownFrom: EarlierFolder["knownFrom"],
  until?: string,
): EarlierFolder {
  return { folder: nameOf(restore), knownFrom, until: until ?? null, restore };
}

function accessTo({ destination, encryption }: Settings, path: string): FolderAccess {
  return { source: withoutPrefix(destination), path, ...(encryption && { encryption }) };
}

/** Returns the backup folder of a file, even of a kept one. A folder's path stays as it is. */
function parentOf(path: string): string {
  return withoutKeptFolder(path.slice(0, path.lastIndexOf("/") + 1));
}
