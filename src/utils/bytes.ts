import { Buffer } from "node:buffer";

/** 2^32, the value of the lowest bit in the high half of a 64-bit integer. */
const HIGH_HALF = 0x1_0000_0000;
/** The length of 2^53 - 1 as a varint. */
const VARINT_BYTES_MAX = 8;
/** A varint of up to this many bytes (7 bits each) always fits exactly into a JavaScript number. */
const EXACT_DIGITS_MAX = 7;
/** The length of any 64-bit integer as a varint. */
const INT64_BYTES_MAX = 10;
const TEXT_BYTES_MAX = 0xffff_ffff;

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Integers are big-endian, so that the bytes sort like the numbers. They are written by hand,
 * because this runs for every log entry and database row: the methods of a Buffer take three times
 * as long, and a new DataView eight times.
 */
export function writeUint32(target: Uint8Array, offset: number, value: number): number {
  target[offset] = value >>> 24;
  target[offset + 1] = value >>> 16;
  target[offset + 2] = value >>> 8;
  target[offset + 3] = value;
  return offset + 4;
}

export function readUint32(source: Uint8Array, offset: number): number {
  const high = ((source[offset] ?? 0) << 24) | ((source[offset + 1] ?? 0) << 16);
  const low = ((source[offset + 2] ?? 0) << 8) | (source[offset + 3] ?? 0);
  return (high | low) >>> 0;
}

/** Writes a non-negative safe integer as 8 big-endian bytes, and returns the offset after them. */
export function writeUint64(target: Uint8Array, offset: number, value: number): number {
  writeUint32(target, offset, Math.floor(value / HIGH_HALF));
  return writeUint32(target, offset + 4, value % HIGH_HALF);
}

/**
 * Reads a big-endian 64-bit integer. A value above 2^53 - 1 is rounded and is not a safe integer.
 */
export function readUint64(source: Uint8Array, offset: number): number {
  return readUint32(source, offset) * HIGH_HALF + readUint32(source, offset + 4);
}

/** Returns the size of a non-negative safe integer as a varint (base 128, lowest digit first). */
export function varintBytes(value: number): number {
  if (value < 0x80) {
    return 1;
  }
  if (value < 0x4000) {
    return 2;
  }
  let bytes = 3;
  for (let rest = Math.floor(value / 0x20_0000); rest > 0; rest = Math.floor(rest / 0x80)) {
    bytes += 1;
  }
  return bytes;
}

/** Writes the varint and returns the offset after it. */
export function writeVarint(target: Uint8Array, offset: number, value: number): number {
  let at = offset;
  let rest = value;
  while (rest >= 0x80) {
    target[at] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
    at += 1;
  }
  target[at] = rest;
  return at + 1;
}

/**
 * A signed 64-bit integer: a number if it is a safe one, else a bigint. So each value has one form
 * only, and `===` and the keys of a Map compare values.
 */
export type Int64 = number | bigint;

/**
 * Wraps a bigint to a signed 64-bit integer, and returns it as a number if it is a safe integer.
 */
export function toInt64(value: bigint): Int64 {
  const signed = BigInt.asIntN(64, value);
  const number = Number(signed);
  return Number.isSafeInteger(number) ? number : signed;
}

/**
 * Returns the size of a 64-bit integer as a varint. A negative value takes 10 bytes, as in
 * protobuf.
 */
export function int64Bytes(value: Int64): number {
  if (typeof value === "number" && value >= 0) {
    return varintBytes(value);
  }
  let bytes = 1;
  for (let rest = BigInt.asUintN(64, BigInt(value)); rest >= 0x80n; rest >>= 7n) {
    bytes += 1;
  }
  return bytes;
}

/**
 * Writes any 64-bit integer as a varint, and returns the offset after it. For a non-negative safe
 * integer, the bytes are the same as those of `writeVarint`.
 */
