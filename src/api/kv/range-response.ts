import { Buffer } from "node:buffer";
import { etcdserverpb } from "../../gen/proto.js";
import { type KvRecord, leaseOf } from "../../state-machine/kv/commands/record.ts";
import type { KvHead, LayOut, PageLayout } from "../../state-machine/kv/reading/range.ts";
import { ByteReader, type Int64 } from "../../utils/bytes.ts";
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

/** The memory for a response's parts is this much larger than needed, so that later ones fit. */
const PART_GROWTH = 1.125;

const NOTHING = new Uint8Array(0);

/** The fields of a RangeResponse before it is encoded. */
export interface RangeAnswer {
  readonly header: etcdserverpb.ResponseHeader.$Shape;
  readonly kvs: readonly KvRecord[];
  readonly more: boolean;
  readonly count: number;
}

type RangeEnd = Omit<RangeAnswer, "kvs">;
type RangePart = Pick<RangeAnswer, "kvs"> & { readonly end: RangeEnd | null };
type FirstFields = Pick<KvRecord, "key" | "createRevision" | "modRevision" | "version">;

/**
 * Encodes a RangeResponse directly into a buffer of the right size, because a range may have very
 * many records. protobufjs takes twice as long, and 1 KiB of heap for each record. The fields are
 * written in the order of their numbers, so the HTTP gateway's JSON has the same order as etcd's.
 */
export function encodeRangeAnswer({ kvs, ...end }: RangeAnswer): Uint8Array {
  return encodePart({ kvs, end }, { field: null });
}

/**
 * Encodes records that are in memory as one message of the `RangeStream` method. Only the last
 * message has `end`, which holds the response's `header`, `more` and `count`.
 */
export function encodeStreamPart(part: RangePart): Uint8Array {
  return encodePart(part, { field: RANGE_RESPONSE });
}

/**
 * Returns a function that encodes records as one part of a RangeResponse, and leaves room for their
 * values. Parts can be concatenated, because protobuf decodes concatenated messages as one message.
 *
 * Each part overwrites the previous one, which saves the page faults and garbage collections of new
 * memory. Responses share no memory, so one that is cancelled leaves its last part untouched.
 */
export function partsLayOut(): LayOut {
  let memory = Buffer.alloc(0);
  return (heads) =>
    layOut(heads, (length) => {
      if (length > memory.length) {
        memory = Buffer.allocUnsafeSlow(Math.ceil(length * PART_GROWTH));
      }
      return new WireWriter(length, memory);
    });
}

/**
 * Encodes records as a message of the `RangeStream` method that is not the last, and leaves room
 * for their values.
 */
export function layOutStreamPart(heads: readonly KvHead[]): PageLayout {
  return layOut(heads, (length) => createWriter(length, { field: RANGE_RESPONSE }));
}

/** Returns a copy of a message from `layOutStreamPart` that can be the last of its stream. */
export function endStreamPart(message: Uint8Array, end: RangeEnd): Uint8Array {
  const reader = new ByteReader(message, { start: 1, fail: (reason) => new Error(reason) });
  return encodePart(
    { kvs: [], end },
    { field: RANGE_RESPONSE, encoded: reader.bytes("the records") },
  );
}

/**
 * The protobuf field number under which an encoded RangeResponse is wrapped in an outer message, or
 * null if it is not wrapped.
 */
interface Wrapping {
  readonly field: number | null;
}

function createWriter(length: number, { field }: Wrapping): WireWriter {
  const writer = new WireWriter(field === null ? length : lengthFieldBytes(length));
  if (field !== null) {
    writer.lengthPrefix(field, length);
  }
  return writer;
}

function encodePart(
  { kvs, end }: RangePart,
  /** `encoded` holds further records, which are encoded already. */
  options: Wrapping & { readonly encoded?: Uint8Array },
): Uint8Array {
  const { encoded = NOTHING } = options;
  const head =
    end === null ? NOTHING : etcdserverpb.RangeResponse.encode({ header: end.header }).finish();
  const more = end?.more ?? false;
  const count = end?.count ?? 0;
  const sizes = kvs.map(keyValueBytes);
  const endBytes = head.length + integerFieldBytes(Number(more)) + integerFieldBytes(count);
  const writer = createWriter(endBytes + encoded.length + kvsBytes(sizes), options);
  writer.encoded(head);
  writer.encoded(encoded);
  for (const [at, record] of kvs.entries()) {
    beginRecord(writer, record, sizes[at] ?? 0);
    writer.bytesField(VALUE, record.value);
    writer.int64Field(LEASE, leaseOf(record));
  }
  writer.booleanField(MORE, more);
  writer.integerField(COUNT, count);
  return writer.finish();
}

function layOut(heads: readonly KvHead[], writerFor: (length: number) => WireWriter): PageLayout {
  const sizes = heads.map(headBytes);
  const writer = writerFor(kvsBytes(sizes));
  const valueOffsets = heads.map((head, at) => {
    beginRecord(writer, head, sizes[at] ?? 0);
    const offset = writer.reserveField(VALUE, head.valueBytes);
    writer.int64Field(LEASE, head.lease);
    return offset;
  });
  return { bytes: writer.finish(), valueOffsets };
}

/** Returns how many bytes these records take in a RangeResponse. */
export function encodedRecordsBytes(heads: readonly KvHead[]): number {
  return kvsBytes(heads.map(headBytes));
}

function headBytes(head: KvHead): number {
  const { lease, valueBytes } = head;
  return fieldsBytes(head, lease) + (valueBytes === 0 ? 0 : lengthFieldBytes(valueBytes));
}

function kvsBytes(sizes: readonly number[]): number {
  return sizes.reduce((bytes, size) => bytes + lengthFieldBytes(size), 0);
}

/** Writes the length of a record, which is `size`, and the fields before its value. */
function beginRecord(writer: WireWriter, record: FirstFields, size: number): void {
  writer.lengthPrefix(KVS, size);
  writer.bytesField(KEY, record.key);
  writer.integerField(CREATE_REVISION, record.createRevision);
  writer.integerField(MOD_REVISION, record.modRevision);
  writer.integerField(VERSION, record.version);
}

function keyValueBytes(record: KvRecord): number {
  return fieldsBytes(record, leaseOf(record)) + bytesFieldBytes(record.value);
}

/** Returns the encoded size of all fields of a record except its value. */
function fieldsBytes(record: FirstFields, lease: Int64): number {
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
