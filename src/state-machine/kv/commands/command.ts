import { Buffer } from "node:buffer";
import { assertNever } from "../../../utils/assert.ts";
import { undecodable } from "../../bytes.ts";
import { ANONYMOUS, type Caller, CLUSTER } from "../../../model/caller.ts";
import {
  ByteReader,
  ByteWriter,
  int64Bytes,
  varintBytes,
  writeInt64,
  writeVarint,
} from "../../../utils/bytes.ts";
import { readAuthChange, readName, writeAuthChange, writeName } from "./auth-change.ts";
import {
  checkFormat,
  formatVersionOf,
  KV_FORMAT_CHECKPOINTS,
  KV_FORMAT_COMPACTION,
  KV_FORMAT_COMPARES,
  KV_FORMAT_FIRST,
  KV_FORMAT_LARGE_RANGES,
  KV_FORMAT_LEASES,
  KV_FORMAT_KEYSPACES,
  KV_FORMAT_TENANTS,
  KV_FORMAT_TXN,
  KV_FORMAT_USERS,
} from "./command-format.ts";
import {
  putFlags,
  readDeleteRange,
  readDeleteRangeResult,
  readPut,
  readPutResult,
  TYPE_AUTH,
  TYPE_CALLED,
  TYPE_COMPACT,
  TYPE_DELETE_LARGE_RANGE,
  TYPE_DELETE_RANGE,
  TYPE_DELETE_TENANT,
  TYPE_LEASE,
  TYPE_LEASE_CHECKPOINT,
  TYPE_LEASE_EXPIRE,
  TYPE_LEASE_GRANT,
  TYPE_LEASE_REVOKE,
  TYPE_MANAGED,
  TYPE_OWNED_LEASE_GRANT,
  TYPE_PUT,
  TYPE_SHORT_SWEEP,
  TYPE_KEYSPACE,
  TYPE_SWEEP,
  TYPE_TXN,
  writeDeleteRange,
  writeDeleteRangeResult,
  writePutResult,
} from "./command-parts.ts";
import { isManagedChange, readManagedChange, writeManagedChange } from "./managed-change.ts";
import type {
  KvCommand,
  KvDeleteLargeRangeCommand,
  KvLeaseCheckpointCommand,
  KvLeaseGrantCommand,
  KvPutCommand,
  KvResult,
  NumberedLease,
} from "./operations.ts";
import { formatOfTxn, readTxn, readTxnResult, writeTxn, writeTxnResult } from "./txn-codec.ts";
import { readKeyspaceCommand, writeKeyspaceCommand } from "./keyspace-commands.ts";

/**
 * The first bytes of every encoded command. Without them, a log entry of arbitrary bytes could be
 * mistaken for a command in a newer format, and a node stops when it has to apply such a command.
 */
const MAGIC = [0x6b, 0x76] as const;
const HEADER_BYTES = 4;
const TYPE_AT = 3;

