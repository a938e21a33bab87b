import { checksOf } from "../rows/checks.ts";
import {
  fieldOfRow,
  FIELDS_MAX,
  type IndexSpec,
  type IndexValue,
  isIndexValue,
  nameOfIndex,
} from "../rows/index-spec.ts";
import { ruleError } from "../rows/row-refusal.ts";
import type { ReadableRows } from "../rows/types.ts";
import {
  checkOptions,
  type Item,
  type Page,
  type PageOptions,
  pageOf,
  type Position,
} from "./page.ts";

const NAME_CHARACTERS_MAX = 100;
const BOUNDS = ["where", "start", "end", "reverse"];

/** The fields that hold a string or a number, if they hold anything. */
export type IndexField<Value> = Value extends object
  ? {
      [Name in keyof Value & string]-?: NonNullable<Value[Name]> extends IndexValue ? Name : never;
    }[keyof Value & string]
  : never;

type ValueOf<Value, Field> = Value extends object
  ? Field extends keyof Value
    ? NonNullable<Value[Field]>
    : never
  : never;

export interface IndexOptions<Value> {
  /** The fields by which the index sorts. It leaves out a row that lacks one, or has null in it. */
  readonly on: readonly [IndexField<Value>, ...IndexField<Value>[]];
  /** If true, a write that gives two rows the same values throws the code `NOT_UNIQUE`. */
  readonly unique?: boolean;
}

/**
 * `where` selects the rows with these values, which must be those of the index's first fields.
 * `start` is the lowest value of the next field, and the rows end before its value `end`.
 */
export type IndexBounds<Value, On extends readonly string[]> = Selection<Value, never, On> & {
  readonly reverse?: boolean | undefined;
};

type Selection<Value, Equal extends string, Rest> = Rest extends readonly [
  infer Next extends string,
  ...infer Others extends readonly string[],
]
  ?
      | (Where<Value, Equal, Next | Others[number]> & Between<ValueOf<Value, Next>>)
      | Selection<Value, Equal | Next, Others>
  : Where<Value, Equal, never> & Between<never>;

type Where<Value, Equal extends string, Free extends string> = [Equal] extends [never]
  ? { readonly where?: { readonly [Name in Free]?: never } | undefined }
  : {
      readonly where: { readonly [Name in Equal]: ValueOf<Value, Name> } & {
        readonly [Name in Free]?: never;
      };
    };

interface Between<Bound> {
  readonly start?: Bound | undefined;
  readonly end?: Bound | undefined;
}

/** The rows of a table in the order of some fields, and then of their keys. */
export interface Index<Value, Selected extends object> {
  /** Reads rows while you iterate, so stop as soon as you have enough. */
  entries(rows: ReadableRows, bounds?: Selected): Generator<[key: string, value: Value]>;
  first(rows: ReadableRows, bounds?: Selected): Item<Value> | undefined;
  page(rows: ReadableRows, options?: Selected & PageOptions): Page<Value>;
  /** Returns false until the index is in force and built. The other methods throw until then. */
  isReady(rows: ReadableRows): boolean;
}

/** @throws TypeError if the declaration is invalid. */
export function specOf(table: string, name: string, options: unknown): IndexSpec {
  const [on, unique = false] = [fieldOfRow(options, "on"), fieldOfRow(options, "unique")];
  const fields: readonly unknown[] = Array.isArray(on) ? on : [];
  const isName = (text: unknown): text is string =>
    typeof text === "string" && text.isWellFormed() && text.length <= NAME_CHARACTERS_MAX;
  const count = new Set(fields).size;
  if (!isName(table) || !isName(name)) {
    throw new TypeError(
      `the names of the index ${name} and its table may each have ${NAME_CHARACTERS_MAX} characters`,
    );
  }
  const isListed = count > 0 && count <= FIELDS_MAX && count === fields.length;
  if (!isListed || !fields.every(isName) || typeof unique !== "boolean") {
    throw new TypeError(
      `the index ${table}.${name} must be like { on: ["email"], unique: true }, with 1 to ${FIELDS_MAX} different fields, found ${JSON.stringify(options)}`,
    );
  }
  return { table, name, on: [...fields], unique };
}

