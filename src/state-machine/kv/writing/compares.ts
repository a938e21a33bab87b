import { assertNever } from "../../../utils/assert.ts";
import { compareBytes, toByteString } from "../../bytes.ts";
import { tenantLeaseId } from "../auth/tenants.ts";
import type { KvCompare, KvCompareOperand, LeaseId } from "../commands/operations.ts";
import type { LatestRecords } from "../reading/latest-records.ts";
import { type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import { PAGE_ROWS_MAX } from "../rows/pages.ts";
import { SOUGHT_PAGE_KEYS } from "../rows/records-at.ts";
import { decodeHead, decodeRecord, type StoredRecord } from "../rows/stored-record.ts";

/**
 * Reading this many bytes of a value counts as much work as reading a key. The number is part of
 * the format of prepared transactions, and can never change.
 */
const VALUE_BYTES_PER_KEY = 4096;

const NO_KEY: Omit<StoredRecord, "value"> = {
  modRevision: 0,
  createRevision: 0,
  version: 0,
  lease: 0,
};

/** The first part of a compare's range, in which only some keys have to be read. */
export interface HeldPrefix {
  /** The exclusive end of the part. It is a key within the range. */
  readonly end: Uint8Array;
  /** The only keys of the part for which the compare might not hold, in order. */
  readonly doubtful: readonly Uint8Array[];
}

export interface CompareScan {
  /** The result of the compare; null if `charge` has stopped the scan. */
  readonly holds: boolean | null;
  /** The compare holds for all keys of the range before this one. */
  readonly heldBefore: Uint8Array;
}

/**
 * Evaluates a compare of a range. `charge` is called with the work for each key, and stops the scan
 * by returning false. Its calls do not depend on page boundaries, which differ between members.
 */
export function* scanCompare(
  compare: KvCompare,
  source: {
    readonly latest: LatestRecords;
    readonly charge: (work: number) => boolean;
    readonly prefix: HeldPrefix | null;
  },
): Generator<void, CompareScan, void> {
  const { latest, charge, prefix } = source;
  const needsValues = compare.operand.target === "value";
  const workOf = (record: Uint8Array | null): number =>
    needsValues && record !== null ? 1 + workOfValue(record) : 1;
  const holdsAt = (head: Uint8Array): boolean =>
    holdsFor(compare, needsValues ? latest.whole(head) : head);
  let workInStep = 0;
  for (const key of prefix?.doubtful ?? []) {
    const record = latest.head(key);
    const work = workOf(record);
    if (!charge(work)) {
      return { holds: null, heldBefore: key };
    }
    if (record !== null && !holdsAt(record)) {
      return { holds: false, heldBefore: key };
    }
    workInStep += work;
    if (workInStep >= SOUGHT_PAGE_KEYS) {
      workInStep = 0;
      yield;
    }
  }
  const bounds = keyBounds(compare);
  const rest = { start: prefix?.end ?? bounds.start, end: bounds.end };
  let heldBefore = rest.start;
  let hasKey = false;
  for (const page of latest.headsWithin(rest)) {
    for (const { key, record } of page) {
      hasKey = true;
      heldBefore = key;
      const work = workOf(record);
      if (!charge(work)) {
        return { holds: null, heldBefore };
      }
      if (!holdsAt(record)) {
        return { holds: false, heldBefore };
      }
      // A page of heads may stand for many pages of values.
      workInStep += work;
      if (workInStep > PAGE_ROWS_MAX) {
        workInStep = 0;
        yield;
      }
    }
    workInStep = 0;
    yield;
  }
  const holds =
    hasKey ||
    holdsFor(compare, null) ||
    (prefix !== null && (yield* hasAnyKey(latest, { start: bounds.start, end: prefix.end })));
  return { holds, heldBefore };
}

function* hasAnyKey(latest: LatestRecords, bounds: KeyBounds): Generator<void, boolean, void> {
  for (const page of latest.headsWithin(bounds)) {
    if (page.length > 0) {
      return true;
    }
    yield;
  }
  return false;
}

/** Returns the work of reading a record's value, as a number of keys. */
export function workOfValue(record: Uint8Array): number {
  return Math.floor(decodeHead(record).valueBytes / VALUE_BYTES_PER_KEY);
}

/**
 * Remembers the first bytes of the values that a transaction compares, so that thousands of
 * compares of one large value do not each read it. All compares see the same state.
 */
export class ComparedValues {
  readonly #read: (key: Uint8Array) => Uint8Array | null;
  readonly #starts = new Map<string, { readonly bytes: Uint8Array; readonly length: number }>();

  constructor(read: (key: Uint8Array) => Uint8Array | null) {
    this.#read = read;
  }

  /**
   * Returns at least the first `length` bytes of the key's value, or all of a shorter value.
   * Returns null if the key does not exist.
   */
  start(key: Uint8Array, length: number): Uint8Array | null {
    const keyString = toByteString(key);
    const known = this.#starts.get(keyString);
    if (known !== undefined && known.length >= length) {
      return known.bytes;
    }
    const record = this.#read(key);
    if (record === null) {
      return null;
    }
    const { value } = decodeRecord(record);
    if (value.length >= VALUE_BYTES_PER_KEY) {
      // Twice the length is kept, so that ever longer operands cause only a few more reads.
      const bytes = new Uint8Array(value.subarray(0, 2 * length));
      this.#starts.set(keyString, { bytes, length: 2 * length });
    }
    return value;
  }
}

/** Evaluates a compare for one record, where null stands for a key that does not exist. */
export function holdsFor(compare: KvCompare, record: Uint8Array | null): boolean {
  const { operand } = compare;
  if (operand.target !== "value") {
    return isInOrder(compare, orderOf(operand, record === null ? NO_KEY : decodeHead(record)));
  }
  // A compare of the value of a missing key is always false. Such a key is not treated as having
  // an empty value.
  return (
    record !== null && isInOrder(compare, compareBytes(decodeRecord(record).value, operand.value))
  );
}

/** True if the compare holds, given the sign of the stored field minus the operand. */
export function isInOrder({ result }: KvCompare, order: number): boolean {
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

function orderOf(
  operand: Exclude<KvCompareOperand, { readonly target: "value" }>,
  stored: typeof NO_KEY,
): number {
  switch (operand.target) {
    case "version":
      return stored.version - operand.number;
    case "create":
      return stored.createRevision - operand.number;
    case "mod":
      return stored.modRevision - operand.number;
    case "lease": {
      const { number, secret } = operand;
      return secret === undefined
        ? compareIds(stored.lease, number)
        : compareIds(tenantLeaseId({ secret }, stored.lease), tenantLeaseId({ secret }, number));
    }
    default:
      return assertNever(operand);
  }
}

function compareIds(left: LeaseId, right: LeaseId): number {
  return Number(left > right) - Number(left < right);
}
