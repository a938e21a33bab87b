import type { RaftStorage } from "../raft/storage.ts";
import type {
  ConfState,
  Entry,
  HardState,
  LogIndex,
  NodeId,
  SnapshotMetadata,
  Term,
} from "../raft/types.ts";
import type { KeyValueView, KeyValueWrite, RowRead, RowsRequest } from "../model/key-value.ts";
import type { StoreChecks } from "./store-checks.ts";

/** A member's address and the id of its volume. */
export interface MemberAddress {
  readonly nodeId: NodeId;
  /** `host:port` of the peer port; empty if unknown. */
  readonly address: string;
  /** The random id of the member's volume. A node on another volume is another member. */
  readonly storeId: string;
}

/**
 * The members' addresses. It is replicated like the ConfState, written in the batch that applies a
 * ConfChange, and the only source of peer addresses.
 */
export interface MemberBook {
  readonly members: readonly MemberAddress[];
  /** The highest node id ever used. Ids are never reused. */
  readonly highestNodeId: NodeId;
  /**
   * The log index of the last applied configuration change, or of the cluster's first snapshot.
   * Requests to change the membership must name it, which proves that they were planned on the
   * current configuration.
   */
  readonly configurationIndex: LogIndex;
  /**
   * The newest version of the log, message and disk formats that the cluster uses; it never
   * decreases. The default is 1.
   */
  readonly formatVersion?: number;
}

export const EMPTY_MEMBER_BOOK: MemberBook = {
  members: [],
  highestNodeId: 0,
  configurationIndex: 0,
};

/**
 * The node and cluster that this volume belongs to. `storeId` is random and set at the volume's
 * first start. The rest is set once, by the Bootstrap or Join RPC.
 */
export type StoreIdentity =
  | { readonly kind: "unassigned"; readonly storeId: string }
  | {
      readonly kind: "assigned";
      readonly storeId: string;
      readonly clusterId: string;
      readonly nodeId: NodeId;
    };

/**
 * The cluster id and node id that the Bootstrap or Join RPC gives to a volume. Bootstrap includes
 * the cluster's initial state; after Join the state arrives as a snapshot.
 */
export interface IdentityAssignment {
  readonly clusterId: string;
  readonly nodeId: NodeId;
  readonly initial: {
    readonly metadata: SnapshotMetadata;
    readonly memberBook: MemberBook;
    /** Changes to the rows of the volume, which take effect together with the identity. */
    readonly rows?: { readonly writes: readonly KeyValueWrite[]; readonly formatVersion: number };
  } | null;
}

/**
 * A new cluster that begins with everything on this volume, after the old one has lost its quorum
 * for good. This node is its only voter, and its whole log is committed.
 */
export interface ClusterRecovery {
  readonly clusterId: string;
  readonly term: Term;
  readonly confState: ConfState;
  readonly memberBook: MemberBook;
  /**
   * Log entries that overwrite the stored entries with the same indexes when a new cluster is
   * recovered from this volume. Their terms stay the same.
   */
  readonly replaced: readonly Entry[];
  /** Small entries that continue the log, and are committed with it. */
  readonly appended: readonly Entry[];
}

/**
 * A received snapshot whose rows are already verified and written under a key prefix of their own
 * (`generation`). It becomes the current state when a batch that includes it is persisted.
 */
export interface StagedSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly memberBook: MemberBook;
  readonly generation: number;
}

/** The Raft state and log entries that `writeBatch` persists in one atomic batch. */
export interface PersistOperations {
  /**
   * The consecutive entries to append. The same batch removes all stored entries from the index
   * of the first one on.
   */
  readonly entries: readonly Entry[];
  readonly hardState: HardState | null;
  readonly snapshot: StagedSnapshot | null;
  /** A new commit index for a batch that has no HardState. It never lowers the stored one. */
  readonly commitIndex: LogIndex | null;
  /**
   * If true, the batch is durable (fsync) when the promise resolves. Otherwise it becomes durable
   * with the next synced batch.
   */
  readonly mustSync: boolean;
}

/**
 * The result of applying committed entries, which is written as one atomic batch. It raises the
 * stored commit index to at least `appliedIndex`.
 *
 * The batch need not be synced, because the entries that it follows from are, and the write-ahead
 * log keeps the order. With a configuration change it is synced: once a member's removal is
 * reported, its volume may be destroyed, and a node that then forgot the removal would wait for
 * that member's vote for ever.
 */
