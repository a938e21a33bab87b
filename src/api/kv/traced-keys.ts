import type { RpcContext } from "../../grpc/rpc.ts";
import type { TracedKeys } from "../../model/call-trace.ts";
import type { KvTxnCommand, KvTxnResult } from "../../state-machine/kv/commands/operations.ts";
import type { KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { hasBounds, isInKeyOrder } from "../../state-machine/kv/reading/range.ts";

export function traceKeys({ trace }: RpcContext, keys: TracedKeys | null): void {
  if (trace !== undefined) {
    trace.keys = keys;
  }
}

export function traceRows({ trace }: RpcContext, rows: number): void {
  if (trace !== undefined) {
    trace.rowsRead += rows;
  }
}

/** Returns the keys of a transaction's first compare, or else those of its first operation. */
export function mainKeysOf({ compares, success, failure }: KvTxnCommand): TracedKeys | null {
  const first = success[0] ?? failure[0] ?? null;
  return (
    compares[0] ??
    (first?.type === "txn" ? mainKeysOf(first) : first?.type === "range" ? first.request : first)
  );
}

/** Returns how many rows a request reads from a range that has `keys` keys. */
export function rowsReadBy(request: KvRangeRequest, keys: number): number {
  // A sorted or filtered range reads every key, whatever its limit is.
  const stopsAtLimit = request.limit > 0 && isInKeyOrder(request) && !hasBounds(request);
  return request.countOnly ? 0 : Math.min(keys, stopsAtLimit ? request.limit : Infinity);
}

/** Returns how many rows a transaction has read. Those of its range compares are an estimate. */
export function rowsReadByTxn(
  txn: KvTxnCommand,
  { succeeded, results }: KvTxnResult,
  machine: Pick<KvStateMachine, "countedKeys">,
): number {
  let rows = 0;
  for (const compare of txn.compares) {
    rows += compare.rangeEnd.length === 0 ? 1 : machine.countedKeys(compare);
  }
  for (const [at, operation] of (succeeded ? txn.success : txn.failure).entries()) {
    const result = results[at];
    if (operation.type === "range" && result?.type === "range") {
      rows += rowsReadBy(operation.request, result.range.count);
    } else if (operation.type === "txn" && result?.type === "txn") {
      rows += rowsReadByTxn(operation, result, machine);
    } else {
      rows += result?.type === "deleteRange" ? result.deleted : 1;
    }
  }
  return rows;
}
