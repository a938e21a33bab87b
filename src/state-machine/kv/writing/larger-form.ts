import { type KvTxnCommand, LARGE_TXN } from "../commands/operations.ts";
import { countsMoreThanItReads, rangesOf, withoutWrites } from "../commands/txn-contents.ts";
import { LARGE_TXN_LIMITS, TXN_LIMITS } from "../commands/txn-limits.ts";
import type { TxnState } from "./txn-steps.ts";

type ReadRules = Pick<TxnState, "limits" | "isFree">;

/**
 * For a transaction that was refused for exceeding a limit, returns a copy with a flag that raises
 * its limits, so that it may be accepted:
 * - `paysForReadKeys`, if it is enough to exempt the keys that its ranges count without reading
 *   them;
 * - otherwise `isLarge`, which also allows more operations and a larger result.
 *
 * Returns null if the transaction's reads alone are too large for either flag.
 *
 * @param isRefused tells whether the reads of a transaction are refused under the given limits.
 */
export async function findLargerForm(
  txn: KvTxnCommand,
  isRefused: (reads: KvTxnCommand, rules: ReadRules) => Promise<boolean>,
): Promise<KvTxnCommand | null> {
  const reads = withoutWrites(txn);
  const isCounted: ReadRules["isFree"] = (use) => use === "counted";
  if (
    rangesOf(txn).some(countsMoreThanItReads) &&
    (await isRefused(reads, { limits: TXN_LIMITS, isFree: () => false })) &&
    !(await isRefused(reads, { limits: TXN_LIMITS, isFree: isCounted }))
  ) {
    return { ...txn, paysForReadKeys: true };
  }
  return (await isRefused(reads, { limits: LARGE_TXN_LIMITS, isFree: isCounted }))
    ? null
    : { ...txn, ...LARGE_TXN };
}
