import { assert } from "../../../utils/assert.ts";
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
import { PAGE_ROWS_MAX } from "../rows/pages.ts";
import { ComparedValues, holdsFor, isInOrder, scanCompare, workOfValue } from "./compares.ts";
import { PREPARED_TOO_LONG_AGO, PreparedCompares } from "./prepared-compares.ts";

/** Starting to read a range takes about as long as reading this many of its keys. */
const RANGE_WORK = 16;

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

/**
 * Executes a transaction that has been validated, and yields after each page of rows that it reads.
 * It may be refused after it has already written; the owner of `state` must then undo the writes.
 */
export function* txnSteps(
  txn: KvTxnCommand,
  state: TxnState,
): Generator<void, KvTxnResult | KvRefusal, void> {
  const run = new TxnRun(state, txn);
  const decision = yield* run.decide(txn);
  return "type" in decision ? decision : yield* run.execute(txn, decision);
}

class TxnRun {
  readonly #state: TxnState;
  readonly #revisionBefore: number;
  #keysLeft: number;
  #answerBytesLeft: number;
  readonly #prepared: PreparedCompares | null;
  #values: ComparedValues | null = null;
  /** The work that compares and ranges have done since `#endsStep` last ended a step, in keys. */
  #workInStep = 0;

  constructor(state: TxnState, { preparedAt }: KvTxnCommand) {
    this.#prepared =
      preparedAt === undefined
        ? null
        : new PreparedCompares(preparedAt, { ...state, revision: state.revision() });
    this.#state = state;
    this.#revisionBefore = state.revision();
    this.#keysLeft = state.limits.keysRead;
    this.#answerBytesLeft = state.limits.answerBytes;
  }

  /**
   * Evaluates the compares, including nested ones, to decide which branches run. Returns the
   * refusal if the transaction reads too much.
   */
  *decide(txn: KvTxnCommand): Generator<void, Decision | KvRefusal, void> {
    let succeeded = true;
    for (const compare of txn.compares) {
      const holds = yield* this.#holds(compare);
      if (typeof holds !== "boolean") {
        return holds;
      }
      if (this.#endsStep()) {
        yield;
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
        if ("type" in decision) {
          return decision;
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
        this.#workInStep += operation.request.rangeEnd.length === 0 ? 1 : RANGE_WORK;
        if (this.#endsStep()) {
          yield;
        }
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

  /** Evaluates one compare. Returns the refusal if the transaction reads too much. */
  *#holds(compare: KvCompare): Generator<void, boolean | KvRefusal, void> {
    const { latest } = this.#state;
    if (compare.rangeEnd.length === 0) {
      this.#keysLeft -= 1;
      const holds = this.#holdsForKey(compare);
      return this.#keysLeft < 0 ? this.tooLarge() : holds;
    }
    this.#workInStep += RANGE_WORK;
    if (this.#prepared !== null) {
      return (yield* this.#prepared.holds(compare)) ?? PREPARED_TOO_LONG_AGO;
    }
    const charge = (): boolean => {
      this.#keysLeft -= 1;
      this.#workInStep += 1;
      return this.#keysLeft >= 0;
    };
    return (yield* scanCompare(compare, { latest, charge, prefix: null })).holds ?? this.tooLarge();
  }

  #holdsForKey(compare: KvCompare): boolean {
    const { latest } = this.#state;
    const { key, operand } = compare;
    this.#workInStep += 1;
    if (operand.target !== "value") {
      return holdsFor(compare, latest.head(key));
    }
    this.#values ??= new ComparedValues((wanted) => {
      const head = latest.head(wanted);
      this.#workInStep += head === null ? 0 : workOfValue(head);
      return head === null ? null : latest.whole(head);
    });
    const value = this.#values.start(key, operand.value.length + 1);
    return value !== null && isInOrder(compare, compareBytes(value, operand.value));
  }

  /**
   * Returns true if a step should end here. Thousands of compares and ranges that each read less
   * than a page would otherwise run without a pause.
   */
  #endsStep(): boolean {
    const isFull = this.#workInStep >= PAGE_ROWS_MAX;
    this.#workInStep = isFull ? 0 : this.#workInStep;
    return isFull;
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