export function encodeKvCommand(command: KvCommand): Uint8Array {
  switch (command.type) {
    case "put":
      return encodePut(command);
    case "deleteRange":
      return writeDeleteRange(
        commandWriter(KV_FORMAT_FIRST).byte(TYPE_DELETE_RANGE),
        command,
      ).finish();
    case "deleteLargeRange": {
      const { key, rangeEnd, counted } = command;
      const writer =
        command.endsTenant === true
          ? commandWriter(KV_FORMAT_TENANTS).byte(TYPE_DELETE_TENANT)
          : commandWriter(KV_FORMAT_LARGE_RANGES).byte(TYPE_DELETE_LARGE_RANGE);
      return writer
        .varint(counted.revision)
        .varint(counted.keys)
        .bytes(key)
        .bytes(rangeEnd)
        .finish();
    }
    case "txn": {
      const format = formatOfTxn(command);
      return writeTxn(commandWriter(format).byte(TYPE_TXN), command, format).finish();
    }
    case "compact":
      return commandWriter(KV_FORMAT_COMPACTION)
        .byte(TYPE_COMPACT)
        .signedVarint(command.revision)
        .finish();
    case "sweep":
      return command.isShort === true
        ? commandWriter(KV_FORMAT_COMPARES).byte(TYPE_SHORT_SWEEP).finish()
        : commandWriter(KV_FORMAT_COMPACTION).byte(TYPE_SWEEP).finish();
    case "leaseGrant": {
      const writer =
        command.owner === undefined
          ? commandWriter(KV_FORMAT_LEASES).byte(TYPE_LEASE_GRANT)
          : commandWriter(KV_FORMAT_TENANTS).byte(TYPE_OWNED_LEASE_GRANT).varint(command.owner);
      return writer.int64(command.id).varint(command.ttl).finish();
    }
    case "leaseRevoke":
      return commandWriter(KV_FORMAT_LEASES).byte(TYPE_LEASE_REVOKE).int64(command.id).finish();
    case "leaseExpire": {
      const writer = commandWriter(KV_FORMAT_LEASES).byte(TYPE_LEASE_EXPIRE).varint(command.term);
      for (const { id, number } of command.leases) {
        writer.int64(id).varint(number);
      }
      return writer.finish();
    }
    case "leaseCheckpoint":
      return encodeCheckpoints(command);
    case "auth": {
      const { change } = command;
      return isManagedChange(change)
        ? writeManagedChange(commandWriter(KV_FORMAT_TENANTS).byte(TYPE_MANAGED), change).finish()
        : writeAuthChange(commandWriter(KV_FORMAT_USERS).byte(TYPE_AUTH), change).finish();
    }
    case "closeSpace":
    case "copyToSpace":
    case "openSpace":
      return writeKeyspaceCommand(
        commandWriter(KV_FORMAT_KEYSPACES).byte(TYPE_KEYSPACE),
        command,
      ).finish();
    default:
      return assertNever(command);
  }
}

/**
 * Wraps an encoded command with its caller, whose rights every member checks when it applies the
 * entry. If the caller is not authenticated, the command stays unwrapped, and needs no newer
 * format.
 */
export function encodeCalled(caller: Caller, command: Uint8Array): Uint8Array {
  if (caller.kind === "anonymous" || caller.kind === "unproven") {
    return command;
  }
  // The cluster itself (a member, the operator, or another holder of its shared token) is encoded
  // as a caller with an empty name, which no user can have.
  const { name, revision } = caller.kind === "user" ? caller : { name: "", revision: 0 };
  // A command is wrapped in a header that names its caller. That header must carry at least the
  // format version of the wrapped command, because only the outer version is compared with what all
  // members support.
  const format = Math.max(KV_FORMAT_USERS, command[MAGIC.length] ?? 0);
  const head = writeName(commandWriter(format).byte(TYPE_CALLED), name);
  return Buffer.concat([head.varint(revision).finish(), command]);
}

/**
 * Returns the caller that an encoded command names, or ANONYMOUS if it names none.
 *
 * @throws StateMachineError UNDECODABLE.
 */
export function callerOf(bytes: Uint8Array): Caller {
  if (bytes[TYPE_AT] !== TYPE_CALLED) {
    return ANONYMOUS;
  }
  return readCaller(new ByteReader(bytes, { start: HEADER_BYTES, fail: undecodable }));
}

function readCaller(reader: ByteReader): Caller {
  const name = readName(reader);
  const revision = reader.varint("the revision of the caller");
  return name === "" ? CLUSTER : { kind: "user", name, revision };
}

/**
 * Encodes a put command. Puts are by far the most frequent command, so this function computes the
 * size first and allocates only one buffer.
 */
function encodePut(command: KvPutCommand): Uint8Array {
  const { key, value, lease } = command;
  const size = HEADER_BYTES + 1 + int64Bytes(lease) + varintBytes(key.length) + key.length;
  const bytes = Buffer.allocUnsafe(size + value.length);
  bytes[0] = MAGIC[0];
  bytes[1] = MAGIC[1];
  bytes[2] = lease === 0 ? KV_FORMAT_FIRST : KV_FORMAT_LEASES;
  bytes[3] = TYPE_PUT;
  bytes[4] = putFlags(command);
  let at = writeInt64(bytes, HEADER_BYTES + 1, lease);
  at = writeVarint(bytes, at, key.length);
  bytes.set(key, at);
  bytes.set(value, at + key.length);
  return bytes;
}

function encodeCheckpoints({ term, clockMs, leases }: KvLeaseCheckpointCommand): Uint8Array {
  const writer = commandWriter(KV_FORMAT_CHECKPOINTS).byte(TYPE_LEASE_CHECKPOINT);
  writer.varint(term).varint(clockMs);
  for (const { id, number, endMs, opening } of leases) {
    writer.int64(id).varint(number).varint(endMs).varint(opening);
  }
  return writer.finish();
}

