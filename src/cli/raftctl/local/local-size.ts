import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { RaftClusterSpec } from "../../../operator/crd/api-types.ts";
import { quantityValue } from "../../../operator/crd/schema.ts";
import { localVolumes } from "../../../operator/local-host/local-host.ts";
import { MIB } from "../../../utils/byte-units.ts";
import { errorCode } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";

/**
 * A lowered size must be this many times what a volume holds. That leaves room for the margin that
 * a member keeps free, and for the writes that arrive until it restarts with the new size.
 */
const ROOM_FACTOR = 2;

/**
 * Checks that the members' data still fits if a manifest lowers `spec.storage.size`. A volume on
 * Kubernetes keeps its size then, but a local member gets the lower limit. An old manifest could
 * therefore leave a healthy cluster unable even to delete keys.
 *
 * @throws CliError if the data does not fit.
 */
export async function checkLoweredSize(change: {
  readonly folder: string;
  readonly name: string;
  readonly before: Pick<RaftClusterSpec, "storage"> | undefined;
  readonly after: Pick<RaftClusterSpec, "storage">;
}): Promise<void> {
  const { folder, name, before, after } = change;
  const { size } = after.storage;
  const bytes = quantityValue(size) ?? 0;
  const bytesBefore = quantityValue(before?.storage.size) ?? 0;
  if (bytes >= bytesBefore) {
    return;
  }
  const volumes = localVolumes(folder);
  let usedBytes = 0;
  for (const { ordinal } of await volumes.list(name)) {
    usedBytes = Math.max(usedBytes, await bytesIn(volumes.dataFolder(ordinal)));
  }
  const leastBytes = Math.min(bytesBefore, ROOM_FACTOR * usedBytes);
  if (bytes < leastBytes) {
    throw new CliError(
      `spec.storage.size cannot be lowered from ${before?.storage.size} to ${size}, because a volume of ${name} holds ${Math.ceil(usedBytes / MIB)} MiB: choose at least ${Math.ceil(leastBytes / MIB)}Mi\nnothing was changed`,
      EXIT_CODE.configuration,
    );
  }
}

/** Returns the size of a file, or of all files in a folder. A running member may delete either. */
async function bytesIn(path: string): Promise<number> {
  try {
    const entry = await stat(path);
    if (!entry.isDirectory()) {
      return entry.size;
    }
    const sizes = await Promise.all((await readdir(path)).map((one) => bytesIn(join(path, one))));
    return sizes.reduce((sum, one) => sum + one, 0);
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return 0;
    }
    throw error;
  }
}
