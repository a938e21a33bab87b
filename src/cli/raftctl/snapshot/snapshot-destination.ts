import { stat } from "node:fs/promises";
import { isFolderKey, type SnapshotObject } from "../../../backup/adapters/snapshot-object.ts";
import { BackupError, type BackupErrorCode, hasCode } from "../../../backup/backup-error.ts";
import type { BackupDestination } from "../../../backup/backup-destination.ts";
import type { BackupEncryption } from "../../../backup/encryption/backup-encryption.ts";
import { EncryptedDestination } from "../../../backup/encryption/encrypted-destination.ts";
import { FolderDestination } from "../../../backup/folder-destination.ts";
import { assert } from "../../../utils/assert.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { type BackupPath, type BucketPath, parseBackupPath } from "./backup-path.ts";
import { type BucketContext, openGivenBucket } from "./bucket-options.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { encryptionOf } from "./encryption-options.ts";

/**
 * Opens what a bucket's location or a local folder names. Returns null for a local file or a pipe.
 * The destination encrypts and decrypts, by default with the keys of the command line.
 *
 * @throws CliError
 */
export async function findDestination(
  context: BucketContext,
  path: string,
  givenEncryption?: BackupEncryption,
): Promise<SnapshotObject | null> {
  const parsed = await parseBackupPath(path);
  if (parsed.kind === "file") {
    return null;
  }
  try {
    const encryption = givenEncryption ?? (await encryptionOf(context));
    const { destination: stored, key } = await openStored(context, parsed);
    const folder = isFolderKey(key) ? key : null;
    return { destination: new EncryptedDestination(stored, { encryption, folder }), key };
  } catch (error) {
    throw error instanceof BackupError ? destinationFailed(error) : error;
  }
}

/**
 * Opens a folder, whose path ends with a slash, without encryption or decryption.
 *
 * @throws CliError or BackupError
 */
export async function findStoredFolder(
  context: BucketContext,
  path: string,
): Promise<SnapshotObject> {
  const parsed = await parseBackupPath(path);
  assert(parsed.kind !== "file", "a path that ends with a slash is a folder");
  return await openStored(context, parsed);
}

async function openStored(
  context: BucketContext,
  parsed: Exclude<BackupPath, { kind: "file" }>,
): Promise<SnapshotObject> {
  if (parsed.kind !== "bucket") {
    return { destination: new FolderDestination(parsed.path), key: "" };
  }
  const destination = await openGivenBucket(context, parsed);
  return { destination, key: await keyInBucket(destination, parsed) };
}

/** Opens a folder of backups. Its path needs no slash at the end. @throws CliError */
export async function findFolder(context: BucketContext, path: string): Promise<SnapshotObject> {
  const [entry] = await Promise.allSettled([stat(path)]);
  const isFile = path === "-" || (entry.status === "fulfilled" && !entry.value.isDirectory());
  const found = isFile ? null : await findDestination(context, path.replace(/(?<=[^/])$/, "/"));
  if (found === null) {
    throw usage(`${context.command.name} needs a folder of backups here, but ${path} is a file`);
  }
  return found;
}

/**
 * Returns true if the object key has no slash at its end, but the bucket has a folder of that
 * name.
 */
export async function isFolderInBucket({ destination, key }: SnapshotObject): Promise<boolean> {
  return !isFolderKey(key) && (await hasObjects(destination, `${key}/`));
}

/**
 * Returns the object key to use for a path that the user typed. That is the normalized key
 * (`a/b` for `a//b`), unless objects exist under the key as it was typed. A bucket takes `a//b`
 * literally, and so did release 0.3.0, whose backups must still be found.
 */
async function keyInBucket(
  bucket: BackupDestination,
  { key, typedKey }: BucketPath,
): Promise<string> {
  if (key === typedKey || typedKey.split("/").some((part) => part === "." || part === "..")) {
    return key;
  }
  return (await hasObjects(bucket, typedKey)) ? typedKey : key;
}

/**
 * Whether a key begins with a prefix. It is false if listing is denied, because an account may be
 * allowed to write or read objects but not to list the bucket.
 */
async function hasObjects(bucket: BackupDestination, prefix: string): Promise<boolean> {
  try {
    for await (const _ of bucket.listing(prefix)) {
      return true;
    }
    return false;
  } catch (error) {
    if (hasCode(error, "DENIED")) {
      return false;
    }
    throw error;
  }
}

const EXIT_CODES: Readonly<Record<BackupErrorCode, ExitCode>> = {
  EXISTS: EXIT_CODE.configuration,
  MISSING: EXIT_CODE.configuration,
  DAMAGED: EXIT_CODE.configuration,
  DENIED: EXIT_CODE.configuration,
  NO_KEY: EXIT_CODE.configuration,
  REFUSED: EXIT_CODE.configuration,
  FULL: EXIT_CODE.io,
  UNAVAILABLE: EXIT_CODE.unavailable,
};

export function destinationFailed(error: BackupError): CliError {
  return new CliError(error.message, EXIT_CODES[error.code], { cause: error });
}
