import type {
  KvTxnCommand,
  KvTxnOperation,
  LeaseId,
} from "../../state-machine/kv/commands/operations.ts";
import type { KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { LARGE_DELETION_KEYS_MAX } from "../../state-machine/kv/rows/large-deletions.ts";
import { assertNever } from "../../utils/assert.ts";
import { BYTES_A_CALL } from "../tenants/call-limit.ts";
import { DEBT_CALLS_MAX, EXPENSIVE_ROWS, ROWS_A_CALL } from "../tenants/work-share.ts";
import { rowsReadBy } from "./traced-keys.ts";

/** Writing a key costs about as much as reading this many rows. */
const ROWS_A_WRITE = 5;
const EXPENSIVE_KEYS = EXPENSIVE_ROWS / ROWS_A_WRITE;
/** Estimating stops here, because a user cannot be charged for more at once. */
const ROWS_MAX = DEBT_CALLS_MAX * ROWS_A_CALL;

type Counts = Pick<KvStateMachine, "countedKeys" | "rangeKeyCount" | "valueBytes">;
type Span = Pick<KvRangeRequest, "key" | "rangeEnd">;

/**
 * Estimates the rows that an operation reads or writes, from the key counts in memory. Both
 * branches of a transaction count, because it is not known yet which one will run.
 */
export function expectedRows(operation: KvTxnOperation, machine: Counts): number {
  switch (operation.type) {
    case "put":
      return ROWS_A_WRITE + (operation.ignoreValue ? rowsOfValue(operation.key, machine) : 0);
    case "deleteRange":
      return ROWS_A_WRITE * deletedKeys(operation, machine);
    case "range":
      return rowsOfRange(operation.request, machine);
    case "txn":
      return rowsOfTxn(operation, machine);
    default:
      return assertNever(operation);
  }
}

/**
 * Estimates the rows that the revocation of a lease writes in its own log entry. Counting costs a
 * read, so it stops once the call is known to be expensive, and then assumes the most.
 */
export function rowsOfRevocation(
  id: LeaseId,
  machine: Pick<KvStateMachine, "leaseKeyCount">,
): number {
  const rows = ROWS_A_WRITE * machine.leaseKeyCount(id, EXPENSIVE_KEYS);
  return rows < EXPENSIVE_ROWS ? rows : ROWS_A_WRITE * LARGE_DELETION_KEYS_MAX;
}

/** Converts the size of a key's value into the rows that cost as much. */
function rowsOfValue(key: Uint8Array, machine: Counts): number {
  return Math.floor(((machine.valueBytes(key) ?? 0) / BYTES_A_CALL) * ROWS_A_CALL);
}

function rowsOfRange(request: KvRangeRequest, machine: Counts): number {
  return request.countOnly ? 1 : rowsReadBy(request, keysIn(request, machine));
}

function rowsOfTxn({ compares, success, failure }: KvTxnCommand, machine: Counts): number {
  let rows = 0;
  for (const part of [...compares, ...success, ...failure]) {
    rows += "operand" in part ? keysIn(part, machine) : expectedRows(part, machine);
    if (rows >= ROWS_MAX) {
      break;
    }
  }
  return rows;
}

function keysIn(span: Span, machine: Counts): number {
  return span.rangeEnd.length === 0 ? 1 : Math.max(1, machine.countedKeys(span));
}

/** The counts in memory miss hundreds of keys at each end of a range, so small ranges are read. */
function deletedKeys(span: Span, machine: Counts): number {
  const keys = keysIn(span, machine);
  return span.rangeEnd.length === 0 || keys >= EXPENSIVE_KEYS
    ? keys
    : Math.max(keys, machine.rangeKeyCount(span, EXPENSIVE_KEYS));
}
