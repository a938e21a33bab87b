/** What a mirror needs from its source, its target and its machine. Calls throw `MirrorProblem`. */
import type { KeyValue } from "../model/key-value.ts";
import type {
  ClientAccess,
  CopiedChange,
  CopiedLease,
  Gate,
  KeyspaceRequest,
  KeyspaceFacts,
} from "../model/keyspaces.ts";
import type { Int64 } from "../utils/bytes.ts";

/** Linearizable reads of the mirrored keys and leases, at the source or at the target. */
export interface Store {
  revision(): Promise<number>;
  /** Yields all records, or those after a key, in key order. Revision 0 is the latest state. */
  pages(revision: number, after?: Uint8Array): AsyncIterable<readonly CopiedChange[]>;
  /** Returns the record that a key had at a revision, or null if it did not exist then. */
  record(key: Uint8Array, revision: number): Promise<CopiedChange | null>;
  count(revision: number): Promise<number>;
  leaseIds(): Promise<readonly Int64[]>;
  /** Returns the stored rows of a whole RaftCluster's users, roles and tenants. */
  users(): Promise<readonly KeyValue[]>;
}

/** One keyspace of a RaftCluster. */
export interface KeyspacePort {
  describe(): Promise<KeyspaceFacts>;
  /**
   * Returns the cluster's revision afterwards, or null if the attempt or step is outdated. If it
   * throws, the command may still take effect at any later time.
   */
  apply(command: KeyspaceRequest): Promise<number | null>;
}

export interface Target extends Store, KeyspacePort {
  /** Gives a lease its full time to live again. Returns false if the lease does not exist. */
  renewLease(id: Int64): Promise<boolean>;
}

export interface Alarm {
  readonly memberId: number;
  readonly type: string;
}

/** What a mirror asks only an etcd. */
export interface EtcdPort {
  /** True if the endpoints belong to `etcd grpc-proxy`. */
  readonly isBehindProxy: boolean;
  /** Returns the member ids of the CORRUPT alarms, as one member knows them. */
  corruptMembers(): Promise<readonly number[]>;
  /** This call may add an entry to etcd's log, so it is only made for a promotion. */
  requiresLogin(): Promise<boolean>;
  /** Returns the revision of the export that the etcd was restored from, or null. */
  exportedRevision(): Promise<number | null>;
  /** The time that is left is negative if the lease is overdue or does not exist. */
  leaseTimes(id: Int64): Promise<{ readonly grantedMs: number; readonly leftMs: number }>;
}

/** The alarms of an etcd cluster. `raise` and `disarm` concern the alarm CORRUPT. */
export interface AlarmPort {
  list(): Promise<readonly Alarm[]>;
  raise(memberId: number): Promise<void>;
  disarm(memberId: number): Promise<void>;
  /** Sends a write that changes nothing, and returns true if an alarm makes etcd refuse it. */
  refusesWrites(): Promise<boolean>;
}

/** Tells one source from all others. */
export interface SourceId {
  readonly clusterId: number;
  /** The key prefix of a tenant, or the empty string for a whole cluster. */
  readonly space: string;
  /** The prefix of the mirrored keys within the keyspace, or the empty string for all keys. */
  readonly prefix: string;
}

export type SourceControl =
  | { readonly kind: "alarm"; readonly alarms: AlarmPort }
  | { readonly kind: "gate"; readonly keyspace: KeyspacePort }
  /** The source cannot be fenced. `why` continues the word "because". */
  | { readonly kind: "none"; readonly why: string };

export interface Source extends Store {
  readonly id: SourceId;
  /** The ids of the RaftClusters from which the source was restored or recovered. */
  readonly earlierClusterIds?: readonly number[] | undefined;
  /** Names the source for people, such as "etcd 3.6.6 at 10.0.0.1:2379". */
  readonly text: string;
  readonly control: SourceControl;
  /** This is null for a RaftCluster. */
  readonly etcd: EtcdPort | null;
  /** True for a whole RaftCluster, whose users can be copied. */
  readonly hasUsers: boolean;
  /** The source's authentication mode, as far as the mirror can tell from its own login. */
  readonly authMode: string;
  /** True for a whole etcd, where each revision has a change, so a jump means lost events. */
  readonly isConsecutive: boolean;
  /** Returns what the source requires of its clients now, as far as the mirror can know that. */
  access(): Promise<ClientAccess>;
  /** Returns the gate of a RaftCluster or tenant, or null if the mirror cannot see one. */
  gate(): Promise<Gate | null>;
  /** Returns those of the leases that exist. */
  leases(ids: readonly Int64[]): Promise<readonly CopiedLease[]>;
  watch(firstRevision: number): SourceWatch;
}

export type WatchNews =
  /** All further changes up to the revision `through`, which may be none. */
  | {
      readonly kind: "changes";
      readonly changes: readonly CopiedChange[];
      readonly through: number;
    }
  | { readonly kind: "lost"; readonly why: string };

export interface SourceWatch extends Disposable {
  /** Starts the watch before its first `next`. A compaction does not end a watch that keeps up. */
  open(): Promise<void>;
  /** Waits for news. It is called only while the source is known to be further than the watch. */
  next(): Promise<WatchNews>;
}

/** Sorts any number of changes by revision and key, without holding them in memory. */
export interface Spool extends Disposable {
  add(changes: readonly CopiedChange[]): Promise<void>;
  sorted(): Promise<Iterable<CopiedChange>>;
}

export interface MirrorClock {
  /** Returns the milliseconds since 1970. */
  now(): number;
  /** Resolves after the time, or as soon as the signal is aborted. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}
