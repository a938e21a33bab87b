import { Buffer } from "node:buffer";
import { assert } from "./assert.ts";
import { type Int64, int64Bytes, varintBytes, writeInt64, writeVarint } from "./bytes.ts";

export const VARINT = 0;
export const FIXED64 = 1;
export const LENGTH_DELIMITED = 2;
export const FIXED32 = 5;

/**
 * Encoded size of a protobuf integer field with a field number below 16; 0 if it has proto3's
 * default value.
 */
export function integerFieldBytes(value: number): number {
  return value === 0 ? 0 : 1 + varintBytes(value);
}

/** Like `integerFieldBytes`, for an int64 field, whose negative values take ten bytes. */
export function int64FieldBytes(value: Int64): number {
  return value === 0 ? 0 : 1 + int64Bytes(value);
}

/** Encoded size of a protobuf field with a field number below 16 that holds `length` bytes. */
export function lengthFieldBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}

/**
 * Encoded size of a protobuf bytes field with a field number below 16; 0 if it is empty and
 * therefore not written.
 */
export function bytesFieldBytes(value: Uint8Array): number {
  return value.length === 0 ? 0 : lengthFieldBytes(value.length);
}

/**
 * Writes protobuf into a buffer whose size the caller has computed, so everything is copied only
 * once.
 */
export class WireWriter {
  readonly #buffer: Buffer;
  #offset = 0;

  /** The message is written to the start of `memory`, if that is given. */
  constructor(sizeBytes: number, memory?: Buffer) {
    this.#buffer = memory?.subarray(0, sizeBytes) ?? Buffer.allocUnsafe(sizeBytes);
  }

  /** Writes an integer field, unless it is 0, which is proto3's default value. */
  integerField(field: number, value: number): void {
    if (value !== 0) {
      this.varint(field * 8 + VARINT);
      this.varint(value);
    }
  }

  int64Field(field: number, value: Int64): void {
    if (value !== 0) {
      this.varint(field * 8 + VARINT);
      this.#offset = writeInt64(this.#buffer, this.#offset, value);
    }
  }

  booleanField(field: number, value: boolean): void {
    this.integerField(field, value ? 1 : 0);
  }

  bytesField(field: number, value: Uint8Array): void {
    if (value.length > 0) {
      this.lengthPrefix(field, value.length);
      this.encoded(value);
    }
  }

  /**
   * Like `bytesField`, but only leaves room for the value, and returns its offset. The caller must
   * fill that room before the message is used, because it holds arbitrary bytes.
   */
  reserveField(field: number, length: number): number {
    if (length > 0) {
      this.lengthPrefix(field, length);
      this.#offset += length;
    }
    return this.#offset - length;
  }

  /** Appends bytes that are already encoded. */
  encoded(fields: Uint8Array): void {
    this.#buffer.set(fields, this.#offset);
    this.#offset += fields.length;
  }

  /**
   * Writes the tag and the length of a length-delimited field. The caller writes its content next.
   */
  lengthPrefix(field: number, length: number): void {
    this.varint(field * 8 + LENGTH_DELIMITED);
    this.varint(length);
  }

  varint(value: number): void {
    this.#offset = writeVarint(this.#buffer, this.#offset, value);
  }

  finish(): Uint8Array {
    assert(
      this.#offset === this.#buffer.length,
      "a message of {} bytes was computed to have {}",
      this.#offset,
      this.#buffer.length,
    );
    return this.#buffer;
  }
}
