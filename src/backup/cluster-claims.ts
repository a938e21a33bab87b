/**
 * The id of the cluster is part of each backup, where encryption hides it from everybody without
 * the key. So an encrypted folder also has *claims*, which give the id in their names. A claim
 * beside the snapshots stands for the newest snapshot, and one in `changes/` for the last change
 * file. Files are never replaced, so a cluster that takes over writes a claim with a higher number.
 */
import { type BackupDestination, onePiece } from "./backup-destination.ts";
import { BackupError } from "./backup-error.ts";

const CLAIM = /^(changes\/)?(\d{1,9})-((?:[\w.!~*'()-]|%[0-7][0-9A-F])+)\.cluster$/;

export interface ClusterClaim {
  readonly of: "snapshots" | "changes";
  readonly number: number;
  readonly clusterId: string;
}

/** Returns the claim with this name, which is relative to its folder, or none for other names. */
export function parseClaim(name: string): readonly ClusterClaim[] {
  const [, subfolder, number, id] = CLAIM.exec(name) ?? [];
  const of = subfolder === undefined ? "snapshots" : "changes";
  return id === undefined
    ? []
    : [{ of, number: Number(number), clusterId: decodeURIComponent(id) }];
}

/** Returns the newest claims. There are several only if two clusters wrote them at once. */
export function newestClaims(
  claims: readonly ClusterClaim[],
  of: ClusterClaim["of"],
): readonly ClusterClaim[] {
  const found = claims.filter((claim) => claim.of === of);
  const highest = Math.max(...found.map(({ number }) => number));
  return found.filter(({ number }) => number === highest);
}

/**
 * Records that the newest backups of an encrypted folder come from a cluster, unless the folder's
 * `claims` say so already.
 *
 * @throws BackupError
 */
export async function claimFolder(
  { destination, key }: { readonly destination: BackupDestination; readonly key: string },
  { of, clusterId }: Omit<ClusterClaim, "number">,
  claims: readonly ClusterClaim[],
): Promise<void> {
  const newest = newestClaims(claims, of);
  if (destination.encrypts !== true || newest.some((claim) => claim.clusterId === clusterId)) {
    return;
  }
  const name = `${(newest[0]?.number ?? 0) + 1}-${encodeURIComponent(clusterId)}.cluster`;
  try {
    const claim = `${key}${of === "changes" ? "changes/" : ""}${name}`;
    await destination.write(claim, onePiece(Buffer.from(`${clusterId}\n`)));
  } catch (error) {
    // Only the name counts, so it does not matter who has written it.
    if (!(error instanceof BackupError && error.code === "EXISTS")) {
      throw error;
    }
  }
}
