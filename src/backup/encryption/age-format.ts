const MAGIC = "age-encryption.org/";
const ARMOR = "-----BEGIN AGE ENCRYPTED FILE-----";

/** How many bytes `isEncrypted` and `isArmored` need. */
export const AGE_START_BYTES: number = ARMOR.length;

/**
 * Tells by its first bytes whether a file is encrypted with the `age` tool's format, in binary or
 * as text.
 */
export function isEncrypted(start: Buffer): boolean {
  return start.toString("latin1", 0, MAGIC.length) === MAGIC || isArmored(start);
}

/** True for the text form that `age --armor` writes. */
export function isArmored(start: Buffer): boolean {
  return start.toString("latin1", 0, ARMOR.length) === ARMOR;
}
