import { BackupError } from "../backup-error.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import type { SnapshotHeader } from "../../snapshot-files/snapshot-header.ts";
import { readSnapshotStream } from "../../snapshot-files/snapshot-stream.ts";
import type { SnapshotObject } from "./snapshot-object.ts";

/**
 * Reads only the header of a snapshot, and returns its cluster's id, or null if it is damaged.
 *
 * @throws BackupError
 */
export async function clusterOfSnapshot(object: SnapshotObject): Promise<string | null> {
  return (await headerOfSnapshot(object))?.clusterId ?? null;
}

/** Reads only the header of a snapshot. Returns null if it is damaged. @throws BackupError */
export async function headerOfSnapshot({
  destination,
  key,
}: SnapshotObject): Promise<SnapshotHeader | null> {
  try {
    const stream = await readSnapshotStream(destination.locationOf(key), destination.read(key));
    // Only the snapshot's header is needed, so close the stream. Its generator is advanced once
    // first, because ending a generator that has not started does not close the underlying source.
    await stream.pieces.next();
    await stream.pieces.return({ bytes: 0, sha256: "" });
    return stream.header;
  } catch (error) {
    // A damaged snapshot has no known header, so null is returned. In an encrypted file, damage
    // shows as a decryption error with the code DAMAGED. A wrong key is not damage, and its error
    // is thrown.
    const isUndecryptable = error instanceof BackupError && error.code === "DAMAGED";
    if (error instanceof ConfigurationError || isUndecryptable) {
      return null;
    }
    throw error;
  }
}
