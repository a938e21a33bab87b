import { existsSync, readdirSync, statSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { localVolumes } from "../../../operator/local-host/local-host.ts";
import { MIB } from "../../../utils/byte-units.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";

/** The members refuse writes before their disk is completely full. */
const MARGIN_BYTES: number = 64 * MIB;

/**
 * The members of a local cluster share one disk, so new copies of the data must not fill it.
 *
 * @throws CliError if the disk of `folder` has no room for `bytes` more.
 */
export async function checkLocalRoom(
  folder: string,
  { bytes, purpose }: { readonly bytes: number; readonly purpose: string },
): Promise<void> {
  const { bavail, bsize } = await statfs(folder);
  const [free, needed] = [bavail * bsize, bytes + MARGIN_BYTES];
  if (free < needed) {
    throw new CliError(
      `nothing was changed: ${purpose} needs ${Math.ceil(needed / MIB)} MiB, and the disk of ${folder} has ${Math.floor(free / MIB)} MiB free; the folders volumes/kept-* there hold old copies that you can delete`,
      EXIT_CODE.failure,
    );
  }
}

/** Returns the space that a member's files take. The member may delete some of them meanwhile. */
export function dataBytesOf(folder: string, ordinal: number): number {
  const data = localVolumes(folder).dataFolder(ordinal);
  return (existsSync(data) ? readdirSync(data) : [])
    .map((name) => statSync(join(data, name), { throwIfNoEntry: false })?.blocks ?? 0)
    .reduce((sum, blocks) => sum + 512 * blocks, 0);
}
