import { Buffer } from "node:buffer";
import { asBuffer } from "../bytes.ts";

/**
 * The maximum nesting of JSON values. Deeper values could overflow the stack on one member but not
 * on another, and their results would then differ.
 */
export const LEVELS_MAX = 100;

/**
 * Parses JSON, and returns null if it is invalid or nested too deeply. The parser's message is
 * dropped, because it differs between releases of Node.js and so must not become part of a result.
 */
export function decodeJson(bytes: Uint8Array): { readonly value: unknown } | null {
  try {
    const value: unknown = JSON.parse(asBuffer(bytes).toString());
    return isDeeper(value, LEVELS_MAX) ? null : { value };
  } catch (error) {
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
}

/** @throws TypeError if JSON cannot represent the value. */
export function encodeJson(value: unknown): Buffer {
  if (value instanceof Promise) {
    throw new TypeError("a promise was returned: apply and query must not be async");
  }
  if (typeof value === "object" && value !== null && "next" in value && Symbol.iterator in value) {
    throw new TypeError("an iterator was returned: put its entries into an array");
  }
  const text: unknown = JSON.stringify(value ?? null);
  if (typeof text !== "string") {
    throw new TypeError(`a ${typeof value} is not JSON`);
  }
  return Buffer.from(text);
}

/** Parses JSON that this machine has stored. */
export function decodeStored(bytes: Uint8Array): unknown {
  return JSON.parse(asBuffer(bytes).toString());
}

function isDeeper(value: unknown, levels: number): boolean {
  return (
    typeof value === "object" &&
    value !== null &&
    (levels === 0 ||
      (Array.isArray(value) ? value : Object.values(value)).some((inner) =>
        isDeeper(inner, levels - 1),
      ))
  );
}
