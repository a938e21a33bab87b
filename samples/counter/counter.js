/** @import { ReadableRows, Rows } from "raftcluster" */

/**
 * Adds to a counter and returns its new value.
 *
 * @param {{ counter: string, add: number }} command
 * @param {Rows<number>} rows
 */
export function apply({ counter, add }, rows) {
  const value = (rows.get(counter) ?? 0) + add;
  if (![add, value].every(Number.isSafeInteger)) {
    throw new Error('a command is {"counter": NAME, "add": INTEGER}');
  }
  rows.put(counter, value);
  return value;
}

/** @type {(counter: string, rows: ReadableRows<number>) => number} */
export const query = (counter, rows) => rows.get(counter) ?? 0;
