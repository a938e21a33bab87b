import { existsSync, statfsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { MIB } from "./byte-units.ts";
import { errorCode, errorText, isDiskFull } from "./thrown.ts";

// A lack of inodes or of file descriptors looks like a full or a failed disk, but neither deleting
// keys nor replacing the disk would help. These functions tell the cases apart.

/** RocksDB, worker threads and the loader of native modules name the error only in their text. */
const DESCRIPTORS_TEXT = /Too many open files|\bE[MN]FILE\b/;
const SYSTEM_WIDE_TEXT = /Too many open files in system|\bENFILE\b/;
/**
 * With fewer free inodes, they count as used up. A failed operation may have deleted its temporary
 * files before anybody looks.
 */
const INODES_MIN = 16;

export const NO_INODES =
  "the file system has free bytes but no free inodes (see df -i); delete other programs' files on it, or enlarge it";

/** The part of a `statfs` result that shows a lack of inodes. */
export interface FileSystemFacts {
  readonly files: number;
  readonly ffree: number;
  readonly bavail: number;
  readonly bsize: number;
}

/**
 * Returns true if a file system has space but can create no more files. Some, such as Btrfs, report
 * no inodes at all. Others, such as XFS, also report none as free when they are simply full.
 */
export function showsNoInodes({ files, ffree, bavail, bsize }: FileSystemFacts): boolean {
  return files > 0 && ffree < INODES_MIN && bavail * bsize >= MIB;
}

/** Returns true if the file system on which `path` is, or would be created, lacks inodes. */
export function lacksInodes(path: string): boolean {
  let existing = resolve(path);
  while (!existsSync(existing) && existing !== dirname(existing)) {
    existing = dirname(existing);
  }
  try {
    return showsNoInodes(statfsSync(existing));
  } catch {
    // The caller is explaining another error, which this one must not replace.
    return false;
  }
}

/** Returns true if the error, or one that caused it, reports a lack of file descriptors. */
export function lacksDescriptors(error: unknown): boolean {
  return causesOf(error).some(isOfDescriptors);
}

/**
 * Returns a sentence with the remedy if a lack of inodes or of file descriptors has caused the
 * error, and null otherwise. It quotes only the deepest cause, because others may guess wrongly.
 */
export function describeExhaustion(error: unknown): string | null {
  const causes = causesOf(error);
  const ofDescriptors = causes.findLast(isOfDescriptors);
  if (ofDescriptors !== undefined) {
    return SYSTEM_WIDE_TEXT.test(ofDescriptors.message)
      ? `the machine has run out of file descriptors; raise the sysctl fs.file-max, or stop the program that uses them up (${ofDescriptors.message})`
      : `the process has run out of file descriptors; raise its limit of open files, which is ulimit -n, or LimitNOFILE of the service or the container runtime (${ofDescriptors.message})`;
  }
  for (const cause of causes) {
    if (errorCode(cause) === "NO_INODES") {
      return errorText(cause);
    }
    const path = "dest" in cause ? cause.dest : "path" in cause ? cause.path : null;
    if (typeof path === "string" && foundNoSpace(cause) && lacksInodes(path)) {
      return `cannot create ${path}: ${NO_INODES}`;
    }
  }
  return null;
}

/** A recursive `mkdir` of Node.js reports ENOENT in place of ENOSPC. */
function foundNoSpace(error: Error): boolean {
  const isOfFolder = "syscall" in error && error.syscall === "mkdir";
  return isDiskFull(error) || (isOfFolder && errorCode(error) === "ENOENT");
}

function isOfDescriptors({ message }: Error): boolean {
  return DESCRIPTORS_TEXT.test(message);
}

/** Returns the error and its causes, the deepest last. */
function causesOf(error: unknown): readonly Error[] {
  const causes: Error[] = [];
  for (let next = error; next instanceof Error && !causes.includes(next); next = next.cause) {
    causes.push(next);
  }
  return causes;
}
