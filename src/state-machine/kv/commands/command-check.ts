import { assertNever } from "../../../utils/assert.ts";
import type { ProposalRefusal } from "../../types.ts";
import {
  EMPTY_KEY,
  VALUE_PROVIDED,
  LEASE_PROVIDED,
  TOO_MANY_OPERATIONS,
  DUPLICATE_KEY,
} from "./etcd-errors.ts";
import type { KvCommand, KvPutCommand, KvTxnCommand, KvTxnOperation } from "./operations.ts";
import type { KvRangeRequest } from "./query.ts";
import { writesTwice } from "./txn-writes.ts";
import { whyNotValidKeyspaceCommand } from "./keyspace-commands.ts";

/**
 * The most compares in a transaction, and the most operations in each of its branches. As in etcd,
 * a nested transaction gets only what is left after subtracting its parent's longest list. For
 * example, if the parent has 100 compares, the nested transaction may have 28 operations in a
 * branch.
 */
export const TXN_OPERATIONS_MAX = 128;

/**
 * The maximum nesting depth of transactions. Each level uses up at least one of the operations that
 * a transaction may have, so that limit allows no deeper nesting. The depth is low enough that
 * recursion does not overflow the stack.
 */
export const TXN_DEPTH_MAX: number = TXN_OPERATIONS_MAX + 1;

/**
 * The maximum number of operations in a transaction that is marked as large, counting all its
 * branches and nested transactions. The same limit applies to its compares. Every member applies
 * such a transaction without a pause, which takes about as long as deleting that many keys.
 * Operations on key ranges have a lower limit, because one may take a hundred times longer than an
 * operation on one key, even if the range is empty.
 */
export const LARGE_TXN_OPERATIONS_MAX = 10_000;
export const LARGE_TXN_RANGES_MAX = 128;

/** Returns a refusal if the key is empty, which no operation allows, and otherwise null. */
export function whyNotValidKey(key: Uint8Array): ProposalRefusal | null {
  return key.length === 0 ? invalid(EMPTY_KEY) : null;
}

/**
 * What is wrong with a command, whatever the store contains; null if it is valid. Every member
 * checks this when it applies an entry, so these rules are part of the command format and must
 * never change: members of different versions would get different results. `npm run roll` compares
 * them with the released version. New rules belong in `whyNotPropose`.
 */
export function whyNotValidCommand(command: KvCommand): ProposalRefusal | null {
  switch (command.type) {
    case "put":
      return whyNotValidPut(command);
    case "deleteRange":
    case "deleteLargeRange":
      return whyNotValidKey(command.key);
    case "txn":
      return (
        (command.isLarge === true
          ? whyNotValidLargeTxn(command, LARGE_TXN_RANGES_MAX)
          : whyNotValidTxn(command, TXN_OPERATIONS_MAX)) ?? whyNotValidWrites(command)
      );
    case "closeSpace":
    case "copyToSpace":
    case "openSpace": {
      const reason = whyNotValidKeyspaceCommand(command);
      return reason === null ? null : invalid(reason);
    }
    case "compact":
    case "sweep":
    case "leaseGrant":
    case "leaseRevoke":
    case "leaseExpire":
    case "leaseCheckpoint":
    case "auth":
      return null;
    default:
      return assertNever(command);
  }
}

function whyNotValidPut(command: KvPutCommand): ProposalRefusal | null {
  const refusal = whyNotValidKey(command.key);
  if (refusal !== null) {
    return refusal;
  }
  if (command.ignoreValue && command.value.length > 0) {
    return invalid(VALUE_PROVIDED);
  }
  if (command.ignoreLease && command.lease !== 0) {
    return invalid(LEASE_PROVIDED);
  }
  if (command.isBeforeLeases === true) {
    const message = `lease ${command.lease} of the put: leases are not supported yet, only lease 0 (none) is allowed`;
    return { code: "UNIMPLEMENTED", message };
  }
  return null;
}

/**
 * Returns the reason why a read-only transaction is invalid; null if it is valid. Such a
 * transaction yields to the event loop while it reads, so its number of key ranges is not limited.
 */
export function whyNotValidReadTxn(txn: KvTxnCommand): ProposalRefusal | null {
  const refusal = whyNotValidTxn(txn, TXN_OPERATIONS_MAX);
  return refusal === null ? null : whyNotValidLargeTxn(txn, Number.POSITIVE_INFINITY);
}

function whyNotValidLargeTxn(txn: KvTxnCommand, rangesMax: number): ProposalRefusal | null {
  const { compares, operations, ranges } = sizeOf(txn);
  return Math.max(compares, operations) > LARGE_TXN_OPERATIONS_MAX || ranges > rangesMax
    ? invalid(TOO_MANY_OPERATIONS)
    : whyNotValidTxn(txn, Number.POSITIVE_INFINITY);
}

interface TxnSize {
  readonly compares: number;
  readonly operations: number;
  /** The number of operations and compares that cover a range of keys instead of a single key. */
  readonly ranges: number;
}

function sizeOf({ compares, success, failure }: KvTxnCommand, depth = 1): TxnSize {
  const size = {
    compares: compares.length,
    operations: success.length + failure.length,
    ranges: compares.filter(isRange).length,
  };
  for (const operation of [...success, ...failure]) {
    if (operation.type === "txn") {
      if (depth === TXN_DEPTH_MAX) {
        return { ...size, operations: Number.POSITIVE_INFINITY };
      }
      const inner = sizeOf(operation, depth + 1);
      size.compares += inner.compares;
      size.operations += inner.operations;
      size.ranges += inner.ranges;
    } else if (operation.type !== "put") {
      size.ranges += isRange(operation.type === "range" ? operation.request : operation) ? 1 : 0;
    }
  }
  return size;
}

function isRange({ rangeEnd }: Pick<KvRangeRequest, "rangeEnd">): boolean {
  return rangeEnd.length > 0;
}

function whyNotValidTxn(txn: KvTxnCommand, operationsMax: number): ProposalRefusal | null {
  const { compares, success, failure } = txn;
  const longest = Math.max(compares.length, success.length, failure.length);
  if (longest > operationsMax) {
    return invalid(TOO_MANY_OPERATIONS);
  }
  for (const { key } of compares) {
    const refusal = whyNotValidKey(key);
    if (refusal !== null) {
      return refusal;
    }
  }
  for (const operation of [...success, ...failure]) {
    const refusal = whyNotValidOperation(operation, operationsMax - longest);
    if (refusal !== null) {
      return refusal;
    }
  }
  return null;
}

function whyNotValidOperation(
  operation: KvTxnOperation,
  operationsMax: number,
): ProposalRefusal | null {
  switch (operation.type) {
    case "put":
      return whyNotValidPut(operation);
    case "deleteRange":
      return whyNotValidKey(operation.key);
    case "range":
      return whyNotValidKey(operation.request.key);
    case "txn":
      return whyNotValidTxn(operation, operationsMax);
    default:
      return assertNever(operation);
  }
}

function whyNotValidWrites({ success, failure }: KvTxnCommand): ProposalRefusal | null {
  return writesTwice(success) || writesTwice(failure) ? invalid(DUPLICATE_KEY) : null;
}

function invalid(message: string): ProposalRefusal {
  return { code: "INVALID_ARGUMENT", message };
}
