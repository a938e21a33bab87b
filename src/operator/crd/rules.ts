import { Environment, EvaluationError } from "@marcbachmann/cel-js";
import type { Rule, Schema } from "../../gen/raftcluster.js";
import { isJsonObject, isWithin, quantityValue, show, within } from "./schema.ts";
import type { SchemaProblem } from "./schema.ts";

/** A value in a resource and, if the resource is being updated, its previous value. */
interface FieldValue {
  readonly value: unknown;
  readonly before?: unknown;
  readonly path: string;
}

/**
 * The whole resource before and after a change. Error messages about one field need it, because
 * they refer to other fields by their full path from the resource's root.
 */
type Roots = Omit<FieldValue, "path">;

/** A Kubernetes quantity, such as 256Mi, as a value in CEL validation rules. */
class Quantity {
  readonly value: number;

  constructor(text: string) {
    const value = quantityValue(text);
    if (value === null) {
      throw new EvaluationError(`${show(text)} is not a quantity`);
    }
    this.value = value;
  }
}

/**
 * The environment that evaluates CEL validation rules, with the Kubernetes extensions that the CRD
 * uses.
 */
const ENVIRONMENT = new Environment({ unlistedVariablesAreDyn: false, enableOptionalTypes: true })
  .registerVariable("self", "dyn")
  .registerVariable("oldSelf", "dyn")
  .registerType("Quantity", { ctor: Quantity, fields: {} })
  .registerFunction("isQuantity(string): bool", (text: string) => quantityValue(text) !== null)
  .registerFunction("quantity(string): Quantity", (text: string) => new Quantity(text))
  .registerFunction("Quantity.compareTo(Quantity): int", (one: Quantity, other: Quantity) =>
    BigInt(Math.sign(one.value - other.value)),
  )
  .registerFunction(
    "Quantity.isGreaterThan(Quantity): bool",
    (one: Quantity, other: Quantity) => one.value > other.value,
  )
  .registerFunction(
    "Quantity.isLessThan(Quantity): bool",
    (one: Quantity, other: Quantity) => one.value < other.value,
  )
  .registerFunction("Quantity.isInteger(): bool", ({ value }: Quantity) => Number.isInteger(value))
  .registerFunction("Quantity.asInteger(): int", ({ value }: Quantity) => {
    if (!Number.isInteger(value)) {
      throw new EvaluationError(`${value} is not a whole number`);
    }
    return BigInt(value);
  })
  .registerFunction("list<int>.sum(): int", (values: readonly bigint[]) =>
    values.reduce((sum, value) => sum + value, 0n),
  );

const compiled = new Map<string, ReturnType<typeof ENVIRONMENT.parse>>();

/**
 * Returns every CEL validation rule of the CRD that the value breaks, as the API server would.
 * `shape` lists the fields that were already found not to match the schema, and rules about those
 * fields are skipped. Any other rule that cannot be evaluated counts as broken.
 */
export function whyNotMeetingRules(
  schema: Schema,
  field: { readonly value: unknown; readonly path: string },
  shape: readonly SchemaProblem[],
): readonly SchemaProblem[] {
  return brokenRules(schema, field, { when: "always", shape }, field);
}

/**
 * Returns every CEL validation rule of the CRD that the change from `field.before` to `field.value`
 * breaks. Both values must match the schema.
 */
export function whyNotMeetingChangeRules(
  schema: Schema,
  field: FieldValue,
): readonly SchemaProblem[] {
  return brokenRules(schema, field, { when: "change", shape: [] }, field);
}

function brokenRules(
  schema: Schema,
  field: FieldValue,
  which: { readonly when: Rule["when"]; readonly shape: readonly SchemaProblem[] },
  roots: Roots,
): readonly SchemaProblem[] {
  const { value, before, path } = field;
  const isShaped = !which.shape.some((one) => isWithin(one.path, path) || isWithin(path, one.path));
  // The validation rules of an object are evaluated even if one of its fields does not match the
  // schema, because a rule may only concern the other fields.
  const hasFields = schema.type === "object" && schema.properties !== undefined;
  const own = (isShaped || hasFields ? (schema.rules ?? []) : [])
    .filter(({ when }) => when === which.when && (when === "always" || before !== undefined))
    .filter(({ rule }) => {
      const verdict = evaluate(rule, value, before);
      return verdict === "broken" || (verdict === "unclear" && isShaped);
    })
    .map((rule) => describe(rule, field, roots));
  const parts = partsOf(schema, field);
  return [...own, ...parts.flatMap(([inner, part]) => brokenRules(inner, part, which, roots))];
}

