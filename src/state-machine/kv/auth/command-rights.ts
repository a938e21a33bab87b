import { assertNever } from "../../../utils/assert.ts";
import type {
  KvCommand,
  KvPutCommand,
  KvTxnCommand,
  KvTxnOperation,
  LeaseId,
} from "../commands/operations.ts";
import { keyBounds, toStringBounds } from "../rows/key-bounds.ts";
import type { KeyRanges } from "./key-ranges.ts";
import type { Rights } from "./rights.ts";

/** A key or a range of keys. The fields mean the same as in etcd's range request. */
export interface RequestedKeys {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** Tests whether all keys attached to a lease are within `keys`. An unknown lease has no keys. */
export type LeaseCheck = (id: LeaseId, keys: KeyRanges) => boolean;

export function coversKeys(keys: KeyRanges, requested: RequestedKeys): boolean {
  return keys.covers(toStringBounds(keyBounds(requested)));
}

/**
 * Returns whether `rights` allow this command. A transaction is checked as a whole, including both
 * branches and all nested transactions. A caller may use a lease if it may write all of the lease's
 * keys, because ending the lease deletes them.
 */
export function isPermitted(
  command: KvCommand,
  rights: Rights,
  { ownsLease }: { readonly ownsLease: LeaseCheck },
): boolean {
  if (rights.isRoot) {
    return true;
  }
  switch (command.type) {
    case "put":
    case "deleteRange":
    case "txn":
      return mayOperate(command, rights, ownsLease);
    case "deleteLargeRange":
      return command.endsTenant !== true && coversKeys(rights.write, command);
    case "leaseRevoke":
      return ownsLease(command.id, rights.write);
    case "leaseGrant":
      return true;
    case "compact":
    case "auth":
    case "closeSpace":
    case "copyToSpace":
    case "openSpace":
    // Only cluster members, which have all rights, propose sweeps (removals of compacted rows),
    // lease expiries and lease checkpoints.
    case "sweep":
    case "leaseExpire":
    case "leaseCheckpoint":
      return false;
    default:
      return assertNever(command);
  }
}

/** Returns the leases that the command attaches keys to or revokes. */
export function leasesOf(command: KvCommand | KvTxnOperation): readonly LeaseId[] {
  switch (command.type) {
    case "put":
      return command.lease === 0 ? [] : [command.lease];
    case "leaseRevoke":
      return [command.id];
    case "txn":
      return [...command.success, ...command.failure].flatMap(leasesOf);
    default:
      return [];
  }
}

function mayOperate(operation: KvTxnOperation, rights: Rights, ownsLease: LeaseCheck): boolean {
  switch (operation.type) {
    case "put":
      return mayPut(operation, rights, ownsLease);
    case "deleteRange":
      return (
        coversKeys(rights.write, operation) &&
        (!operation.prevKv || coversKeys(rights.read, operation))
      );
    case "range":
      return coversKeys(rights.read, operation.request);
    case "txn":
      return mayRunTxn(operation, rights, ownsLease);
    default:
      return assertNever(operation);
  }
}

function mayPut(put: KvPutCommand, { read, write }: Rights, ownsLease: LeaseCheck): boolean {
  const keys = { key: put.key, rangeEnd: new Uint8Array(0) };
  return (
    coversKeys(write, keys) &&
    (put.lease === 0 || ownsLease(put.lease, write)) &&
    (!put.prevKv || coversKeys(read, keys))
  );
}

function mayRunTxn(txn: KvTxnCommand, rights: Rights, ownsLease: LeaseCheck): boolean {
  return (
    txn.compares.every((compare) => coversKeys(rights.read, compare)) &&
    [...txn.success, ...txn.failure].every((operation) => mayOperate(operation, rights, ownsLease))
  );
}
