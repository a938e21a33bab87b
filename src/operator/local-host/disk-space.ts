import { statfsSync } from "node:fs";
import { isDiskFull } from "../../utils/thrown.ts";
import { HostError } from "../crd/host-error.ts";

/** With less, a write of a few kilobytes may fail, such as that of a log line or a state file. */
const FREE_BYTES_MIN = 1024 * 1024;

/**
 * Says that a folder's disk is full, with the remedy; null if it is not. A process that ends for
 * this reason cannot write the reason to its log.
 */
export function diskProblem(folder: string): string | null {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize < FREE_BYTES_MIN ? fullSentence(folder) : null;
}

/**
 * Does something that writes to a folder.
 *
 * @throws HostError UNAVAILABLE if its disk is full, since it can be repeated once there is space.
 */
export async function writingTo<T>(folder: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    if (error instanceof HostError || !isDiskFull(error)) {
      throw error;
    }
    throw new HostError(
      fullSentence(folder),
      { code: "UNAVAILABLE", retryAfterMs: null },
      { cause: error },
    );
  }
}

function fullSentence(folder: string): string {
  return `the disk with ${folder} is full: free some space on it`;
}
