import { Buffer } from "node:buffer";
import { ByteWriter, toInt64, writeUint64 } from "../../../utils/bytes.ts";
import type { KeyValue } from "../../../model/key-value.ts";
import { asBuffer } from "../../bytes.ts";
import type { LeaseId } from "../commands/operations.ts";
import {
  corruptRow,
  KV_ROW_FORMAT_FIRST,
  rowReader,
  TABLE_LEASE_KEYS,
  TABLE_LEASES,
  UINT64_BYTES,
} from "./layout.ts";

export interface Lease {
  /**
   * The lease's serial number, in the order of grants. A lease that is granted again under the same
   * id gets a new number, so that the keys of the two leases are never mixed up.
   */
  readonly number: number;
  /** The lease's time to live, in seconds. */
  readonly ttl: number;
  /**
   * If a tenant owns the lease, this is that tenant's secret number (see `tenantLeaseId`), which
   * identifies the tenant.
   */
  readonly owner?: number;
}

/**
 * The format version of the row of a lease that a tenant owns. Such a row has one more field at its
 * end, which identifies the tenant.
 */
const OWNED_LEASE = 2;

export function encodeLeaseNumber(number: number): Uint8Array {
  return new ByteWriter().byte(KV_ROW_FORMAT_FIRST).varint(number).finish();
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeLeaseNumber(bytes: Uint8Array): number {
  const reader = rowReader(bytes, "the number of the last lease");
  const number = reader.varint("the number of the last lease");
  reader.end("the number of the last lease");
  return number;
}

export function leaseKey(id: LeaseId): Buffer {
  const row = Buffer.allocUnsafe(1 + UINT64_BYTES);
  row[0] = TABLE_LEASES;
  row.writeBigInt64BE(BigInt(id), 1);
  return row;
}

export function encodeLease({ number, ttl, owner }: Lease): Uint8Array {
  return owner === undefined
    ? new ByteWriter().byte(KV_ROW_FORMAT_FIRST).varint(number).varint(ttl).finish()
    : new ByteWriter().byte(OWNED_LEASE).varint(number).varint(ttl).varint(owner).finish();
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeLease(row: KeyValue): { readonly id: LeaseId; readonly lease: Lease } {
  const key = asBuffer(row.key);
  if (key.length !== 1 + UINT64_BYTES) {
    throw corruptRow("a lease has a key of the wrong form");
  }
  const reader = rowReader(row.value, "a lease", OWNED_LEASE);
  const lease = {
    number: reader.varint("the number of a lease"),
    ttl: reader.varint("the time to live of a lease"),
    ...(row.value[0] === OWNED_LEASE ? { owner: reader.varint("the owner of a lease") } : {}),
  };
  reader.end("a lease");
  return { id: toInt64(key.readBigInt64BE(1)), lease };
}

/**
 * Returns the key of the row that attaches a client's `key` to the lease with the serial number
 * `number`.
 */
export function leaseKeyKey(number: number, key: Uint8Array): Buffer {
  const row = Buffer.allocUnsafe(1 + UINT64_BYTES + key.length);
  row[0] = TABLE_LEASE_KEYS;
  writeUint64(row, 1, number);
  row.set(key, 1 + UINT64_BYTES);
  return row;
}

export const LEASE_KEY_VALUE: Uint8Array = Buffer.of(KV_ROW_FORMAT_FIRST);

/** The bounds of the rows of all keys of one lease. */
export function leaseKeyBounds(number: number): {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
} {
  const none = new Uint8Array(0);
  return { start: leaseKeyKey(number, none), end: leaseKeyKey(number + 1, none) };
}

/** Extracts the client's key from the key of a LEASE_KEYS row, without copying. */
export function keyOfLeaseKey(row: Uint8Array): Uint8Array {
  return row.subarray(1 + UINT64_BYTES);
}
