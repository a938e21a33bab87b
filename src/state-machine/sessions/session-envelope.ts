import { Buffer } from "node:buffer";
import {
  FORMAT_VERSION_CHECKS,
  FORMAT_VERSION_GUARDS,
  FORMAT_VERSION_STAMPS,
  FORMAT_VERSION_STORED_INDEXES,
} from "../../model/format-versions.ts";
import { asBuffer, undecodable } from "../bytes.ts";
import { ByteReader, ByteWriter, varintBytes, writeVarint } from "../../utils/bytes.ts";
import { StateMachineError } from "../errors.ts";
import type { Stamp } from "../types.ts";

/**
 * Identifies a proposal within a client session. A second proposal with the same client id and
 * sequence is a retry.
 */
export interface SessionRequest {
  readonly clientId: number;
  /** The number of the proposal within its session, starting at 1. */
  readonly sequence: number;
  /**
   * The client will not ask again for the results of its proposals up to this sequence number. It
   * is lower than `sequence`.
   */
  readonly acknowledged: number;
}

/**
 * A decoded log entry: a plain command, the opening of a session, or a command within a session.
 */
export type SessionEnvelope =
  | { readonly kind: "plain"; readonly data: Uint8Array }
  /** From format version 18 on, `nonce` is a random number from which the session's id follows. */
  | { readonly kind: "open"; readonly nonce?: number }
  | { readonly kind: "request"; readonly request: SessionRequest; readonly data: Uint8Array };

/**
 * The newest format that this code reads for the log entries, rows and snapshots of client
 * sessions.
 */
export const SESSION_FORMAT = 1;

/**
 * The first bytes of every session envelope (the header that ties a command to a client session).
 * The first byte never occurs in UTF-8 text.
 */
const MARK: readonly number[] = [0xf5, 0x73, 0x65, 0x73];
const HEADER_BYTES = 6;
const KIND_PLAIN = 1;
const KIND_OPEN = 2;
const KIND_REQUEST = 3;
/** The stamps of the format versions from 17 on have consecutive kinds, which begin here. */
const KIND_STAMPED = 4;
const VARINT_BYTES_MAX = 8;
const STAMPED_HEADER: Uint8Array = header(KIND_STAMPED);

/**
 * Returns true if the bytes begin like a session envelope (the header that ties a command to a
 * client session). It runs for every command, so it must be fast.
 */
export function hasMark(data: Uint8Array): boolean {
  return data[0] === MARK[0] && data[1] === MARK[1] && data[2] === MARK[2] && data[3] === MARK[3];
}

/**
 * Returns the bytes to propose for a command without a client session. That is the command itself,
 * unless it begins like a session envelope (the header that ties a command to a session) and
 * therefore has to be wrapped in one.
 */
export function encodePlainProposal(data: Uint8Array): Uint8Array {
  return hasMark(data) ? Buffer.concat([header(KIND_PLAIN), data]) : data;
}

export function encodeOpenSession(nonce?: number): Uint8Array {
  return nonce === undefined
    ? header(KIND_OPEN)
    : Buffer.concat([header(KIND_OPEN), new ByteWriter(VARINT_BYTES_MAX).varint(nonce).finish()]);
}

/** @throws RangeError if a number is not an integer from 0 to 2^53 - 1. */
export function encodeSessionProposal(request: SessionRequest, data: Uint8Array): Uint8Array {
  const numbers = [request.clientId, request.sequence, request.acknowledged];
  let size = HEADER_BYTES + data.length;
  for (const number of numbers) {
    if (!Number.isSafeInteger(number) || number < 0) {
      throw new RangeError(`a session's number must be an integer from 0, found ${number}`);
    }
    size += varintBytes(number);
  }
  const bytes = Buffer.allocUnsafe(size);
  bytes.set(header(KIND_REQUEST));
  let at = HEADER_BYTES;
  for (const number of numbers) {
    at = writeVarint(bytes, at, number);
  }
  bytes.set(data, at);
  return bytes;
}

/**
 * Puts a stamp around a proposal, which may have a session envelope of its own. A client cannot
 * forge one, because `encodePlainProposal` wraps whatever looks like an envelope.
 */
export function encodeStamped(stamp: Stamp, proposal: Uint8Array): Uint8Array {
  const { timeMs, caller } = stamp;
  const callerBytes = caller === null ? 0 : Buffer.byteLength(caller);
  const bytes = Buffer.allocUnsafe(
    HEADER_BYTES + 2 * VARINT_BYTES_MAX + callerBytes + proposal.length,
  );
  bytes.set(STAMPED_HEADER);
  bytes[5] = KIND_STAMPED + formatVersionFor(stamp) - FORMAT_VERSION_STAMPS;
  let at = writeVarint(bytes, writeVarint(bytes, HEADER_BYTES, timeMs), callerBytes);
  at += caller === null ? 0 : bytes.write(caller, at);
  bytes.set(proposal, at);
  return bytes.subarray(0, at + proposal.length);
}

export function isStamped(bytes: Uint8Array): boolean {
  const version = formatVersionOfStamp(bytes);
  const isStamp = version >= FORMAT_VERSION_STAMPS && version <= FORMAT_VERSION_GUARDS;
  return isStamp && hasMark(bytes) && bytes[4] === SESSION_FORMAT;
}

