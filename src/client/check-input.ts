/** The longest delay of a Node.js timer: 24.8 days. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/**
 * Converts an argument to bytes. A string is encoded as UTF-8.
 *
 * @throws TypeError that names the field, if the value is neither a string nor a Uint8Array.
 */
export function toBytes(field: string, value: unknown): Uint8Array {
  if (typeof value === "string") {
    return Buffer.from(value);
  }
  if (value instanceof Uint8Array) {
    return value;
  }
  throw new TypeError(`${field} must be a Uint8Array or a string, found ${show(value)}`);
}

/**
 * @throws TypeError unless the value is Infinity or a positive integer that a timer can wait for.
 */
export function checkTimeout(value: unknown): void {
  if (value !== Infinity) {
    checkInteger("timeoutMs", value, TIMEOUT_MS_MAX);
  }
}

/** @throws TypeError unless the value is an integer from 1 to `max`. */
export function checkInteger(field: string, value: unknown, max: number): void {
  if (!Number.isSafeInteger(value) || Number(value) < 1 || Number(value) > max) {
    const orInfinity = field === "timeoutMs" ? ", or Infinity" : "";
    throw new TypeError(
      `${field} must be an integer from 1 to ${max}${orInfinity}, found ${show(value)}`,
    );
  }
}

/** Formats a value for an error message. Strings are quoted. */
export function show(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
