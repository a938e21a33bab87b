/**
 * Members apply an entry without a pause, so a compare of a large range would stop them all. The
 * proposing member therefore prepares the transaction: it reads the ranges with pauses, and notes
 * how far each compare held at that revision. Members then read only the keys that were put since,
 * and the rest of each range. Deletions need no check, because they cannot add a key for which a
 * compare fails. The result is exactly that of reading the whole range at the entry's position.
 */
import { fromByteString, toByteString } from "../../bytes.ts";
import type { KvCompare, KvRefusal, KvTxnCommand, KvTxnOperation } from "../commands/operations.ts";
import { changedKeys } from "../counting/count-at.ts";
import type { RangeSource } from "../reading/range.ts";
import { ALL_KEYS, keyBounds } from "../rows/key-bounds.ts";
import { isWithin } from "../rows/large-deletions.ts";
import { type HeldPrefix, scanCompare } from "./compares.ts";

/** Compares that together read at most this many keys are not worth preparing. */
export const UNPREPARED_WORK_MAX = 2000;
/** One preparation reads at most this many keys, and this many changes. The next one continues. */
export const PREPARATION_WORK_MAX = 100_000;
/**
 * While a prepared transaction is applied, its range compares may read this many keys, and this
 * many changes. Beyond either, every member refuses it. The limit is part of the command format and
 * can never change.
 */
export const PREPARED_WORK_MAX = 10_000;
/**
 * A key that is noted in a compare is cut to this many bytes more than the compare's own key, to
 * keep the entry small. A shortened key sorts earlier, so the note stays true.
 */
const NOTED_BYTES_MAX = 1024;

/** The proposing member answers this refusal by updating the preparation and proposing again. */
export const PREPARED_TOO_LONG_AGO: KvRefusal = {
  type: "rejected",
  code: "RESOURCE_EXHAUSTED",
  message: "too much has changed since the ranges of the compares were read: repeat the request",
};

type Source = Pick<RangeSource, "latest" | "past" | "revision" | "compactedRevision">;

/** Evaluates the range compares of a prepared transaction while it is applied. */
export class PreparedCompares {
  readonly #source: Source;
  readonly #puts: PutsSince;
  #workLeft = PREPARED_WORK_MAX;

  /** The store view of `source` must contain all changes up to its revision. */
  constructor(preparedAt: number, source: Source) {
    this.#source = source;
    this.#puts = new PutsSince({ revision: preparedAt, changesMax: PREPARED_WORK_MAX }, source);
  }

  /** Returns null if the compare cannot be evaluated within the limit. */
  *holds(compare: KvCompare): Generator<void, boolean | null, void> {
    const prefix = yield* this.#puts.prefixOf(compare);
    const charge = (work: number): boolean => {
      this.#workLeft -= work;
      return this.#workLeft >= 0;
    };
    return (yield* scanCompare(compare, { latest: this.#source.latest, charge, prefix })).holds;
  }
}

export interface Preparation {
  readonly txn: KvTxnCommand;
  /** The number of keys that were read, where a large value counts as several. */
  readonly work: number;
  /** False if the preparation reached its limit before the end of a range. */
  readonly isComplete: boolean;
}

/**
 * Prepares a transaction at the revision of `source`, continuing from an earlier preparation if it
 * has one. The compares of all branches are prepared, because the branch may change until the entry
 * is applied.
 */
export function* prepareSteps(
  txn: KvTxnCommand,
  source: Source,
): Generator<void, Preparation, void> {
  const since = { revision: txn.preparedAt ?? 0, changesMax: PREPARATION_WORK_MAX };
  const puts = new PutsSince(since, source);
  let work = 0;
  const charge = (more: number): boolean => {
    work += more;
    return work <= PREPARATION_WORK_MAX;
  };

  function* prepareCompare(compare: KvCompare): Generator<void, KvCompare, void> {
    const prefix = yield* puts.prefixOf(compare);
    const { heldBefore } = yield* scanCompare(compare, { latest: source.latest, charge, prefix });
    yield;
    const noted = heldBefore.subarray(0, compare.key.length + NOTED_BYTES_MAX);
    return { ...compare, heldBefore: new Uint8Array(noted) };
  }

  function* prepareBranch(
    branch: readonly KvTxnOperation[],
  ): Generator<void, readonly KvTxnOperation[], void> {
    const operations: KvTxnOperation[] = [];
    for (const operation of branch) {
      operations.push(operation.type === "txn" ? yield* prepareTxn(operation) : operation);
    }
    return operations;
  }

  function* prepareTxn(inner: KvTxnCommand): Generator<void, KvTxnCommand, void> {
    const compares: KvCompare[] = [];
    for (const compare of inner.compares) {
      compares.push(compare.rangeEnd.length === 0 ? compare : yield* prepareCompare(compare));
    }
    const success = yield* prepareBranch(inner.success);
    return { ...inner, compares, success, failure: yield* prepareBranch(inner.failure) };
  }

  const prepared = { ...(yield* prepareTxn(txn)), preparedAt: source.revision };
  return { txn: prepared, work, isComplete: work <= PREPARATION_WORK_MAX };
}

/** Finds the keys that were put since a transaction was prepared. It reads the changes once. */
class PutsSince {
  readonly #since: { readonly revision: number; readonly changesMax: number };
  readonly #source: Source;
  /** The keys as byte strings: null if they are unknown, and undefined until they are read. */
  #keys: readonly string[] | null | undefined;

  constructor(since: { readonly revision: number; readonly changesMax: number }, source: Source) {
    this.#since = since;
    this.#source = source;
  }

  /** Returns the part of the range that the preparation covers; null if it cannot be used. */
  *prefixOf(compare: KvCompare): Generator<void, HeldPrefix | null, void> {
    const { heldBefore } = compare;
    // Permissions are checked for the compare's range, so a key outside it must not be followed.
    if (heldBefore === undefined || !isWithin(heldBefore, keyBounds(compare))) {
      return null;
    }
    if (this.#keys === undefined) {
      this.#keys = yield* this.#read();
    }
    if (this.#keys === null) {
      return null;
    }
    const [start, end] = [toByteString(compare.key), toByteString(heldBefore)];
    const doubtful = this.#keys.filter((key) => key >= start && key < end).sort();
    return { end: heldBefore, doubtful: doubtful.map((key) => fromByteString(key)) };
  }

  *#read(): Generator<void, readonly string[] | null, void> {
    const { revision } = this.#since;
    if (revision < this.#source.compactedRevision || revision > this.#source.revision) {
      return null;
    }
    const { view } = this.#source.past();
    const changed = yield* changedKeys(view, { ...this.#since, bounds: ALL_KEYS });
    return changed === null
      ? null
      : [...changed.keys()].filter((key) => changed.get(key) === "put");
  }
}
