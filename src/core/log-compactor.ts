import type { EntryId, LogIndex, NodeId, ProgressStatus } from "../raft/index.ts";
import type { StateMachine } from "../state-machine/types.ts";
import type { LogSizesView, Storage } from "../storage/types.ts";
import type { CrashPointHook } from "../utils/crash-point.ts";
import type { NodeCrashPoint } from "./crash-points.ts";

/**
 * A compaction must remove at least this share of the retained log to be worth doing, because each
 * compaction writes one range tombstone, however little it removes.
 */
const STRIDE_SHARE = 0.1;
const STRIDE_ENTRIES_MIN = 64;
/**
 * For a slow but connected follower the log is kept up to this many times the retained bytes, or up
 * to the size of its last snapshot if that is larger.
 */
const FOLLOWER_RETAIN_FACTOR = 4;

/**
 * On a nearly full volume, the Raft log keeps only this share of the bytes that it is configured to
 * retain. Members that lag further behind get a snapshot instead.
 */
const SHORT_RETAIN_SHARE = 1 / 8;

export interface LogRetention {
  /**
   * How many applied entries stay in the log: at most this many, and exactly this many if they are
   * small enough.
   */
  readonly retainEntries: number;
  /** Approximate size of the retained log. */
  readonly retainBytes: number;
}

export interface CompactionFacts extends LogRetention {
  readonly firstIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly machineAppliedIndex: LogIndex;
  readonly sizes: LogSizesView;
  /**
   * Returns the replication progress of the members, or null unless this node leads. It is called
   * only when a compaction is due.
   */
  readonly progress: () => readonly ProgressStatus[] | null;
  /** Returns how many bytes of its latest snapshot a member has been sent; 0 if it got none. */
  readonly snapshotBytesSent: (nodeId: NodeId) => number;
}

/**
 * Returns the index to compact up to, or null if the gain would be too small. The retained part is
 * limited by entries and by bytes, whichever is less.
 *
 * The result never exceeds the state machine's durable index, because a machine with its own store
 * is replayed from the log. It also spares entries that a replicating follower still needs, since
 * it would otherwise need a whole snapshot after a short lag. That has a limit, so that a slow
 * follower cannot fill the disk.
 */
export function findCompactionIndex(facts: CompactionFacts): LogIndex | null {
  const { appliedIndex, retainEntries, retainBytes, sizes } = facts;
  const byBytes = sizes.bytes > retainBytes ? sizes.indexBefore(retainBytes) : null;
  const wanted = Math.min(
    Math.max(appliedIndex - retainEntries, byBytes ?? 0),
    appliedIndex,
    facts.machineAppliedIndex,
  );
  if (!isWorthACut(wanted, facts)) {
    return null;
  }
  const index = Math.min(wanted, ...(facts.progress() ?? []).map((peer) => findFloor(peer, facts)));
  return isWorthACut(index, facts) ? index : null;
}

function isWorthACut(index: LogIndex, facts: CompactionFacts): boolean {
  const { firstIndex, retainEntries, retainBytes, sizes } = facts;
  const stride = Math.max(STRIDE_ENTRIES_MIN, Math.floor(retainEntries * STRIDE_SHARE));
  return (
    index - firstIndex + 1 >= stride ||
    (index >= firstIndex && sizes.bytesThrough(index) >= retainBytes * STRIDE_SHARE)
  );
}

/**
 * Returns the highest index up to which the log may be compacted without removing entries that one
 * member still needs. That is just below the next entry that the member will be sent, counting a
 * snapshot in progress. Returns Infinity (no restriction) for a member that is not connected, or
 * already needs entries that the log no longer has. A member that is receiving a snapshot always
 * counts as connected, because the transport cancels a snapshot that is not being read.
 */
function findFloor(peer: ProgressStatus, facts: CompactionFacts): LogIndex {
  const { firstIndex, retainBytes, sizes } = facts;
  const next = findNext(peer, firstIndex);
  if ((!peer.recentActive && peer.pendingSnapshot === null) || next < firstIndex) {
    return Number.POSITIVE_INFINITY;
  }
  const keptBytesMax = Math.max(
    retainBytes * FOLLOWER_RETAIN_FACTOR,
    facts.snapshotBytesSent(peer.id),
  );
  return Math.max(next - 1, sizes.indexBefore(keptBytesMax) ?? 0);
}

