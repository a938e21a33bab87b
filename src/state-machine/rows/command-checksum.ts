import { Buffer } from "node:buffer";
import { crc32 } from "../../utils/crc32.ts";

const PIECE_CHARACTERS = 16 * 1024;
const INDEX = /^(?:0|[1-9]\d{0,9})$/;
const INDEX_MAX = 2 ** 32 - 2;

/**
 * Returns the CRC-32 of a parsed command as JSON with sorted properties, because a retry from
 * another program may write them in another order. The text is part of the format. It is built in
 * pieces and without a copy of the command, which may already fill much of the heap.
 */
export function checksumOf(command: unknown): number {
  let [text, checksum] = ["", 0];
  const write = (value: unknown): void => {
    if (text.length >= PIECE_CHARACTERS) {
      [text, checksum] = ["", crc32(Buffer.from(text), checksum)];
    }
    if (typeof value !== "object" || value === null) {
      text += JSON.stringify(value);
    } else if (Array.isArray(value)) {
      text += "[";
      for (let at = 0; at < value.length; at += 1) {
        text += at === 0 ? "" : ",";
        write(value[at]);
      }
      text += "]";
    } else {
      let separator = "";
      text += "{";
      for (const name of sortedNames(value)) {
        text += `${separator}${JSON.stringify(name)}:`;
        separator = ",";
        write(Reflect.get(value, name));
      }
      text += "}";
    }
  };
  write(command);
  return crc32(Buffer.from(text), checksum);
}

/** Names that are array indexes come first and in numerical order, as in every object. */
function sortedNames(value: object): readonly string[] {
  const names = Object.keys(value);
  const first = names.findIndex((name) => !INDEX.test(name) || Number(name) > INDEX_MAX);
  return first === -1 ? names : names.slice(0, first).concat(names.slice(first).sort());
}
