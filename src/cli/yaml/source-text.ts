import { decodeText } from "../../utils/decode-text.ts";

/** A problem in a file, with its line and a message for the user. */
export class YamlError extends Error {
  override readonly name = "YamlError";
  /** The line number, counted from 1. Null if the problem concerns the whole file. */
  readonly line: number | null;

  constructor(message: string, line: number | null, options?: ErrorOptions) {
    super(message, options);
    this.line = line;
  }
}

/**
 * Decodes a file: UTF-8, or UTF-16 if it has a byte order mark, as on Windows. Line ends become
 * `\n`.
 *
 * @throws YamlError
 */
export function sourceTextOf(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  if (text.includes("\0")) {
    throw new YamlError(
      'is not text in UTF-8: save it as UTF-8 (an editor\'s "Save with encoding")',
      null,
    );
  }
  // Remove byte order marks from all line starts, because concatenated files have one in each
  // document.
  return text.replaceAll(/\r\n?/g, "\n").replaceAll(/^\uFEFF/gm, "");
}
