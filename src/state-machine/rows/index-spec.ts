/** How indexes are declared, and how the code of a definition reads them. */

/** A definition may come from another copy of this package than the member that runs it. */
export const INDEXES: unique symbol = Symbol.for("raftcluster.indexes");

/** Marks a definition whose code calls `IndexReader.resolve`. */
export const RESOLVES_INDEXES: unique symbol = Symbol.for("raftcluster.resolvesIndexes");

export const UNLISTED: unique symbol = Symbol.for("raftcluster.unlistedIndexes");

export const INDEXES_MAX = 100;
export const FIELDS_MAX = 8;

/** An index is only data, so a member maintains and builds it without the application's code. */
export interface IndexSpec {
  readonly table: string;
  readonly name: string;
  /** The fields of a row by which the index sorts, with the most significant first. */
  readonly on: readonly string[];
  readonly unique: boolean;
}

export type IndexValue = string | number;

export interface IndexRange {
  /** The values of the first fields. */
  readonly equal: readonly IndexValue[];
  /** These bound the next field. `start` is inclusive, and `end` is exclusive. */
  readonly start: IndexValue | undefined;
  readonly end: IndexValue | undefined;
  readonly reverse: boolean;
  /** The iteration continues after the row with these values and this key. */
  readonly after: { readonly values: readonly IndexValue[]; readonly key: string } | null;
}

/** The keys of rows include the name of their table here. */
export interface IndexReader {
  /**
   * Returns the index with the fields by which this call reads it. Until the switch to the module's
   * version, those are the stored ones.
   */
  resolve(spec: IndexSpec): IndexSpec;
  /** A definition from release 0.6.0 does not resolve its indexes, and so passes no option. */
  isReady(spec: IndexSpec, options?: { readonly isResolved?: boolean }): boolean;
  /** @throws An error that refuses the call unless the index is ready. */
  entries(spec: IndexSpec, range: IndexRange): Generator<[key: string, value: unknown]>;
}

export function indexesOf(rules: object): readonly IndexSpec[] {
  const declaring: { readonly [INDEXES]?: readonly IndexSpec[] } = rules;
  return declaring[INDEXES] ?? [];
}

/** Returns the indexes that were declared beside a definition, but that no definition lists. */
export function unlistedIndexesOf(rules: object): readonly string[] {
  const declaring: { readonly [UNLISTED]?: () => readonly IndexSpec[] } = rules;
  return [...new Set(declaring[UNLISTED]?.().map(nameOfIndex))];
}

export function describeUnlisted(names: readonly string[]): string {
  return `the ${names.length === 1 ? "index" : "indexes"} ${names.join(", ")} would have no effect: list each indexed table in the tables of defineStateMachine, or delete its indexes`;
}

export function nameOfIndex({ table, name }: IndexSpec): string {
  return `${table}.${name}`;
}

/** Returns a text such as `users.byEmail (unique on "email")`. */
export function describeIndex(spec: IndexSpec): string {
  const fields = spec.on.map((field) => JSON.stringify(field)).join(", ");
  return `${nameOfIndex(spec)} (${spec.unique ? "unique on" : "on"} ${fields})`;
}

export function isSameIndex(one: IndexSpec, other: IndexSpec): boolean {
  return (
    one.table === other.table &&
    one.name === other.name &&
    one.unique === other.unique &&
    one.on.length === other.on.length &&
    one.on.every((field, at) => field === other.on[at])
  );
}

export function isIndexValue(value: unknown): value is IndexValue {
  return typeof value === "string" ? value.isWellFormed() : Number.isFinite(value);
}

/** Returns a field of a row. An array, or a row that is no object, has none. */
export function fieldOfRow(row: unknown, field: string): unknown {
  const isObject = typeof row === "object" && row !== null && !Array.isArray(row);
  return isObject && Object.hasOwn(row, field) ? Reflect.get(row, field) : undefined;
}
