import { toByteString } from "../../bytes.ts";
import { KeyCover, type KeyInterval } from "./key-cover.ts";
import type { KvDeleteRangeCommand, KvTxnOperation } from "./operations.ts";

/** The keys that one branch of a transaction puts and deletes, as byte strings. */
interface BranchWrites {
  readonly puts: ReadonlySet<string>;
  readonly deletions: readonly KeyInterval[];
}

/** True if the operations would put a key twice, or put and delete it. */
export function writesTwice(operations: readonly KvTxnOperation[]): boolean {
  const [first, second] = operations;
  // A single operation cannot write a key twice, unless it is a nested transaction. Most
  // transactions have only one operation, so they skip the full check.
  const isSingle = second === undefined && first?.type !== "txn";
  return !isSingle && branchWrites(operations) === null;
}

/**
 * The writes of one branch; null if it would put a key twice, or put and delete it. Only one branch
 * of a nested transaction is executed, so both of its branches may put the same key. As in etcd, a
 * deletion of all keys from some key on is ignored here.
 */
function branchWrites(operations: readonly KvTxnOperation[]): BranchWrites | null {
  const deletions = operations.filter((one) => one.type === "deleteRange").map(intervalOf);
  const deleted = new KeyCover();
  const puts = new Set<string>();
  const isFree = (key: string): boolean => !puts.has(key) && !deleted.has(key);
  for (const deletion of deletions) {
    deleted.add(deletion);
  }
  for (const operation of operations) {
    if (operation.type === "txn") {
      const taken = branchWrites(operation.success);
      const other = branchWrites(operation.failure);
      if (taken === null || other === null) {
        return null;
      }
      const inner = new Set([...taken.puts, ...other.puts]);
      if (![...inner].every(isFree)) {
        return null;
      }
      for (const key of inner) {
        puts.add(key);
      }
      for (const deletion of [...taken.deletions, ...other.deletions]) {
        deletions.push(deletion);
        deleted.add(deletion);
      }
    }
  }
  for (const operation of operations) {
    if (operation.type === "put") {
      const key = toByteString(operation.key);
      if (!isFree(key)) {
        return null;
      }
      puts.add(key);
    }
  }
  return { puts, deletions };
}

function intervalOf(operation: KvDeleteRangeCommand): KeyInterval {
  const start = toByteString(operation.key);
  const end = operation.rangeEnd.length === 0 ? `${start}\0` : toByteString(operation.rangeEnd);
  return { start, end };
}
