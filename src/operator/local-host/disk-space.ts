import { statfsSync } from "node:fs";
import { describeExhaustion, NO_INODES, showsNoInodes } from "../../utils/exhaustion.ts";
import { isDiskFull } from "../../utils/thrown.ts";
import { HostError } from "../crd/host-error.ts";

/**
 * A disk with less free space counts as full, because even a small write, such as a log line or a
 * state file, may fail.
 */
const FREE_BYTES_MIN = 1024 * 1024;

/**
 * Returns a message with the remedy if the folder's disk is full or has no inodes, and null
 * otherwise. This explains the exit of a process that could not write the reason to its log.
 */
export function diskProblem(folder: string): string | null {
  const facts = statfsSync(folder);
  if (showsNoInodes(facts)) {
    return `cannot create files in ${folder}: ${NO_INODES}`;
  }
  return facts.bavail * facts.bsize < FREE_BYTES_MIN ? fullSentence(folder) : null;
}

/**
 * Runs `write`, which writes to the folder, and explains a failure that is caused by a full disk.
 *
 * @throws HostError UNAVAILABLE if the disk is full, since the write can be repeated once there is
 * space.
 */
export async function writingTo<T>(folder: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    if (error instanceof HostError || !isDiskFull(error)) {
      throw error;
    }
    throw new HostError(
      describeExhaustion(error) ?? fullSentence(folder),
      { code: "UNAVAILABLE", retryAfterMs: null },
      { cause: error },
    );
  }
}

function fullSentence(folder: string): string {
  return `the disk with ${folder} is full: free some space on it`;
}
