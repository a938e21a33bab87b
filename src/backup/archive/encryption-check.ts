import type { ArchiveFolder } from "./archive-index.ts";
import type { BackupDestination } from "../backup-destination.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import { pause } from "../../utils/pause.ts";

/**
 * The timeout for checking, at startup, that the encryption keys fit the backup folder. If the
 * bucket responds more slowly, the archiver (the continuous backup process) starts anyway and
 * reports that in its status.
 */
const FIRST_CHECK_MAX_MS = 10_000;

/** The encryption keys do not fit the folder. Unlike a BackupError, this ends the archiver. */
export class WrongKeysError extends Error {
  override readonly name = "WrongKeysError";
}

/**
 * Checks at the start of the archiver (the continuous backup process) that its encryption keys
 * allow it to write to the backup folder, and returns the folder to use. Without this check, an
 * archiver with wrong keys would retry its uploads for ever, yet its pod would become ready and
 * replace a working pod.
 *
 * If the folder cannot be read now, the returned folder object repeats the check whenever it is
 * listed, until the check has a result. That is early enough, because the archiver lists its folder
 * before it starts to watch the cluster or deletes a file.
 *
 * @throws WrongKeysError
 */
export async function checkedForWriting(
  { destination, key }: ArchiveFolder,
  signal: AbortSignal,
): Promise<ArchiveFolder> {
  let isChecked = false;
  const check = async (): Promise<void> => {
    try {
      isChecked ||= (await destination.checkEncryption?.()) ?? true;
    } catch (error) {
      throw hasCode(error, "NO_KEY") ? new WrongKeysError(error.message, { cause: error }) : error;
    }
  };
  const answered = new AbortController();
  try {
    await Promise.race([
      check(),
      pause(FIRST_CHECK_MAX_MS, AbortSignal.any([signal, answered.signal])),
    ]);
  } catch (error) {
    // If the backup folder cannot be read during the startup check of the encryption keys, the
    // BackupError is ignored. The continuous backup gets the same error when it first lists the
    // folder, and reports it then.
    if (!(error instanceof BackupError)) {
      throw error;
    }
  } finally {
    answered.abort();
  }
  const checking: BackupDestination = {
    encrypts: destination.encrypts === true,
    locationOf: (name) => destination.locationOf(name),
    write: (name, pieces) => destination.write(name, pieces),
    read: (name) => destination.read(name),
    delete: (name) => destination.delete(name),
    async *listing(prefix, options) {
      await check();
      yield* destination.listing(prefix, options);
    },
  };
  return { destination: checking, key };
}
