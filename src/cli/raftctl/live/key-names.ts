import { isUtf8 } from "node:buffer";
import { escapeUnprintable } from "../../../utils/printable-bytes.ts";

const NAME_BYTES_MAX = 512;
/** The longest key that the dashboard can open. Longer keys do not fit into a URL. */
export const ID_BYTES_MAX: number = 16 * 1024;
const ENCODED = "base64:";

/** Returns the key as a link names it: as text if it is text, and otherwise in base64url. */
export function idOf(key: Uint8Array): string | null {
  if (key.length > ID_BYTES_MAX) {
    return null;
  }
  const bytes = Buffer.from(key);
  const text = bytes.toString();
  return isUtf8(bytes) && !text.startsWith(ENCODED)
    ? text
    : `${ENCODED}${bytes.toString("base64url")}`;
}

export function keyOf(id: string): Uint8Array {
  return id.startsWith(ENCODED)
    ? Buffer.from(id.slice(ENCODED.length), "base64url")
    : Buffer.from(id);
}

/**
 * Formats a key for display on one line. Line breaks and tabs are escaped so that they are visible.
 */
export function nameOf(key: Uint8Array): string {
  const shown = cutText(key, NAME_BYTES_MAX);
  const text = escapeUnprintable(shown) ?? Buffer.from(shown).toString("utf8");
  const line = text.replaceAll("\n", "\\n").replaceAll("\t", "\\t");
  return shown.length < key.length ? `${line}… (${key.length} bytes)` : line;
}

/**
 * Cuts bytes to at most `bytesMax`, but never within a UTF-8 character, which would make the text
 * look like binary data.
 */
export function cutText(bytes: Uint8Array, bytesMax: number): Uint8Array {
  let end = Math.min(bytes.length, bytesMax);
  while (end < bytes.length && end > bytesMax - 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80) {
    end -= 1;
  }
  return bytes.subarray(0, end);
}
