import type { KeyValueView } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import type { KvRange, KvRangeRequest } from "../commands/query.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { latestKey } from "../rows/layout.ts";
import { decodeRecord, isReference, toKvRecord } from "../rows/stored-record.ts";
import { withValues } from "../rows/value-reads.ts";
import { hasBounds, recordBytes } from "./range.ts";
import type { RecordCache } from "./record-cache.ts";

export interface RecordSource {
  readonly cache: RecordCache;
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
 * `view` must be at the same applied index as the cache.
 */
export function readOneRecord(
  key: Uint8Array,
  source: RecordSource,
  view: KeyValueView,
): KvRange | null {
  const { cache } = source;
  const keyString = toByteString(key);
  const cached = cache.get(keyString);
  if (cached !== null && !isReference(cached)) {
    return resultOf(key, cached, source);
  }
  const head = cached ?? view.get(latestKey(key));
  if (head === null || source.deletions.deletionOf(key, head) !== null) {
    return resultOf(key, null, source);
  }
  const record = isReference(head)
    ? (withValues(view, [{ key, record: head }])[0]?.record ?? head)
    : head;
  cache.keep(keyString, record);
  return resultOf(key, record, source);
}

/** Like `readOneRecord`, but without a view. It also returns null unless the record is cached. */
export function readCachedRecord(key: Uint8Array, source: RecordSource): KvRange | null {
  const record = source.cache.get(toByteString(key));
  return record === null || isReference(record) ? null : resultOf(key, record, source);
}

function resultOf(
  key: Uint8Array,
  record: Uint8Array | null,
  { deletions, revision, resultBytesMax }: RecordSource,
): KvRange | null {
  if (record === null || deletions.deletionOf(key, record) !== null) {
    return { kind: "range", revision, kvs: [], more: false, count: 0 };
  }
  const kv = toKvRecord(key, decodeRecord(record));
  return recordBytes(kv) > resultBytesMax
    ? null
    : { kind: "range", revision, kvs: [kv], more: false, count: 1 };
}
