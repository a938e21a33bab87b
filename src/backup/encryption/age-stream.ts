import { getFips } from "node:crypto";
import { peek } from "../../utils/peek.ts";
import { errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { Decrypter, Encrypter, type Stanza } from "./age-library.ts";

/**
 * The largest age header that is accepted, which is enough for 80 post-quantum recipients. Without
 * a limit, the library would read a damaged header without end.
 */
const HEADER_BYTES_MAX = 128 * 1024;

/**
 * The key with which an age-encrypted file is decrypted: either private keys ("identities"), or the
 * file's own key. age encrypts each file with a random file key, and stores that key in the header,
 * encrypted to each public key. Whoever knows the file key needs no private key.
 */
export type DecryptionKey =
  | { readonly kind: "identities"; readonly identities: readonly string[]; readonly from: string }
  | { readonly kind: "file key"; readonly fileKey: Uint8Array };

/** Encrypts a stream. If the stream fails, the result lacks its last chunk and cannot be read. */
export async function* encryptStream(
  pieces: AsyncIterable<Uint8Array>,
  options: {
    readonly recipients: readonly string[];
    readonly onFileKey: (fileKey: Uint8Array) => void;
  },
): AsyncGenerator<Uint8Array, void, void> {
  requireCipher();
  const encrypter = new Encrypter();
  for (const recipient of options.recipients) {
    encrypter.addRecipient(recipient);
  }
  // The age library generates a random key for each file and passes it to every recipient. This
  // extra recipient only captures that key, so that the writer can read its own file back, and adds
  // nothing to the file's header.
  encrypter.addRecipient({
    wrapFileKey: (fileKey) => {
      options.onFileKey(fileKey);
      return [];
    },
  });
  yield* await encrypter.encrypt(webStream(pieces));
}

/**
 * Decrypts a stream. Each piece is authenticated before it is returned.
 *
 * @throws BackupError REFUSED for a wrong key, or DAMAGED. Errors of the stream stay unchanged.
 */
export async function* decryptStream(
  name: string,
  source: AsyncIterable<Uint8Array>,
  key: DecryptionKey,
): AsyncGenerator<Uint8Array, void, void> {
  requireCipher();
  await using file = await peek(source, HEADER_BYTES_MAX);
  if (!file.start.includes("\n--- ")) {
    throw damaged(name, "its age header has no end");
  }
  const sourceErrors = new Set<unknown>();
  async function* watched(): AsyncGenerator<Uint8Array, void, void> {
    try {
      yield* file.pieces;
    } catch (error) {
      sourceErrors.add(error);
      throw error;
    }
  }
  try {
    yield* await decrypterFor(name, key).decrypt(webStream(watched()));
  } catch (error) {
    const isKnown = error instanceof BackupError || sourceErrors.has(error);
    throw isKnown ? error : damaged(name, errorText(error));
  }
}

/** The age library takes any failure of its cipher for a wrong key or a damaged file. */
function requireCipher(): void {
  if (getFips() === 1) {
    throw new BackupError(
      "REFUSED",
      "encrypted backups use ChaCha20-Poly1305, which Node.js does not offer in FIPS mode: run this program without that mode, or use the program age on the file",
    );
  }
}

function decrypterFor(name: string, key: DecryptionKey): Decrypter {
  const decrypter = new Decrypter();
  if (key.kind === "file key") {
    decrypter.addIdentity({ unwrapFileKey: () => key.fileKey });
    return decrypter;
  }
  for (const identity of key.identities) {
    decrypter.addIdentity(identity);
  }
  // The age library tries private keys (identities) in order, so this dummy is only reached if none
  // of the configured keys fits. It throws an error that tells the user what to do.
  decrypter.addIdentity({
    unwrapFileKey: (stanzas: readonly Stanza[]) => {
      throw new BackupError(
        "NO_KEY",
        stanzas.some(({ args }) => args[0] === "scrypt")
          ? `${name} is encrypted with a passphrase, which is not supported: decrypt it with age --decrypt, and pass the result through a pipe`
          : `${name} is encrypted, and no key in ${key.from} can decrypt it: add the key that was in use when the file was written`,
      );
    },
  });
  return decrypter;
}

function webStream(pieces: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const iterator = pieces[Symbol.asyncIterator]();
  return new ReadableStream<Uint8Array>(
    {
      pull: async (controller) => {
        const next = await iterator.next();
        if (next.done === true) {
          controller.close();
        } else {
          controller.enqueue(next.value);
        }
      },
      cancel: async () => {
        await iterator.return?.();
      },
    },
    { highWaterMark: 0 },
  );
}

function damaged(name: string, reason: string): BackupError {
  return new BackupError(
    "DAMAGED",
    `${name} is damaged or cut off: it cannot be decrypted (${reason})`,
  );
}
