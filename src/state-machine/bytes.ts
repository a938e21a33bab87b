import { Buffer } from "node:buffer";
import { StateMachineError } from "./errors.ts";

/**
 * Wraps the bytes in a Buffer without copying them. A Buffer's native comparisons and conversions
 * are faster than JavaScript.
 */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Converts bytes to a "byte string", which has one character for each byte. Byte strings sort like
 * their bytes and can be the keys of a Map.
 */
export function toByteString(bytes: Uint8Array): string {
  return asBuffer(bytes).toString("latin1");
}

export function fromByteString(text: string): Buffer {
  return Buffer.from(text, "latin1");
}

export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  return Buffer.compare(left, right);
}

export function undecodable(reason: string): StateMachineError {
  return new StateMachineError(`cannot decode: ${reason}`, { code: "UNDECODABLE" });
}
