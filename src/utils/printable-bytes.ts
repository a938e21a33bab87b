import { CONTROL } from "./printable.ts";

/** Decodes bytes as UTF-8. Returns null if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | null {
  const buffer = Buffer.from(bytes);
  const text = buffer.toString("utf8");
  return Buffer.from(text).equals(buffer) ? text : null;
}

/**
 * Escapes bytes for a terminal: `\xNN` for a byte that is not text, `\\` for a backslash. Null if
 * they can be shown unchanged.
 */
export function escapeUnprintable(bytes: Uint8Array): string | null {
  const text = decodeUtf8(bytes);
  if (text !== null && !CONTROL.test(text)) {
    return null;
  }
  const characters = text === null ? Array.from(bytes, (byte) => String.fromCharCode(byte)) : text;
  let shown = "";
  for (const character of characters) {
    const isText = text === null ? /[\t\n\x20-\x7E]/.test(character) : !CONTROL.test(character);
    shown += isText ? character.replace("\\", "\\\\") : escapeBytes(character, text === null);
  }
  return shown;
}

/** Shows any bytes in quotes on one line, so that a key cannot pass for a message. */
export function quotedBytes(bytes: Uint8Array): string {
  return `"${bytesOnOneLine(bytes)}"`;
}

/** Shows any bytes on one line, with `\xNN` for quotes and for everything that is not visible. */
export function bytesOnOneLine(bytes: Uint8Array): string {
  const text = escapeUnprintable(bytes) ?? Buffer.from(bytes).toString().replaceAll("\\", "\\\\");
  return text.replaceAll(/[\p{C}\p{Zl}\p{Zp}"]/gu, (found) => escapeBytes(found, false));
}

function escapeBytes(character: string, isByte: boolean): string {
  const bytes = Buffer.from(character, isByte ? "latin1" : "utf8");
  return Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
}
