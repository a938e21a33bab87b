import { types } from "node:util";
import { describeLost, type Description } from "./lost-values.ts";

/** `JSON.stringify` overflows the stack at a few thousand levels, which would stop the member. */
const STORED_LEVELS_MAX = 500;
const PATH_CHARACTERS_SHOWN = 200;
const COMMENT_OR_TEXT = /\/\*[\s\S]*?\*\/|\/\/.*|(["'`])(?:\\[\s\S]|(?!\1)[^\\])*\1/g;
/** The declaration of an instance's private field, or what tsc, Babel and esbuild compile it to. */
const PRIVATE_FIELD = /[{};\n]\s*#[\w$]+[ \t]*[=;}\r\n]|_classPrivateField|__private(?:Get|Add)\b/;
// oxlint-disable-next-line no-control-regex -- JSON writes these as six characters
const ESCAPED = /[\0-\x1f"\\]|\p{Surrogate}/gu;
const DATE_BYTES = 26;
const USE_FIELDS = "store its fields in a plain object, or give it a toJSON method";

export type Finding =
  /** The sentence is like "job.error is an Error, which JSON cannot hold: store its message". */
  { readonly kind: "forbidden"; readonly sentence: string } | { readonly kind: "tooLarge" };

export interface SearchOptions {
  /**
   * The search ends once the JSON is sure to be larger, which it then finds without building it.
   */
  readonly bytesMax: number;
  /**
   * If true, no getter or `toJSON` is called, which could change the effect of an older command.
   */
  readonly isPassive: boolean;
}

/**
 * Looks for a part of `value` that would not be read back as it was written. These are allowed:
 * null, undefined, booleans, finite numbers, strings, arrays, plain objects, instances whose data
 * is in ordinary fields, and whatever has a `toJSON` method, except binary data.
 */
export function findForbidden(value: unknown, options: SearchOptions): Finding | null {
  const search: Search = { bytesLeft: options.bytesMax, isPassive: options.isPassive, path: [] };
  const found = visit(value, search, 0);
  if (found === null) {
    return null;
  }
  if (found === "tooLarge") {
    return { kind: "tooLarge" };
  }
  const whole = search.path.reverse().join("").replace(/^\./, "") || "the value";
  const path =
    whole.length > PATH_CHARACTERS_SHOWN ? `${whole.slice(0, PATH_CHARACTERS_SHOWN)}...` : whole;
  return {
    kind: "forbidden",
    sentence: `${path} is ${found[0]}, which JSON cannot hold: ${found[1]}`,
  };
}

interface Search {
  bytesLeft: number;
  readonly isPassive: boolean;
  /** The steps from what was found back to the root. */
  readonly path: string[];
}

type Found = Description | "tooLarge" | null;

function visit(given: unknown, search: Search, level: number): Found {
  if (typeof given !== "object" || given === null) {
    return visitPrimitive(given, search);
  }
  if (ArrayBuffer.isView(given) || !("toJSON" in given) || typeof given.toJSON !== "function") {
    return visitObject(given, search, level);
  }
  if (types.isDate(given) || search.isPassive) {
    search.bytesLeft -= types.isDate(given) ? DATE_BYTES : 1;
    return describeLost(given);
  }
  const value: unknown = Reflect.apply(given.toJSON, given, [""]);
  return typeof value === "object" && value !== null
    ? visitObject(value, search, level)
    : visitPrimitive(value, search);
}

function visitPrimitive(value: unknown, search: Search): Found {
  if (search.bytesLeft < Infinity) {
    const others = typeof value === "number" ? String(value).length : "null".length;
    search.bytesLeft -= typeof value === "string" ? sizeOf(value, search) : others;
  }
  return describePrimitive(value) ?? (search.bytesLeft < 0 ? "tooLarge" : null);
}

/** Returns the number of characters in a string's JSON, or less if that is too many anyway. */
function sizeOf(text: string, { bytesLeft }: Search): number {
  let size = text.length + 2;
  // A string from `repeat` or `+` takes hardly any memory until its characters are read.
  if (size > bytesLeft) {
    return size;
  }
  ESCAPED.lastIndex = 0;
  while (ESCAPED.test(text)) {
    size += '"\\\b\f\n\r\t'.includes(text.charAt(ESCAPED.lastIndex - 1)) ? 1 : 5;
  }
  return size;
}

function visitObject(value: object, search: Search, level: number): Found {
  search.bytesLeft -= 1;
  if (search.bytesLeft < 0) {
    return "tooLarge";
  }
  if (level >= STORED_LEVELS_MAX) {
    const what = `circular, or nested more than ${STORED_LEVELS_MAX} levels deep`;
    return [what, "refer to other values by their ids"];
  }
  if (Array.isArray(value)) {
    // Listing the names of a long array would take much memory, and the mistake leaves it empty.
    return value.length === 0 && Object.keys(value).length > 0
      ? ["an array with named properties", "use a plain object"]
      : visitItems(value, search, level);
  }
  if (ArrayBuffer.isView(value)) {
    return ["binary data", "use a string, such as Base64"];
  }
  const prototype: object | null = Object.getPrototypeOf(value);
  // The plain objects of another realm, as in Jest, have another Object.prototype.
  const isPlain =
    prototype === Object.prototype ||
    prototype === null ||
    Object.getPrototypeOf(prototype) === null;
  const names = Object.keys(value);
  const found = isPlain ? null : describeInstance(value, { prototype, names });
  return found ?? visitFields(value, { names, isPlain, level }, search);
}

function visitItems(items: readonly unknown[], search: Search, level: number): Found {
  for (let at = 0; at < items.length; at += 1) {
    search.bytesLeft -= 1;
    const own = search.isPassive ? Object.getOwnPropertyDescriptor(items, at) : undefined;
    // Once V8 has optimized `items[at]` for several kinds of arrays, it converts an array of
    // numbers into one of boxed numbers, which triples its memory. `Reflect.get` leaves the array
    // as it is.
    const found = own?.get === undefined ? visit(Reflect.get(items, at), search, level + 1) : null;
    if (found !== null) {
      search.path.push(`[${at}]`);
      return found;
    }
  }
  return null;
}

function visitFields(
  value: object,
  facts: { readonly names: readonly string[]; readonly isPlain: boolean; readonly level: number },
  search: Search,
): Found {
  for (const name of facts.names) {
    const inner: unknown = search.isPassive
      ? Object.getOwnPropertyDescriptor(value, name)?.value
      : Reflect.get(value, name);
    // An instance may have its methods in fields, and loses no data with them.
    if (inner === undefined || (typeof inner === "function" && !facts.isPlain)) {
      continue;
    }
    search.bytesLeft -= search.bytesLeft < Infinity ? sizeOf(name, search) + 2 : 0;
    const found = visit(inner, search, facts.level + 1);
    if (found !== null) {
      search.path.push(`.${name}`);
      return found;
    }
  }
  return null;
}

function describePrimitive(value: unknown): Description | null {
  if (typeof value === "bigint") {
    return "toJSON" in BigInt.prototype ? null : ["a bigint", "use a string"];
  }
  if (typeof value === "function" || typeof value === "symbol") {
    return [`a ${typeof value}`, "leave it out"];
  }
  return typeof value === "number" ? describeLost(value) : null;
}

function describeInstance(
  value: object,
  { prototype, names }: { readonly prototype: object; readonly names: readonly string[] },
): Description | null {
  if (value instanceof Error || types.isNativeError(value)) {
    return ["an Error", "store its message"];
  }
  if (types.isBoxedPrimitive(value)) {
    return describePrimitive(value.valueOf());
  }
  const known = describeLost(value);
  if (known !== null) {
    return known;
  }
  const { name, hasPrivateFields, hasData } = classOf(prototype);
  if (hasPrivateFields) {
    return [`an instance of ${name} with private fields`, USE_FIELDS];
  }
  // Built-in classes such as Headers keep their contents where nothing can list them.
  const isOpaque =
    names.length === 0 &&
    (hasData || Symbol.toStringTag in value || Object.getOwnPropertySymbols(value).length > 0);
  return isOpaque ? [`an instance of ${name} without ordinary fields`, USE_FIELDS] : null;
}

interface ClassFacts {
  readonly name: string;
  readonly hasPrivateFields: boolean;
  /** True if the class has getters, or fields that its instances only inherit. */
  readonly hasData: boolean;
}

const classes = new WeakMap<object, ClassFacts>();

/** Only the source text of a class reveals its private fields. */
function classOf(prototype: object): ClassFacts {
  const known = classes.get(prototype);
  if (known !== undefined) {
    return known;
  }
  const parent: object | null = Object.getPrototypeOf(prototype);
  const inherited = parent !== null && Object.getPrototypeOf(parent) !== null && classOf(parent);
  const members = Object.getOwnPropertyDescriptors(prototype);
  const type: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  const source = typeof type === "function" ? Function.prototype.toString.call(type) : "";
  // The source of Node.js's own classes differs between its releases, so it must not matter.
  const isOwn = !Object.hasOwn(prototype, Symbol.toStringTag);
  const facts = {
    name: (typeof type === "function" && type.name) || "a class",
    hasPrivateFields:
      (isOwn && PRIVATE_FIELD.test(source.replaceAll(COMMENT_OR_TEXT, " "))) ||
      (inherited && inherited.hasPrivateFields),
    hasData:
      Object.values(members).some(
        (member) => "get" in member || (member.enumerable && typeof member.value !== "function"),
      ) ||
      (inherited && inherited.hasData),
  };
  classes.set(prototype, facts);
  return facts;
}
