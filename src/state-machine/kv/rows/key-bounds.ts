import { compareBytes, fromByteString, toByteString } from "../../bytes.ts";

export interface KeyBounds {
  readonly start: Uint8Array;
  /** The exclusive upper bound; null if there is none. */
  readonly end: Uint8Array | null;
}

/** Like `KeyBounds`, but as byte strings, which are faster to compare with keys in that form. */
export interface StringBounds {
  readonly start: string;
  /** The exclusive upper bound; null if there is none. */
  readonly end: string | null;
}

export const ALL_KEYS: KeyBounds = { start: new Uint8Array(0), end: null };

export function isEmpty({ start, end }: KeyBounds): boolean {
  return end !== null && compareBytes(start, end) >= 0;
}

export function toStringBounds({ start, end }: KeyBounds): StringBounds {
  return { start: toByteString(start), end: end === null ? null : toByteString(end) };
}

export function toKeyBounds({ start, end }: StringBounds): KeyBounds {
  return { start: fromByteString(start), end: end === null ? null : fromByteString(end) };
}

/** All keys that begin with `prefix`, whose last byte must not be 0xff. */
export function prefixBounds(prefix: string): { readonly start: string; readonly end: string } {
  const last = String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { start: prefix, end: prefix.slice(0, -1) + last };
}

/** The first possible key above `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const after = new Uint8Array(key.length + 1);
  after.set(key);
  return after;
}

/**
 * Converts etcd's `key` and `rangeEnd` to bounds. `end` is null if the range has no upper bound.
 */
export function keyBounds(range: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array }): {
  readonly start: Uint8Array;
  readonly end: Uint8Array | null;
} {
  const { key, rangeEnd } = range;
  if (rangeEnd.length === 0) {
    return { start: key, end: keyAfter(key) };
  }
  return { start: key, end: rangeEnd.length === 1 && rangeEnd[0] === 0 ? null : rangeEnd };
}