/** Returns the format version that a stamped entry needs. */
export function formatVersionOfStamp(bytes: Uint8Array): number {
  return FORMAT_VERSION_STAMPS + (bytes[5] ?? 0) - KIND_STAMPED;
}

function formatVersionFor({ hasChecks, readsStoredIndexes, hasGuards }: Stamp): number {
  if (hasGuards === true) {
    return FORMAT_VERSION_GUARDS;
  }
  if (readsStoredIndexes === true) {
    return FORMAT_VERSION_STORED_INDEXES;
  }
  return hasChecks === true ? FORMAT_VERSION_CHECKS : FORMAT_VERSION_STAMPS;
}

/** Returns the stamp that an entry gets in a cluster with this format version. */
export function stampOf(formatVersion: number, timeMs: number, caller: string | null): Stamp {
  if (formatVersion >= FORMAT_VERSION_GUARDS) {
    return { timeMs, caller, hasChecks: true, readsStoredIndexes: true, hasGuards: true };
  }
  if (formatVersion >= FORMAT_VERSION_STORED_INDEXES) {
    return { timeMs, caller, hasChecks: true, readsStoredIndexes: true };
  }
  return formatVersion >= FORMAT_VERSION_CHECKS
    ? { timeMs, caller, hasChecks: true }
    : { timeMs, caller };
}

/**
 * Separates a log entry's stamp, if it has one, from the proposal.
 *
 * @throws StateMachineError UNDECODABLE.
 */
export function decodeStamped(bytes: Uint8Array): {
  readonly stamp: Stamp | undefined;
  readonly proposal: Uint8Array;
} {
  if (!isStamped(bytes)) {
    return { stamp: undefined, proposal: bytes };
  }
  const reader = new ByteReader(bytes, { start: HEADER_BYTES, fail: undecodable });
  const timeMs = reader.varint("the time");
  const caller = asBuffer(reader.bytes("the caller")).toString() || null;
  return {
    stamp: stampOf(formatVersionOfStamp(bytes), timeMs, caller),
    proposal: commandOf(reader),
  };
}

/**
 * Decodes a log entry that may have a client session header (envelope). Bytes that do not begin
 * with the header's magic bytes are a plain command. `data` is a view of `bytes`. A stamp must have
 * been removed with `decodeStamped`, and is then passed as `stamp`.
 *
 * @throws StateMachineError UNDECODABLE for an invalid envelope; NEWER_FORMAT.
 */
export function decodeSessionEnvelope(bytes: Uint8Array, stamp?: Stamp): SessionEnvelope {
  if (!hasMark(bytes)) {
    return { kind: "plain", data: bytes };
  }
  const reader = new ByteReader(bytes, { start: MARK.length, fail: undecodable });
  checkSessionFormat(reader.byte("the format version"), "a session's envelope");
  const kind = reader.byte("the kind");
  switch (kind) {
    case KIND_PLAIN:
      return { kind: "plain", data: commandOf(reader) };
    case KIND_OPEN: {
      const owned = stamp?.hasChecks === true && { nonce: reader.varint("the nonce") };
      reader.end("the opening of a session");
      return { kind: "open", ...owned };
    }
    case KIND_REQUEST: {
      const clientId = reader.varint("the client id");
      const sequence = reader.varint("the sequence");
      const acknowledged = reader.varint("the acknowledged sequence");
      if (clientId === 0 || acknowledged >= sequence) {
        throw undecodable(
          `client id ${clientId}, sequence ${sequence} and acknowledged ${acknowledged} cannot be: the client id is from OpenSession, and acknowledged below sequence`,
        );
      }
      const request = { clientId, sequence, acknowledged };
      return { kind: "request", request, data: commandOf(reader) };
    }
    default:
      throw undecodable(`there is no session's envelope of kind ${kind}`);
  }
}

/**
 * Encodes the result of the command that opens a client session, which is the new session's client
 * id.
 */
export function encodeOpenResult(clientId: number): Uint8Array {
  return new ByteWriter().byte(SESSION_FORMAT).varint(clientId).finish();
}

/** @throws StateMachineError UNDECODABLE or NEWER_FORMAT. */
export function decodeOpenResult(bytes: Uint8Array): number {
  const reader = new ByteReader(bytes, { fail: undecodable });
  checkSessionFormat(reader.byte("the format version"), "an opened session");
  const clientId = reader.varint("the client id");
  reader.end("an opened session");
  return clientId;
}

/** @throws StateMachineError NEWER_FORMAT; UNDECODABLE for 0, which no version has ever written. */
export function checkSessionFormat(found: number, what: string): void {
  if (found > SESSION_FORMAT) {
    throw new StateMachineError(
      `${what} has format version ${found}, but this node understands up to ${SESSION_FORMAT}: upgrade it to the version of the member that wrote it`,
      { code: "NEWER_FORMAT", found, supported: SESSION_FORMAT },
    );
  }
  if (found === 0) {
    throw undecodable(`${what} has format version 0, the lowest is 1`);
  }
}

function commandOf(reader: ByteReader): Uint8Array {
  const data = reader.rest();
  if (data.length === 0) {
    throw undecodable("the command in a session's envelope needs at least one byte");
  }
  return data;
}

function header(kind: number): Buffer {
  return Buffer.from([...MARK, SESSION_FORMAT, kind]);
}
