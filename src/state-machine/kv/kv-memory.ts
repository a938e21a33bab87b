import type { LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { Command, CommandResult, StateBatch, StateStore } from "../types.ts";
import { AuthTable } from "./auth/auth-table.ts";
import { BLOCK_KEYS, KeyCounts } from "./counting/key-counts.ts";
import { StoredBytes } from "./counting/stored-bytes.ts";
import type { KvStateMachineOptions } from "./kv-options.ts";
import { ChangeFeed } from "./reading/change-feed.ts";
import { RecordCache } from "./reading/record-cache.ts";
import type { StoreView, StoreViews } from "./reading/store-views.ts";
import {
  type CompactionProgress,
  isSwept,
  type LastCompaction,
  sweptRevision,
} from "./rows/compaction.ts";
import { ForgottenDeletions } from "./rows/forgotten-deletions.ts";
import type { KeyBounds } from "./rows/key-bounds.ts";
import { LeaseTable } from "./rows/leases.ts";
import { type StoredState, storedState, storesOnce } from "./rows/stored-state.ts";
import { applyTo } from "./writing/apply-commands.ts";
import { KvBatch } from "./writing/kv-batch.ts";

/** What a read needs to know besides the rows. It is valid for one applied index only. */
export interface KvState extends StoredState {
  readonly counts: KeyCounts;
}

/** The state after the last batch of log entries that was reported as applied. */
export interface AppliedState extends KvState {
  readonly appliedIndex: LogIndex;
  readonly forgotten: ForgottenDeletions;
  /** The cache moves on with the next batch, so a read that has paused must ask for it again. */
  readonly cache: RecordCache;
}

/**
 * Holds what the state machine keeps in memory, and moves it from one applied index to the next.
 * A batch or a snapshot is in the store before it is reported here, so a view may be ahead of the
 * memory. Reads therefore get the state only by naming the applied index of their view.
 */
export class KvMemory {
  readonly leases: LeaseTable = new LeaseTable();
  readonly auth: AuthTable;
  readonly feed: ChangeFeed;
  readonly #options: Required<KvStateMachineOptions>;
  readonly #store: StateStore;
  readonly #views: StoreViews;
  readonly #cache: RecordCache;
  // The constructor sets the next two fields by calling `load`.
  #state!: AppliedState;
  #storedBytes!: StoredBytes;
  /** The batch of log entries that has been applied but may not be written to the store yet. */
  #pending: KvBatch | null = null;
  /** The state in which nothing was left to count. It spares an idle member a view of the store. */
  #fullyCounted: AppliedState | null = null;
  #lastCompaction: LastCompaction | null = null;
  #storesOnce = false;
  #changeCount = 0;

  constructor(
    options: Required<KvStateMachineOptions>,
    { store, views }: { readonly store: StateStore; readonly views: StoreViews },
  ) {
    this.#options = options;
    this.#store = store;
    this.#views = views;
    this.#cache = new RecordCache({ bytesMax: options.cacheBytesMax });
    this.feed = new ChangeFeed(views);
    this.auth = new AuthTable({
      views,
      leases: this.leases,
      revision: () => (this.#pending ?? this.#state).revision,
      compaction: () => this.compaction(),
    });
    this.load(null);
  }

  /**
   * Returns the state in memory if it describes the rows at `appliedIndex`, and otherwise null.
   * This is the only place that decides whether the memory matches the store.
   */
  matching(appliedIndex: LogIndex | undefined): AppliedState | null {
    return appliedIndex === this.#state.appliedIndex ? this.#state : null;
  }

  /** Like `matching`, for a read that opens no view. */
  matchingStore(): AppliedState | null {
    this.#views.assertOpen();
    // While a batch is being written, views may show it before the store reports its index.
    return this.#pending === null ? this.matching(this.#store.appliedIndex?.()) : null;
  }

  /** Returns the state of a view: from memory if that matches, and otherwise from its rows. */
  stateAt(view: StoreView): KvState {
    return (
      this.matching(view.appliedIndex) ?? {
        ...storedState(view),
        // If no batch is pending, the view shows a new snapshot, of which nothing is counted yet.
        counts: this.#pending?.countsAfter(this.#state.counts) ?? KeyCounts.NONE,
      }
    );
  }

  /** How far the memory has got. These numbers may be behind a view, so never combine the two. */
  get progress(): Pick<AppliedState, "appliedIndex" | "revision" | "compaction"> {
    return this.#state;
  }

  get storedBytes(): Pick<StoredBytes, "freedBy" | "of" | "keysOf"> {
    return this.#storedBytes;
  }

  get lastCompaction(): LastCompaction | null {
    return this.#lastCompaction;
  }

  get changeCount(): number {
    return this.#changeCount;
  }

  settledRevision(): number {
    const [first] = this.#state.deletions.all;
    return first === undefined ? this.#state.revision : first.revision - 1;
  }

  compaction(): CompactionProgress {
    const { compaction, deletions } = this.#state;
    return {
      revision: compaction.revision,
      sweptRevision: sweptRevision(compaction),
      isSwept: isSwept(compaction) && deletions.isEmpty,
    };
  }

  /** Replaces the memory by what the store holds, at the start or after a snapshot. */
  load(snapshotIndex: LogIndex | null): void {
    this.#pending = null;
    this.#cache.clear();
    this.#views.forgetListed();
    this.#views.read((view) => {
      const stored = storedState(view);
      this.#state = {
        appliedIndex: snapshotIndex ?? view.appliedIndex,
        ...stored,
        forgotten: ForgottenDeletions.load(view, stored.compaction),
        counts: KeyCounts.NONE,
        cache: this.#cache,
      };
      this.leases.load(view);
      this.auth.load(view);
      this.#storedBytes = new StoredBytes();
      this.#storedBytes.follow(this.auth.state.tenants, stored.revision);
      this.#storesOnce ||= storesOnce(view);
    });
    this.feed.report(this.#state, null);
  }

  /** Makes one attempt to apply the commands. A failed attempt leaves no lasting changes. */
  attempt(commands: readonly Command[], batch: StateBatch): readonly CommandResult[] {
    this.#views.assertOpen();
    assert(
      this.#pending === null,
      "apply was called before the last batch was reported as applied",
    );
    this.#storesOnce ||= this.#options.mayStoreOnce();
    const { revision, compaction, deletions, forgotten, counts } = this.#state;
    const pending = new KvBatch(
      {
        revision,
        compaction,
        forgotten,
        deletions,
        auth: this.auth.state,
        counts,
        collectsChanges: this.feed.hasListener || this.auth.state.tenants.size > 0,
        storesOnce: this.#storesOnce,
        latestValueBytesMax: this.#options.latestValueBytesMax,
      },
      { store: this.#store, cache: this.#cache, leases: this.leases, batch },
    );
    try {
      const results = applyTo(pending, commands, batch.isTimeUp);
      pending.finish();
      this.#pending = pending;
      this.auth.take(pending.auth);
      // This cannot wait for `applied`, because a read may see earlier that the rows are gone.
      this.feed.remember(pending.compactedChanges);
      return results;
    } finally {
      pending.close();
    }
  }

  applied(appliedIndex: LogIndex): void {
    const pending = this.#pending;
    const { revision, compaction, deletions, forgotten } = pending ?? this.#state;
    const counts = pending?.countsAfter(this.#state.counts) ?? this.#state.counts;
    const cache = this.#cache;
    this.#state = { appliedIndex, revision, compaction, deletions, forgotten, counts, cache };
    this.#pending = null;
    if (pending !== null) {
      this.#changeCount += pending.changeCount;
      this.#lastCompaction = pending.lastCompaction ?? this.#lastCompaction;
      if (pending.hasCopied) {
        this.#views.forgetListed();
      }
      pending.moveTo({ cache, leases: this.leases });
      this.#storedBytes.take(pending.changes ?? [], compaction.revision);
      this.#storedBytes.follow(pending.auth.tenants, revision);
      this.feed.report(this.#state, pending.changes);
    }
    this.feed.reportDeletions(deletions);
  }

  /** Does one step of counting, and returns true if there may be more to count. */
  countKeys(): boolean {
    this.#views.assertOpen();
    if (this.#fullyCounted === this.#state) {
      return false;
    }
    const isCounting = this.#views.read((view) => this.#countNext(view));
    this.#fullyCounted = isCounting ? null : this.#state;
    return isCounting;
  }

  #countNext(view: StoreView): boolean {
    const state = this.matching(view.appliedIndex);
    // The counts belong to the memory, so a view that is ahead leaves the work to a later call.
    return (
      state === null ||
      this.#storedBytes.countNext(view, state.compaction.revision) ||
      this.#takeCounts(state.counts.countNext({ view, deletions: state.deletions }, BLOCK_KEYS))
    );
  }

  /**
   * Counts the keys within `bounds` that are not counted yet, before a command that needs their
   * number is applied. There may be very many, so it pauses between steps. Otherwise a liveness
   * probe would restart the node, which would then arrive at the same command again.
   */
  async countWithin(bounds: KeyBounds): Promise<void> {
    const countNext = (view: StoreView): KeyCounts | null => {
      // Nothing is written while commands are being applied, so the view cannot be ahead.
      const { counts, deletions } = this.#state;
      return counts.countNextWithin(bounds, { view, deletions, blockKeys: BLOCK_KEYS });
    };
    while (this.#takeCounts(this.#views.read(countNext))) {
      await this.#views.pause();
    }
  }

  /** Keeps the result of a step of counting. Returns false if nothing was left to count. */
  #takeCounts(counts: KeyCounts | null): boolean {
    if (counts !== null) {
      this.#state = { ...this.#state, counts };
    }
    return counts !== null;
  }

  close(): void {
    this.#cache.clear();
  }
}
