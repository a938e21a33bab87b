import { Buffer } from "node:buffer";
import { type IndexValue, isIndexValue } from "../rows/index-spec.ts";
import { countValues } from "../rows/json-scan.ts";
import { decodeJson } from "../rows/json.ts";
import { ruleError } from "../rows/row-refusal.ts";

const LIMIT_DEFAULT = 100;
const LIMIT_MAX = 10_000;
/** Besides the indexed values, a cursor's JSON has the array itself, a name and a key. */
const CURSOR_OWN_VALUES = 3;

export interface Item<Value> {
  key: string;
  value: Value;
}

export interface Page<Value> {
  items: Item<Value>[];
  /** The `after` of the next page, or null if this page is the last. */
  next: string | null;
}

export interface PageOptions {
  /** The `next` of the previous page. Without it, the first page is returned. */
  readonly after?: string | null | undefined;
  /** The most rows of the page: 100 by default, and up to 10,000. */
  readonly limit?: number | undefined;
}

/** Where a page has ended: the last row's indexed values, if there are any, and its key. */
export interface Position {
  readonly values: readonly IndexValue[];
  readonly key: string;
}

export interface PageSource<Value> {
  /** The table or the index. A cursor of another one is refused. */
  readonly name: string;
  /** The names of the options that select rows. */
  readonly bounds: readonly string[];
  readonly valueCount: number;
  readonly valuesOf: (value: Value) => readonly unknown[];
  readonly entries: (after: Position | null) => Iterable<readonly [string, Value]>;
}

/**
 * A cursor is a position and not a snapshot, so it stays valid when its row is deleted, and at
 * every member.
 *
 * @throws An error that refuses the call. The options usually come from a client.
 */
export function pageOf<Value>(source: PageSource<Value>, options: PageOptions): Page<Value> {
  checkOptions(source.name, options, [...source.bounds, "after", "limit"]);
  const limit = options.limit ?? LIMIT_DEFAULT;
  if (!Number.isInteger(limit) || limit < 1 || limit > LIMIT_MAX) {
    const found = typeof limit === "number" ? limit : typeof limit;
    const sentence = `the limit of a page must be an integer from 1 to ${LIMIT_MAX}, found ${found}`;
    throw ruleError("INVALID_ARGUMENT", sentence);
  }
  const items: Item<Value>[] = [];
  for (const [key, value] of source.entries(positionOf(options.after, source))) {
    const last = items[limit - 1];
    if (last !== undefined) {
      const cursor = JSON.stringify([source.name, last.key, ...source.valuesOf(last.value)]);
      return { items, next: Buffer.from(cursor).toString("base64url") };
    }
    items.push({ key, value });
  }
  return { items, next: null };
}

/** Without the compiler, a mistaken option would be ignored, and select everybody's rows. */
export function checkOptions(name: string, options: unknown, known: readonly string[]): void {
  const isObject = typeof options === "object" && options !== null && !Array.isArray(options);
  const given: readonly (readonly [string, unknown])[] = isObject ? Object.entries(options) : [];
  const [wrong] =
    given.find(
      ([option, value]) =>
        !known.includes(option) || (option === "reverse" && typeof (value ?? false) !== "boolean"),
    ) ?? [];
  if (!isObject || wrong !== undefined) {
    const found = wrong === undefined ? "no object" : `a wrong ${wrong.slice(0, 100)}`;
    throw ruleError(
      "INVALID_ARGUMENT",
      `${name} takes an object with ${known.join(", ")}, where reverse is a boolean, found ${found}`,
    );
  }
}

function positionOf(
  cursor: unknown,
  { name, valueCount }: Pick<PageSource<never>, "name" | "valueCount">,
): Position | null {
  if (cursor === undefined || cursor === null || cursor === "") {
    return null;
  }
  const parts = typeof cursor === "string" && decodeCursor(cursor, valueCount);
  const [owner, key, ...values]: readonly unknown[] = Array.isArray(parts) ? parts : [];
  const isValid = owner === name && typeof key === "string" && values.length === valueCount;
  if (!isValid || !values.every(isIndexValue)) {
    throw ruleError("INVALID_ARGUMENT", `after must be the next of an earlier page of ${name}`);
  }
  return { key, values };
}

/**
 * A cursor with more values than a valid one is not parsed, because nested values can take 50 times
 * the memory of their text. Its length has no limit: stored commands can have cursors with long
 * keys and whitespace, and their replay must give the same result.
 */
function decodeCursor(cursor: string, valueCount: number): unknown {
  const json = Buffer.from(cursor, "base64url");
  return countValues(json) > CURSOR_OWN_VALUES + valueCount ? undefined : decodeJson(json)?.value;
}
