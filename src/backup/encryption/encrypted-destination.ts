import { readStart } from "../../utils/peek.ts";
import { FolderContents } from "../archive/folder-contents.ts";
import { recentNames } from "../archive/recent-archive.ts";
import type { BackupDestination, ListedObject, ListingOptions } from "../backup-destination.ts";
import { BackupError, type BackupErrorCode, hasCode } from "../backup-error.ts";
import { parseClaim } from "../cluster-claims.ts";
import { compactTime } from "../snapshot-names.ts";
import { AGE_START_BYTES, isEncrypted } from "./age-format.ts";
import { type BackupEncryption, KEY_OPTION } from "./backup-encryption.ts";

const SNAPSHOT_NAME = /^(\d{8}T\d{6})Z[^/]*\.snapshot$/;
/**
 * The patterns for the names of snapshots and of change files. The capture group is a timestamp
 * that sorts by time.
 */
const BACKUP_NAMES = [SNAPSHOT_NAME, /^changes\/.*(\d{8}T\d{6}\.\d{3})Z[^/]*\.changes$/];

/**
 * Encrypts what is written to another destination, and decrypts what is read from it. It is also
 * used without a key: then it reports encrypted files as such, and refuses to continue a folder of
 * encrypted backups in plaintext.
 */
export class EncryptedDestination implements BackupDestination, Disposable {
  readonly #stored: BackupDestination;
  readonly #encryption: BackupEncryption;
  /**
   * When encryption is off, this is the backup folder that must still be checked for encrypted
   * backups, because plaintext must not be added to such a folder. Null if no check is needed, or
   * once it is done.
   */
  #uncheckedFolder: string | null;

  /**
   * Wraps the destination `stored`, which holds the encrypted files. `options.folder` is the path
   * of the backup folder within it, or null if the command uses only a single file.
   */
  constructor(
    stored: BackupDestination,
    options: { readonly encryption: BackupEncryption; readonly folder: string | null },
  ) {
    this.#stored = stored;
    this.#encryption = options.encryption;
    this.#uncheckedFolder = options.encryption.isOn ? null : options.folder;
  }

  get encrypts(): boolean {
    return this.#encryption.isOn;
  }

  locationOf(key: string): string {
    return this.#stored.locationOf(key);
  }

  async checkEncryption(): Promise<boolean> {
    try {
      await this.#encryption.requireRecipients();
    } catch (error) {
      throw hasCode(error, "REFUSED")
        ? new BackupError("NO_KEY", error.message, { cause: error })
        : error;
    }
    return await this.#checkFolder();
  }

  async write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#checkFolder();
    const name = this.locationOf(key);
    try {
      await this.#stored.write(key, await this.#encryption.encrypt(name, pieces));
    } catch (error) {
      this.#encryption.forget(name);
      throw error;
    }
    // Stop checking the folder for encrypted backups. That check keeps plaintext from being added
    // to them, and is repeated before each write as long as reading the folder is denied. This
    // successful write shows that the credentials are valid, so the account simply lacks read
    // permission, and further checks would be denied too.
    this.#uncheckedFolder = null;
  }

  read(key: string): AsyncIterable<Uint8Array> {
    return this.#encryption.decrypt(this.locationOf(key), this.#stored.read(key));
  }

  listing(prefix: string, options?: ListingOptions): AsyncIterable<ListedObject> {
    return this.#stored.listing(prefix, options);
  }

  delete(key: string): Promise<void> {
    return this.#stored.delete(key);
  }

  [Symbol.dispose](): void {
    this.#stored[Symbol.dispose]?.();
  }

  /**
   * Throws if plaintext is about to be added to a folder of encrypted backups. Returns false if
   * permission to read the folder is missing, so that this cannot be decided.
   */
  async #checkFolder(): Promise<boolean> {
    const folder = this.#uncheckedFolder;
    if (folder === null) {
      return true;
    }
    const found = await unless(["DENIED"], backupsIn(this.#stored, folder));
    if (found === null) {
      return false;
    }
    const { newest, snapshots, claim } = found;
    const isCertain = await this.#requirePlaintext(newest);
    // One plaintext backup that has slipped into an encrypted folder must not admit all later ones.
    if (claim !== null && !(isCertain && (await this.#requirePlaintext(snapshots.toReversed())))) {
      throw noPlaintext(`${this.locationOf(claim)} marks encrypted backups`);
    }
    if (isCertain) {
      this.#uncheckedFolder = null;
    }
    return isCertain;
  }

  /** Throws if one of the files is encrypted. Returns false if one of them cannot be read. */
  async #requirePlaintext(keys: readonly string[]): Promise<boolean> {
    let isCertain = true;
    for (const key of keys) {
      const reading = readStart(this.#stored.read(key), AGE_START_BYTES);
      const start = await unless(["DENIED", "MISSING"], reading);
      isCertain &&= start !== null;
      if (start !== null && isEncrypted(start)) {
        throw noPlaintext(`${this.locationOf(key)} is encrypted`);
      }
    }
    return isCertain;
  }
}

function noPlaintext(why: string): BackupError {
  return new BackupError(
    "NO_KEY",
    `${why}, so no plaintext is added to its folder: give ${KEY_OPTION}, or use another folder for unencrypted backups`,
  );
}

interface Backups {
  /**
   * The keys of the newest snapshot and the newest change file. If the time of such a file is in
   * the future, the newest from the past is included too, because a file from a wrong clock must
   * not hide that encryption began after it.
   */
  readonly newest: readonly string[];
  /** The keys of all snapshots, with the oldest first. */
  readonly snapshots: readonly string[];
  /** The key of a claim. Only encrypted backups are claimed. */
  readonly claim: string | null;
}

async function backupsIn(destination: BackupDestination, folder: string): Promise<Backups> {
  const now = compactTime(Date.now() + 1000);
  const newest = new Map<string, { readonly name: string; readonly time: string }>();
  const visit = ({ name }: { readonly name: string }): void => {
    for (const [kind, pattern] of BACKUP_NAMES.entries()) {
      const time = pattern.exec(name)?.[1];
      if (time !== undefined) {
        const group = `${kind} ${time < now ? "past" : "future"}`;
        if (time >= (newest.get(group)?.time ?? "")) {
          newest.set(group, { name, time });
        }
      }
    }
  };
  const contents = await FolderContents.of({ destination, key: folder });
  contents.others.forEach(visit);
  await contents.visitChangeFiles(recentNames(contents), visit);
  const names = [...contents.others.keys()].sort();
  const claim = names.findLast((name) => parseClaim(name).length > 0);
  return {
    newest: [...newest.values()].map(({ name }) => `${folder}${name}`),
    snapshots: names.filter((name) => SNAPSHOT_NAME.test(name)).map((name) => `${folder}${name}`),
    claim: claim === undefined ? null : `${folder}${claim}`,
  };
}

/**
 * Awaits a read of earlier backups, and returns null if it fails with one of the codes. An account
 * that may write but not read must still be able to save unencrypted backups.
 */
async function unless<T>(
  codes: readonly BackupErrorCode[],
  reading: Promise<T>,
): Promise<T | null> {
  try {
    return await reading;
  } catch (error) {
    if (hasCode(error, ...codes)) {
      return null;
    }
    throw error;
  }
}
