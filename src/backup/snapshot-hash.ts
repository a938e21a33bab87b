import { type BackupDestination, joinPieces, onePiece } from "./backup-destination.ts";
import { BackupError } from "./backup-error.ts";
import { HASH_SUFFIX } from "./snapshot-names.ts";

/**
 * Saves the result of `HashKV` for a snapshot's revision in a file beside the snapshot.
 *
 * @throws BackupError
 */
export async function writeHash(
  destination: BackupDestination,
  snapshotKey: string,
  hash: number,
): Promise<void> {
  await destination.write(`${snapshotKey}${HASH_SUFFIX}`, onePiece(Buffer.from(`${hash}\n`)));
}

/** Reads the `HashKV` result that is saved beside a snapshot. @throws BackupError */
export async function readHash(
  destination: BackupDestination,
  snapshotKey: string,
): Promise<number> {
  const key = `${snapshotKey}${HASH_SUFFIX}`;
  const content = (await joinPieces(destination.read(key))).toString();
  if (!/^\d{1,10}\n$/.test(content)) {
    throw new BackupError(
      "DAMAGED",
      `${destination.locationOf(key)} is damaged: it does not contain a number`,
    );
  }
  return Number(content);
}