export interface ApplyOperations {
  readonly appliedIndex: LogIndex;
  readonly appliedTerm: number;
  readonly stateWrites: readonly KeyValueWrite[];
  /** The new configuration, or null if the batch contains no configuration change. */
  readonly confState: ConfState | null;
  readonly memberBook: MemberBook | null;
}

/**
 * A snapshot that is being received, under a key prefix of its own (`generation`) that nothing
 * reads before it is installed. Its calls may run concurrently with the store's other writes, but
 * must be awaited one after another. If it is neither installed nor discarded before a crash, the
 * next open deletes it.
 */
export interface StagedState {
  readonly generation: number;
  /**
   * Writes rows of the snapshot, without a sync. The batch that installs the snapshot syncs them.
   *
   * @throws InvariantError after `discard` or after the snapshot was installed.
   */
  write(writes: readonly KeyValueWrite[]): Promise<void>;
  /**
   * Deletes all rows that were written for this snapshot. Calling it again does nothing.
   *
   * @throws InvariantError after the snapshot was installed.
   */
  discard(): Promise<void>;
}

/**
 * Reports the size of the log, counting each entry as its payload plus a constant. Results for an
 * index are estimates, wrong by at most a few hundred entries or 64 KiB.
 */
export interface LogSizesView {
  /** Size of the whole log. */
  readonly bytes: number;
  /** Returns the size in bytes of the Raft log from its first entry up to and including `index`. */
  bytesThrough(index: LogIndex): number;
  /**
   * Returns the highest index after which the log still has at least `bytes` of entries, or null if
   * the whole log is smaller.
   */
  indexBefore(bytes: number): LogIndex | null;
}

/** Disk space of a store. */
export interface StorageSpace {
  /** The most that the store may use of its disk. */
  readonly volumeBytes: number;
  readonly usedBytes: number;
  /**
   * The space that the store can still use. If other programs fill the same disk, this is less than
   * `volumeBytes` minus `usedBytes`.
   */
  readonly freeBytes: number;
  /**
   * The safety margin: space that is kept free of new data, for compactions and for requests that
   * free space.
   */
  readonly marginBytes: number;
  /**
   * True once free disk space has fallen to the safety margin (`marginBytes`), until enough has
   * been freed.
   */
  readonly isShort: boolean;
  /**
   * True if little disk space is left but RocksDB is flushing or compacting files, which will free
   * some soon.
   */
  readonly isSettling: boolean;
}

export interface StorageUsage {
  readonly diskBytes: number;
  readonly memoryBytes: number;
}

/**
 * The durable store of one node: log, HardState, configuration, identity and the state machine's
 * rows. It has a single writer: the run loop awaits each call of `writeBatch`, `apply`, `assign`
 * and `compact` before the next (concurrent calls are an invariant error).
 *
 * Every failed write is a fatal StorageError: the store refuses all further writes, and the node
 * must stop.
 */