function partsOf(
  schema: Schema,
  { value, before, path }: FieldValue,
): readonly (readonly [Schema, FieldValue])[] {
  if (schema.type === "array" && Array.isArray(value)) {
    return value.map((item: unknown, at) => [
      schema.items,
      { value: item, path: `${path}[${at}]` },
    ]);
  }
  if (schema.type !== "object" || !isJsonObject(value)) {
    return [];
  }
  const { properties = {}, additionalProperties } = schema;
  return Object.entries(value).flatMap(([key, inner]) => {
    const known = Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    const old = isJsonObject(before) ? before[key] : undefined;
    return known === undefined || inner === undefined
      ? []
      : [[known, { value: inner, before: old, path: within(path, key) }] as const];
  });
}

/** Evaluates one CEL rule. The result is "unclear" if the evaluation fails for this value. */
export function evaluate(
  rule: string,
  value: unknown,
  before?: unknown,
): "kept" | "broken" | "unclear" {
  const run = compiled.get(rule) ?? ENVIRONMENT.parse(rule);
  compiled.set(rule, run);
  try {
    return run({ self: asCel(value), oldSelf: asCel(before ?? null) }) === true ? "kept" : "broken";
  } catch (error) {
    if (error instanceof EvaluationError) {
      return "unclear";
    }
    throw error;
  }
}

/**
 * Converts a JSON value for CEL. Integers need CEL's type `int`, which the library represents as
 * BigInt.
 */
function asCel(value: unknown): unknown {
  if (typeof value === "number") {
    return Number.isInteger(value) ? BigInt(value) : value;
  }
  if (Array.isArray(value)) {
    return value.map(asCel);
  }
  return isJsonObject(value)
    ? Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, asCel(inner)]))
    : value;
}

/**
 * Builds the error message for a violated CEL validation rule: a sentence that names the field and
 * its value, followed by the rule's explanation.
 */
function describe({ rule, message, when }: Rule, field: FieldValue, roots: Roots): SchemaProblem {
  const [named] = /^(?:metadata|spec)(?:\.\w+)+/.exec(message) ?? [];
  const { path, value } =
    named === undefined
      ? culpritOf(rule, field)
      : { path: named, value: valueAt(roots.value, named) };
  const sentence = named === undefined ? `${path} ${message}` : message;
  const [, what = "", why = ""] = /^(.*?)((?:: |; ).*)?$/.exec(sentence) ?? [];
  if (when === "change") {
    const before = plain(valueAt(roots.before, path));
    return { path, message: `${what}, from ${before} to ${plain(value)}${why}` };
  }
  return {
    path,
    message: what.includes(" must ") ? `${what}, found ${show(value)}${why}` : sentence,
  };
}

function plain(value: unknown): string {
  return typeof value === "string" ? value : value === undefined ? "none" : show(value);
}

function valueAt(root: unknown, path: string): unknown {
  return path.split(".").reduce(fieldOf, root);
}

function fieldOf(value: unknown, name: string): unknown {
  return isJsonObject(value) ? value[name] : undefined;
}

/**
 * Returns the first item of a list or map that violates a CEL validation rule on its own, or the
 * whole value if there is no such item.
 */
function culpritOf(
  rule: string,
  { value, path }: { readonly value: unknown; readonly path: string },
): { readonly path: string; readonly value: unknown } {
  if (Array.isArray(value)) {
    const at = value.findIndex((item: unknown) => evaluate(rule, [item]) === "broken");
    return at < 0 ? { path, value } : { path: `${path}[${at}]`, value: value[at] };
  }
  const entry = Object.entries(isJsonObject(value) ? value : {}).find(
    (one) => evaluate(rule, Object.fromEntries([one])) === "broken",
  );
  return { path, value: entry === undefined ? value : Object.fromEntries([entry]) };
}
