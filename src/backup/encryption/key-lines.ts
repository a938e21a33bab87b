import { decodeText } from "../../utils/decode-text.ts";

export const IDENTITY_PREFIX = "AGE-SECRET-KEY-";

/** Returns all lines of a key file, without comments and surrounding white space. */
export function keyLinesOf(bytes: Uint8Array): readonly string[] {
  return decodeText(bytes)
    .split(/\r\n|\r|\n/)
    .map((line) => line.replace(/#.*/, "").trim());
}
