import type { RawRows } from "./draft-rows.ts";
import { catalogKey, decodeIndex, stateOf, type StoredIndex } from "./index-catalog.ts";
import { entriesIn } from "./index-keys.ts";
import { type IndexReader, type IndexSpec, isSameIndex, nameOfIndex } from "./index-spec.ts";
import { corruptOwnRow } from "./ledger.ts";
import { keyOfRow } from "./row-layout.ts";
import { ruleError } from "./row-refusal.ts";
import type { ReadableRows } from "./types.ts";

/** These texts are part of the format, and `refusal-cause.ts` recognizes them. */
const NOT_READY = {
  missing:
    "is not in force, because the cluster has not switched to a version that lists its table",
  building: "is still being built: try again later",
  failed: "cannot be built from the present rows: raftctl status says why",
} as const;

/**
 * The state of an index is read from the same rows as its entries. So a query never sees an index
 * that is half deleted, and a live query runs again when its index becomes ready.
 */
export function indexReader(dependencies: {
  readonly raw: RawRows;
  readonly rows: Pick<ReadableRows, "get">;
  readonly fail: (error: Error) => never;
  /**
   * Says how the call treats an index whose stored fields differ from the module's:
   * - `missing`: it cannot read the index, as before format version 19.
   * - `ready`: it reads the stored index, exactly as the previous module does.
   * - `readable`: it can read the stored index, but `isReady` says whether the new one is built. A
   *   query need not agree with other members, and may use the new fields behind that check.
   */
  readonly changed: () => "missing" | "ready" | "readable";
}): IndexReader {
  const { raw, rows, fail, changed } = dependencies;
  const stored = (spec: IndexSpec): StoredIndex | null => {
    const row = raw.getRaw(catalogKey(spec));
    return row && decodeIndex(row);
  };
  const find = (spec: IndexSpec): StoredIndex | null => {
    const index = stored(spec);
    return index !== null && isSameIndex(index, spec) ? index : null;
  };
  return {
    resolve: (spec) => (changed() === "missing" ? spec : (stored(spec) ?? spec)),
    isReady: (spec, { isResolved = false } = {}) => {
      const index = isResolved && changed() === "ready" ? stored(spec) : find(spec);
      return index !== null && stateOf(index) === "ready";
    },
    *entries(spec, range) {
      const index = find(spec);
      if (index === null) {
        throw notReady(spec, "missing");
      }
      const state = stateOf(index);
      if (state !== "ready") {
        throw notReady(spec, state);
      }
      for (const entry of raw.scan(entriesIn(index, range), range.reverse)) {
        const key = keyOfRow(entry.value);
        const value = rows.get(key);
        if (value === undefined) {
          fail(corruptOwnRow(`the index ${nameOfIndex(spec)} names a row that is missing`));
        }
        yield [key, value];
      }
    },
  };
}

/** An idempotency key does not keep this code, so the command can be retried later. */
function notReady(spec: IndexSpec, state: keyof typeof NOT_READY): Error {
  return ruleError("UNIMPLEMENTED", `the index ${nameOfIndex(spec)} ${NOT_READY[state]}`);
}
