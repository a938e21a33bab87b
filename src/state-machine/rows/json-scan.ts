import { Buffer, isUtf8 } from "node:buffer";
import { asBuffer } from "../bytes.ts";
import { INPUT_VALUES_MAX, type Objection } from "./checks.ts";

/** What a row and each value in it count for besides their bytes. They are part of the format. */
const ROW_WEIGHT = 64;
const VALUE_WEIGHT = 32;
/** Every integer with fewer digits is below 2^53. */
const LONG_DIGITS = 16;
const DIGITS_SHOWN = 40;
const [SPACE, QUOTE, PLUS, COMMA, DOT, ZERO, NINE] = [0x20, 0x22, 0x2b, 0x2c, 0x2e, 0x30, 0x39];
const [MINUS, BACKSLASH, OPEN, CLOSE, LETTER_E] = [0x2d, 0x5c, 0x7b, 0x7d, 0x65];
const [OPEN_LIST, COLON] = [0x5b, 0x3a];
const PARSED_BYTES_MAX = 16 * 1024;
/** Setting this bit turns a square bracket into a brace, and a capital into a small letter. */
const SMALL = 0x20;

/** The start of a call to which `withForbiddenValue` has added its sentence. */
const MARKED = /^\{"(?:command|query)":\["forbidden",("(?:[^"\\]|\\.)*")\],/;
const MARK_BYTES_MAX = 4096;

/**
 * Adds to the JSON of a call that its input had a forbidden value. The sentence is the value of a
 * name that comes again, so parsing drops it: a cluster at format version 17 and the checksum of an
 * idempotency key see the same call as without it.
 */
export function withForbiddenValue(json: Buffer, kind: string, sentence: string): Buffer {
  const mark = `{"${kind}":${JSON.stringify(["forbidden", sentence])},`;
  return Buffer.concat([Buffer.from(mark), json.subarray(1)]);
}

/** Estimates the memory that reading a row takes, which for small values is far above its size. */
export function weightOf(key: Uint8Array, json: Uint8Array | null): number {
  const ofValue = json === null ? 0 : json.length + VALUE_WEIGHT * scan(json).values;
  return ROW_WEIGHT + key.length + ofValue;
}

/**
 * Returns why a call has too many values, or null. Ask before parsing it: nested values can take
 * 50 times the memory of their text, so one request could fill the heap of a small member.
 */
export function objectionToSize(json: Uint8Array): Objection | null {
  // Each value after the first takes at least one byte.
  return json.length < INPUT_VALUES_MAX ? null : objectionToCount(scan(json).values);
}

/** Counts an array or an object as one value, besides those in it. The JSON may be invalid. */
export function countValues(json: Uint8Array): number {
  return scan(json).values;
}

function objectionToCount(values: number): Objection | null {
  if (values <= INPUT_VALUES_MAX) {
    return null;
  }
  const sentence = `a call may have at most ${INPUT_VALUES_MAX} JSON values, found ${values}: divide it into several`;
  return { about: "size", sentence };
}

/** Returns why valid JSON would not reach the application as it was sent, or is too large. */
export function objectionToInput(json: Uint8Array): Objection | null {
  const { values, inexact } = scan(json);
  const tooLarge = objectionToCount(values);
  if (tooLarge !== null) {
    return tooLarge;
  }
  const isMarked = json[9] === OPEN_LIST || json[11] === OPEN_LIST;
  const [, marked] =
    (isMarked && MARKED.exec(asBuffer(json).toString("utf8", 0, MARK_BYTES_MAX))) || [];
  if (marked !== undefined) {
    return { about: "input", sentence: String(JSON.parse(marked)) };
  }
  if (inexact !== null) {
    const sentence = `the integer ${inexact.slice(0, DIGITS_SHOWN)} would become ${Number(inexact)} in JavaScript: send it as a string`;
    return { about: "input", sentence };
  }
  return isUtf8(json) ? null : { about: "input", sentence: "the JSON is not valid UTF-8" };
}

/**
 * Counts the values in JSON, and finds the first integer that parsing would change. A value counts
 * where it begins, because the parser needs memory even for those that are never closed.
 */
function scan(json: Uint8Array): { readonly values: number; readonly inexact: string | null } {
  let values = 1;
  let inexact: string | null = null;
  let previous = 0;
  for (let at = 0; at < json.length; at += 1) {
    const byte = json[at] ?? 0;
    if ((previous | SMALL) === OPEN && byte > SPACE && (byte | SMALL) !== CLOSE) {
      values += 1;
    }
    if (byte === QUOTE) {
      for (at += 1; at < json.length && json[at] !== QUOTE;) {
        at += json[at] === BACKSLASH ? 2 : 1;
      }
    } else if (byte === COMMA) {
      values += 1;
    } else if (byte >= ZERO && byte <= NINE) {
      const start = at;
      while (isInNumber(json[at + 1] ?? 0)) {
        at += 1;
      }
      if (at + 1 - start >= LONG_DIGITS && inexact === null) {
        const text = asBuffer(json).toString("latin1", start, at + 1);
        const digits = /^(\d+)(?:\.0+)?$/.exec(text)?.[1];
        const isChanged = digits !== undefined && String(Number(digits)) !== digits;
        inexact = isChanged ? `${previous === MINUS ? "-" : ""}${text}` : null;
      }
    }
    previous = byte > SPACE ? byte : previous;
  }
  return { values, inexact };
}

/**
 * Parses only these fields of a row as `JSON.stringify` wrote it, and leaves an array or an object
 * in them empty. Parsing all of a large row can take more than ten times its size.
 */
export function decodeFields(json: Uint8Array, fields: readonly string[]): unknown {
  const text = (start: number, end: number): string => asBuffer(json).toString("utf8", start, end);
  if (json.length <= PARSED_BYTES_MAX) {
    return JSON.parse(text(0, json.length));
  }
  const names = new Set(fields.map((field) => JSON.stringify(field)));
  const found: string[] = [];
  let [depth, start, colon] = [0, 1, 0];
  for (let at = 0; at < json.length && json[0] === OPEN; at += 1) {
    const byte = json[at] ?? 0;
    if (byte === QUOTE) {
      for (at += 1; at < json.length && json[at] !== QUOTE;) {
        at += json[at] === BACKSLASH ? 2 : 1;
      }
    } else if (depth === 1 && byte === COLON) {
      colon = at;
    } else if (depth === 1 && (byte === COMMA || byte === CLOSE)) {
      const [name, first] = [text(start, colon), json[colon + 1]];
      if (names.has(name)) {
        const empty = first === OPEN ? "{}" : first === OPEN_LIST ? "[]" : null;
        found.push(`${name}:${empty ?? text(colon + 1, at)}`);
      }
      start = at + 1;
    } else if ((byte | SMALL) === OPEN || (byte | SMALL) === CLOSE) {
      depth += (byte | SMALL) === OPEN ? 1 : -1;
    }
  }
  return JSON.parse(`{${found.join(",")}}`);
}

function isInNumber(byte: number): boolean {
  const isSign = byte === PLUS || byte === MINUS;
  return (byte >= ZERO && byte <= NINE) || byte === DOT || (byte | SMALL) === LETTER_E || isSign;
}
