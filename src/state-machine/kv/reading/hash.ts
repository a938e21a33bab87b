import { Buffer } from "node:buffer";
import { crc32c } from "../../../utils/crc32c.ts";
import { COMPACTED_REVISION, FUTURE_REVISION } from "../commands/etcd-errors.ts";
import type { KvRefusal } from "../commands/operations.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import { ALL_KEYS } from "../rows/key-bounds.ts";
import { type LocatedRecord, recordsAt, recordsOf } from "../rows/records-at.ts";
import { plainRecord } from "../rows/stored-record.ts";
import { oldestReadable, type RangeSource } from "./range.ts";

/**
 * The hash that etcd reports when it has no keys. It is not 0, which clients take for a missing
 * hash.
 */
const HASH_OF_NOTHING: number = crc32c(Buffer.from("key"));

export interface KvHash {
  readonly type: "hash";
  /** The hash, as an unsigned 32-bit integer. */
  readonly hash: number;
  /** The latest revision of the state that was read. */
  readonly revision: number;
  /** The hash covers what a client can read at this revision. */
  readonly hashRevision: number;
  /** The compacted revision; -1 if there was no compaction, as in etcd. */
  readonly compactedRevision: number;
}

/**
 * Hashes all keys with their records at `revision`, in key order; 0 is the latest. As in etcd,
 * overwritten records do not count. So members have the same hash, however many entries they have
 * applied and however many compacted rows they have removed. Yields after each page of rows.
 */
export function* hashSteps(
  revision: number,
  source: RangeSource,
  read: Pick<KvRangeRequest, "readsHeld"> = {},
): Generator<void, KvHash | KvRefusal, void> {
  const { revision: current, compactedRevision } = source;
  if (revision > current) {
    return { type: "rejected", code: "OUT_OF_RANGE", message: FUTURE_REVISION };
  }
  if (revision > 0 && revision < oldestReadable(source, read)) {
    return { type: "rejected", code: "OUT_OF_RANGE", message: COMPACTED_REVISION };
  }
  // As in etcd, only revision 0 means the latest. A negative revision is hashed as an empty state.
  const hashRevision = revision === 0 ? current : revision;
  const pages: Iterable<readonly LocatedRecord[]> =
    hashRevision === current
      ? source.latest.headsWithin(ALL_KEYS)
      : recordsAt(source.past(), { bounds: ALL_KEYS, revision: hashRevision });
  let hash: number | null = null;
  for (const heads of pages) {
    for (const page of recordsOf(source.past().view, heads)) {
      for (const { key, record } of page) {
        hash = crc32c(plainRecord(record), { seed: crc32c(key, { seed: hash ?? 0 }) });
      }
      yield;
    }
  }
  return {
    type: "hash",
    hash: hash ?? HASH_OF_NOTHING,
    revision: current,
    hashRevision,
    compactedRevision,
  };
}
