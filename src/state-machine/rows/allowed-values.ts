import { types } from "node:util";
import { describeLost, type Description } from "./lost-values.ts";

/** `JSON.stringify` overflows the stack at a few thousand levels, which would stop the member. */
const STORED_LEVELS_MAX = 500;
const PATH_CHARACTERS_SHOWN = 200;
/** A use of a private field, also in the forms that tsc, Babel and esbuild compile it to. */
const PRIVATE_FIELD = /\bthis\.#[\w$]+(?![\w$]*\s*\()|_classPrivateField|__private(?:Get|Add)\b/;
const USE_FIELDS = "store its fields in a plain object, or give it a toJSON method";

export type Finding =
  /** The sentence is like "job.error is an Error, which JSON cannot hold: store its message". */
  { readonly kind: "forbidden"; readonly sentence: string } | { readonly kind: "tooLarge" };

export interface SearchOptions {
  /**
   * The search ends once the JSON is sure to be larger, which it then finds without building it.
   */
  readonly bytesMax: number;
  /** If true, no getter is called, because that could change the effect of an older command. */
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

function visit(value: unknown, search: Search, level: number): Found {
  search.bytesLeft -= typeof value === "string" ? value.length + 2 : 1;
  if (search.bytesLeft < 0) {
    return "tooLarge";
  }
  if (typeof value !== "object" || value === null) {
    return describePrimitive(value);
  }
  if (level >= STORED_LEVELS_MAX) {
    const what = `circular, or nested more than ${STORED_LEVELS_MAX} levels deep`;
    return [what, "refer to other values by their ids"];
  }
  if (ArrayBuffer.isView(value)) {
    return ["binary data", "use a string, such as Base64"];
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return describeLost(value);
  }
  if (Array.isArray(value)) {
    return visitItems(value, search, level);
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
    const found = visit(items[at], search, level + 1);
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
    search.bytesLeft -= name.length;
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
  const known = describeLost(value);
  if (known !== null) {
    return known;
  }
  const { name, hasPrivateFields, hasGetters } = classOf(prototype);
  if (hasPrivateFields) {
    return [`an instance of ${name} with private fields`, USE_FIELDS];
  }
  // Built-in classes such as Headers keep their contents where nothing can list them.
  const isOpaque =
    names.length === 0 &&
    (hasGetters || Symbol.toStringTag in value || Object.getOwnPropertySymbols(value).length > 0);
  return isOpaque ? [`an instance of ${name} without ordinary fields`, USE_FIELDS] : null;
}

interface ClassFacts {
  readonly name: string;
  readonly hasPrivateFields: boolean;
  readonly hasGetters: boolean;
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
      (isOwn && PRIVATE_FIELD.test(source)) || (inherited && inherited.hasPrivateFields),
    hasGetters:
      Object.values(members).some((member) => "get" in member) ||
      (inherited && inherited.hasGetters),
  };
  classes.set(prototype, facts);
  return facts;
}