export interface Storage extends RaftStorage {
  identity(): StoreIdentity;
  /**
   * Gives the volume its cluster id and node id, which are durable when this resolves. If the
   * volume already has this identity, the call resolves at once.
   *
   * @throws StorageError IDENTITY_CONFLICT if the volume has another identity.
   */
  assign(assignment: IdentityAssignment): Promise<void>;
  /**
   * Returns true if the volume has the rows of a restored snapshot, but belongs to no cluster yet.
   * A store without this method never has such rows.
   */
  isFilled?(): boolean;
  /**
   * Makes a volume that already belongs to a cluster the member of a new cluster, durably and in
   * one batch: after a crash it belongs either to the old cluster or to the new one. Call it only
   * while no node runs on the store. A node that is started later begins from what was written.
   */
  recover?(recovery: ClusterRecovery): Promise<void>;
  /**
   * Durably drops the log, all of which must be applied, and continues it after the higher `index`.
   * Call it only for the only member of a cluster, while no node runs on the store.
   */
  skipLog?(index: LogIndex): Promise<void>;
  memberBook(): MemberBook;
  appliedIndex(): LogIndex;
  writeBatch(operations: PersistOperations): Promise<void>;
  apply(operations: ApplyOperations): Promise<void>;
  /**
   * True if `apply` may be called while a batch is being written that has nothing but new entries
   * for the end of the log. Otherwise the store gets only one of these calls at a time.
   */
  readonly appliesDuringSync?: boolean;
  /**
   * Begins to receive a snapshot under a new key prefix, apart from the current state. It may be
   * called at any time and more than once. `formatVersion` is the data format version that the
   * snapshot's cluster uses. If that version supports separate files for large values, such values
   * are written to them.
   */
  stage(options?: { readonly formatVersion?: number }): Promise<StagedState>;
  /**
   * Deletes the state machine's rows, to make space for a snapshot that will replace them. Log,
   * HardState, configuration and the applied index stay. Durable when it resolves; the space is
   * free soon afterwards. Until a snapshot is installed, nothing can be applied. A store without
   * this method always keeps its rows.
   */
  giveUpState?(): Promise<void>;
  /**
   * Returns true if the state machine's rows were deleted to make space for a snapshot (by
   * `giveUpState`), and no snapshot has been installed since. This is remembered across restarts.
   */
  isStateMissing?(): boolean;
  /** Removes entries up to and including `index`, which must be applied. Not synced. */
  compact(index: LogIndex): Promise<void>;
  /**
   * On a nearly full volume, frees the disk space of deleted data, which would otherwise happen
   * only after many other writes. The node's run loop calls it all the time, and it does nothing if
   * there is nothing to free. `isAsked` marks an explicit request to free space. It is then also
   * freed on a volume that is not nearly full, but at a limited rate, and not if the whole store is
   * small. On any volume, it also makes many deleted rows cheap to skip.
   */
  reclaim?(options?: { readonly isAsked: boolean }): Promise<void>;
  /** The current size of the log, without reading it. */
  logSizes(): LogSizesView;
  /**
   * Returns a read snapshot of the state machine's current rows, with their applied index. Once
   * later entries are applied, `reclaim` may end a view that holds back space on a nearly full
   * volume; its reads then throw the StorageError READER_ENDED.
   */
  stateView(): KeyValueView & { readonly appliedIndex: LogIndex };
  /**
   * Reads the given keys of the state machine in order. It sees the same rows as a view from
   * `stateView`, but is faster for many rows. It gives no snapshot isolation, so only the code that
   * applies entries may call it: that code is the only writer, so no row can change between its
   * reads.
   */
  readRows(request: RowsRequest): readonly RowRead[];
  /** Bytes on disk and in memory, for metrics. */
  usage(): StorageUsage;
  /**
   * Returns the latest figures on disk space, without waiting for the disk. A store without this
   * method has unlimited space.
   */
  space?(): StorageSpace;
  /**
   * Sets the size of the volume's PersistentVolumeClaim, which limits the store if the file system
   * is larger. The size is remembered across restarts, and may change at any time.
   */
  claimVolume?(bytes: number): void;
  /** Finds and repairs damage. A store without this property has no data that can be damaged. */
  readonly checks?: StoreChecks;
  close(): Promise<void>;
}

export type StorageErrorDetail =
  /** A record or file failed its check, and this volume cannot be repaired. */
  | { readonly code: "CORRUPTION"; readonly file: string | null; readonly index: LogIndex | null }
  /**
   * A large value failed its check. This fails one read, and does not stop the node: the store
   * reports the value under `valueId`, and a good copy from a peer can repair it.
   */
  | { readonly code: "VALUE_DAMAGED"; readonly valueId: string }
  /** The volume was written by a newer version of this software. */
  | { readonly code: "NEWER_FORMAT"; readonly found: number; readonly supported: number }
  | { readonly code: "IDENTITY_CONFLICT"; readonly found: StoreIdentity }
  | { readonly code: "DISK_FULL" }
  /** The file system has free bytes, but cannot create another file. */
  | { readonly code: "NO_INODES" }
  | { readonly code: "WRITE_FAILED" }
  | { readonly code: "READ_FAILED" }
  /** Another process has the folder open. */
  | { readonly code: "LOCKED"; readonly path: string }
  | { readonly code: "OPEN_FAILED"; readonly path: string }
  /** There is no RocksDB binary for this platform: exit code 78. */
  | { readonly code: "UNSUPPORTED_PLATFORM"; readonly platform: string }
  /**
   * A read snapshot (view) held back disk space on a nearly full volume, and was aborted. A new
   * view can be read.
   */
  | { readonly code: "READER_ENDED" }
  | { readonly code: "CLOSED" };

export type StorageErrorCode = StorageErrorDetail["code"];

/**
 * An error of the store. All codes are fatal to the node, except CLOSED, READER_ENDED,
 * VALUE_DAMAGED and the IDENTITY_CONFLICT of a refused `assign`.
 */
export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly detail: StorageErrorDetail;

  constructor(message: string, detail: StorageErrorDetail, options?: ErrorOptions) {
    super(message, options);
    this.detail = detail;
  }

  get code(): StorageErrorCode {
    return this.detail.code;
  }
}
