import { FolderContents } from "../archive/folder-contents.ts";
import { hasCode } from "../backup-error.ts";
import { isUnreadable } from "../unreadable-file.ts";
import { newestClaims, parseClaim } from "../cluster-claims.ts";
import type { SnapshotOwner } from "../retention.ts";
import { HASH_SUFFIX, parseSnapshotName } from "../snapshot-names.ts";
import { SKEW_MAX_MS, UPLOAD_MAX_MS } from "../wrong-clocks.ts";
import { clusterOfSnapshot } from "./snapshot-cluster.ts";
import type { SnapshotObject } from "./snapshot-object.ts";

/**
 * Returns a function that tells whether a snapshot of a folder comes from a cluster. The snapshot's
 * header decides. If it cannot be read, as with only a public key, the folder's name or claims do.
 * The function throws a BackupError if the destination is unavailable.
 */
export function ownersIn(
  folder: SnapshotObject,
  clusterId: string | undefined,
): (key: string) => Promise<SnapshotOwner> {
  const isOwnFolder = isFolderOf(folder, clusterId);
  let claimed: ReadonlySet<string> | undefined;
  return async (key) => {
    const found = await readableCluster({ ...folder, key });
    if (found !== null) {
      return found === clusterId ? "own" : "other";
    }
    if (isOwnFolder) {
      return "own";
    }
    claimed ??= await savedUnderClaim(folder, clusterId);
    return claimed.has(key) ? "own" : "unknown";
  };
}

/** The operator names each folder after its cluster. */
export function isFolderOf(folder: SnapshotObject, clusterId: string | undefined): boolean {
  return folder.destination.locationOf(folder.key).endsWith(`/${clusterId}/`);
}

/** Returns the id of a snapshot's cluster, or null if its header cannot be read. */
export async function readableCluster(snapshot: SnapshotObject): Promise<string | null> {
  try {
    return await clusterOfSnapshot(snapshot);
  } catch (error) {
    if (isUnreadable(error) || hasCode(error, "MISSING", "DAMAGED")) {
      return null;
    }
    throw error;
  }
}

/** Returns the keys of the snapshots that were saved since the cluster has claimed the folder. */
async function savedUnderClaim(
  { destination, key: folder }: SnapshotObject,
  clusterId: string | undefined,
): Promise<ReadonlySet<string>> {
  const nameOf = (key: string): string => key.slice(folder.length);
  const { others } = await FolderContents.of({ destination, key: folder });
  const files = [...others.values()].flatMap(({ name, storedMs }) =>
    storedMs === undefined || name.includes("/") ? [] : [[`${folder}${name}`, storedMs] as const],
  );
  const claims = files.flatMap(([key, storedMs]) =>
    parseClaim(nameOf(key)).map((claim) => ({ ...claim, storedMs })),
  );
  const newest = newestClaims(claims, "snapshots");
  const own = claims.find((claim) => newest.includes(claim) && claim.clusterId === clusterId);
  if (own === undefined || newest.length > 1) {
    return new Set();
  }
  // A claim is written after its first snapshot, but before that snapshot's hash. Copying a folder
  // changes the stored times, so the time in the name has to fit too.
  const namedSinceMs = own.storedMs - (claims.length === 1 ? UPLOAD_MAX_MS : 0);
  const saved = files.filter(([key, storedMs]) => {
    const namedMs = parseSnapshotName(nameOf(key))?.timeMs ?? -Infinity;
    const endedMs = others.get(`${nameOf(key)}${HASH_SUFFIX}`)?.storedMs ?? storedMs;
    return endedMs >= own.storedMs && namedMs >= namedSinceMs && namedMs <= storedMs + SKEW_MAX_MS;
  });
  return new Set(saved.map(([key]) => key));
}
