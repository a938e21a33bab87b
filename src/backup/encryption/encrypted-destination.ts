import { readStart } from "../../utils/peek.ts";
import type { BackupDestination } from "../backup-destination.ts";
import { BackupError } from "../backup-error.ts";
import { compactTime } from "../snapshot-names.ts";
import { AGE_START_BYTES, isEncrypted } from "./age-format.ts";
import { type BackupEncryption, KEY_OPTION } from "./backup-encryption.ts";

/**
 * The patterns for the names of snapshots and of change files. The capture group is a timestamp
 * that sorts by time.
 */
const BACKUP_NAMES = [
  /^(\d{8}T\d{6})Z[^/]*\.snapshot$/,
  /^changes\/.*(\d{8}T\d{6}\.\d{3})Z[^/]*\.changes$/,
];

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
    await this.#encryption.requireRecipients();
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

  list(folder: string, onCold?: (key: string) => void): Promise<readonly string[]> {
    return this.#stored.list(folder, onCold);
  }

  async storedTimes(
    folder: string,
    isWanted: (key: string) => boolean,
  ): Promise<ReadonlyMap<string, number>> {
    return (await this.#stored.storedTimes?.(folder, isWanted)) ?? new Map();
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
    const keys = await ifReadable(this.list(folder));
    const names = (keys ?? []).map((key) => key.slice(folder.length));
    let isCertain = keys !== null;
    for (const newest of BACKUP_NAMES.flatMap((pattern) => newestOf(names, pattern))) {
      const key = `${folder}${newest}`;
      const start = await ifReadable(readStart(this.#stored.read(key), AGE_START_BYTES));
      isCertain &&= start !== null;
      if (start !== null && isEncrypted(start)) {
        throw new BackupError(
          "REFUSED",
          `${this.locationOf(key)} is encrypted, so no plaintext is added to its folder: give ${KEY_OPTION}, or use another folder for unencrypted backups`,
        );
      }
    }
    if (isCertain) {
      this.#uncheckedFolder = null;
    }
    return isCertain;
  }
}

/**
 * Returns a list with the newest of the file names that match `pattern`, judged by the timestamp in
 * the pattern's capture group. If that time is in the future, the newest name from the past is
 * returned too, because a file from a wrong clock must not hide that encryption began after it.
 */
function newestOf(names: readonly string[], pattern: RegExp): readonly string[] {
  const sorted = names
    .flatMap((name) => {
      const time = pattern.exec(name)?.[1];
      return time === undefined ? [] : [{ name, time }];
    })
    .sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time));
  const now = compactTime(Date.now() + 1000);
  const newest = new Set([sorted.at(-1), sorted.findLast(({ time }) => time < now)]);
  return [...newest].flatMap((found) => found?.name ?? []);
}

/**
 * Awaits a read of earlier backups, and returns null if it is denied or the object is missing. Such
 * reads only check whether a folder holds encrypted backups, and an account that may write but not
 * read must still be able to save unencrypted backups.
 */
async function ifReadable<T>(reading: Promise<T>): Promise<T | null> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof BackupError && (error.code === "REFUSED" || error.code === "MISSING")) {
      return null;
    }
    throw error;
  }
}
