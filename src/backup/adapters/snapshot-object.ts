import { ConfigurationError } from "../../process/process-outcome.ts";
import { openOwnSnapshot, type OwnSnapshot } from "../../snapshot-files/own-snapshot.ts";
import type { BackupDestination } from "../backup-destination.ts";
import { BackupError, hasCode } from "../backup-error.ts";

/** A snapshot, or a folder of them, at a backup destination. */
export interface SnapshotObject {
  readonly destination: BackupDestination;
  /**
   * The object key (a path) within the bucket or directory. A folder's key is empty or ends with a
   * slash.
   */
  readonly key: string;
}

export function isFolderKey(key: string): boolean {
  return key === "" || key.endsWith("/");
}

/**
 * Writes a backup file to its destination, and then calls `check`, which reads the file back. If
 * the check fails, its error is thrown. The file is deleted only if it is known to be damaged.
 */
export async function writeChecked<Checked>(
  { destination, key }: SnapshotObject,
  pieces: AsyncIterable<Uint8Array>,
  check: () => Promise<Checked>,
): Promise<Checked> {
  await destination.write(key, pieces);
  try {
    return await check();
  } catch (error) {
    if (isDamage(error)) {
      await removeDamaged(destination, key, error);
    } else if (error instanceof BackupError && error.code !== "MISSING") {
      const message = `${destination.locationOf(key)} was stored and is kept, but could not be read back to check it: ${error.message}`;
      throw new BackupError(error.code, message, { cause: error });
    }
    throw error;
  }
}

/** Whether reading a snapshot has failed because of its content, and not on the way to it. */
function isDamage(error: unknown): error is Error {
  return (
    error instanceof ConfigurationError ||
    (error instanceof BackupError && error.code === "DAMAGED")
  );
}

/**
 * Reads a whole snapshot, and returns false if it is damaged or if these credentials and keys
 * cannot read it.
 *
 * @throws BackupError
 */
export async function isIntact(object: SnapshotObject, signal: AbortSignal): Promise<boolean> {
  try {
    await readObject(object, signal);
    return true;
  } catch (error) {
    if (isDamage(error) || hasCode(error, "DENIED", "NO_KEY", "MISSING")) {
      return false;
    }
    throw error;
  }
}

/**
 * Deletes a backup file that failed verification with the error `reason`. If the deletion fails
 * too, that is only appended to the message of `reason`, because the original error matters more.
 */
async function removeDamaged(
  destination: BackupDestination,
  key: string,
  reason: Error,
): Promise<void> {
  try {
    await destination.delete(key);
  } catch (error) {
    if (!(error instanceof BackupError)) {
      throw error;
    }
    reason.message += `; it cannot be deleted either: ${error.message}`;
  }
}

/**
 * Opens a snapshot at a backup destination and verifies it by reading all of it. A restore reads
 * the object a second time, so that no local copy is needed.
 *
 * @throws ConfigurationError if it is damaged; BackupError if it cannot be read, or needs a key.
 */
export async function readObject(
  { destination, key }: SnapshotObject,
  signal: AbortSignal,
): Promise<OwnSnapshot> {
  try {
    return await openOwnSnapshot({
      name: destination.locationOf(key),
      read: () => untilAborted(destination.read(key), signal),
    });
  } catch (error) {
    const isDamaged = error instanceof BackupError && error.code === "DAMAGED";
    throw isDamaged ? new ConfigurationError(error.message, { cause: error }) : error;
  }
}

export async function* untilAborted(
  pieces: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, void> {
  for await (const piece of pieces) {
    signal.throwIfAborted();
    yield piece;
  }
}