interface Bounds {
  readonly where?: object | undefined;
  readonly start?: unknown;
  readonly end?: unknown;
  readonly reverse?: boolean | undefined;
}

export function createIndex(declared: IndexSpec): Index<unknown, Bounds> {
  const name = nameOfIndex(declared);
  const prefix = `${declared.table}/`;
  // Bounds, cursors and the texts of refusals must all follow the fields that are in force.
  const resolve = (rows: ReadableRows): IndexSpec =>
    checksOf(rows)?.indexes?.resolve(declared) ?? declared;
  function* entries(
    rows: ReadableRows,
    bounds: Bounds,
    after: Position | null,
  ): Generator<[string, unknown]> {
    const reader = checksOf(rows)?.indexes;
    if (reader === undefined) {
      const sentence = `the index ${name} needs the rows of the context, at a member of release 0.6.0 or newer`;
      throw ruleError("FAILED_PRECONDITION", sentence);
    }
    const spec = resolve(rows);
    const range = {
      ...valuesOf(spec, bounds),
      reverse: bounds.reverse === true,
      after: after && { values: after.values, key: prefix + after.key },
    };
    for (const [key, value] of reader.entries(spec, range)) {
      yield [key.slice(prefix.length), value];
    }
  }
  return {
    entries(rows, bounds = {}) {
      checkOptions(name, bounds, BOUNDS);
      return entries(rows, bounds, null);
    },
    first(rows, bounds = {}) {
      checkOptions(name, bounds, BOUNDS);
      const [entry] = entries(rows, bounds, null);
      return entry && { key: entry[0], value: entry[1] };
    },
    page(rows, options = {}) {
      const { on } = resolve(rows);
      return pageOf(
        {
          name,
          bounds: BOUNDS,
          valueCount: on.length,
          valuesOf: (value) => on.map((field) => fieldOfRow(value, field)),
          entries: (after) => entries(rows, options, after),
        },
        options,
      );
    },
    isReady: (rows) => checksOf(rows)?.indexes?.isReady(declared, { isResolved: true }) === true,
  };
}

/** A field of `where` that is undefined is refused, because it would select everybody's rows. */
function valuesOf(
  spec: IndexSpec,
  { where = {}, start, end }: Bounds,
): {
  readonly equal: readonly IndexValue[];
  readonly start: IndexValue | undefined;
  readonly end: IndexValue | undefined;
} {
  const { on } = spec;
  const name = nameOfIndex(spec);
  const isObject = typeof where === "object" && where !== null && !Array.isArray(where);
  const given = isObject ? Object.keys(where) : [];
  const first = on.slice(0, given.length);
  if (!isObject || !given.every((field) => first.includes(field))) {
    const sentence = `the index ${name} needs a where with the first of its fields ${on.join(", ")}, found ${given.slice(0, FIELDS_MAX).join(", ").slice(0, 200) || "no object"}`;
    throw ruleError("INVALID_ARGUMENT", sentence);
  }
  const checked = (what: string, value: unknown): IndexValue => {
    if (!isIndexValue(value)) {
      const found = value === null || typeof value === "number" ? value : typeof value;
      const sentence = `${what} must be a string or a finite number for the index ${name}, found ${found}`;
      throw ruleError("INVALID_ARGUMENT", sentence);
    }
    return value;
  };
  if (given.length === on.length && (start !== undefined || end !== undefined)) {
    const sentence = `the index ${name} has no field left for start or end`;
    throw ruleError("INVALID_ARGUMENT", sentence);
  }
  return {
    equal: first.map((field) => checked(field, fieldOfRow(where, field))),
    start: start === undefined ? undefined : checked("start", start),
    end: end === undefined ? undefined : checked("end", end),
  };
}
