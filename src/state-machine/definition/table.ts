import { checkKey, checksOf } from "../rows/checks.ts";
import type { ReadableRows, RowBounds, Rows } from "../rows/types.ts";

/** The rows with one prefix, whose values all have one type. Keys are given without the prefix. */
export interface Table<Value> {
  get(rows: ReadableRows, key: string): Value | undefined;
  /** Reads rows in key order while you iterate, so stop as soon as you have enough. */
  entries(rows: ReadableRows, bounds?: RowBounds): IterableIterator<[key: string, value: Value]>;
  put(rows: Rows, key: string, value: Value): void;
  delete(rows: Rows, key: string): void;
}

/** Declares a table, whose rows have the keys `NAME/KEY`. */
export function defineTable<Value>(name: string): Table<Value> {
  checkName("table", name);
  const stored = (rows: ReadableRows, key: string): string => {
    if (typeof key !== "string") {
      checkKey(key, checksOf(rows));
    }
    return `${name}/${key}`;
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only `put` writes these rows
  const typed = (rows: ReadableRows): ReadableRows<Value> => rows as ReadableRows<Value>;
  return {
    get: (rows, key) => typed(rows).get(stored(rows, key)),
    *entries(rows, { prefix = "", start = "", end, reverse = false } = {}) {
      const bounds = { prefix: stored(rows, prefix), start: stored(rows, start), reverse };
      const last = end === undefined ? {} : { end: stored(rows, end) };
      for (const [key, value] of typed(rows).entries({ ...bounds, ...last })) {
        yield [key.slice(name.length + 1), value];
      }
    },
    put: (rows, key, value) => rows.put(stored(rows, key), value),
    delete: (rows, key) => rows.delete(stored(rows, key)),
  };
}

/** A slash in a name could give the rows or timers of two kinds the same key. */
export function checkName(kind: "table" | "timer", name: unknown): void {
  if (typeof name !== "string" || !/^[^/]+$/.test(name)) {
    throw new TypeError(
      `the name of a ${kind} must be a string without a slash, found ${JSON.stringify(name)}`,
    );
  }
}
