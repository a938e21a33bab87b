import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { decodeText } from "../../utils/decode-text.ts";
import { Encrypter, identityToRecipient } from "./age-library.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { joinPieces } from "../backup-destination.ts";
import { BackupError } from "../backup-error.ts";
import { IDENTITY_PREFIX, keyLinesOf } from "./key-lines.ts";

const KEY_ENTRY = "key";
const RECIPIENTS_ENTRY = "recipients";
/** The size limit for a key file, which is also the limit for a Kubernetes Secret. */
const FILE_BYTES_MAX = 1024 * 1024;

/** In age, an identity is a private key, and a recipient is a public key. */
export interface Keys {
  /** All private keys (age identities) that may decrypt a file, including old ones. */
  readonly identities: readonly string[];
  /** The public keys (age recipients) that new files are encrypted to. */
  readonly recipients: readonly string[];
  /**
   * The reason why these encryption keys must not be used to encrypt new backup files, or null if
   * they may be used.
   */
  readonly unfitForWriting: string | null;
  /**
   * True if the encryption keys can be reloaded from their file or folder. False if they came
   * through a pipe, which can be read only once.
   */
  readonly canBeReadAgain: boolean;
}

interface Line {
  readonly text: string;
  /**
   * Says where the line is, such as "line 3 of FILE". Messages never quote the line itself, since
   * it may be a private key.
   */
  readonly place: string;
}

/**
 * Reads an age identity file, or a folder such as a mounted Secret. In a folder, new files are
 * encrypted to the entries `key` and `recipients`, and identities in other entries only decrypt.
 *
 * @throws BackupError REFUSED
 */
export async function readKeys(path: string): Promise<Keys> {
  if (containsIdentity(path) || containsIdentity(decodeBase64(path))) {
    throw refused("the encryption key must be given as the path of a file, not as the key itself");
  }
  try {
    const found = await stat(path);
    return found.isDirectory()
      ? await readFolder(path)
      : {
          ...(await readIdentityFile(path)),
          unfitForWriting: null,
          canBeReadAgain: found.isFile(),
        };
  } catch (error) {
    if (error instanceof BackupError) {
      throw error;
    }
    throw refused(`the encryption key ${path} cannot be read: ${errorText(error)}`);
  }
}

/**
 * Returns the given public key (an age recipient) if files can be encrypted to it.
 *
 * @throws BackupError REFUSED
 */
export async function checkRecipient({ text, place }: Line): Promise<string> {
  if (containsIdentity(text) || containsIdentity(decodeBase64(text))) {
    throw refused(`${place} is a private key: give its public key, which age-keygen -y prints`);
  }
  try {
    const encrypter = new Encrypter();
    encrypter.addRecipient(text);
    await encrypter.encrypt("");
    return text;
  } catch {
    throw refused(
      `${place} must be an age public key that begins with age1, found ${JSON.stringify(text.slice(0, 80))}`,
    );
  }
}

async function readFolder(folder: string): Promise<Keys> {
  // In a mounted Secret, the names that begin with a dot are Kubernetes' own.
  const names = (await readdir(folder)).filter((name) => !name.startsWith(".")).sort();
  const current = names.includes(KEY_ENTRY)
    ? await readIdentityFile(join(folder, KEY_ENTRY))
    : null;
  const identities = [...(current?.identities ?? [])];
  const recipients = [...(current?.recipients ?? [])];
  for (const name of names.filter((one) => one !== KEY_ENTRY)) {
    const path = join(folder, name);
    if (name === RECIPIENTS_ENTRY) {
      recipients.push(...(await Promise.all((await readLines(path)).map(checkRecipient))));
    } else {
      identities.push(...(await readOldIdentities(path)));
    }
  }
  const lacksKey = `the encryption key ${folder} has no entry named "${KEY_ENTRY}" with an age identity; its entries are: ${names.join(", ") || "none"}`;
  if (identities.length === 0 && recipients.length === 0) {
    throw refused(lacksKey);
  }
  const unfitForWriting = current === null && identities.length > 0 ? lacksKey : null;
  return { identities, recipients, unfitForWriting, canBeReadAgain: true };
}

