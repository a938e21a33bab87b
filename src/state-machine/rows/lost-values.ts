import type { Buffer } from "node:buffer";
import { types } from "node:util";
import { LEVELS_MAX } from "./json.ts";

/**
 * Looks for a part of `value` whose contents are missing from its JSON, `encoded`. Returns a
 * sentence such as "members.ids is a Set, which JSON cannot hold: use an array", or null.
 */
export function findLostValue(value: unknown, encoded: Buffer): string | null {
  // JSON.stringify writes `{}` or `null` for whatever it loses, so most values need no search.
  const found = encoded.includes("{}") || encoded.includes("null") ? search(value, 0) : null;
  if (found === null) {
    return null;
  }
  const path = found.path.replace(/^\./, "") || "the value";
  return `${path} is ${found.what}, which JSON cannot hold: ${found.advice}`;
}

interface LostValue {
  readonly path: string;
  readonly what: string;
  readonly advice: string;
}

function search(value: unknown, level: number): LostValue | null {
  const lost = describeLost(value);
  if (lost !== null) {
    return { path: "", what: lost[0], advice: lost[1] };
  }
  if (typeof value !== "object" || value === null || "toJSON" in value || level >= LEVELS_MAX) {
    return null;
  }
  for (const [name, inner] of Object.entries(value)) {
    const found = search(inner, level + 1);
    if (found !== null) {
      return { ...found, path: `${Array.isArray(value) ? `[${name}]` : `.${name}`}${found.path}` };
    }
  }
  return null;
}

export type Description = readonly [what: string, advice: string];

/**
 * Describes a value of a kind that format version 17 refuses. The texts are part of that format.
 */
export function describeLost(value: unknown): Description | null {
  if (typeof value === "number") {
    return Number.isFinite(value) ? null : [String(value), "use a finite number, or null"];
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return null;
  }
  if (types.isDate(value)) {
    return Number.isNaN(value.getTime()) ? ["an invalid Date", "use a valid one, or null"] : null;
  }
  if ("toJSON" in value) {
    return null;
  }
  if (types.isMap(value) || types.isWeakMap(value)) {
    return ["a Map", "use a plain object, as from Object.fromEntries(map)"];
  }
  if (types.isSet(value) || types.isWeakSet(value)) {
    return ["a Set", "use an array, as from [...set]"];
  }
  if (types.isPromise(value)) {
    return ["a promise", "do not call async functions"];
  }
  if (types.isAnyArrayBuffer(value) || types.isRegExp(value)) {
    return [types.isRegExp(value) ? "a RegExp" : "an ArrayBuffer", "use a string"];
  }
  return "next" in value && Symbol.iterator in value
    ? ["an iterator", "put its entries into an array"]
    : null;
}
