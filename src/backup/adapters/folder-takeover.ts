import { withoutKeptFolder } from "../../utils/kept-backups.ts";
import { archiveIndexOf } from "../archive/archive-index.ts";
import { WrongKeysError } from "../archive/encryption-check.ts";
import { FolderContents } from "../archive/folder-contents.ts";
import { hasCode } from "../backup-error.ts";
import { newestClaims } from "../cluster-claims.ts";
import { withOriginalNames } from "../original-names.ts";
import { OTHER_CLUSTERS_FOLDER } from "../snapshot-names.ts";
import type { SnapshotObject } from "./snapshot-object.ts";
import { isFolderOf, readableCluster } from "./snapshot-owners.ts";

/**
 * Returns the folder in which a snapshot takes the place of no other cluster's backups. That is
 * `named`, unless its newest snapshot is of a cluster that the saved one has not replaced.
 */
export async function harmlessFolder(
  named: SnapshotObject,
  saved: { readonly clusterId: string; readonly hasReplaced: (clusterId: string) => boolean },
): Promise<SnapshotObject> {
  const { clusterId, hasReplaced } = saved;
  const owner = await otherOwnerOf(named, clusterId);
  if (owner === null || hasReplaced(owner)) {
    return named;
  }
  const whole = withoutKeptFolder(named.key);
  const own = `${whole}${OTHER_CLUSTERS_FOLDER}${encodeURIComponent(clusterId)}/`;
  return { ...named, key: `${own}${named.key.slice(whole.length)}` };
}

/** Returns the id of the cluster with the newest snapshot, if that is known to be another one. */
async function otherOwnerOf(
  { destination, key }: SnapshotObject,
  clusterId: string,
): Promise<string | null> {
  const folder = { destination, key: withoutKeptFolder(key) };
  if (isFolderOf(folder, clusterId)) {
    return null;
  }
  try {
    const { others } = await FolderContents.of({
      ...folder,
      destination: withOriginalNames(destination),
    });
    const names = [...others.keys()];
    const { snapshots, claims } = archiveIndexOf(names.map(withoutKeptFolder));
    const newest = snapshots.toSorted((a, b) => a.timeMs - b.timeMs).at(-1);
    const newestName = names.find((one) => withoutKeptFolder(one) === newest?.name);
    const claimed = newestClaims(claims, "snapshots").map((claim) => claim.clusterId);
    const owners =
      claimed.length > 0 || newestName === undefined
        ? claimed
        : [await readableCluster({ destination, key: `${folder.key}${newestName}` })];
    return owners.includes(clusterId) ? null : (owners[0] ?? null);
  } catch (error) {
    // A folder that may only be written still gets its backup. The comparison after the upload
    // fails in the same way, and reports it.
    if (hasCode(error, "DENIED") || error instanceof WrongKeysError) {
      return null;
    }
    throw error;
  }
}