export function writeInt64(target: Uint8Array, offset: number, value: Int64): number {
  if (typeof value === "number" && value >= 0) {
    return writeVarint(target, offset, value);
  }
  let at = offset;
  let rest = BigInt.asUintN(64, BigInt(value));
  while (rest >= 0x80n) {
    target[at] = Number(rest & 0x7fn) | 0x80;
    rest >>= 7n;
    at += 1;
  }
  target[at] = Number(rest);
  return at + 1;
}

/**
 * A prefix for a field's name in an error message. It is joined to the name only on failure,
 * because fields are read for every put.
 */
type NamePrefix = "" | "the length of ";

/** Reads fields in order. On invalid data it throws the error that `fail` creates. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #fail: (reason: string) => Error;
  #at: number;

  constructor(
    bytes: Uint8Array,
    options: { readonly start?: number; readonly fail: (reason: string) => Error },
  ) {
    this.#bytes = bytes;
    this.#at = options.start ?? 0;
    this.#fail = options.fail;
  }

  byte(what: string, prefix: NamePrefix = ""): number {
    const value = this.#bytes[this.#at];
    if (value === undefined) {
      throw this.#fail(`${prefix}${what} is missing`);
    }
    this.#at += 1;
    return value;
  }

  boolean(what: string): boolean {
    const value = this.byte(what);
    if (value > 1) {
      throw this.#fail(`${what} must be 0 or 1, found ${value}`);
    }
    return value === 1;
  }

  uint32(what: string): number {
    return readUint32(this.#take(4, what), 0);
  }

  uint64(what: string): number {
    const value = readUint64(this.#take(8, what), 0);
    if (!Number.isSafeInteger(value)) {
      throw this.#fail(`${what} is above 2^53 - 1`);
    }
    return value;
  }

  varint(what: string, prefix: NamePrefix = ""): number {
    let value = 0;
    let scale = 1;
    for (let count = 0; count < VARINT_BYTES_MAX; count += 1) {
      const digit = this.byte(what, prefix);
      value += (digit & 0x7f) * scale;
      if (digit < 0x80) {
        if (!Number.isSafeInteger(value)) {
          break;
        }
        return value;
      }
      scale *= 0x80;
    }
    throw this.#fail(`${prefix}${what} is above 2^53 - 1`);
  }

  /** Reads what `writeInt64` has written. */
  int64(what: string): Int64 {
    let value = 0;
    let scale = 1;
    for (let count = 0; count < EXACT_DIGITS_MAX; count += 1) {
      const digit = this.byte(what);
      value += (digit & 0x7f) * scale;
      if (digit < 0x80) {
        return value;
      }
      scale *= 0x80;
    }
    return this.#largeInt64(what, BigInt(value));
  }

  /** Reads what `ByteWriter.signedVarint` has written. */
  signedVarint(what: string): number {
    const sign = this.byte(what);
    const magnitude = this.varint(what);
    if (sign > 1) {
      throw this.#fail(`${what} has the sign ${sign}, allowed are 0 and 1`);
    }
    return sign === 1 && magnitude !== 0 ? -magnitude : magnitude;
  }

  /** Reads a varint and that many bytes, which are a view of the same memory. */
  bytes(what: string): Uint8Array {
    return this.#take(this.varint(what, "the length of "), what);
  }

  /** Reads what `ByteWriter.text` has written. @throws TypeError if it is not UTF-8. */
  text(what: string): string {
    const encoded = this.#take(this.uint32(`the length of ${what}`), what);
    return new TextDecoder("utf-8", { fatal: true }).decode(encoded);
  }

  /** Reads what `ByteWriter.list` has written. */
  list<T>(what: string, read: () => T): readonly T[] {
    const items: T[] = [];
    for (let left = this.uint32(`the number of ${what}`); left > 0; left -= 1) {
      items.push(read());
    }
    return items;
  }

  rest(): Uint8Array {
    return this.#take(this.left(), "the rest");
  }

  left(): number {
    return this.#bytes.length - this.#at;
  }

  end(what: string): void {
    if (this.left() > 0) {
      throw this.#fail(`${what} has ${this.left()} bytes too many`);
    }
  }

  /**
   * Reads the remaining bytes of a varint that may be too large for a JavaScript number. `low` is
   * the value of the bytes that have already been read, and `what` names the field in errors.
   */
  #largeInt64(what: string, low: bigint): Int64 {
    let value = low;
    for (let count = EXACT_DIGITS_MAX; count < INT64_BYTES_MAX; count += 1) {
      const digit = this.byte(what);
      value |= BigInt(digit & 0x7f) << BigInt(7 * count);
      if (digit < 0x80) {
        return toInt64(value);
      }
    }
    throw this.#fail(`${what} has more than 64 bits`);
  }

  #take(length: number, what: string): Uint8Array {
    const end = this.#at + length;
    if (end > this.#bytes.length) {
      throw this.#fail(`${what} is cut off: ${length} bytes announced, ${this.left()} left`);
    }
    const part = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return part;
  }
}

