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
}): IndexReader {
  const { raw, rows, fail } = dependencies;
  const find = (spec: IndexSpec): StoredIndex | null => {
    const row = raw.getRaw(catalogKey(spec));
    const index = row && decodeIndex(row);
    return index !== null && isSameIndex(index, spec) ? index : null;
  };
  return {
    isReady: (spec) => {
      const index = find(spec);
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
