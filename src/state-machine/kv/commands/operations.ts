import type { KeyspaceCommand } from "../../../model/keyspaces.ts";
import type { Term } from "../../../raft/types.ts";
import type { Int64 } from "../../../utils/bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { AuthChange } from "./auth-change.ts";
import type { ManagedChange } from "./managed-change.ts";
import type { KvRange, KvRangeRequest } from "./query.ts";
import type { KvRecord } from "./record.ts";

/** The id of a lease, which may be any 64-bit integer. The id 0 stands for "no lease". */
export type LeaseId = Int64;

export interface KvPutCommand {
  readonly type: "put";
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The lease to attach the key to; 0 for none. */
  readonly lease: LeaseId;
  readonly prevKv: boolean;
  readonly ignoreValue: boolean;
  readonly ignoreLease: boolean;
  /**
   * Set if the put names a lease but was encoded by a release that had no leases. Such a put is
   * refused with the same message that the old release used.
   */
  readonly isBeforeLeases?: true;
}

export interface KvDeleteRangeCommand {
  readonly type: "deleteRange";
  readonly key: Uint8Array;
  /**
   * The exclusive end of the range. If it is empty, the range is only `key`. If it is a single zero
   * byte, the range is all keys from `key` on.
   */
  readonly rangeEnd: Uint8Array;
  readonly prevKv: boolean;
}

/**
 * Deletes a range with any number of keys. This command needs a count of the keys, so a deletion
 * is proposed in this form only after it was refused as a `KvDeleteRangeCommand`. Both have the
 * same result.
 */
export interface KvDeleteLargeRangeCommand {
  readonly type: "deleteLargeRange";
  readonly key: Uint8Array;
  /** The exclusive end of the range, with the same special values as in KvDeleteRangeCommand. */
  readonly rangeEnd: Uint8Array;
  /**
   * The number of keys that the range to delete had at `revision`, counted before the command was
   * proposed. Counting all keys would take too long while the entry is applied, so members only
   * correct this number by the changes since that revision.
   */
  readonly counted: { readonly revision: number; readonly keys: number };
  /**
   * Set if `key` is the prefix of a tenant that is removed together with its keys. One log entry
   * does both, because a separate deletion of the keys could arrive late and hit the keys of a new
   * tenant with the same prefix.
   */
  readonly endsTenant?: true;
}

export type KvCompareResult = "equal" | "greater" | "less" | "notEqual";

/** The field that a compare checks, and the value to compare it with. */
export type KvCompareOperand =
  | { readonly target: "version" | "create" | "mod"; readonly number: number }
  | {
      readonly target: "lease";
      /** The stored id of the lease. */
      readonly number: LeaseId;
      /**
       * The secret number of a tenant. If it is set, lease ids are ordered as that tenant sees
       * them, which differs from the order of the stored ids.
       */
      readonly secret?: number;
    }
  | { readonly target: "value"; readonly value: Uint8Array };

/**
 * A condition of a transaction. It is true if it holds for every key of the range. If the range has
 * no keys, numbers are compared with 0, and a compare of a value is false.
 */
export interface KvCompare {
  readonly key: Uint8Array;
  /** The exclusive end of the range, with the same special values as in KvDeleteRangeCommand. */
  readonly rangeEnd: Uint8Array;
  readonly result: KvCompareResult;
  readonly operand: KvCompareOperand;
  /**
   * A key of the range. At the transaction's `preparedAt` revision, the compare held for all keys
   * before this one, so only those that were put since then must be read again.
   */
  readonly heldBefore?: Uint8Array;
}

export interface KvTxnRange {
  readonly type: "range";
  readonly request: KvRangeRequest;
}

export type KvTxnOperation = KvPutCommand | KvDeleteRangeCommand | KvTxnRange | KvTxnCommand;

/**
 * etcd's Txn. All compares, including those of nested transactions, are evaluated on the state
 * before the transaction. Then the operations of `success` or `failure` run in order, and each sees
 * the writes of earlier ones. The transaction takes effect completely or not at all, with a single
 * revision.
 */
export interface KvTxnCommand {
  readonly type: "txn";
  readonly compares: readonly KvCompare[];
  readonly success: readonly KvTxnOperation[];
  readonly failure: readonly KvTxnOperation[];
  /**
   * If set, only keys that are actually read count against the transaction's limit on keys read;
   * keys that a range request merely counts do not. This field needs format version 5, and is set
   * only to retry a transaction that was refused for exceeding that limit. It is never set on a
   * nested transaction.
   */
  readonly paysForReadKeys?: true;
  /**
   * If set, the transaction may have more operations and a larger result, and keys that it only
   * counts do not use up its limit on keys read. This field needs format version 8, and is set only
   * to retry a transaction that was refused for exceeding the normal limits. It is never set on a
   * nested transaction.
   */
  readonly isLarge?: true;
  /**
   * The revision at which the proposing member read the ranges of the compares, including nested
   * ones (see `KvCompare.heldBefore`). It is never set on a nested transaction.
   */
  readonly preparedAt?: number;
}

/**
 * The fields to add to a transaction to raise its limits on the number of operations and the size
 * of the result.
 */