/** The format version that every member must support before this command may be appended. */
export function formatVersionOfCommand(bytes: Uint8Array): number {
  return formatVersionOf(bytes[MAGIC.length] ?? KV_FORMAT_FIRST);
}

/**
 * Decodes a command. Its keys and values are views of `bytes`, not copies.
 *
 * @throws StateMachineError UNDECODABLE if the bytes are not a command; NEWER_FORMAT if a newer
 * version wrote it. A member that skipped such a command would differ from those that know it.
 */
export function decodeKvCommand(bytes: Uint8Array): KvCommand {
  const reader = new ByteReader(bytes, { fail: undecodable });
  if (reader.byte("the mark") !== MAGIC[0] || reader.byte("the mark") !== MAGIC[1]) {
    throw undecodable(
      "the bytes are no command of the key-value machine: they do not begin with its mark",
    );
  }
  const head = readHead(reader, "command");
  if (head.type === TYPE_CALLED) {
    readCaller(reader);
    const inner = reader.rest();
    if (inner[TYPE_AT] === TYPE_CALLED) {
      throw undecodable("a command has two callers");
    }
    return decodeKvCommand(inner);
  }
  const command = readCommand(reader, head);
  reader.end("a command");
  return command;
}

function readCommand(reader: ByteReader, { format, type }: Head): KvCommand {
  switch (type) {
    case TYPE_PUT:
      return readPut(reader, { format, value: "rest" });
    case TYPE_DELETE_RANGE:
      return readDeleteRange(reader);
    case TYPE_TXN:
      return readTxn(reader, { format });
    case TYPE_COMPACT:
      return { type: "compact", revision: reader.signedVarint("the revision") };
    case TYPE_SWEEP:
      return { type: "sweep" };
    case TYPE_SHORT_SWEEP:
      return { type: "sweep", isShort: true };
    case TYPE_LEASE_GRANT:
      return readLeaseGrant(reader);
    case TYPE_OWNED_LEASE_GRANT:
      return { owner: reader.varint("the owner"), ...readLeaseGrant(reader) };
    case TYPE_LEASE_REVOKE:
      return { type: "leaseRevoke", id: reader.int64("the lease") };
    case TYPE_DELETE_LARGE_RANGE:
      return readDeleteLargeRange(reader);
    case TYPE_DELETE_TENANT:
      return { ...readDeleteLargeRange(reader), endsTenant: true };
    case TYPE_LEASE_EXPIRE:
      return { type: "leaseExpire", term: reader.varint("the term"), leases: readLeases(reader) };
    case TYPE_LEASE_CHECKPOINT:
      return readCheckpoints(reader);
    case TYPE_AUTH:
      return { type: "auth", change: readAuthChange(reader) };
    case TYPE_KEYSPACE:
      return readKeyspaceCommand(reader);
    case TYPE_MANAGED:
      return { type: "auth", change: readManagedChange(reader) };
    default:
      throw undecodable(`there is no command of type ${type}`);
  }
}

function readLeaseGrant(reader: ByteReader): KvLeaseGrantCommand {
  const id = reader.int64("the lease");
  return { type: "leaseGrant", id, ttl: reader.varint("the time to live") };
}

function readDeleteLargeRange(reader: ByteReader): KvDeleteLargeRangeCommand {
  const counted = {
    revision: reader.varint("the revision of the count"),
    keys: reader.varint("the number of keys"),
  };
  const key = reader.bytes("the key");
  return { type: "deleteLargeRange", key, rangeEnd: reader.bytes("the range's end"), counted };
}

function readLeases(reader: ByteReader): readonly NumberedLease[] {
  const leases: NumberedLease[] = [];
  while (reader.left() > 0) {
    const id = reader.int64("the lease");
    leases.push({ id, number: reader.varint("the number of the lease") });
  }
  return leases;
}

function readCheckpoints(reader: ByteReader): KvLeaseCheckpointCommand {
  const term = reader.varint("the term");
  const clockMs = reader.varint("the lease clock");
  const leases: KvLeaseCheckpointCommand["leases"][number][] = [];
  while (reader.left() > 0) {
    leases.push({
      id: reader.int64("the lease"),
      number: reader.varint("the number of the lease"),
      endMs: reader.varint("the end of the lease"),
      opening: reader.varint("the opening of the lease's space"),
    });
  }
  return { type: "leaseCheckpoint", term, clockMs, leases };
}

