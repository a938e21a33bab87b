import { createCipheriv, createDecipheriv } from "node:crypto";

const ALGORITHM = "chacha20-poly1305";
const TAG_BYTES = 16;

interface Cipher {
  /** Returns the ciphertext, followed by its authentication tag. */
  encrypt(plaintext: Uint8Array): Uint8Array;
  /** @throws Error unless the authentication tag matches. */
  decrypt(sealed: Uint8Array): Uint8Array;
}

/**
 * The build puts this function in place of the one in `@noble/ciphers/chacha.js`, because OpenSSL
 * is two to three times as fast as JavaScript and the age library has no option for its cipher. The
 * nonces, the chunks and the detection of truncation remain the library's work.
 */
export function chacha20poly1305(key: Uint8Array, nonce: Uint8Array): Cipher {
  const options = { authTagLength: TAG_BYTES };
  return {
    encrypt: (plaintext) => {
      const cipher = createCipheriv(ALGORITHM, key, nonce, options);
      return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
    },
    decrypt: (sealed) => {
      const decipher = createDecipheriv(ALGORITHM, key, nonce, options);
      try {
        decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
        const plaintext = decipher.update(sealed.subarray(0, -TAG_BYTES));
        // This checks the tag. A stream cipher holds no bytes back, so it returns none.
        decipher.final();
        return plaintext;
      } catch (cause) {
        throw new Error("invalid authentication tag", { cause });
      }
    },
  };
}
