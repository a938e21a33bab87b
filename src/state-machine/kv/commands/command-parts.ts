import type { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import { undecodable } from "../../bytes.ts";
import { KV_FORMAT_LEASES } from "./command-format.ts";
import type {
  KvDeleteRangeCommand,
  KvDeleteRangeResult,
  KvPutCommand,
  KvPutResult,
} from "./operations.ts";
import { readRecords, writeRecords } from "./record.ts";

/** The types of commands, of operations in a transaction, and of their results. */
export const TYPE_PUT = 1;
export const TYPE_DELETE_RANGE = 2;
export const TYPE_TXN = 3;
export const TYPE_RANGE = 4;
export const TYPE_COMPACT = 5;
export const TYPE_SWEEP = 6;
export const TYPE_LEASE_GRANT = 7;
export const TYPE_LEASE_REVOKE = 8;
export const TYPE_LEASE_EXPIRE = 9;
/** The type byte for the result of any lease command. No command has this type. */
export const TYPE_LEASE = 10;
export const TYPE_DELETE_LARGE_RANGE = 11;
export const TYPE_AUTH = 12;
/** A wrapper that names the caller on whose behalf the command inside it was proposed. */
export const TYPE_CALLED = 13;
/**
 * The type byte of a command that changes users who are declared outside the cluster. This type and
 * the next three are used only for commands, never for results.
 */
export const TYPE_MANAGED = 14;
export const TYPE_OWNED_LEASE_GRANT = 15;
export const TYPE_DELETE_TENANT = 16;
export const TYPE_SHORT_SWEEP = 17;
/** The type byte of all commands that close, fill or open a keyspace, and of their result. */
export const TYPE_KEYSPACE = 18;
export const TYPE_LEASE_CHECKPOINT = 19;

const FLAG_PREV_KV = 1;
const FLAG_IGNORE_VALUE = 2;
const FLAG_IGNORE_LEASE = 4;

export function putFlags(command: KvPutCommand): number {
  return (
    (command.prevKv ? FLAG_PREV_KV : 0) |
    (command.ignoreValue ? FLAG_IGNORE_VALUE : 0) |
    (command.ignoreLease ? FLAG_IGNORE_LEASE : 0)
  );
}

/** Writes all fields of a put except its value, which the caller writes last. */
export function writePutHead(writer: ByteWriter, command: KvPutCommand): ByteWriter {
  return writer.byte(putFlags(command)).int64(command.lease).bytes(command.key);
}

/**
 * Decodes a put. `value` is "rest" if the value extends to the end of the bytes, and "counted" if
 * it has a length prefix because more fields follow.
 *
 * @throws StateMachineError UNDECODABLE.
 */
export function readPut(
  reader: ByteReader,
  { format, value }: { readonly format: number; readonly value: "rest" | "counted" },
): KvPutCommand {
  const flags = readFlags(reader, FLAG_PREV_KV | FLAG_IGNORE_VALUE | FLAG_IGNORE_LEASE);
  const hasLeases = format >= KV_FORMAT_LEASES;
  const lease = hasLeases ? reader.int64("the lease") : reader.varint("the lease");
  const key = reader.bytes("the key");
  const put = restOfPut(reader, { flags, lease, key, value });
  return hasLeases || lease === 0 ? put : { ...put, isBeforeLeases: true };
}

function restOfPut(
  reader: ByteReader,
  head: Pick<KvPutCommand, "lease" | "key"> & {
    readonly flags: number;
    readonly value: "rest" | "counted";
  },
): KvPutCommand {
  const { flags, lease, key, value } = head;
  return {
    type: "put",
    key,
    value: value === "rest" ? reader.rest() : reader.bytes("the value"),
    lease,
    prevKv: (flags & FLAG_PREV_KV) !== 0,
    ignoreValue: (flags & FLAG_IGNORE_VALUE) !== 0,
    ignoreLease: (flags & FLAG_IGNORE_LEASE) !== 0,
  };
}

export function writeDeleteRange(writer: ByteWriter, command: KvDeleteRangeCommand): ByteWriter {
  return writer
    .byte(command.prevKv ? FLAG_PREV_KV : 0)
    .bytes(command.key)
    .bytes(command.rangeEnd);
}

/** @throws StateMachineError UNDECODABLE. */
export function readDeleteRange(reader: ByteReader): KvDeleteRangeCommand {
  const flags = readFlags(reader, FLAG_PREV_KV);
  const key = reader.bytes("the key");
  const rangeEnd = reader.bytes("the range's end");
  return { type: "deleteRange", key, rangeEnd, prevKv: (flags & FLAG_PREV_KV) !== 0 };
}

export function writePutResult(writer: ByteWriter, result: KvPutResult): ByteWriter {
  return writeRecords(
    writer.varint(result.revision),
    result.prevKv === null ? [] : [result.prevKv],
  );
}

/** @throws StateMachineError UNDECODABLE. */
export function readPutResult(reader: ByteReader): KvPutResult {
  const revision = reader.varint("the revision");
  const prevKvs = readRecords(reader);
  if (prevKvs.length > 1) {
    throw undecodable(`a put result has ${prevKvs.length} previous records, at most 1 is allowed`);
  }
  return { type: "put", revision, prevKv: prevKvs[0] ?? null };
}

export function writeDeleteRangeResult(
  writer: ByteWriter,
  result: KvDeleteRangeResult,
): ByteWriter {
  return writeRecords(writer.varint(result.revision).varint(result.deleted), result.prevKvs);
}

/** @throws StateMachineError UNDECODABLE. */
export function readDeleteRangeResult(reader: ByteReader): KvDeleteRangeResult {
  const revision = reader.varint("the revision");
  const deleted = reader.varint("the number of deleted keys");
  return { type: "deleteRange", revision, deleted, prevKvs: readRecords(reader) };
}

function readFlags(reader: ByteReader, allowed: number): number {
  const flags = reader.byte("the flags");
  if ((flags & ~allowed) !== 0) {
    throw undecodable(`the flags are ${flags}, allowed are combinations of ${allowed}`);
  }
  return flags;
}