/**
 * Returns the index of the next entry that a member will be sent, which log compaction must keep.
 * It normally follows `match` or the pending snapshot. But once a snapshot has been delivered it is
 * no longer pending, and `match` changes only with the member's next response. Until then only
 * `next` reflects the snapshot, and compacting beyond `next` would make the member need another
 * snapshot.
 */
function findNext(
  { match, next, pendingSnapshot }: ProgressStatus,
  firstIndex: LogIndex,
): LogIndex {
  const known = Math.max(match, pendingSnapshot ?? 0) + 1;
  return known >= firstIndex ? known : next;
}

/**
 * Between two ticks, the compactor looks for work only after this many entries have been applied,
 * or the log has grown by this many bytes. Looking costs more than the rest of a small turn.
 */
const LOOK_AFTER_ENTRIES = 16;
const LOOK_AFTER_BYTES: number = 32 * 1024;

export interface LogCompactorDependencies {
  readonly storage: Storage;
  readonly stateMachine: Pick<StateMachine, "appliedIndex">;
  /** Returns the replication progress of the members, or null unless this node leads. */
  readonly progress: () => readonly ProgressStatus[] | null;
  readonly snapshotBytesSent: (nodeId: NodeId) => number;
  /**
   * Returns true while any member's volume is short of space, so that the cluster refuses writes.
   */
  readonly isClusterShort: () => boolean;
  readonly crashPoint: CrashPointHook<NodeCrashPoint>;
}

/**
 * Removes old entries from the Raft log. It writes only between two Readies (batches of Raft work),
 * so never at the same time as the run loop's other writes.
 */
export class LogCompactor {
  readonly #options: LogRetention;
  readonly #dependencies: LogCompactorDependencies;
  #lookAtIndex: LogIndex = 0;
  #lookAtBytes = 0;

  constructor(options: LogRetention, dependencies: LogCompactorDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** True if so much has been written that `compactIfDue` should not wait for the next tick. */
  get hasNewWork(): boolean {
    const { storage } = this.#dependencies;
    return (
      storage.appliedIndex() >= this.#lookAtIndex || storage.logSizes().bytes >= this.#lookAtBytes
    );
  }

  /**
   * Compacts the log if enough of it can be removed, and lets the storage reclaim disk space.
   *
   * @throws StorageError, which is fatal.
   */
  async compactIfDue(): Promise<void> {
    const { storage, stateMachine, progress, snapshotBytesSent } = this.#dependencies;
    const share = storage.space?.().isShort === true ? SHORT_RETAIN_SHARE : 1;
    const index = findCompactionIndex({
      retainEntries: this.#options.retainEntries,
      retainBytes: this.#options.retainBytes * share,
      firstIndex: storage.firstIndex(),
      appliedIndex: storage.appliedIndex(),
      machineAppliedIndex: stateMachine.appliedIndex(),
      sizes: storage.logSizes(),
      progress,
      snapshotBytesSent,
    });
    if (index !== null) {
      await this.#compact(index);
    }
    this.#lookAtIndex = storage.appliedIndex() + LOOK_AFTER_ENTRIES;
    this.#lookAtBytes = storage.logSizes().bytes + LOOK_AFTER_BYTES;
    // Ask the storage to reclaim disk space when any member of the cluster is short of space, even
    // if this one is not. Members with volumes of the same size have about as little left, and
    // would run short next.
    await storage.reclaim?.({ isAsked: this.#dependencies.isClusterShort() });
  }

  /**
   * Removes all applied entries, even those that members still need. Returns the index and term of
   * the last entry before the remaining log.
   *
   * @throws StorageError, which is fatal.
   */
  async compactAll(): Promise<EntryId> {
    const { storage, stateMachine } = this.#dependencies;
    const index = Math.min(storage.appliedIndex(), stateMachine.appliedIndex());
    if (index >= storage.firstIndex()) {
      await this.#compact(index);
    }
    const before = storage.firstIndex() - 1;
    const found = storage.term(before);
    return { index: before, term: found.kind === "term" ? found.term : 0 };
  }

  async #compact(index: LogIndex): Promise<void> {
    const { storage, crashPoint } = this.#dependencies;
    crashPoint("node-before-compact");
    await storage.compact(index);
    crashPoint("node-after-compact");
  }
}
