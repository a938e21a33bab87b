import type { KvCompare, KvTxnCommand, KvTxnOperation } from "./operations.ts";
import type { KvRangeRequest } from "./query.ts";

/** True if neither branch writes, including nested transactions. */
export function isReadOnlyTxn(txn: KvTxnCommand): boolean {
  return everyOperation(txn, ({ type }) => type === "range");
}

/**
 * Returns true for a range request that may count keys without returning them, because it has
 * `countOnly` or a limit.
 */
export function countsMoreThanItReads(request: KvRangeRequest): boolean {
  return request.rangeEnd.length > 0 && (request.countOnly || request.limit > 0);
}

/** The transaction without its writes, including those of nested transactions. */
export function withoutWrites(txn: KvTxnCommand): KvTxnCommand {
  const readsOf = (operations: readonly KvTxnOperation[]): readonly KvTxnOperation[] =>
    operations
      .filter(({ type }) => type === "range" || type === "txn")
      .map((operation) => (operation.type === "txn" ? withoutWrites(operation) : operation));
  return { ...txn, success: readsOf(txn.success), failure: readsOf(txn.failure) };
}

/** True if any branch puts, including nested transactions. */
export function mayPut(txn: KvTxnCommand): boolean {
  return !everyOperation(txn, ({ type }) => type !== "put");
}

/**
 * True if any range operation of the transaction reads a specific revision instead of the latest.
 */
export function readsOlderRevision(txn: KvTxnCommand): boolean {
  return !everyOperation(txn, (operation) => !isOlderRange(operation));
}

/**
 * Returns the range requests in both branches of a transaction, including those of nested
 * transactions.
 */
export function rangesOf(txn: KvTxnCommand): readonly KvRangeRequest[] {
  return [...txn.success, ...txn.failure].flatMap((operation) => {
    if (operation.type === "range") {
      return [operation.request];
    }
    return operation.type === "txn" ? rangesOf(operation) : [];
  });
}

/** True if any compare passes the test, including the compares of nested transactions. */
export function hasCompare(txn: KvTxnCommand, test: (compare: KvCompare) => boolean): boolean {
  if (txn.compares.some(test)) {
    return true;
  }
  for (const operation of txn.success) {
    if (operation.type === "txn" && hasCompare(operation, test)) {
      return true;
    }
  }
  for (const operation of txn.failure) {
    if (operation.type === "txn" && hasCompare(operation, test)) {
      return true;
    }
  }
  return false;
}

/** Returns the compares of a transaction, including those of nested transactions. */
export function comparesOf(txn: KvTxnCommand): readonly KvCompare[] {
  const nested = [...txn.success, ...txn.failure].flatMap((operation) =>
    operation.type === "txn" ? comparesOf(operation) : [],
  );
  return [...txn.compares, ...nested];
}

function everyOperation(
  txn: KvTxnCommand,
  holds: (operation: Exclude<KvTxnOperation, KvTxnCommand>) => boolean,
): boolean {
  return [...txn.success, ...txn.failure].every((operation) =>
    operation.type === "txn" ? everyOperation(operation, holds) : holds(operation),
  );
}

function isOlderRange(operation: KvTxnOperation): boolean {
  return operation.type === "range" && operation.request.revision > 0;
}
