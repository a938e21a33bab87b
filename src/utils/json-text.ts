import { isUtf8 } from "node:buffer";
import { decodeText } from "./decode-text.ts";

const ASCII_MAX = 0x7f;
const CHARACTERS_SHOWN = 20;

/**
 * Returns JSON that was saved with a byte order mark as plain UTF-8. Anything else is returned as
 * it is, because a state machine with the full interface may take any bytes.
 */
export function withoutByteOrderMark(bytes: Uint8Array): Uint8Array {
  // JSON begins with an ASCII character, and no byte order mark does.
  if ((bytes[0] ?? 0) <= ASCII_MAX) {
    return bytes;
  }
  const text = decodeText(bytes);
  return failureOf(text) === null && undecodedAt(bytes, text) === null ? Buffer.from(text) : bytes;
}

/** Says where the first mistake in JSON is, or returns null if there is none. */
export function describeJsonMistake(bytes: Uint8Array): string | null {
  const text = decodeText(bytes);
  const at = failureOf(text) === null ? undecodedAt(bytes, text) : mistakeAt(text);
  if (at === null) {
    return null;
  }
  const lines = text.slice(0, at).split("\n");
  const rest = text.slice(at, at + CHARACTERS_SHOWN);
  const found = rest === "" ? "the text ends too early" : `found ${JSON.stringify(rest)}`;
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${found}`;
}

function undecodedAt(bytes: Uint8Array, text: string): number | null {
  return isUtf8(bytes) || !text.includes("\ufffd") ? null : text.indexOf("\ufffd");
}

/** V8 gives no position for some mistakes, so this finds the longest start that has none. */
function mistakeAt(text: string): number {
  let [good, bad] = [0, text.length + 1];
  while (bad - good > 1) {
    const length = Math.floor((good + bad) / 2);
    const failure = failureOf(text.slice(0, length));
    const position = /\bat position (\d+)(?: \(line \d+ column \d+\))?$/.exec(failure ?? "")?.[1];
    const mayGoOn =
      failure === null || failure.startsWith("Unexpected end") || Number(position) >= length;
    [good, bad] = mayGoOn ? [length, bad] : [good, length];
  }
  return good;
}

function failureOf(text: string): string | null {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    if (error instanceof SyntaxError) {
      return error.message;
    }
    throw error;
  }
}