export const LARGE_TXN: Pick<KvTxnCommand, "paysForReadKeys" | "isLarge"> = {
  paysForReadKeys: true,
  isLarge: true,
};

/** etcd's Compact. Afterwards no revision below `revision` can be read. */
export interface KvCompactCommand {
  readonly type: "compact";
  /**
   * The revision to compact up to. It may be any integer; one that is already compacted is refused
   * with etcd's message.
   */
  readonly revision: number;
}

/**
 * Removes a limited number of rows that a compaction has made unreadable. The leader proposes
 * sweeps until there are none left.
 */
export interface KvSweepCommand {
  readonly type: "sweep";
  /** Writes fewer keys of a large deletion, so that other entries wait less behind this one. */
  readonly isShort?: true;
}

export interface KvLeaseGrantCommand {
  readonly type: "leaseGrant";
  readonly id: LeaseId;
  /** The lease's time to live, in seconds. */
  readonly ttl: number;
  /**
   * Identifies the tenant that owns the lease; absent if no tenant does. The value is the tenant's
   * secret number, which is also XORed with its lease ids to keep them apart from those of other
   * tenants.
   */
  readonly owner?: number;
}

/** Ends a lease and deletes its keys, at one revision. */
export interface KvLeaseRevokeCommand {
  readonly type: "leaseRevoke";
  readonly id: LeaseId;
}

export interface NumberedLease {
  readonly id: LeaseId;
  /**
   * The serial number that the lease got when it was granted. It distinguishes the lease from
   * earlier or later leases with the same id.
   */
  readonly number: number;
}

/**
 * Ends the leases that have expired according to the leader of `term`. The command has no effect if
 * its entry has another term, since a later leader may have renewed the leases. It also skips a
 * lease that was granted again under the same id.
 */
export interface KvLeaseExpireCommand {
  readonly type: "leaseExpire";
  readonly term: Term;
  readonly leases: readonly NumberedLease[];
}

/** Tells a later leader how long it must keep a lease alive. */
export interface LeaseCheckpoint {
  /** The reading of the lease clock before which the lease must not expire. */
  readonly endMs: number;
  /**
   * A number that changes whenever the lease's keyspace is closed or opened, or the cluster is
   * recovered from a lost majority. A checkpoint with an outdated number is ignored, so these steps
   * need not rewrite the rows of all leases.
   */
  readonly opening: number;
}

/**
 * Stores a reading of the lease clock, and the checkpoints of some leases. Like an expiry, it has
 * no effect if its entry is not of `term`, and it skips a lease that was granted again.
 */
export interface KvLeaseCheckpointCommand {
  readonly type: "leaseCheckpoint";
  readonly term: Term;
  readonly clockMs: number;
  readonly leases: readonly (NumberedLease & LeaseCheckpoint)[];
}

export interface KvAuthCommand {
  readonly type: "auth";
  readonly change: AuthChange | ManagedChange;
}

/** A change of the store, as an entry of the log. */
export type KvCommand =
  | KvPutCommand
  | KvDeleteRangeCommand
  | KvDeleteLargeRangeCommand
  | KvTxnCommand
  | KvCompactCommand
  | KvSweepCommand
  | KvLeaseGrantCommand
  | KvLeaseRevokeCommand
  | KvLeaseExpireCommand
  | KvLeaseCheckpointCommand
  | KvAuthCommand
  | KeyspaceCommand;

export interface KvPutResult {
  readonly type: "put";
  /** The store's revision after the command, for the response header. */
  readonly revision: number;
  readonly prevKv: KvRecord | null;
}

export interface KvDeleteRangeResult {
  readonly type: "deleteRange";
  readonly revision: number;
  readonly deleted: number;
  /** The deleted records in key order. The list is empty unless the command set `prevKv`. */
  readonly prevKvs: readonly KvRecord[];
}

/** The result of a transaction, nested or not. */
export interface KvTxnResult {
  readonly type: "txn";
  readonly revision: number;
  readonly succeeded: boolean;
  /** The results of the operations in the branch that was executed, in order. */
  readonly results: readonly KvTxnOperationResult[];
}

export type KvTxnOperationResult =
  | KvPutResult
  | KvDeleteRangeResult
  | { readonly type: "range"; readonly range: KvRange }
  | KvTxnResult;

/** The result of a compaction, or of a sweep (a command that removes compacted rows from disk). */
export interface KvCompactionResult {
  readonly type: "compaction";
  readonly revision: number;
}

/** The result of a command about leases. */
export interface KvLeaseResult {
  readonly type: "lease";
  readonly revision: number;
}

/** The result of a change of the users and roles. */
export interface KvAuthResult {
  readonly type: "auth";
  readonly revision: number;
}

/** The result of closing, filling or opening a keyspace. */
export interface KvKeyspaceResult {
  readonly type: "space";
  readonly revision: number;
}

export type KvResult =
  | KvPutResult
  | KvDeleteRangeResult
  | KvTxnResult
  | KvCompactionResult
  | KvLeaseResult
  | KvAuthResult
  | KvKeyspaceResult;

/** The result of a refused command. Every member refuses it in the same way and changes nothing. */
export type KvRefusal = { readonly type: "rejected" } & ProposalRefusal;
