import { assertNever } from "../../../utils/assert.ts";
import { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import { undecodable } from "../../bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import { checkFormat, KV_FORMAT_FIRST } from "./command-format.ts";
import { type KvRecord, readRecords, writeRecords } from "./record.ts";

export type KvSortOrder = "none" | "ascend" | "descend";
export type KvSortTarget = "key" | "version" | "create" | "mod" | "value";

/** etcd's RangeRequest. The four revision bounds are inclusive, and 0 means no bound. */
export interface KvRangeRequest {
  readonly key: Uint8Array;
  /**
   * The exclusive end of the range. If it is empty, the range is only `key`. If it is a single zero
   * byte, the range is all keys from `key` on.
   */
  readonly rangeEnd: Uint8Array;
  /** The maximum number of records to return; 0 or below for no limit. */
  readonly limit: number;
  /** The revision to read; 0 or below for the latest. */
  readonly revision: number;
  readonly sortOrder: KvSortOrder;
  readonly sortTarget: KvSortTarget;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
  /** Allows a compacted revision whose rows are not swept yet. It is never part of a command. */
  readonly readsHeld?: boolean;
}

/**
 * The defaults of a range request: one key at the latest revision. Spread them to build a request.
 */
export const KV_RANGE_DEFAULTS: Omit<KvRangeRequest, "key"> = {
  rangeEnd: new Uint8Array(0),
  limit: 0,
  revision: 0,
  sortOrder: "none",
  sortTarget: "key",
  keysOnly: false,
  countOnly: false,
  minModRevision: 0,
  maxModRevision: 0,
  minCreateRevision: 0,
  maxCreateRevision: 0,
};

export interface KvRange {
  readonly kind: "range";
  /** The store's current revision, whichever revision was read; for the response header. */
  readonly revision: number;
  readonly kvs: readonly KvRecord[];
  /** True if there are more records than `limit`. */
  readonly more: boolean;
  /**
   * The number of all keys in the range at the revision that was read. It ignores `limit` and the
   * filters on mod and create revisions.
   */
  readonly count: number;
}

export type KvRangeResult = KvRange | ({ readonly kind: "rejected" } & ProposalRefusal);

/** A read request to the key-value state machine, after it was decoded from bytes. */
export interface KvQuery {
  readonly type: "range";
  readonly request: KvRangeRequest;
}

const TYPE_RANGE = 1;
const FLAG_KEYS_ONLY = 1;
const FLAG_COUNT_ONLY = 2;
const SORT_ORDERS: readonly KvSortOrder[] = ["none", "ascend", "descend"];
const SORT_TARGETS: readonly KvSortTarget[] = ["key", "version", "create", "mod", "value"];

export function encodeKvQuery(query: KvQuery): Uint8Array {
  switch (query.type) {
    case "range": {
      const writer = new ByteWriter().byte(KV_FORMAT_FIRST).byte(TYPE_RANGE);
      return writeRangeRequest(writer, query.request).finish();
    }
    default:
      return assertNever(query.type);
  }
}

/** @throws StateMachineError UNDECODABLE or NEWER_FORMAT. */
export function decodeKvQuery(bytes: Uint8Array): KvQuery {
  const reader = new ByteReader(bytes, { fail: undecodable });
  checkFormat(reader.byte("the format version"), "a query");
  const type = reader.byte("the type");
  if (type !== TYPE_RANGE) {
    throw undecodable(`there is no query of type ${type}`);
  }
  const request = readRangeRequest(reader);
  reader.end("a range query");
  return { type: "range", request };
}

export function writeRangeRequest(writer: ByteWriter, request: KvRangeRequest): ByteWriter {
  return writer
    .byte((request.keysOnly ? FLAG_KEYS_ONLY : 0) | (request.countOnly ? FLAG_COUNT_ONLY : 0))
    .byte(SORT_ORDERS.indexOf(request.sortOrder))
    .byte(SORT_TARGETS.indexOf(request.sortTarget))
    .signedVarint(request.limit)
    .signedVarint(request.revision)
    .signedVarint(request.minModRevision)
    .signedVarint(request.maxModRevision)
    .signedVarint(request.minCreateRevision)
    .signedVarint(request.maxCreateRevision)
    .bytes(request.key)
    .bytes(request.rangeEnd);
}

/** @throws StateMachineError UNDECODABLE. */
export function readRangeRequest(reader: ByteReader): KvRangeRequest {
  const flags = reader.byte("the flags");
  const sortOrder = SORT_ORDERS[reader.byte("the sort order")];
  const sortTarget = SORT_TARGETS[reader.byte("the sort target")];
  if (
    flags > (FLAG_KEYS_ONLY | FLAG_COUNT_ONLY) ||
    sortOrder === undefined ||
    sortTarget === undefined
  ) {
    throw undecodable("a range query has an unknown flag, sort order or sort target");
  }
  return {
    sortOrder,
    sortTarget,
    keysOnly: (flags & FLAG_KEYS_ONLY) !== 0,
    countOnly: (flags & FLAG_COUNT_ONLY) !== 0,
    limit: reader.signedVarint("the limit"),
    revision: reader.signedVarint("the revision"),
    minModRevision: reader.signedVarint("the lowest mod revision"),
    maxModRevision: reader.signedVarint("the highest mod revision"),
    minCreateRevision: reader.signedVarint("the lowest create revision"),
    maxCreateRevision: reader.signedVarint("the highest create revision"),
    key: reader.bytes("the key"),
    rangeEnd: reader.bytes("the range's end"),
  };
}

/** Encodes the result of a range query. A rejected query throws instead. */
export function encodeKvRange(range: KvRange): Uint8Array {
  return writeRange(new ByteWriter().byte(KV_FORMAT_FIRST).byte(TYPE_RANGE), range).finish();
}

/** @throws StateMachineError UNDECODABLE or NEWER_FORMAT. */
export function decodeKvRange(bytes: Uint8Array): KvRange {
  const reader = new ByteReader(bytes, { fail: undecodable });
  checkFormat(reader.byte("the format version"), "a range result");
  const type = reader.byte("the type");
  if (type !== TYPE_RANGE) {
    throw undecodable(`there is no query result of type ${type}`);
  }
  const range = readRange(reader);
  reader.end("a range result");
  return range;
}

export function writeRange(writer: ByteWriter, range: KvRange): ByteWriter {
  writer
    .varint(range.revision)
    .varint(range.count)
    .byte(range.more ? 1 : 0);
  return writeRecords(writer, range.kvs);
}

/** @throws StateMachineError UNDECODABLE. */
export function readRange(reader: ByteReader): KvRange {
  const revision = reader.varint("the revision");
  const count = reader.varint("the count");
  const more = reader.byte("the mark of more") === 1;
  return { kind: "range", revision, count, more, kvs: readRecords(reader) };
}
