import { assert, assertNever } from "../../../utils/assert.ts";
import { compareBytes } from "../../bytes.ts";
import { whyNotValidKey } from "../commands/command-check.ts";
import { COMPACTED_REVISION, FUTURE_REVISION } from "../commands/etcd-errors.ts";
import type { LeaseId } from "../commands/operations.ts";
import type { KvRangeRequest, KvRangeResult } from "../commands/query.ts";
import type { KvRecord } from "../commands/record.ts";
import { countAt, type CountedRecords } from "../counting/count-at.ts";
import { keyAfter, type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import { PAGE_ROWS_MAX } from "../rows/pages.ts";
import { wholeRecord } from "../rows/record-rows.ts";
import {
  headAt,
  latestRows,
  type LocatedRecord,
  recordsAt,
  recordsOf,
} from "../rows/records-at.ts";
import {
  decodeHead,
  decodeRecord,
  isReference,
  type RecordHead,
  type StoredRecord,
  toKvRecord,
} from "../rows/stored-record.ts";
import { byPageBytes, readValues, valueBytesOf, type WantedValue } from "../rows/value-reads.ts";
import type { LatestRecords } from "./latest-records.ts";
import type { ListedRows } from "./listed-rows.ts";
import { type Order, placeIn, sortSteps } from "./sort-steps.ts";

/** A range of any size that is read in pages, all from the same state of the store. */
export interface OpenRange {
  readonly revision: number;
  /**
   * The number of all keys in the range, ignoring the request's limit and filters. It is null if
   * the request has neither, because the reader then gets every key and can count them itself.
   */
  readonly count: number | null;
  /**
   * Reads at most `limit` records, or all if `limit` is 0. It may be called more than once. Records
   * beyond the request's own limit only show that there are more, so they may lack their values.
   */
  pages(limit: number): AsyncIterable<readonly KvRecord[]>;
  /** Like `pages`, but without the values, which is much faster if the values are long. */
  heads(limit: number): AsyncIterable<readonly KvHead[]>;
  /**
   * Like `pages`, but reads the values straight into the memory that `layOut` provides for each
   * page. It loads the values of all the records that it returns.
   */
  laidOut(limit: number, layOut: LayOut): AsyncIterable<PageLayout>;
  close(): void;
}

/** A page of records in the caller's encoding, with room for the values. */
export interface PageLayout {
  readonly bytes: Uint8Array;
  /** For each record, the offset of its value in `bytes`. */
  readonly valueOffsets: readonly number[];
}

export type LayOut = (heads: readonly KvHead[]) => PageLayout;

export interface KvHead extends Pick<KvRecord, "key"> {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: LeaseId;
  /** The length of the value in the response. It is 0 if only keys were requested. */
  readonly valueBytes: number;
}

/**
 * When a long range is streamed, up to this many pages of rows from the store are combined into one
 * part of the response. A part ends earlier once it reaches its size limit, which a single page may
 * exceed.
 */
const JOINED_PAGES_MAX = 4;
const JOINED_BYTES: number = 512 * 1024;
/**
 * The memory that a record in a response needs besides its key and value, for several heap objects.
 */
export const RECORD_OVERHEAD_BYTES = 400;
/**
 * A range request with a sort order and a limit collects candidate records, and from time to time
 * sorts them and drops those beyond the limit. That happens once it holds this many more than twice
 * the limit.
 */
const KEPT_SLACK = 256;

/**
 * To estimate the size of a range response, the average value size is taken from the first
 * SAMPLED_KEYS records. No records are read for a range with fewer than ESTIMATED_KEYS_MIN keys.
 */
const SAMPLED_KEYS = 8;
const ESTIMATED_KEYS_MIN = 128;

const EMPTY = new Uint8Array(0);

/**
 * How a range used a key, for charging it to a transaction's limits. Counting at an older revision
 * is a separate case, because it may require reading the key.
 */
export type KeyUse = "read" | "counted" | "countedInPast";

export interface RangeSource {
  readonly latest: LatestRecords;
  /**
   * Returns the store view and key counts for reading older revisions. It is called only when such
   * a revision is read.
   */
  readonly past: () => CountedRecords;
  /** The store's revision in the state from which the range is read. */
  readonly revision: number;
  /** The compacted revision. Lower revisions cannot be read any more. */
  readonly compactedRevision: number;
  /** The oldest revision for a read with `readsHeld`. The default is the compacted revision. */
  readonly sweptRevision?: number;
  readonly resultBytesMax: number;
  /**
   * Counts keys against the caller's limit on keys read, such as a transaction's, and returns false
   * if that limit is exceeded. A range request calls it for the keys whose records it has read, and
   * then for the keys that it has only counted.
   */
  readonly charge?: (keys: number, use: KeyUse) => boolean;
  /**
   * Returns how many more keys the range may use before it exceeds the caller's limit on keys read,
   * such as that of a transaction. Counting may stop beyond that number.
   */
  readonly countedMax?: (use: KeyUse) => number;
}

export interface LongRangeSource extends RangeSource {
  /** The cache for the rows of long ranges, or null if all rows must come from the store. */
  readonly listed: ListedRows | null;
}

/** A record of a range's result whose value has not been loaded yet. `record` is its reference. */
interface UnloadedRecord extends LocatedRecord, Omit<KvRecord, "lease"> {
  readonly valueBytes: number;
}

type KeptRecord = KvRecord | UnloadedRecord;

interface CollectedRange {
  readonly kind: "collected";
  readonly kept: readonly KeptRecord[];
  readonly more: boolean;
  readonly count: number;
}

type RejectedRange = Extract<KvRangeResult, { readonly kind: "rejected" }>;

/**
 * Executes a range query on one view, as etcd does. It yields after each page of rows, so that a
 * caller that must not block can pause.
 *
 * The records of the result are chosen by their heads, and only then are their values loaded. So a
 * damaged value fails only the ranges that return it or sort by it.
 */
export function* rangeSteps(
  request: KvRangeRequest,
  source: RangeSource,
): Generator<void, KvRangeResult, void> {
  const collected = yield* collectSteps(request, source);
  if (collected.kind === "rejected") {
    return collected;
  }
  const { kept, more, count: keys } = collected;
  const kvs = isWithValues(kept) ? kept : yield* loadValues(kept, { request, source });
  return { kind: "range", revision: source.revision, kvs, more, count: keys };
}

/**
 * Does all the work of a range query except loading the values of its result.
 *
 * etcd reports the number of all keys in the range. Keys after the last record that the result
 * needs are counted without being read.
 */
export function* collectSteps(
  request: KvRangeRequest,
  source: RangeSource,
): Generator<void, CollectedRange | RejectedRange, void> {
  const { revision: current, resultBytesMax } = source;
  const refusal = whyNotValidKey(request.key);
  if (refusal !== null) {
    return { kind: "rejected", ...refusal };
  }
  if (request.revision > current) {
    return { kind: "rejected", code: "OUT_OF_RANGE", message: FUTURE_REVISION };
  }
  if (request.revision > 0 && request.revision < oldestReadable(source, request)) {
    return { kind: "rejected", code: "OUT_OF_RANGE", message: COMPACTED_REVISION };
  }
  const collector = new RangeCollector(request, source);
  const charge = source.charge ?? (() => true);
  let others = collector.isComplete ? keyBounds(request) : null;
  if (others === null) {
    const pages = locate(request, source);
    for (const page of request.sortTarget === "value" ? byValueBytes(pages) : pages) {
      const read = collector.add(page);
      if (!charge(read, "read")) {
        return tooManyKeys();
      }
      if (collector.isOverLimit) {
        const message = `the range's result exceeds ${resultBytesMax} bytes: ask for less with limit, keys_only or a smaller range`;
        return { kind: "rejected", code: "RESOURCE_EXHAUSTED", message };
      }
      yield;
      yield* collector.dropUnneeded();
      const last = page[read - 1];
      if (last !== undefined && collector.isComplete) {
        others = { start: keyAfter(last.key), end: keyBounds(request).end };
        break;
      }
    }
  }
  const uncollected = others === null ? 0 : yield* count(others, { request, source });
  if (!charge(uncollected, countingOf(request, source))) {
    return tooManyKeys();
  }
  return yield* collector.finish(uncollected);
}

/** Divides pages of heads, so that the values of each page can be loaded without a long pause. */
function* byValueBytes(
  pages: Iterable<readonly LocatedRecord[]>,
): Generator<readonly LocatedRecord[], void, void> {
  for (const page of pages) {
    yield* byPageBytes(page, valueBytesOf);
  }
}

function isWithValues(kept: readonly KeptRecord[]): kept is readonly KvRecord[] {
  return !kept.some(isUnloaded);
}

/** Returns the records of a result with their values. It yields after each page of values. */
function* loadValues(
  kept: readonly KeptRecord[],
  { request, source }: { readonly request: KvRangeRequest; readonly source: RangeSource },
): Generator<void, readonly KvRecord[], void> {
  const unloaded = kept.filter(isUnloaded);
  if (request.rangeEnd.length === 0) {
    // A single key is common in transactions, and is loaded faster without batching.
    const { view } = source.past();
    return unloaded.map((one) => toKvRecord(one.key, decodeRecord(wholeRecord(view, one))));
  }
  const loaded: KvRecord[] = [];
  for (let at = 0; at < unloaded.length; at += PAGE_ROWS_MAX) {
    const heads = unloaded.slice(at, at + PAGE_ROWS_MAX);
    const pages = isLatest(request, source)
      ? source.latest.wholePages(heads)
      : recordsOf(source.past().view, heads);
    for (const page of pages) {
      for (const { key, record } of page) {
        loaded.push(toKvRecord(key, decodeRecord(record)));
      }
      yield;
    }
  }
  loaded.reverse();
  return kept
    .map((one) => (isUnloaded(one) ? loaded.pop() : one))
    .filter((one) => one !== undefined);
}

/** True if the request filters the records by their mod or create revision. */
export function hasBounds(request: KvRangeRequest): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

/**
 * Estimates whether the records of a range take more than `bytesMax`, from the number of keys that
 * are counted already and the size of the first few records.
 */
export function isProbablyLong(
  request: KvRangeRequest,
  { view, counts, bytesMax }: CountedRecords & { readonly bytesMax: number },
): boolean {
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  if (request.countOnly || hasBounds(request) || limit < ESTIMATED_KEYS_MIN) {
    return false;
  }
  const bounds = keyBounds(request);
  const keys = Math.min(limit, counts.within(bounds).counted);
  const [first = []] =
    request.keysOnly || keys < ESTIMATED_KEYS_MIN ? [] : latestRows(view, bounds, SAMPLED_KEYS);
  const valueBytes = first.reduce((bytes, { record }) => bytes + decodeHead(record).valueBytes, 0);
  return keys * (RECORD_OVERHEAD_BYTES + valueBytes / SAMPLED_KEYS) > bytesMax;
}

/** True if the result is in ascending key order, so that it can be streamed without sorting. */
export function isInKeyOrder(request: KvRangeRequest): boolean {
  return orderOf(request) === null;
}

/**
 * Returns the records of a range in key order, in pages. Some pages may be empty. Unless
 * `valuesMax` is 0, the values of later records are not loaded.
 */
export function recordPages(
  request: KvRangeRequest,
  source: LongRangeSource,
  valuesMax: number,
): IterableIterator<readonly KvRecord[]> {
  const withoutValue = ({ key, record }: LocatedRecord): KvRecord =>
    toKvRecord(key, { ...decodeHead(record), value: EMPTY });
  return request.keysOnly
    ? matching(rowsOf(request, source), request, withoutValue)
    : matching(wholeRecordsOf(request, source, valuesMax), request, (row) =>
        isReference(row.record) ? withoutValue(row) : toKvRecord(row.key, decodeRecord(row.record)),
      );
}

/** Like `recordPages`, but returns the records without their values. */
export function headPages(
  request: KvRangeRequest,
  source: LongRangeSource,
): IterableIterator<readonly KvHead[]> {
  return matching(rowsOf(request, source), request, ({ key, record }) => {
    const { createRevision, modRevision, version, lease, valueBytes } = decodeHead(record);
    const answeredBytes = request.keysOnly ? 0 : valueBytes;
    return { key, createRevision, modRevision, version, lease, valueBytes: answeredBytes };
  });
}

/** Like `recordPages`, but writes the values into the pages that `layOut` has encoded. */
export function* laidOutPages(
  request: KvRangeRequest,
  source: LongRangeSource,
  layOut: LayOut,
): Generator<PageLayout, void, void> {
  for (const joined of matching(rowsOf(request, source), request, (row) => headOf(row, request))) {
    for (const heads of byPageBytes(joined, ({ key, valueBytes }) => key.length + valueBytes)) {
      const page = layOut(heads);
      const { buffer, byteOffset } = page.bytes;
      const wanted: WantedValue[] = [];
      for (const [at, { key, record, valueBytes }] of heads.entries()) {
        const offset = page.valueOffsets[at];
        assert(offset !== undefined, "each value must have room in its page");
        if (valueBytes > 0) {
          const target = new Uint8Array(buffer, byteOffset + offset, valueBytes);
          wanted.push({ key, record, target });
        }
      }
      readValues(source.past().view, wanted);
      yield page;
    }
  }
}

/** Returns a head that keeps its stored record, from which the value is read later. */
function headOf({ key, record }: LocatedRecord, request: KvRangeRequest): KvHead & LocatedRecord {
  const {
    createRevision,
    modRevision,
    version,
    lease,
    valueBytes: storedBytes,
  } = decodeHead(record);
  const valueBytes = request.keysOnly ? 0 : storedBytes;
  return { key, record, createRevision, modRevision, version, lease, valueBytes };
}

export function oldestReadable(
  { compactedRevision, sweptRevision = compactedRevision }: RangeSource,
  { readsHeld }: Pick<KvRangeRequest, "readsHeld">,
): number {
  return readsHeld === true ? sweptRevision : compactedRevision;
}

/** Lets a long range reuse the unchanged rows that were cached at earlier revisions. */
export function* renewListed(
  request: KvRangeRequest,
  source: LongRangeSource,
): Generator<void, void, void> {
  const { listed, revision, compactedRevision } = source;
  if (listed !== null) {
    yield* listed.renew(
      {
        bounds: keyBounds(request),
        revision: revisionOf(request, source),
        rowsMax: rowsMaxOf(request),
      },
      { ...source.past(), revision, compactedRevision },
    );
  }
}

/** Returns the rows of a long range in pages. A record may be only a reference. */
function rowsOf(
  request: KvRangeRequest,
  source: LongRangeSource,
): Iterable<readonly LocatedRecord[]> {
  const bounds = keyBounds(request);
  const revision = revisionOf(request, source);
  const read = (part: KeyBounds): Iterable<readonly LocatedRecord[]> =>
    isLatest(request, source)
      ? source.latest.headsWithin(part)
      : recordsAt(source.past(), { bounds: part, revision });
  return source.listed?.rows({ bounds, revision, read }) ?? read(bounds);
}

/** Like `rowsOf`, but applies the request's filters, and follows the references of the result. */
function* wholeRecordsOf(
  request: KvRangeRequest,
  source: LongRangeSource,
  valuesMax: number,
): Generator<readonly LocatedRecord[], void, void> {
  let left = Math.min(...[request.limit, valuesMax].filter((max) => max > 0));
  for (const all of rowsOf(request, source)) {
    const rows = hasBounds(request)
      ? all.filter(({ record }) => isWithinBounds(decodeHead(record), request))
      : all;
    const needed = rows.slice(0, left);
    left -= needed.length;
    yield* recordsOf(source.past().view, needed);
    if (needed.length < rows.length) {
      yield rows.slice(needed.length);
    }
  }
}

/** Returns the most rows that a long range reads. With a filter, it may have to read them all. */
function rowsMaxOf(request: KvRangeRequest): number {
  return request.limit > 0 && !hasBounds(request) ? request.limit : Number.POSITIVE_INFINITY;
}

function revisionOf({ revision }: KvRangeRequest, source: RangeSource): number {
  return revision > 0 ? revision : source.revision;
}

/**
 * Decodes the records of a streamed range, and applies the request's filters and limit. Short pages
 * are combined, because each page that is yielded costs a response message and a pause in which
 * other work runs.
 */
function* matching<Item extends Pick<KvRecord, "modRevision" | "createRevision">>(
  pages: Iterable<readonly LocatedRecord[]>,
  request: KvRangeRequest,
  decode: (located: LocatedRecord) => Item,
): Generator<readonly Item[], void, void> {
  let left = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  let joined: Item[] = [];
  let joinedPages = 0;
  let bytes = 0;
  for (const page of pages) {
    for (const located of page) {
      const item = decode(located);
      if (left > 0 && isWithinBounds(item, request)) {
        joined.push(item);
        left -= 1;
      }
      bytes += located.key.length + located.record.length + RECORD_OVERHEAD_BYTES;
    }
    joinedPages += 1;
    if (left === 0) {
      break;
    }
    if (joinedPages === JOINED_PAGES_MAX || bytes >= JOINED_BYTES) {
      yield joined;
      [joined, joinedPages, bytes] = [[], 0, 0];
    }
  }
  yield joined;
}

function tooManyKeys(): RejectedRange {
  const message = "the range holds too many keys: ask for a smaller range";
  return { kind: "rejected", code: "RESOURCE_EXHAUSTED", message };
}

function isLatest({ revision }: KvRangeRequest, source: RangeSource): boolean {
  return revision <= 0 || revision === source.revision;
}

function countingOf(request: KvRangeRequest, source: RangeSource): KeyUse {
  return isLatest(request, source) ? "counted" : "countedInPast";
}

/** The number of keys within `bounds` at the requested revision. */
function* count(
  bounds: KeyBounds,
  { request, source }: { readonly request: KvRangeRequest; readonly source: RangeSource },
): Generator<void, number, void> {
  const max = source.countedMax?.(countingOf(request, source)) ?? Number.POSITIVE_INFINITY;
  return isLatest(request, source)
    ? yield* source.latest.count({ bounds, max })
    : yield* countAt(source.past(), { bounds, max, revision: request.revision });
}

/** All keys of the range with the heads of their records at the requested revision. */
function* locate(
  request: KvRangeRequest,
  source: RangeSource,
): Generator<readonly LocatedRecord[], void, void> {
  const { key, revision } = request;
  if (request.rangeEnd.length > 0) {
    const bounds = keyBounds(request);
    yield* isLatest(request, source)
      ? source.latest.list(bounds, request.limit > 0 ? request.limit + 1 : undefined)
      : recordsAt(source.past(), { bounds, revision });
    return;
  }
  const record = isLatest(request, source)
    ? source.latest.head(key)
    : headAt(source.past(), { key, revision });
  if (record !== null) {
    yield [{ key, record }];
  }
}

/** Counts, filters, sorts and limits the records of a range, which must be added in key order. */
class RangeCollector {
  readonly #request: KvRangeRequest;
  readonly #source: RangeSource;
  readonly #bytesMax: number;
  /** The sort order of the result; null for ascending key order. */
  readonly #order: Order<KeptRecord> | null;
  /** The maximum number of records in the result; Infinity if the request has no limit. */
  readonly #limit: number;
  /**
   * The most records to fetch. Without a sort order or a revision filter, etcd fetches only one
   * record more than the limit, so a sort target without an order sorts only those records.
   */
  readonly #fetchedMax: number;
  readonly #isCopied: boolean;
  #count = 0;
  #matched = 0;
  #kept: KeptRecord[] = [];
  /**
   * How many records at the start of the list collected for the response are already in the
   * requested sort order.
   */
  #sortedCount = 0;
  #keptBytes = 0;

  constructor(request: KvRangeRequest, source: RangeSource) {
    this.#request = request;
    this.#source = source;
    this.#bytesMax = source.resultBytesMax;
    this.#order = orderOf(request);
    this.#limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
    const isBounded = hasBounds(request);
    this.#fetchedMax =
      request.sortOrder === "none" && !isBounded ? this.#limit + 1 : Number.POSITIVE_INFINITY;
    // If the request filters, sorts or omits values, only some of the bytes read end up in the
    // response. Records are then copied, because they are views that would keep whole pages of rows
    // in memory.
    this.#isCopied = isBounded || this.#order !== null || request.keysOnly;
  }

  /**
   * True if further records cannot change the range response, so that the remaining keys only have
   * to be counted.
   */
  get isComplete(): boolean {
    return (
      this.#request.rangeEnd.length > 0 &&
      (this.#request.countOnly ||
        this.#count >= this.#fetchedMax ||
        (this.#order === null && this.#matched > this.#limit))
    );
  }

  get isOverLimit(): boolean {
    return this.#keptBytes > this.#bytesMax;
  }

  /**
   * Adds records from a page to the range response until further records cannot change it, and
   * returns how many it added. The added records count against a transaction's read limit, so their
   * total must not depend on page boundaries, which differ between members.
   */
  add(page: readonly LocatedRecord[]): number {
    let added = 0;
    for (const located of page) {
      if (this.isComplete) {
        break;
      }
      this.#add(located);
      added += 1;
    }
    return added;
  }

  #add({ key, record }: LocatedRecord): void {
    this.#count += 1;
    if (this.#request.countOnly || this.#count > this.#fetchedMax || this.isOverLimit) {
      return;
    }
    const stored = isReference(record) ? decodeHead(record) : decodeRecord(record);
    if (!isWithinBounds(stored, this.#request)) {
      return;
    }
    this.#matched += 1;
    if (this.#order === null && this.#kept.length >= this.#limit) {
      return;
    }
    const kept =
      "value" in stored ? this.#toKept(key, stored) : this.#fromReference({ key, record }, stored);
    this.#kept.push(kept);
    this.#keptBytes += keptBytes(kept);
    if (this.isOverLimit) {
      this.#sortNow();
      this.#cut();
    }
  }

  #toKept(key: Uint8Array, stored: StoredRecord): KvRecord {
    const isValueNeeded = !this.#request.keysOnly || this.#request.sortTarget === "value";
    const value = isValueNeeded ? stored.value : EMPTY;
    return this.#isCopied
      ? toKvRecord(new Uint8Array(key), { ...stored, value: new Uint8Array(value) })
      : toKvRecord(key, stored);
  }

  #fromReference(located: LocatedRecord, head: RecordHead): KeptRecord {
    const { key, record } = located;
    if (this.#request.sortTarget === "value") {
      return this.#toKept(key, decodeRecord(wholeRecord(this.#source.past().view, located)));
    }
    if (this.#request.keysOnly) {
      return this.#toKept(key, { ...head, value: EMPTY });
    }
    const { createRevision, modRevision, version, valueBytes } = head;
    return {
      key: this.#isCopied ? new Uint8Array(key) : key,
      record: this.#isCopied ? new Uint8Array(record) : record,
      value: EMPTY,
      createRevision,
      modRevision,
      version,
      valueBytes,
    };
  }

  /**
   * Once enough records have been collected for a range response, sorts them and drops those beyond
   * the request's limit. Call it after each page of records.
   */
  *dropUnneeded(): Generator<void, void, void> {
    if (this.#kept.length > 2 * this.#limit + KEPT_SLACK) {
      yield* this.#sort();
      this.#cut();
    }
  }

  /**
   * Returns the range response from the collected records. `uncollected` is the number of further
   * keys in the range, which were counted without being read.
   */
  *finish(uncollected: number): Generator<void, CollectedRange, void> {
    yield* this.#sort();
    this.#cut();
    const kept = this.#request.keysOnly
      ? this.#kept.map((record) => ({ ...record, value: EMPTY }))
      : this.#kept;
    const more = this.#matched > this.#limit;
    return { kind: "collected", kept, more, count: this.#count + uncollected };
  }

  *#sort(): Generator<void, void, void> {
    if (this.#order !== null && this.#sortedCount < this.#kept.length) {
      this.#kept = yield* sortSteps(this.#kept, this.#order);
      this.#sortedCount = this.#kept.length;
    }
  }

  /**
   * Sorts the records collected for the response, without pausing. It is used when they exceed the
   * size limit, to drop those beyond the request's limit at once: whether a range is too large must
   * not depend on page boundaries. That may happen for every added record, so a single new record
   * is inserted by binary search.
   */
  #sortNow(): void {
    const kept = this.#kept;
    if (this.#order === null) {
      return;
    }
    if (this.#sortedCount === kept.length - 1) {
      for (const added of kept.splice(-1)) {
        kept.splice(placeIn(kept, added, this.#order), 0, added);
      }
    } else {
      kept.sort(this.#order);
    }
    this.#sortedCount = kept.length;
  }

  /**
   * Drops the records collected for the response that are beyond the request's limit. They must be
   * sorted first.
   */
  #cut(): void {
    for (const dropped of this.#kept.splice(this.#limit)) {
      this.#keptBytes -= keptBytes(dropped);
    }
    this.#sortedCount = Math.min(this.#sortedCount, this.#kept.length);
  }
}

/** Returns the approximate memory that a record in a response needs. */
export function recordBytes(record: Pick<KvRecord, "key" | "value">): number {
  return record.key.length + record.value.length + RECORD_OVERHEAD_BYTES;
}

function isUnloaded(kept: KeptRecord): kept is UnloadedRecord {
  return "record" in kept;
}

/** Returns the `recordBytes` that a record will have once its value is loaded. */
function keptBytes(kept: KeptRecord): number {
  return recordBytes(kept) + (isUnloaded(kept) ? kept.valueBytes : 0);
}

/** True if a record passes the request's filters on its mod and create revision. */
export function isWithinBounds(
  record: { readonly modRevision: number; readonly createRevision: number },
  request: KvRangeRequest,
): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return (
    (maxModRevision === 0 || record.modRevision <= maxModRevision) &&
    (minModRevision === 0 || record.modRevision >= minModRevision) &&
    (maxCreateRevision === 0 || record.createRevision <= maxCreateRevision) &&
    (minCreateRevision === 0 || record.createRevision >= minCreateRevision)
  );
}

/**
 * Returns the comparison function for a request, or null for ascending key order. A sort target
 * without a sort order is sorted in ascending order. Equal records always stay in key order.
 */
function orderOf({ sortOrder, sortTarget }: KvRangeRequest): Order<KeptRecord> | null {
  if (sortTarget === "key" && sortOrder !== "descend") {
    return null;
  }
  const ascending = ascendingBy(sortTarget);
  const direction = sortOrder === "descend" ? -1 : 1;
  return (left, right) => direction * ascending(left, right) || compareBytes(left.key, right.key);
}

function ascendingBy(sortTarget: KvRangeRequest["sortTarget"]): Order<KeptRecord> {
  switch (sortTarget) {
    case "key":
      return (left, right) => compareBytes(left.key, right.key);
    case "version":
      return (left, right) => left.version - right.version;
    case "create":
      return (left, right) => left.createRevision - right.createRevision;
    case "mod":
      return (left, right) => left.modRevision - right.modRevision;
    case "value":
      return (left, right) => compareBytes(left.value, right.value);
    default:
      return assertNever(sortTarget);
  }
}
