import type { KvTxnCommand } from "./operations.ts";

/** How much one transaction may read. */
export interface TxnLimits {
  readonly keysRead: number;
  /** The maximum size of the transaction's result. */
  readonly answerBytes: number;
}

/**
 * Every member refuses a transaction that exceeds these limits, which bound the work of applying
 * it. Like the limits of a deletion, they are part of the command format and can never change.
 */
export const TXN_LIMITS: TxnLimits = { keysRead: 100_000, answerBytes: 4 * 1024 * 1024 };

/**
 * The limits of a transaction with `isLarge`. Each member holds about three copies of the result
 * while building it, so a larger result could exhaust the memory of the smallest nodes.
 */
export const LARGE_TXN_LIMITS: TxnLimits = { ...TXN_LIMITS, answerBytes: 8 * 1024 * 1024 };

export function limitsOf({ isLarge }: Pick<KvTxnCommand, "isLarge">): TxnLimits {
  return isLarge === true ? LARGE_TXN_LIMITS : TXN_LIMITS;
}
