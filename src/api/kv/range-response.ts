import { etcdserverpb } from "../../gen/proto.js";
import { type KvRecord, leaseOf } from "../../state-machine/kv/commands/record.ts";
import type { KvHead } from "../../state-machine/kv/reading/range.ts";
import type { Int64 } from "../../utils/bytes.ts";
import {
  bytesFieldBytes,
  int64FieldBytes,
  integerFieldBytes,
  lengthFieldBytes,
  WireWriter,
} from "../../utils/wire-writer.ts";

/** These constants are the protobuf field numbers in etcd's RangeResponse and KeyValue. */
const KVS = 2;
const MORE = 3;
const COUNT = 4;
const KEY = 1;
const CREATE_REVISION = 2;
const MOD_REVISION = 3;
const VERSION = 4;
const VALUE = 5;
const LEASE = 6;
/** The number of the field of a RangeStreamResponse that holds its RangeResponse. */
const RANGE_RESPONSE = 1;

const NOTHING = new Uint8Array(0);

/** The fields of a RangeResponse before it is encoded. */
export interface RangeAnswer {
  readonly header: etcdserverpb.ResponseHeader.$Shape;
  readonly kvs: readonly KvRecord[];
  readonly more: boolean;
  readonly count: number;
}

/**
 * One message of a RangeStream response. Only the last message has `end`, which holds the
 * response's `header`, `more` and `count`.
 */
export type RangePart = Pick<RangeAnswer, "kvs"> & {
  readonly end: Omit<RangeAnswer, "kvs"> | null;
};

/**
 * Encodes a RangeResponse directly into a buffer of the right size, because a range may have very
 * many records. protobufjs takes twice as long, and 1 KiB of heap for each record. The fields are
 * written in the order of their numbers, so the HTTP gateway's JSON has the same order as etcd's.
 */
export function encodeRangeAnswer({ kvs, ...end }: RangeAnswer): Uint8Array {
  return encodePart({ kvs, end }, { field: null });
}

/**
 * Encodes records as one part of a RangeResponse. Parts can be concatenated, because protobuf
 * decodes concatenated messages as one message.
 */
export function encodeRecords(kvs: readonly KvRecord[]): Uint8Array {
  return encodePart({ kvs, end: null }, { field: null });
}

/** Encodes a part of a range as one message of the `RangeStream` method's response stream. */
export function encodeStreamPart(part: RangePart): Uint8Array {
  return encodePart(part, { field: RANGE_RESPONSE });
}

function encodePart(
  { kvs, end }: RangePart,
  /**
   * `field` is the protobuf field number under which the encoded RangeResponse is wrapped in an
   * outer message, or null if it is not wrapped.
   */
  { field }: { readonly field: number | null },
): Uint8Array {
  const head =
    end === null ? NOTHING : etcdserverpb.RangeResponse.encode({ header: end.header }).finish();
  const more = end?.more ?? false;
  const count = end?.count ?? 0;
  const sizes = kvs.map(keyValueBytes);
  const length =
    head.length + kvsBytes(sizes) + integerFieldBytes(Number(more)) + integerFieldBytes(count);
  const writer = new WireWriter(field === null ? length : lengthFieldBytes(length));
  if (field !== null) {
    writer.lengthPrefix(field, length);
  }
  writer.encoded(head);
  writeKvs(writer, kvs, sizes);
  writer.booleanField(MORE, more);
  writer.integerField(COUNT, count);
  return writer.finish();
}

/**
 * Returns how many bytes `encodeRecords` would produce for some records, given only their heads
 * (each record's key, metadata and value length).
 */
export function encodedRecordsBytes(heads: readonly KvHead[]): number {
  return kvsBytes(
    heads.map(
      (head) =>
        fieldsBytes(head, head.lease) +
        (head.valueBytes === 0 ? 0 : lengthFieldBytes(head.valueBytes)),
    ),
  );
}

function kvsBytes(sizes: readonly number[]): number {
  return sizes.reduce((bytes, size) => bytes + lengthFieldBytes(size), 0);
}

function writeKvs(
  writer: WireWriter,
  records: readonly KvRecord[],
  sizes: readonly number[],
): void {
  for (const [at, record] of records.entries()) {
    writer.lengthPrefix(KVS, sizes[at] ?? 0);
    writer.bytesField(KEY, record.key);
    writer.integerField(CREATE_REVISION, record.createRevision);
    writer.integerField(MOD_REVISION, record.modRevision);
    writer.integerField(VERSION, record.version);
    writer.bytesField(VALUE, record.value);
    writer.int64Field(LEASE, leaseOf(record));
  }
}

function keyValueBytes(record: KvRecord): number {
  return fieldsBytes(record, leaseOf(record)) + bytesFieldBytes(record.value);
}

/** Returns the encoded size of all fields of a record except its value. */
function fieldsBytes(
  record: Pick<KvRecord, "key" | "createRevision" | "modRevision" | "version">,
  lease: Int64,
): number {
  return (
    bytesFieldBytes(record.key) +
    integerFieldBytes(record.createRevision) +
    integerFieldBytes(record.modRevision) +
    integerFieldBytes(record.version) +
    int64FieldBytes(lease)
  );
}

export function toKeyValue(record: KvRecord): etcdserverpb.RangeResponse["kvs"][number] {
  const { key, value, createRevision, modRevision, version } = record;
  return { key, value, createRevision, modRevision, version, lease: leaseOf(record) };
}
