import { assert, assertNever } from "../../../utils/assert.ts";
import { compareBytes } from "../../bytes.ts";
import { FUTURE_REVISION } from "../commands/etcd-errors.ts";
import type {
  KvCompare,
  KvDeleteRangeCommand,
  KvDeleteRangeResult,
  KvPutCommand,
  KvPutResult,
  KvRefusal,
  KvTxnCommand,
  KvTxnOperation,
  KvTxnOperationResult,
  KvTxnResult,
} from "../commands/operations.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import type { KvRecord } from "../commands/record.ts";
import type { TxnLimits } from "../commands/txn-limits.ts";
import type { CountedRecords } from "../counting/count-at.ts";
import type { LatestRecords } from "../reading/latest-records.ts";
import { type KeyUse, rangeSteps, recordBytes } from "../reading/range.ts";
import { keyBounds } from "../rows/key-bounds.ts";
import { decodeHead, decodeRecord, type StoredRecord } from "../rows/stored-record.ts";

/** The error for a transaction that reads too many keys or has too large a result. */
export function txnTooLarge({ keysRead, answerBytes }: TxnLimits): string {
  const found = Number.isFinite(keysRead)
    ? `reads more than ${keysRead} keys or answers`
    : "answers";
  return `the transaction ${found} with more than ${answerBytes} bytes: ask for less with limit, keys_only or smaller ranges`;
}

/** The state that a transaction works on. Writes are visible in `latest` and `revision` at once. */
export interface TxnState {
  readonly latest: LatestRecords;
  /** Returns the store view and key counts for reading revisions from before the transaction. */
  readonly past: () => CountedRecords;
  readonly revision: () => number;
  readonly compactedRevision: number;
  readonly limits: TxnLimits;
  /**
   * Whether a key that a range has used in this way (read, or only counted) is exempt from the
   * transaction's limit on keys read. The rule must be the same on all members, so that they refuse
   * the same transactions.
   */
  readonly isFree: (use: KeyUse) => boolean;
  /** Executes the transaction's writes; null for a read-only transaction. */
  readonly writes: {
    put(command: KvPutCommand): KvPutResult | KvRefusal;
    deleteRange(command: KvDeleteRangeCommand): KvDeleteRangeResult | KvRefusal;
  } | null;
}

/** The branch that each transaction takes. It is decided before anything is written. */
interface Decision {
  readonly succeeded: boolean;
  /**
   * The decisions for the transactions that are nested in this transaction's chosen branch, in
   * order.
   */
  readonly inner: readonly Decision[];
}

const NO_KEY: StoredRecord = {
  modRevision: 0,
  createRevision: 0,
  version: 0,
  lease: 0,
  value: new Uint8Array(0),
};

/**
 * Executes a transaction that has been validated, and yields after each page of rows that it reads.
 * It may be refused after it has already written; the owner of `state` must then undo the writes.
 */
export function* txnSteps(
  txn: KvTxnCommand,
  state: TxnState,
): Generator<void, KvTxnResult | KvRefusal, void> {
  const run = new TxnRun(state);
  const decision = yield* run.decide(txn);
  return decision === null ? run.tooLarge() : yield* run.execute(txn, decision);
}

class TxnRun {
  readonly #state: TxnState;
  readonly #revisionBefore: number;
  #keysLeft: number;
  #answerBytesLeft: number;

  constructor(state: TxnState) {
    this.#state = state;
    this.#revisionBefore = state.revision();
    this.#keysLeft = state.limits.keysRead;
    this.#answerBytesLeft = state.limits.answerBytes;
  }

  /**
   * Evaluates the compares, including nested ones, to decide which branches run. Returns null if
   * the transaction reads too many keys.
   */
  *decide(txn: KvTxnCommand): Generator<void, Decision | null, void> {
    let succeeded = true;
    for (const compare of txn.compares) {
      const holds = yield* this.#holds(compare);
      if (holds === null) {
        return null;
      }
      if (!holds) {
        succeeded = false;
        break;
      }
    }
    const inner: Decision[] = [];
    for (const operation of branchOf(txn, succeeded)) {
      if (operation.type === "txn") {
        const decision = yield* this.decide(operation);
        if (decision === null) {
          return null;
        }
        inner.push(decision);
      }
    }
    return { succeeded, inner };
  }

