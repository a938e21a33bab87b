import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bytesOf } from "./file-sizes.ts";

export const BALLAST = "ballast";

/**
 * Sizes a file named `BALLAST` so that all files of the folder together have this many bytes. The
 * file is sparse, so it takes no space on the disk under the test.
 */
export function fillWithBallast(folder: string, totalBytes: number): void {
  const ballast = join(folder, BALLAST);
  writeFileSync(ballast, "", { flag: "a" });
  truncateSync(ballast, totalBytes - bytesOf(folder, new RegExp(`^(?!${BALLAST})`)));
}
