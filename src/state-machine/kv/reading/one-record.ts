import type { KeyValueView } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import type { KvRange, KvRangeRequest } from "../commands/query.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { latestRecord, recordOf } from "../rows/record-rows.ts";
import { decodeRecord, isReference, toKvRecord } from "../rows/stored-record.ts";
import { hasBounds, recordBytes } from "./range.ts";
import type { RecordCache } from "./record-cache.ts";

export interface RecordSource {
  readonly cache: RecordCache;
  /**
   * A view of the store at the same applied index as the record cache, from which records are read
   * on a cache miss.
   */
  readonly view: KeyValueView;
  readonly deletions: LargeDeletions;
  readonly revision: number;
  readonly resultBytesMax: number;
}

/** True if the request asks for just the latest record of a single key. */
export function isOfOneRecord(request: KvRangeRequest): boolean {
  return (
    request.key.length > 0 &&
    request.rangeEnd.length === 0 &&
    request.revision <= 0 &&
    !request.keysOnly &&
    !request.countOnly &&
    !hasBounds(request)
  );
}

/**
 * The fast path for the most common read, that of a single key. It uses the cache, and adds the
 * record to it on a miss. Returns null if the record is too large, so that the general range code
 * produces the error.
 */
export function readOneRecord(key: Uint8Array, source: RecordSource): KvRange | null {
  const { cache, view, deletions, revision, resultBytesMax } = source;
  const keyString = toByteString(key);
  let record = cache.get(keyString);
  if (record === null || isReference(record)) {
    record = record === null ? latestRecord(view, key) : recordOf(view, record);
    if (record !== null) {
      cache.keep(keyString, record);
    }
  }
  if (record === null || deletions.deletionOf(key, record) !== null) {
    return { kind: "range", revision, kvs: [], more: false, count: 0 };
  }
  const kv = toKvRecord(key, decodeRecord(record));
  return recordBytes(kv) > resultBytesMax
    ? null
    : { kind: "range", revision, kvs: [kv], more: false, count: 1 };
}
