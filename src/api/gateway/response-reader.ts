import type { Buffer } from "node:buffer";
import { LENGTH_DELIMITED, VARINT } from "../../utils/wire-writer.ts";

/** A field's value in the protobuf wire format: an integer for a varint, and bytes otherwise. */
export type WireValue = number | bigint | Buffer;

/** Reads a protobuf response of etcd's API field by field, with integers up to 2^64. */
export class ResponseReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** @throws TypeError for a wire type that no message of etcd has. */
  value(wireType: number): WireValue {
    switch (wireType) {
      case VARINT:
        return this.varint();
      case LENGTH_DELIMITED: {
        const from = Number(this.varint()) + this.#at;
        const bytes = this.#bytes.subarray(this.#at, from);
        this.#at = from;
        return bytes;
      }
      default:
        throw new TypeError(`an answer has a field of wire type ${wireType}`);
    }
  }

  /**
   * Reads an unsigned varint. Returns a number for up to 49 bits and a bigint for larger values.
   */
  varint(): number | bigint {
    let value = 0;
    let scale = 1;
    // Decode the first seven bytes of the varint without bigint. They carry 7 bits each, and a
    // JavaScript number holds 49 bits exactly.
    for (let count = 0; count < 7; count += 1) {
      const octet = this.#octet();
      value += (octet & 0x7f) * scale;
      if (octet < 0x80) {
        return value;
      }
      scale *= 0x80;
    }
    let large = BigInt(value);
    for (let shift = 49n; ; shift += 7n) {
      const octet = this.#octet();
      large += BigInt(octet & 0x7f) << shift;
      if (octet < 0x80) {
        return large;
      }
    }
  }

  #octet(): number {
    const octet = this.#bytes[this.#at];
    if (octet === undefined) {
      throw new TypeError("an answer is cut short");
    }
    this.#at += 1;
    return octet;
  }
}