/**
 * Encodes binary fields into a buffer that doubles in size as needed. Do not use it in hot paths,
 * such as code that runs for every put request.
 */
export class ByteWriter {
  #buffer: Buffer;
  #length = 0;

  constructor(bytes = 256) {
    this.#buffer = Buffer.allocUnsafe(bytes);
  }

  byte(value: number): this {
    this.#reserve(1);
    this.#buffer[this.#length] = value;
    this.#length += 1;
    return this;
  }

  uint32(value: number): this {
    this.#reserve(4);
    this.#length = writeUint32(this.#buffer, this.#length, value);
    return this;
  }

  uint64(value: number): this {
    this.#reserve(8);
    this.#length = writeUint64(this.#buffer, this.#length, value);
    return this;
  }

  varint(value: number): this {
    this.#reserve(VARINT_BYTES_MAX);
    this.#length = writeVarint(this.#buffer, this.#length, value);
    return this;
  }

  int64(value: Int64): this {
    this.#reserve(INT64_BYTES_MAX);
    this.#length = writeInt64(this.#buffer, this.#length, value);
    return this;
  }

  /**
   * Writes any safe integer as one byte for the sign, followed by the absolute value as a varint.
   */
  signedVarint(value: number): this {
    this.byte(value < 0 ? 1 : 0);
    return this.varint(Math.abs(value));
  }

  /** Writes the length as a varint, followed by the bytes. */
  bytes(value: Uint8Array): this {
    return this.varint(value.length).#append(value);
  }

  /** Writes the length in 4 bytes, followed by the text as UTF-8. */
  text(value: string): this {
    const encoded = Buffer.from(value);
    if (encoded.length > TEXT_BYTES_MAX) {
      throw new RangeError(`a text of ${encoded.length} bytes is longer than ${TEXT_BYTES_MAX}`);
    }
    return this.uint32(encoded.length).#append(encoded);
  }

  /** Writes the number of items in 4 bytes, and then calls `write` for each item. */
  list<T>(items: readonly T[], write: (item: T) => void): this {
    this.uint32(items.length);
    for (const item of items) {
      write(item);
    }
    return this;
  }

  /** Returns all written bytes as a view of the buffer. Nothing may be written afterwards. */
  finish(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  #append(value: Uint8Array): this {
    this.#reserve(value.length);
    this.#buffer.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2));
      this.#buffer.copy(larger, 0, 0, this.#length);
      this.#buffer = larger;
    }
  }
}

/**
 * Copies bytes that will be kept for long into memory of their own. An ordinary small Buffer is
 * part of a pool of up to 64 KiB, and would keep the whole pool in memory.
 */
export function keptCopy(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

export function totalBytes(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((bytes, { byteLength }) => bytes + byteLength, 0);
}
