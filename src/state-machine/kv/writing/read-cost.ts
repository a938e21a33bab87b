/**
 * Members execute the reads of a writing transaction without a pause. The limits of the command
 * format bound the result, but not what is read and dropped: sorted or filtered keys, values that
 * are only compared, and the history of deleted keys. So the proposing member first tries the reads
 * with pauses. Its verdict may differ between members, and must never be used to apply an entry.
 */
import { getHead, type KeyValueView } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvTxnCommand } from "../commands/operations.ts";
import { comparesOf, rangesOf } from "../commands/txn-contents.ts";
import { LARGE_TXN_LIMITS } from "../commands/txn-limits.ts";
import { storedRecords } from "../reading/latest-records.ts";
import { collectSteps, type RangeSource } from "../reading/range.ts";
import { rowBytes } from "../rows/pages.ts";
import { SOUGHT_PAGE_KEYS } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";

/** This is more keys than the largest response has, so a plain list never reaches the limit. */
export const READ_KEYS_MAX = 25_000;
export const READ_BYTES_MAX: number = 128 * 1024 * 1024;
export const HISTORY_LOOKUPS_MAX = 10_000;
/** A transaction that reads only single keys, and at most this many, cannot reach the limits. */
const HARMLESS_READS_MAX = 16;

/** True if the reads of a transaction have to be tried by `whyNotReadAtOnce`. */
export function mayReadMuch(txn: KvTxnCommand): boolean {
  const ranges = rangesOf(txn);
  return (
    ranges.some(({ rangeEnd }) => rangeEnd.length > 0) ||
    ranges.length + comparedKeys(txn).length > HARMLESS_READS_MAX
  );
}

/**
 * Tries the reads of all branches, and returns a refusal as soon as they exceed a limit. Compares
 * of ranges are left out, because they are prepared instead. The values of the response are not
 * loaded, because the limit on its size already bounds them.
 */
export function* whyNotReadAtOnce(
  txn: KvTxnCommand,
  source: RangeSource,
): Generator<void, ProposalRefusal | null, void> {
  const cost = new ReadCost();
  const keys = new Map(comparedKeys(txn).map((key) => [toByteString(key), key]));
  for (const [at, key] of [...keys.values()].entries()) {
    const head = source.latest.head(key);
    cost.bytes += head === null ? 0 : decodeHead(head).valueBytes;
    if (at % SOUGHT_PAGE_KEYS === 0) {
      yield;
    }
  }
  const measured = measuredSource(source, cost);
  for (const [at, request] of rangesOf(txn).entries()) {
    // This member may not have reached the requested revision yet.
    const revision = Math.min(request.revision, source.revision);
    cost.countsLookups = revision > 0 && request.rangeEnd.length > 0;
    for (const _step of collectSteps({ ...request, revision }, measured)) {
      if (cost.refusal() !== null) {
        return cost.refusal();
      }
      yield;
    }
    if (at % SOUGHT_PAGE_KEYS === 0) {
      yield;
    }
  }
  return cost.refusal();
}

/** Returns the single keys whose values the transaction compares. */
function comparedKeys(txn: KvTxnCommand): readonly Uint8Array[] {
  return comparesOf(txn)
    .filter(({ operand, rangeEnd }) => operand.target === "value" && rangeEnd.length === 0)
    .map(({ key }) => key);
}

class ReadCost {
  keys = 0;
  bytes = 0;
  /** True while a range at an older revision is read. Other reads need few lookups. */
  countsLookups = false;
  #lookups = 0;

  addLookup(bytes: number): void {
    this.#lookups += this.countsLookups ? 1 : 0;
    this.bytes += bytes;
  }

  refusal(): ProposalRefusal | null {
    if (this.keys > READ_KEYS_MAX) {
      return refusalFor(`${READ_KEYS_MAX} keys`);
    }
    if (this.bytes > READ_BYTES_MAX) {
      return refusalFor(`${READ_BYTES_MAX} bytes`);
    }
    return this.#lookups > HISTORY_LOOKUPS_MAX
      ? refusalFor(`${HISTORY_LOOKUPS_MAX} rows of the history`)
      : null;
  }
}

function refusalFor(limit: string): ProposalRefusal {
  return {
    code: "RESOURCE_EXHAUSTED",
    message: `a transaction that writes may read at most ${limit}, because all other requests wait for it: read less, or read in a separate request`,
  };
}

/** Returns a source that bypasses the cache, and adds what it reads to `cost`. */
function measuredSource(source: RangeSource, cost: ReadCost): RangeSource {
  const past = { ...source.past(), view: measuredView(source.past().view, cost) };
  return {
    ...source,
    // Members count the latest keys with pauses before they apply an entry, so that costs nothing.
    latest: { ...storedRecords(past), count: (request) => source.latest.count(request) },
    past: () => past,
    resultBytesMax: LARGE_TXN_LIMITS.answerBytes,
    charge: (keys, use) => {
      cost.keys += use === "read" ? keys : 0;
      return true;
    },
    countedMax: () => LARGE_TXN_LIMITS.keysRead,
  };
}

function measuredView(view: KeyValueView, cost: ReadCost): KeyValueView {
  return {
    get: (key) => {
      const value = view.get(key);
      cost.addLookup(value?.length ?? 0);
      return value;
    },
    getHead: (key) => {
      const row = getHead(view, key);
      cost.addLookup(row?.value.length ?? 0);
      return row;
    },
    scan: (range) => {
      const rows = view.scan(range);
      // Pages of changes are bounded by their number. A single row of the history may hold a value.
      cost.addLookup(range.areHeadsEnough === true && range.limit > 1 ? 0 : rowBytes(rows));
      return rows;
    },
    close: () => view.close(),
  };
}
