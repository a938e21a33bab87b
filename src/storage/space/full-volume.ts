import { lacksInodes, NO_INODES } from "../../utils/exhaustion.ts";
import { errorText } from "../../utils/thrown.ts";
import { StorageError, type StorageSpace } from "../types.ts";

// All messages that users see about a volume without enough space.

type FreeSpace = Pick<StorageSpace, "freeBytes" | "volumeBytes">;

const FREE_SOME_SPACE = "delete keys and compact, or enlarge the volume";

type Refused = "writes" | "deletions" | "compactions";

const ADVICE: Readonly<Record<Refused, string>> = {
  writes: FREE_SOME_SPACE,
  deletions: "too full even for deletes: compact, or enlarge it",
  compactions: "too full even to compact: enlarge it",
};

export function nearlyFull(space: FreeSpace, refused: Refused): string {
  return `the volume is nearly full, ${freeOf(space)}: ${ADVICE[refused]}`;
}

export function alarmOfFullVolumes(nodeIds: readonly number[]): string {
  return `the alarm NOSPACE ends automatically as soon as there is space on the volume of node ${nodeIds.join(", ")}: ${FREE_SOME_SPACE}`;
}

export function noSpaceForSnapshot(space: FreeSpace, advice: string): string {
  return `the volume has no space for the snapshot, ${freeOf(space)}: ${advice}`;
}

export function readerEnded(space: FreeSpace, heldBytes: number): string {
  return `this read was ended because the volume is nearly full (${freeOf(space)}) and the read kept ${Math.max(1, toMib(heldBytes))} MiB of outdated data from being deleted; try again and receive the response faster, or enlarge the volume`;
}

export const STATE_DELETED =
  "the volume has no space for two copies of the state: the outdated one was deleted, and the new one has not arrived yet";

const DISK_FULL = "the disk is full; free space or enlarge the volume";

/**
 * Explains why an operation on `path` has found no space. The kernel reports a lack of bytes and a
 * lack of inodes with the same error. `where` says what has failed.
 */
export function noSpaceError(
  cause: unknown,
  { where, path }: { readonly where: string; readonly path: string },
): StorageError {
  return lacksInodes(path)
    ? new StorageError(`${where}: ${NO_INODES}, then start again`, { code: "NO_INODES" }, { cause })
    : new StorageError(
        `${where}: ${DISK_FULL}, then start again (${errorText(cause)})`,
        { code: "DISK_FULL" },
        { cause },
      );
}

/** The log messages about a full volume. */
export const FULL_VOLUME_EVENTS = {
  writesRefused: "the volume is nearly full: writes are refused, except those that free space",
  writesAccepted: "the volume has space again: writes are accepted",
  reserveUsed: "the volume is full: its reserved space is used now",
  readerEnded: "the volume is nearly full: a read that kept outdated data on it was ended",
  unusedFilesDeleted: "the volume is nearly full: unused value files were deleted before the start",
  unusedFilesUnknown:
    "the volume is nearly full, and its unused value files cannot be found before the start: set TMPDIR to a writable folder with free space on another volume",
  inodesLow:
    "the volume has few free inodes, and this member stops if it cannot create a file: delete other programs' files on it, or enlarge it",
  manifestLarge:
    "RocksDB's manifest takes much of the volume: restart this member to free that space",
  stateGivenUp:
    "the volume has no space for a second copy of the state: the outdated one is given up, and this member serves nothing until it has received the new one",
} as const;

function freeOf({ freeBytes, volumeBytes }: FreeSpace): string {
  return `${toMib(freeBytes)} of ${toMib(volumeBytes)} MiB are free`;
}

function toMib(bytes: number): number {
  return Math.floor(bytes / 1024 / 1024);
}