export function encodeKvResult(result: KvResult): Uint8Array {
  // Every member encodes the result of every put, so the common case gets a small buffer.
  const writer = new ByteWriter(result.type === "put" && result.prevKv === null ? 16 : undefined);
  switch (result.type) {
    case "put":
      return writePutResult(writer.byte(KV_FORMAT_FIRST).byte(TYPE_PUT), result).finish();
    case "deleteRange":
      return writeDeleteRangeResult(
        writer.byte(KV_FORMAT_FIRST).byte(TYPE_DELETE_RANGE),
        result,
      ).finish();
    case "txn":
      return writeTxnResult(writer.byte(KV_FORMAT_TXN).byte(TYPE_TXN), result).finish();
    case "compaction":
      return writer.byte(KV_FORMAT_COMPACTION).byte(TYPE_COMPACT).varint(result.revision).finish();
    case "lease":
      return writer.byte(KV_FORMAT_LEASES).byte(TYPE_LEASE).varint(result.revision).finish();
    case "auth":
      return writer.byte(KV_FORMAT_USERS).byte(TYPE_AUTH).varint(result.revision).finish();
    case "space":
      return writer.byte(KV_FORMAT_KEYSPACES).byte(TYPE_KEYSPACE).varint(result.revision).finish();
    default:
      return assertNever(result);
  }
}

/** @throws StateMachineError UNDECODABLE or NEWER_FORMAT. */
export function decodeKvResult(bytes: Uint8Array): KvResult {
  const reader = new ByteReader(bytes, { fail: undecodable });
  const result = readResult(reader, readHead(reader, "result").type);
  reader.end("a result");
  return result;
}

function readResult(reader: ByteReader, type: number): KvResult {
  switch (type) {
    case TYPE_PUT:
      return readPutResult(reader);
    case TYPE_DELETE_RANGE:
      return readDeleteRangeResult(reader);
    case TYPE_TXN:
      return readTxnResult(reader);
    case TYPE_COMPACT:
      return { type: "compaction", revision: reader.varint("the revision") };
    case TYPE_LEASE:
      return { type: "lease", revision: reader.varint("the revision") };
    case TYPE_AUTH:
      return { type: "auth", revision: reader.varint("the revision") };
    case TYPE_KEYSPACE:
      return { type: "space", revision: reader.varint("the revision") };
    default:
      throw undecodable(`there is no result of type ${type}`);
  }
}

interface Head {
  readonly format: number;
  readonly type: number;
}

function readHead(reader: ByteReader, what: "command" | "result"): Head {
  const format = reader.byte("the format version");
  checkFormat(format, `a ${what}`);
  const type = reader.byte("the type");
  if (type === TYPE_TXN && format < KV_FORMAT_TXN) {
    throw undecodable(`format ${format} has no transactions`);
  }
  if ((type === TYPE_COMPACT || type === TYPE_SWEEP) && format < KV_FORMAT_COMPACTION) {
    throw undecodable(`format ${format} has no compaction`);
  }
  const isKnown =
    (type < TYPE_LEASE_GRANT || format >= KV_FORMAT_LEASES) &&
    (type !== TYPE_DELETE_LARGE_RANGE || format >= KV_FORMAT_LARGE_RANGES) &&
    (type < TYPE_AUTH || format >= KV_FORMAT_USERS) &&
    (type < TYPE_MANAGED || format >= KV_FORMAT_TENANTS) &&
    (type < TYPE_SHORT_SWEEP || format >= KV_FORMAT_COMPARES) &&
    (type < TYPE_KEYSPACE || format >= KV_FORMAT_KEYSPACES) &&
    (type < TYPE_LEASE_CHECKPOINT || format >= KV_FORMAT_CHECKPOINTS);
  if (!isKnown) {
    // The type is newer than the format version that the bytes claim. The release that wrote such
    // an entry refused it with this message, and a replay of its log must give the same result.
    throw undecodable(`there is no ${what} of type ${type}`);
  }
  return { format, type };
}

function commandWriter(format: number): ByteWriter {
  return new ByteWriter().byte(MAGIC[0]).byte(MAGIC[1]).byte(format);
}