async function readIdentityFile(path: string): Promise<Pick<Keys, "identities" | "recipients">> {
  const lines = (await readLines(path)).filter(({ text }) => !isKeygenMessage(text));
  if (lines.length === 0) {
    throw refused(`${path} contains no age identity: create one with age-keygen`);
  }
  if (containsIdentity(decodeBase64(lines.map(({ text }) => text).join("")))) {
    throw refused(
      `${path} is encoded in base64, as kubectl prints a Secret: decode it with base64 -d`,
    );
  }
  return {
    identities: lines.map(({ text }) => text),
    recipients: await Promise.all(lines.map(recipientOf)),
  };
}

/**
 * Reads the private keys (age identities) in one file of a key folder. A file without any, such as
 * a text note or a bucket's credentials, is ignored.
 */
async function readOldIdentities(path: string): Promise<readonly string[]> {
  let lines: readonly Line[];
  try {
    const found = await stat(path);
    lines = found.isFile() && found.size <= FILE_BYTES_MAX ? await readLines(path) : [];
  } catch (error) {
    // While Kubernetes updates a Secret, the link of a removed entry briefly leads nowhere.
    if (errorCode(error) === "ENOENT") {
      return [];
    }
    throw error;
  }
  const identities = lines.filter(({ text }) => text.startsWith(IDENTITY_PREFIX));
  await Promise.all(identities.map(recipientOf));
  return identities.map(({ text }) => text);
}

async function recipientOf({ text, place }: Line): Promise<string> {
  if (text.startsWith("age1")) {
    throw refused(
      `${place} is a public key, but a private key (${IDENTITY_PREFIX}1...) is needed: public keys belong in --recipient, or in the Secret's entry "${RECIPIENTS_ENTRY}"`,
    );
  }
  try {
    return await identityToRecipient(text);
  } catch {
    // The library's error is dropped, because its message would quote the private key.
    throw refused(
      `${place} is not a valid age identity: it must be ${IDENTITY_PREFIX}1... as age-keygen writes it; SSH keys, plugins and passphrases are not supported`,
    );
  }
}

/** Returns the lines that have content, without comments and surrounding white space. */
async function readLines(path: string): Promise<readonly Line[]> {
  const bytes = await joinPieces(createReadStream(path, { end: FILE_BYTES_MAX }));
  if (bytes.length > FILE_BYTES_MAX) {
    throw refused(`${path} is not a key file: it has more than ${FILE_BYTES_MAX} bytes`);
  }
  return keyLinesOf(bytes)
    .map((text, at) => ({ text, place: `line ${at + 1} of ${path}` }))
    .filter(({ text }) => text !== "");
}

/**
 * Returns true if the text contains an age private key. The prefix alone is not enough, because a
 * file may be named age-secret-key-2026.txt.
 */
function containsIdentity(text: string): boolean {
  return /AGE-SECRET-KEY-(PQ-)?1[A-Z\d]{20}/i.test(text);
}

/**
 * Decodes base64, in order to recognize a common mistake: kubectl prints the entries of a Secret in
 * base64, and people forget to decode them.
 */
function decodeBase64(text: string): string {
  return Buffer.from(text, "base64").toString("latin1");
}

/**
 * Recognizes the line that age-keygen prints on standard error, which people sometimes save
 * together with the key.
 */
function isKeygenMessage(text: string): boolean {
  return text.startsWith("Public key: ");
}

function refused(message: string): BackupError {
  return new BackupError("REFUSED", message);
}

/** Whether a file that begins like this holds a private key. Snapshots are never plain text. */
export function isKeyFile(start: Buffer): boolean {
  const text = decodeText(start);
  return text.includes(IDENTITY_PREFIX) && !text.includes("\0");
}
