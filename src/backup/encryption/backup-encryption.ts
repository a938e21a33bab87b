import { peek } from "../../utils/peek.ts";
import { BackupError } from "../backup-error.ts";
import { AGE_START_BYTES, isArmored, isEncrypted } from "./age-format.ts";
import { type DecryptionKey, decryptStream, encryptStream } from "./age-stream.ts";
import { checkRecipient, type Keys, readKeys } from "./key-files.ts";

/**
 * The most public keys that a file is encrypted to. This keeps its header within the size that
 * `decryptStream` accepts.
 */
const RECIPIENTS_MAX = 64;
/**
 * The age format encrypts each file with its own random key. This many of those keys are
 * remembered, so that a writer can read its files back to verify them. That happens right after the
 * write, so only the latest keys are needed.
 */
const FILE_KEYS_MAX = 64;

/** Names the option for the encryption key in error messages. */
export const KEY_OPTION = "--encryption-key (in Kubernetes, encryption.secretName)";

const POST_QUANTUM = /^age1(?:pq|tagpq)1/;

/**
 * Returns a warning if post-quantum and classic keys are mixed. age refuses that, but earlier
 * releases accepted it, and an upgrade must not stop the backups.
 */
function whyMixed(recipients: readonly string[]): string | null {
  const classic = recipients.filter((recipient) => !POST_QUANTUM.test(recipient));
  return classic.length === 0 || classic.length === recipients.length
    ? null
    : `new files have no post-quantum protection, because they are also encrypted to the classic key ${classic[0]}${classic.length > 1 ? ` and ${classic.length - 1} more` : ""}: replace each classic key with one from age-keygen -pq`;
}

export interface EncryptionSettings {
  /**
   * The path of an age private key file, or of a folder of key files such as a mounted Secret. Null
   * if none was given.
   */
  readonly keyPath: string | null;
  /** Additional public keys that can decrypt new files. */
  readonly recipients: readonly string[];
  /** Tells the user about keys that work, but protect less than intended. */
  readonly warn?: (sentence: string) => void;
}

/**
 * Encrypts and decrypts backups in the age format. The keys are read again for each file, so a
 * rotation needs no restart. A problem with a key is a BackupError with the code REFUSED, never
 * DAMAGED, so that no caller skips or deletes the file because of it.
 */
export class BackupEncryption {
  readonly #settings: EncryptionSettings;
  /**
   * The random per-file encryption keys of recently written files, by file name. They let a writer
   * verify its own files, even without a private key or after a key rotation.
   */
  readonly #fileKeys = new Map<string, Uint8Array>();
  #keysFromPipe: Keys | null = null;
  #wasUsed = false;
  #warning: string | null = null;

  private constructor(settings: EncryptionSettings) {
    this.#settings = settings;
  }

  /**
   * Loads and validates the encryption keys, so that an unusable key is reported before the command
   * does any work. @throws BackupError
   */
  static async open(settings: EncryptionSettings): Promise<BackupEncryption> {
    for (const text of settings.recipients) {
      await checkRecipient({ text, place: "--recipient" });
    }
    const encryption = new BackupEncryption(settings);
    await encryption.#keys();
    return encryption;
  }

  /** True if new files are encrypted. */
  get isOn(): boolean {
    return this.#settings.keyPath !== null || this.#settings.recipients.length > 0;
  }

  /** True once a file has been encrypted or decrypted. */
  get wasUsed(): boolean {
    return this.#wasUsed;
  }

  /** The warning about the keys that were last used for encryption, or null if there is none. */
  get warning(): string | null {
    return this.#warning;
  }

  async canDecrypt(): Promise<boolean> {
    return ((await this.#keys())?.identities.length ?? 0) > 0;
  }

  /** @throws BackupError REFUSED if new files cannot be encrypted with these keys. */
  async requireRecipients(): Promise<void> {
    await this.#recipients();
  }

  /**
   * Encrypts a stream, or returns it unchanged if encryption is off. The keys are read first, so
   * that nothing is written if they are unusable.
   *
   * @throws BackupError REFUSED
   */
  async encrypt(
    name: string,
    pieces: AsyncIterable<Uint8Array>,
  ): Promise<AsyncIterable<Uint8Array>> {
    if (!this.isOn) {
      return pieces;
    }
    const recipients = await this.#recipients();
    this.#wasUsed = true;
    return encryptStream(pieces, { recipients, onFileKey: (key) => this.#remember(name, key) });
  }

  /**
   * Forgets the random encryption key that was remembered for reading this file back. It must be
   * called after a failed write, since the name may then belong to another file with another key.
   */
  forget(name: string): void {
    this.#fileKeys.delete(name);
  }

  /**
   * Returns the plaintext of a file. A file that is not encrypted passes unchanged.
   *
   * @throws BackupError NO_KEY if the key is missing or wrong, or DAMAGED.
   */
  async *decrypt(
    name: string,
    pieces: AsyncIterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array, void, void> {
    await using file = await peek(pieces, AGE_START_BYTES);
    if (!isEncrypted(file.start)) {
      yield* file.pieces;
      return;
    }
    if (isArmored(file.start)) {
      throw new BackupError(
        "NO_KEY",
        `${name} was encrypted with age --armor, which is not supported: decrypt it with age --decrypt, and pass the result through a pipe`,
      );
    }
    const key = await this.#keyFor(name);
    this.#wasUsed = true;
    yield* decryptStream(name, file.pieces, key);
  }

  async #keyFor(name: string): Promise<DecryptionKey> {
    const fileKey = this.#fileKeys.get(name);
    if (fileKey !== undefined) {
      return { kind: "file key", fileKey };
    }
    const { keyPath } = this.#settings;
    const keys = await this.#keys();
    if (keyPath === null || keys === null) {
      throw new BackupError("NO_KEY", `${name} is encrypted: give its key with ${KEY_OPTION}`);
    }
    return { kind: "identities", identities: keys.identities, from: keyPath };
  }

  async #recipients(): Promise<readonly string[]> {
    const keys = await this.#keys();
    if (keys !== null && keys.unfitForWriting !== null) {
      throw new BackupError("REFUSED", keys.unfitForWriting);
    }
    const recipients = new Set([...(keys?.recipients ?? []), ...this.#settings.recipients]);
    if (recipients.size > RECIPIENTS_MAX) {
      throw new BackupError(
        "REFUSED",
        `a backup can be encrypted to at most ${RECIPIENTS_MAX} keys, found ${recipients.size}`,
      );
    }
    const warning = whyMixed([...recipients]);
    if (warning !== null && warning !== this.#warning) {
      this.#settings.warn?.(warning);
    }
    this.#warning = warning;
    return [...recipients];
  }

  async #keys(): Promise<Keys | null> {
    const { keyPath } = this.#settings;
    if (keyPath === null) {
      return null;
    }
    const keys = this.#keysFromPipe ?? (await readKeys(keyPath));
    this.#keysFromPipe = keys.canBeReadAgain ? null : keys;
    return keys;
  }

  #remember(name: string, fileKey: Uint8Array): void {
    this.#fileKeys.set(name, fileKey);
    for (const oldest of [...this.#fileKeys.keys()].slice(0, -FILE_KEYS_MAX)) {
      this.#fileKeys.delete(oldest);
    }
  }
}
