import { joinPieces } from "../backup-destination.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import type { ArchiveFolder, ChangeFileEntry } from "./archive-index.ts";
import { type ChangeFile, decodeChangeFile } from "./change-file.ts";

/**
 * How many change files are read ahead in parallel. The files are small, so the round trips
 * determine how long a restore takes.
 */
const READ_AHEAD = 8;

/**
 * The decoded file, or an error if it is damaged or has disappeared since the folder was listed.
 */
type ReadFile = ChangeFile | BackupError;

/**
 * Yields single change files in the given order, each with its read, which has already begun. The
 * read throws a BackupError if the folder cannot be read.
 */
export async function* readChangeFiles<Entry extends ChangeFileEntry>(
  folder: ArchiveFolder,
  entries: AsyncIterable<Entry>,
): AsyncGenerator<{ readonly entry: Entry; readonly read: Promise<ReadFile> }, void, void> {
  const begun: { readonly entry: Entry; readonly read: Promise<ReadFile> }[] = [];
  for await (const entry of entries) {
    const read = readChangeFile(folder, entry);
    // Files are read ahead, so a read may fail before anything awaits it. This empty handler
    // prevents an unhandled rejection. The error is still thrown when the read is awaited, unless
    // the caller stops before that.
    read.catch(() => undefined);
    begun.push({ entry, read });
    yield* begun.splice(0, begun.length - READ_AHEAD);
  }
  yield* begun;
}

/**
 * Reads and verifies one change file. If it is damaged or missing, the result contains the error.
 *
 * @throws BackupError if the folder cannot be read.
 */
export async function readChangeFile(
  folder: ArchiveFolder,
  entry: ChangeFileEntry,
): Promise<ReadFile> {
  const { destination } = folder;
  const key = storedKeyOf(folder, entry);
  const location = destination.locationOf(key);
  try {
    const file = decodeChangeFile(location, await joinPieces(destination.read(key)));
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
    return entry.hasWrongTimes === true ? atTime(file, entry.untilMs) : file;
  } catch (error) {
    if (hasCode(error, "DAMAGED", "MISSING")) {
      return error;
    }
    throw error;
  }
}

export function storedKeyOf({ key }: ArchiveFolder, entry: ChangeFileEntry): string {
  return `${key}${entry.storedName ?? entry.name}`;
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