  *execute(
    txn: KvTxnCommand,
    { succeeded, inner }: Decision,
  ): Generator<void, KvTxnResult | KvRefusal, void> {
    const decisions = inner.values();
    const results: KvTxnOperationResult[] = [];
    for (const operation of branchOf(txn, succeeded)) {
      let result: KvTxnOperationResult | KvRefusal;
      if (operation.type === "txn") {
        result = yield* this.execute(operation, nextOf(decisions));
      } else if (operation.type === "range") {
        result = yield* this.#range(operation.request);
      } else {
        result = this.#write(operation);
      }
      if (result.type === "rejected") {
        return result;
      }
      results.push(result);
    }
    return { type: "txn", revision: this.#state.revision(), succeeded, results };
  }

  tooLarge(): KvRefusal {
    return {
      type: "rejected",
      code: "RESOURCE_EXHAUSTED",
      message: txnTooLarge(this.#state.limits),
    };
  }

  /**
   * Executes a put or deletion. It is not a generator, which would add a tenth to the time of a
   * put.
   */
  #write(operation: KvPutCommand | KvDeleteRangeCommand): KvTxnOperationResult | KvRefusal {
    const { writes } = this.#state;
    assert(writes !== null, "a transaction without writes changes a key");
    if (operation.type === "put") {
      const result = writes.put(operation);
      return result.type === "put" && result.prevKv !== null
        ? this.#answer(result, [result.prevKv])
        : result;
    }
    const result = writes.deleteRange(operation);
    return result.type === "deleteRange" ? this.#answer(result, result.prevKvs) : result;
  }

  *#range(request: KvRangeRequest): Generator<void, KvTxnOperationResult | KvRefusal, void> {
    if (request.revision > this.#revisionBefore) {
      return { type: "rejected", code: "OUT_OF_RANGE", message: FUTURE_REVISION };
    }
    const { latest, past, compactedRevision, isFree } = this.#state;
    const range = yield* rangeSteps(request, {
      latest,
      past,
      revision: this.#state.revision(),
      compactedRevision,
      resultBytesMax: this.#answerBytesLeft,
      charge: (keys, use) => {
        this.#keysLeft -= isFree(use) ? 0 : keys;
        return this.#keysLeft >= 0;
      },
      countedMax: (use) => (isFree(use) ? Number.POSITIVE_INFINITY : this.#keysLeft),
    });
    if (range.kind === "rejected") {
      return range.code === "RESOURCE_EXHAUSTED"
        ? this.tooLarge()
        : { type: "rejected", code: range.code, message: range.message };
    }
    return this.#answer({ type: "range", range }, range.kvs);
  }

  #answer(
    result: KvTxnOperationResult,
    records: readonly KvRecord[],
  ): KvTxnOperationResult | KvRefusal {
    for (const record of records) {
      this.#answerBytesLeft -= recordBytes(record);
    }
    return this.#answerBytesLeft < 0 ? this.tooLarge() : result;
  }

  /** Evaluates one compare. Returns null if the transaction reads too many keys. */
  *#holds(compare: KvCompare): Generator<void, boolean | null, void> {
    const { latest } = this.#state;
    if (compare.rangeEnd.length === 0) {
      this.#keysLeft -= 1;
      const { key, operand } = compare;
      const record = operand.target === "value" ? latest.get(key) : latest.head(key);
      return this.#keysLeft < 0 ? null : holdsFor(compare, record);
    }
    let isEmpty = true;
    const bounds = keyBounds(compare);
    const needsValues = compare.operand.target === "value";
    for (const page of needsValues ? latest.within(bounds) : latest.headsWithin(bounds)) {
      for (const { record } of page) {
        isEmpty = false;
        this.#keysLeft -= 1;
        if (this.#keysLeft < 0) {
          return null;
        }
        if (!holdsFor(compare, record)) {
          return false;
        }
      }
      yield;
    }
    return isEmpty ? holdsFor(compare, null) : true;
  }
}

function branchOf(txn: KvTxnCommand, succeeded: boolean): readonly KvTxnOperation[] {
  return succeeded ? txn.success : txn.failure;
}

function nextOf(decisions: Iterator<Decision>): Decision {
  const next = decisions.next();
  assert(next.done !== true, "each inner transaction of a taken branch has a decision");
  return next.value;
}

function holdsFor({ operand, result }: KvCompare, record: Uint8Array | null): boolean {
  if (record === null && operand.target === "value") {
    // A compare of the value of a missing key is always false. Such a key is not treated as having
    // an empty value.
    return false;
  }
  const order = orderOf(operand, record);
  switch (result) {
    case "equal":
      return order === 0;
    case "notEqual":
      return order !== 0;
    case "greater":
      return order > 0;
    case "less":
      return order < 0;
    default:
      return assertNever(result);
  }
}

function orderOf(operand: KvCompare["operand"], record: Uint8Array | null): number {
  const stored = record === null ? NO_KEY : decodeHead(record);
  switch (operand.target) {
    case "value":
      return compareBytes((record === null ? NO_KEY : decodeRecord(record)).value, operand.value);
    case "version":
      return stored.version - operand.number;
    case "create":
      return stored.createRevision - operand.number;
    case "mod":
      return stored.modRevision - operand.number;
    case "lease":
      return Number(stored.lease > operand.number) - Number(stored.lease < operand.number);
    default:
      return assertNever(operand);
  }
}
