import { Buffer } from "node:buffer";
import { checksOf } from "../rows/checks.ts";
import {
  INDEXES,
  INDEXES_MAX,
  indexesOf,
  type IndexSpec,
  nameOfIndex,
} from "../rows/index-spec.ts";
import type { Json, ReadableRows, RowBounds, Rows } from "../rows/types.ts";
import { checkId, checkName } from "./names.ts";
import { type Page, type PageOptions, pageOf } from "./page.ts";
import {
  createIndex,
  type Index,
  type IndexBounds,
  type IndexOptions,
  specOf,
} from "./table-index.ts";

/** A number stands for its text, so 10 sorts before 9. An index sorts numbers as numbers. */
type Key = string | number;

interface TableMethods<Value> {
  get(rows: ReadableRows, key: Key): Value | undefined;
  /** Reads rows in key order while you iterate, so stop as soon as you have enough. */
  entries(rows: ReadableRows, bounds?: RowBounds): Generator<[key: string, value: Value]>;
  page(rows: ReadableRows, options?: RowBounds & PageOptions): Page<Value>;
  put(rows: Rows, key: Key, value: Value): void;
  delete(rows: Rows, key: Key): void;
}

/** The rows with one prefix, whose values all have one type. Keys are given without the prefix. */
export interface Table<Value> extends TableMethods<Value> {
  /**
   * Returns the table with a property for each of these indexes. List it in the `tables` of
   * `defineStateMachine`.
   */
  indexed<const Indexes extends Readonly<Record<string, IndexOptions<Value>>>>(
    indexes: Indexes & OnlyJson<Value>,
  ): IndexedTable<Value, Indexes>;
}

/** An index sorts what is stored, so its rows must be read back as they were written. */
type OnlyJson<Value> = [Value] extends [Json<Value>]
  ? unknown
  : "the rows of an indexed table must be JSON, without a Date, a Map or a bigint";

export interface ListedTable {
  readonly [INDEXES]: readonly IndexSpec[];
}

export type IndexedTable<
  Value,
  Indexes extends Readonly<Record<string, { readonly on: readonly string[] }>>,
> = TableMethods<Value> &
  ListedTable & {
    readonly [Name in keyof Indexes]: Index<Value, IndexBounds<Value, Indexes[Name]["on"]>>;
  };

/** The indexes whose tables no definition has listed so far. */
const unlisted = new Set<IndexSpec>();

export function unlistedIndexes(): readonly IndexSpec[] {
  return [...unlisted];
}

/** Declares a table, whose rows have the keys `NAME/KEY`. */
export function defineTable<Value>(name: string): Table<Value> {
  checkName("table", name);
  // An argument would be ignored, and a unique index in it would silently have no effect.
  if (typeof arguments[1] === "object") {
    throw new TypeError(
      `declare indexes as defineTable("${name}").indexed({ NAME: { on: [FIELD] } })`,
    );
  }
  const plain = methodsOf<Value>(name, []);
  const indexed = (indexes: object): object => {
    const specs = Object.entries(indexes).map(([index, options]) => specOf(name, index, options));
    const taken = specs.find((spec) => spec.name in plain || spec.name === "indexed");
    if (taken !== undefined) {
      throw new TypeError(`an index cannot be named ${taken.name}: tables have that method`);
    }
    for (const spec of unlisted.size < INDEXES_MAX ? specs : []) {
      unlisted.add(spec);
    }
    const byName = Object.fromEntries(specs.map((spec) => [spec.name, createIndex(spec)]));
    return { ...methodsOf(name, specs), ...byName, [INDEXES]: specs };
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only the compiler has the names
  return { ...plain, indexed: indexed as Table<Value>["indexed"] };
}

/** @throws TypeError if the tables of a definition are invalid. */
export function declaredIndexes(tables: readonly ListedTable[]): readonly IndexSpec[] {
  if (!Array.isArray(tables) || tables.some((table) => typeof table?.put !== "function")) {
    throw new TypeError("tables must be an array of tables from defineTable(NAME).indexed(...)");
  }
  const specs = [...new Set<ListedTable>(tables)].flatMap(indexesOf);
  const names = specs.map(nameOfIndex);
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) {
    throw new TypeError(`two of the tables have the index ${twice}`);
  }
  if (specs.length > INDEXES_MAX) {
    throw new TypeError(`a definition may have ${INDEXES_MAX} indexes, found ${specs.length}`);
  }
  for (const spec of specs) {
    unlisted.delete(spec);
  }
  return specs;
}

function methodsOf<Value>(name: string, specs: readonly IndexSpec[]): TableMethods<Value> {
  const stored = (rows: ReadableRows, key: Key): string => {
    checkId(key, checksOf(rows));
    return `${name}/${key}`;
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only `put` writes these rows
  const typed = (rows: ReadableRows): ReadableRows<Value> => rows as ReadableRows<Value>;
  function* entries(rows: ReadableRows, given: RowBounds = {}): Generator<[string, Value]> {
    const { prefix = "", start = "", end, reverse = false } = given;
    const bounds = { prefix: stored(rows, prefix), start: stored(rows, start), reverse };
    const last = end === undefined ? {} : { end: stored(rows, end) };
    for (const [key, value] of typed(rows).entries({ ...bounds, ...last })) {
      yield [key.slice(name.length + 1), value];
    }
  }
  return {
    get: (rows, key) => typed(rows).get(stored(rows, key)),
    entries,
    page: (rows, options = {}) =>
      pageOf(
        {
          name,
          bounds: ["prefix", "start", "end", "reverse"],
          valueCount: 0,
          valuesOf: () => [],
          entries: (after) => entries(rows, after === null ? options : past(options, after.key)),
        },
        options,
      ),
    put(rows, key, value) {
      if (specs.length > 0) {
        checksOf(rows)?.expectIndexes?.(specs);
      }
      rows.put(stored(rows, key), value);
    },
    delete: (rows, key) => rows.delete(stored(rows, key)),
  };
}

/** A cursor comes from a client, so it must only make the range smaller. */
function past(bounds: RowBounds, key: string): RowBounds {
  const { start = "", end } = bounds;
  const isBefore = (bound: Key): boolean =>
    Buffer.compare(Buffer.from(key), Buffer.from(String(bound))) < 0;
  return bounds.reverse === true
    ? { ...bounds, end: end === undefined || isBefore(end) ? key : end }
    : { ...bounds, start: isBefore(start) ? start : `${key}\0` };
}
