import type { Schema } from "../../gen/raftcluster.js";
import { assertNever } from "../../utils/assert.ts";

export type JsonObject = Readonly<Record<string, unknown>>;

export interface SchemaProblem {
  /** The path of the field, such as `spec.raft.tickMs`. */
  readonly path: string;
  /**
   * A sentence that describes the validation problem. It begins with the path of the invalid field.
   */
  readonly message: string;
  /** The field's schema and its value, if the problem is that the value does not fit. */
  readonly mismatch?: { readonly schema: Schema; readonly found: unknown };
}

const QUANTITY =
  /^\+?([0-9]+|[0-9]+\.[0-9]*|\.[0-9]+)(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]+)?$/;

const SUFFIXES: Readonly<Record<string, number>> = {
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** The value of a Kubernetes quantity, rounded to a double; null if it is not a quantity. */
export function quantityValue(value: unknown): number | null {
  const match = QUANTITY.exec(String(value));
  if (match === null || (typeof value !== "string" && typeof value !== "number")) {
    return null;
  }
  const [, digits = "", suffix = ""] = match;
  const factor = SUFFIXES[suffix] ?? Number(`1${suffix}`);
  return Number(digits) * factor;
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * Fills in defaults as the API server does: first for a field that is absent or null (such as a
 * mapping whose lines are all commented out), then for the fields inside it. Values that do not
 * match the schema stay unchanged. Pure.
 */
export function withDefaults(schema: Schema, value: unknown): unknown {
  if (schema.type === "array") {
    return Array.isArray(value)
      ? value.map((item: unknown) => withDefaults(schema.items, item))
      : value;
  }
  if (schema.type !== "object" || !isJsonObject(value)) {
    return value;
  }
  const { properties = {}, additionalProperties } = schema;
  const names = new Set([...Object.keys(value), ...Object.keys(properties)]);
  const entries = [...names].flatMap((name) => {
    const inner = Object.hasOwn(properties, name) ? properties[name] : additionalProperties;
    if (inner === undefined) {
      return [[name, value[name]] as const];
    }
    const given: unknown = value[name] ?? ("default" in inner ? inner.default : undefined);
    return given === undefined ? [] : [[name, withDefaults(inner, given)] as const];
  });
  return Object.fromEntries(entries);
}

/** Finds all differences between the value and the schema. Pure. */
export function whyNotMatchingSchema(
  schema: Schema,
  field: { readonly value: unknown; readonly path: string },
): readonly SchemaProblem[] {
  const { value, path } = field;
  const mismatch = { schema, found: value };
  const must = (what: string): readonly SchemaProblem[] => [
    { path, message: `${path} must be ${what}, found ${show(value)}`, mismatch },
  ];
  switch (schema.type) {
    case "string":
      return whyNotMatchingString(schema, value, must);
    case "integer": {
      const bits = schema.format === "int64" ? 53 : 31;
      const { minimum = -(2 ** bits), maximum = 2 ** bits - 1 } = schema;
      const fits =
        typeof value === "number" &&
        Number.isInteger(value) &&
        value >= minimum &&
        value <= maximum;
      const bounded = schema.minimum !== undefined || schema.maximum !== undefined;
      return fits ? [] : must(bounded ? `a whole number ${range(schema)}` : "a whole number");
    }
    case "boolean":
      return typeof value === "boolean" ? [] : must("true or false");
    case "quantity":
      return quantityValue(value) === null ? must("a quantity, such as 100m or 256Mi") : [];
    case "array":
      return whyNotMatchingArray(schema, field, must);
    case "object":
      return whyNotMatchingObject(schema, field, must);
    default:
      return assertNever(schema);
  }
}

type Must = (what: string) => readonly SchemaProblem[];

function whyNotMatchingString(
  schema: Extract<Schema, { type: "string" }>,
  value: unknown,
  must: Must,
): readonly SchemaProblem[] {
  if (schema.enum !== undefined) {
    return typeof value === "string" && schema.enum.includes(value)
      ? []
      : must(`one of ${schema.enum.filter((one) => one !== "").join(", ")}`);
  }
  if (typeof value !== "string") {
    return must("a text");
  }
  const { minLength = 0, maxLength = 65_536 } = schema;
  if (value.length < minLength) {
    return must("a string that is not empty");
  }
  if (Array.from(value).length > maxLength) {
    return must(`a string of at most ${maxLength} characters`);
  }
  const { pattern, what = `a string that matches ${pattern}` } = schema;
  return pattern === undefined || new RegExp(pattern).test(value) ? [] : must(what);
}

function range({ minimum, maximum }: { minimum?: number; maximum?: number }): string {
  if (maximum === undefined) {
    return `of at least ${minimum}`;
  }
  return minimum === undefined ? `of at most ${maximum}` : `from ${minimum} to ${maximum}`;
}

function whyNotMatchingArray(
  schema: Extract<Schema, { type: "array" }>,
  { value, path }: { readonly value: unknown; readonly path: string },
  must: Must,
): readonly SchemaProblem[] {
  if (!Array.isArray(value)) {
    return must("a list");
  }
  if (schema.maxItems !== undefined && value.length > schema.maxItems) {
    return [
      {
        path,
        message: `${path} must have at most ${schema.maxItems} items, found ${value.length}`,
      },
    ];
  }
  const seen = new Set<string>();
  const again = value.flatMap((item: unknown, at) => {
    const key = schema.keys?.map((name) => (isJsonObject(item) ? item[name] : undefined));
    const text = key === undefined ? `${at}` : JSON.stringify(key);
    const isAgain = seen.has(text);
    seen.add(text);
    return isAgain ? [at] : [];
  });
  return [
    ...again.map((at) => ({
      path: `${path}[${at}]`,
      message: `${path}[${at}] must not occur twice, found ${show(value[at])} again`,
    })),
    ...value.flatMap((item: unknown, at) =>
      whyNotMatchingSchema(schema.items, { value: item, path: `${path}[${at}]` }),
    ),
  ];
}

function whyNotMatchingObject(
  schema: Extract<Schema, { type: "object" }>,
  { value, path }: { readonly value: unknown; readonly path: string },
  must: Must,
): readonly SchemaProblem[] {
  if (!isJsonObject(value)) {
    return must("an object");
  }
  const { properties = {}, additionalProperties, required = [], maxProperties } = schema;
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  const missing = required
    .filter((key) => !keys.includes(key))
    .map((key) => ({ path: within(path, key), message: `${within(path, key)} is missing` }));
  const tooMany =
    maxProperties !== undefined && keys.length > maxProperties
      ? [
          {
            path,
            message: `${path} must have at most ${maxProperties} entries, found ${keys.length}`,
          },
        ]
      : [];
  const inside = keys.flatMap((key) => {
    const inner = Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    const at = within(path, key);
    return inner === undefined
      ? [
          {
            path: at,
            message: `${at} is an unknown field: ${path || "a manifest"} has ${Object.keys(properties).join(", ")}`,
          },
        ]
      : whyNotMatchingSchema(inner, { value: value[key], path: at });
  });
  return [...missing, ...tooMany, ...inside];
}

/** Appends a key to the path of a field. The path of the whole resource is the empty string. */
export function within(path: string, key: string): string {
  return path === "" ? key : `${path}.${key}`;
}

/** True if a path equals the outer one or is inside it. */
export function isWithin(path: string, outer: string): boolean {
  return (
    outer === "" || path === outer || path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`)
  );
}

/** Formats any value as JSON of at most 80 characters, for use in messages. */
export function show(value: unknown): string {
  const text = JSON.stringify(value) ?? "nothing";
  return text.length > 80 ? `${text.slice(0, 77)}...` : text;
}
