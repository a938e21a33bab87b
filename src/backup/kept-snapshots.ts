import { createHash } from "node:crypto";
import { inKeptFolder, withoutKeptFolder } from "../utils/kept-backups.ts";
import { type BackupDestination, keysIn } from "./backup-destination.ts";
import { BackupError } from "./backup-error.ts";
import { HASH_SUFFIX, REWOUND_SUFFIX } from "./snapshot-names.ts";

/** The snapshot comes last, so that it never appears without the files that describe it. */
const SUFFIXES = [REWOUND_SUFFIX, HASH_SUFFIX, ""];

/**
 * Copies a snapshot to where retention does not delete it, and returns the key of the copy. The
 * original stays, because a continuous backup may build on it. The destination must not decrypt.
 * An interrupted call can be repeated.
 *
 * @throws BackupError
 */
export async function keepSnapshot(destination: BackupDestination, key: string): Promise<string> {
  const to = inKeptFolder(key);
  await copySnapshot(destination, { from: withoutKeptFolder(key), to });
  return to;
}

/**
 * Moves a kept snapshot back into its backup folder, where retention applies to it, and returns its
 * key there. An interrupted call can be repeated.
 *
 * @throws BackupError
 */
export async function releaseSnapshot(
  destination: BackupDestination,
  key: string,
): Promise<string> {
  const [from, to] = [inKeptFolder(key), withoutKeptFolder(key)];
  for (const copied of await copySnapshot(destination, { from, to })) {
    await destination.delete(copied);
  }
  return to;
}

/** Copies a snapshot and the files beside it, and returns the keys of the verified originals. */
async function copySnapshot(
  destination: BackupDestination,
  { from, to }: Readonly<Record<"from" | "to", string>>,
): Promise<readonly string[]> {
  const listed = new Set([
    ...(await keysIn(destination, from)),
    ...(await keysIn(destination, to)),
  ]);
  if (!listed.has(from) && !listed.has(to)) {
    throw new BackupError("MISSING", `there is no snapshot ${destination.locationOf(from)}`);
  }
  const suffixes = SUFFIXES.filter((suffix) => listed.has(`${from}${suffix}`));
  for (const suffix of suffixes) {
    const [original, copy] = [`${from}${suffix}`, `${to}${suffix}`];
    if (!listed.has(copy)) {
      await destination.write(copy, destination.read(original));
    }
    if ((await digestOf(destination, original)) !== (await digestOf(destination, copy))) {
      throw new BackupError(
        "DAMAGED",
        `${destination.locationOf(copy)} differs from ${destination.locationOf(original)}: check both snapshots with snapshot status, and delete the damaged file`,
      );
    }
  }
  return suffixes.map((suffix) => `${from}${suffix}`);
}

async function digestOf(destination: BackupDestination, key: string): Promise<string> {
  const digest = createHash("sha256");
  for await (const piece of destination.read(key)) {
    digest.update(piece);
  }
  return digest.digest("hex");
}
