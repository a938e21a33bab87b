import { joinPieces } from "../backup-destination.ts";
import { BackupError } from "../backup-error.ts";
import type { ArchiveFolder, ChangeFileEntry } from "./archive-index.ts";
import { type ChangeFile, decodeChangeFile } from "./change-file.ts";

/**
 * How many change files are read ahead in parallel. The files are small, so the round trips
 * determine how long a restore takes.
 */
const READ_AHEAD = 8;

export interface ReadFile<Entry extends ChangeFileEntry> {
  readonly entry: Entry;
  /**
   * The decoded file, or an error if it is damaged or has disappeared since the folder was listed.
   */
  readonly file: ChangeFile | BackupError;
}

/**
 * Reads change files and yields them in the given order.
 *
 * @throws BackupError if the folder cannot be read.
 */
export async function* readChangeFiles<Entry extends ChangeFileEntry>(
  folder: ArchiveFolder,
  entries: readonly Entry[],
): AsyncGenerator<ReadFile<Entry>, void, void> {
  const reads: Promise<ReadFile<Entry>>[] = [];
  for (const entry of entries) {
    const read = readChangeFile(folder, entry);
    // Files are read ahead, so a read may fail before anything awaits it. This empty handler
    // prevents an unhandled rejection. The error is still thrown when the read is awaited, unless
    // the caller stops before that.
    read.catch(() => undefined);
    reads.push(read);
    for (const oldest of reads.splice(0, reads.length - READ_AHEAD)) {
      yield await oldest;
    }
  }
  for (const read of reads) {
    yield await read;
  }
}

/**
 * Reads and verifies one change file. If it is damaged or missing, the result contains the error.
 *
 * @throws BackupError if the folder cannot be read.
 */
export async function readChangeFile<Entry extends ChangeFileEntry>(
  { destination, key }: ArchiveFolder,
  entry: Entry,
): Promise<ReadFile<Entry>> {
  const location = destination.locationOf(`${key}${entry.name}`);
  try {
    const file = decodeChangeFile(
      location,
      await joinPieces(destination.read(`${key}${entry.name}`)),
    );
    if (file.first !== entry.first || file.last !== entry.last) {
      throw new BackupError(
        "DAMAGED",
        `${location} is damaged: it has the revisions ${file.first} to ${file.last}`,
      );
    }
    if (file.history !== null && !entry.name.endsWith(`-${file.history.place}.changes`)) {
      throw new BackupError(
        "DAMAGED",
        `${location} is damaged: it was written as ${file.history.place}, for another place in the archive`,
      );
    }
    return { entry, file: entry.hasWrongTimes === true ? atTime(file, entry.untilMs) : file };
  } catch (error) {
    if (error instanceof BackupError && (error.code === "DAMAGED" || error.code === "MISSING")) {
      return { entry, file: error };
    }
    throw error;
  }
}

/** Replaces all times in a change file. */
function atTime(file: ChangeFile, timeMs: number): ChangeFile {
  const { marks, history } = file;
  const leaseReadings = history?.leaseReadings.map((reading) => ({ ...reading, timeMs })) ?? [];
  return {
    ...file,
    marks: marks.map((mark) => ({ ...mark, timeMs })),
    history: history && { ...history, leaseReadings },
  };
}
