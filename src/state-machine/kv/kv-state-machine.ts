import { type KeyValueWrite, postponeTails } from "../../model/key-value.ts";
import type { LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import { yieldToIo } from "../../utils/clock.ts";
import { StateMachineError } from "../errors.ts";
import { HeldChunks } from "../held-chunks.ts";
import type {
  Command,
  CommandResult,
  ProposalRefusal,
  SnapshotOptions,
  StateBatch,
  StateMachine,
  StateStage,
  StateStore,
} from "../types.ts";
import { AuthTable } from "./auth/auth-table.ts";
import { whyNotPropose } from "./commands/admission.ts";
import { decodeKvCommand, formatVersionOfCommand } from "./commands/command.ts";
import type {
  KvCommand,
  KvRefusal,
  KvTxnCommand,
  KvTxnResult,
  LeaseId,
} from "./commands/operations.ts";
import {
  decodeKvQuery,
  encodeKvRange,
  type KvRangeRequest,
  type KvRangeResult,
} from "./commands/query.ts";
import { compacts, freesSpace } from "./commands/space-use.ts";
import { BLOCK_KEYS, KeyCounts } from "./counting/key-counts.ts";
import { StoredBytes } from "./counting/stored-bytes.ts";
import { type KvStateMachineOptions, withDefaults } from "./kv-options.ts";
import {
  type ChangeListener,
  ChangeReader,
  type CompactedChanges,
  type KvChange,
} from "./reading/changes.ts";
import { hashSteps, type KvHash } from "./reading/hash.ts";
import { storedRecords } from "./reading/latest-records.ts";
import {
  isOfOneRecord,
  type RecordSource,
  readCachedRecord,
  readOneRecord,
} from "./reading/one-record.ts";
import { openRange, type OpenRangeOptions } from "./reading/open-range.ts";
import { isProbablyLong, type OpenRange, type RangeSource, rangeSteps } from "./reading/range.ts";
import { recentRecords } from "./reading/recent-records.ts";
import { RecordCache } from "./reading/record-cache.ts";
import { type StoreView, StoreViews } from "./reading/store-views.ts";
import { withTailsLater } from "./reading/tail-steps.ts";
import { areUnchanged } from "./reading/unchanged-keys.ts";
import {
  type UnfinishedDeletion,
  withKnownKeys,
  withUnknownKeys,
} from "./reading/unfinished-deletions.ts";
import { type Compaction, isSwept, type LastCompaction, whyNotCompact } from "./rows/compaction.ts";
import { ForgottenDeletions } from "./rows/forgotten-deletions.ts";
import { type KeyBounds, keyBounds, isEmpty } from "./rows/key-bounds.ts";
import { LargeDeletions } from "./rows/large-deletions.ts";
import { latestBounds, latestKey } from "./rows/layout.ts";
import { LeaseTable, countLeaseKeys, hasLeaseKeyWith, leaseKeySteps } from "./rows/leases.ts";
import { PAGE_BYTES_MAX, runAtOnce } from "./rows/pages.ts";
import { decodeHead } from "./rows/stored-record.ts";
import { storedCompaction, storedRevision, storesOnce } from "./rows/stored-state.ts";
import { findValue, type ValueVersion } from "./rows/value-copies.ts";
import { stageSnapshot } from "./snapshots/snapshot-reader.ts";
import { snapshotInTurns } from "./snapshots/snapshot-turns.ts";
import { applyTo, countedBounds, toRefusal } from "./writing/apply-commands.ts";
import { KvBatch } from "./writing/kv-batch.ts";
import { findLargerForm } from "./writing/larger-form.ts";
import { whyNotWithLostValues } from "./writing/lost-values.ts";
import { type Preparation, prepareSteps } from "./writing/prepared-compares.ts";
import { whyNotReadAtOnce } from "./writing/read-cost.ts";
import { type TxnState, txnSteps } from "./writing/txn-steps.ts";

export interface KvStateMachineDependencies {
  readonly store: StateStore;
  /**
   * Long reads await this function between pages. A simulation uses it to decide what runs next.
   */
  readonly yieldToIo?: () => Promise<void>;
  /**
   * Repairs damaged values. Without it, a damaged value is treated like any other error of the
   * store.
   */
  readonly repairs?: ValueRepairs | null;
}

/** The state machine's interface to the repair of damaged values from other members' copies. */
export interface ValueRepairs {
  /**
   * If a read has failed with `error` because a value is damaged, this returns a promise that
   * resolves once the read should be repeated. For any other error, it returns null.
   */
  whenRepaired(error: unknown): Promise<void> | null;
  /**
   * Waits for the repair of the damaged value that made a client's read fail with `error`.
   * `settled` is called once: with true if the read should be retried, and with false if no member
   * has a good copy.
   */
  observe(error: unknown, settled: (isRepaired: boolean) => void): Disposable;
  /** The damaged values for which no member that could be reached had a good copy. */
  unrepairedValues(): readonly ValueVersion[];
}

/**
 * The default state machine: a multi-version key-value store with the semantics of etcd v3's Put,
 * Range, DeleteRange and Txn. `rows/layout.ts` describes its rows, `KvCommand` its commands.
 *
 * A command that cannot be decoded or is refused has a `rejected` result, the same on every member.
 * A command of a newer format makes `apply` throw, because members that know it would get a
 * different result.
 */
export class KvStateMachine implements StateMachine {
  readonly #store: StateStore;
  readonly repairs: ValueRepairs | null;
  readonly #views: StoreViews;
  readonly #rangeBytesMax: number;
  readonly #cache: RecordCache;
  readonly #leases = new LeaseTable();
  readonly #mayStoreOnce: () => boolean;
  readonly #hasOlderMembers: () => boolean;
  readonly #latestValueBytesMax: number;
  #storesOnce: boolean;
  /** The store's revision after the last batch of log entries that is known to be written. */
  #revision: number;
  #compaction: Compaction;
  #forgotten: ForgottenDeletions;
  #lastCompaction: LastCompaction | null = null;
  #deletions: LargeDeletions;
  #unfinished: readonly UnfinishedDeletion[];
  /** The users and roles. Only this state machine may change them. */
  readonly auth: AuthTable;
  #counts = KeyCounts.NONE;
  #storedBytes = new StoredBytes();
  #appliedIndex: LogIndex;
  /** The batch of log entries that has been applied but may not be written to the store yet. */
  #pending: KvBatch | null = null;
  #listener: ChangeListener | null = null;
  readonly #deletionListeners = new Set<() => void>();
  #notifiedRevision = 0;
  #changeCount = 0;
  #compactedChanges: CompactedChanges | null = null;

  /**
   * @throws RangeError for a limit that is not an integer from 0.
   * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW if the store's rows cannot be read.
   */
  constructor(options: KvStateMachineOptions, dependencies: KvStateMachineDependencies) {
    const all = withDefaults(options);
    this.#rangeBytesMax = all.rangeBytesMax;
    this.#latestValueBytesMax = all.latestValueBytesMax;
    this.#cache = new RecordCache({ bytesMax: all.cacheBytesMax });
    this.#mayStoreOnce = all.mayStoreOnce;
    this.#hasOlderMembers = all.hasOlderMembers;
    this.#store = dependencies.store;
    this.repairs = dependencies.repairs ?? null;
    this.#views = new StoreViews({
      store: this.#store,
      yieldToIo: dependencies.yieldToIo ?? yieldToIo,
    });
    this.auth = new AuthTable({
      openView: () => this.#views.open(),
      leases: this.#leases,
      revision: () => this.#pending?.revision ?? this.#revision,
      compaction: () => this.compaction(),
    });
    const view = this.#views.open();
    try {
      this.#revision = storedRevision(view);
      this.#compaction = storedCompaction(view);
      this.#forgotten = ForgottenDeletions.load(view, this.#compaction);
      this.#deletions = LargeDeletions.load(view);
      this.#unfinished = this.#deletions.all.map(withUnknownKeys);
      this.#leases.load(view);
      this.auth.load(view);
      this.#storedBytes.follow(this.auth.state.tenants, this.#revision);
      this.#appliedIndex = view.appliedIndex;
      this.#storesOnce = storesOnce(view);
    } finally {
      view.close();
    }
  }

  /**
   * Returns the revision of the applied state. It is 1 for an empty store, and each command that
   * changes a key increases it.
   */
  revision(): number {
    return this.#revision;
  }

  /**
   * Returns the approximate number of puts and deletions of individual keys since this object was
   * created.
   */
  changeCount(): number {
    return this.#changeCount;
  }

  /**
   * Returns the revision up to which every change is written. It is lower than `revision()` while a
   * deletion of very many keys is still being written key by key, by later cleanup commands
   * (sweeps).
   */
  settledRevision(): number {
    const [first] = this.#deletions.all;
    return first === undefined ? this.#revision : first.revision - 1;
  }

  /**
   * Returns the compacted revision, and whether all rows that compactions and deletions of very
   * many keys have made unreadable are removed. If not, sweeps (the commands that remove such rows)
   * must be proposed.
   */
  compaction(): { readonly revision: number; readonly isSwept: boolean } {
    return {
      revision: this.#compaction.revision,
      isSwept: isSwept(this.#compaction) && this.#deletions.isEmpty,
    };
  }

  /** Why the applied state would refuse to be compacted up to `revision`; null if it would not. */
  refuseCompaction(revision: number): ProposalRefusal | null {
    return whyNotCompact(revision, {
      compactedRevision: this.#compaction.revision,
      latestRevision: this.#revision,
    });
  }

  /**
   * Does about a millisecond of background counting: of the tenants' bytes, or of the keys, so that
   * large ranges can be counted without being read. Returns false if nothing is left to count.
   * Reads also work if this is never called.
   *
   * @throws StateMachineError CLOSED.
   */
  countKeys(): boolean {
    return this.#read((view) => {
      // Background counting must read the same state that this object holds in memory. If the
      // applied indexes differ, the store already contains a batch of log entries that this object
      // has not been told about yet.
      const isKnown = view.appliedIndex === this.#appliedIndex;
      if (isKnown && this.#storedBytes.countNext(view, this.#compaction.revision)) {
        return true;
      }
      const state = { view, deletions: this.#deletions };
      const next = isKnown ? this.#counts.countNext(state, BLOCK_KEYS) : this.#counts;
      this.#counts = next ?? this.#counts;
      return next !== null;
    });
  }

  /**
   * Counts the keys within `bounds` that are not counted yet, before a command that needs their
   * number is applied. There may be very many, so it pauses between steps. Otherwise a liveness
   * probe would restart the node, which would then arrive at the same command again.
   */
  async #countWithin(bounds: KeyBounds): Promise<void> {
    for (;;) {
      const view = this.#views.open();
      try {
        const state = { view, deletions: this.#deletions, blockKeys: BLOCK_KEYS };
        const next = this.#counts.countNextWithin(bounds, state);
        if (next === null) {
          return;
        }
        this.#counts = next;
      } finally {
        view.close();
      }
      await this.#views.pause();
    }
  }

  /**
   * Returns the size of a tenant's keys and values, including history. It is null until `countKeys`
   * has counted them.
   */
  storedBytes(prefix: string): number | null {
    return this.#storedBytes.of(prefix, this.#compaction.revision);
  }

  storedKeys(prefix: string): number | null {
    return this.#storedBytes.keysOf(prefix);
  }

  /** Runs a short, synchronous read of the rows of the applied state. */
  readRows<Result>(read: (source: RangeSource) => Result): Result {
    return this.#read((view) => read(this.#rangeSource(view)));
  }

  hasLeaseKeyWith(id: LeaseId, prefix: Uint8Array): boolean {
    const lease = this.#leases.get(id);
    return lease !== null && this.#read((view) => hasLeaseKeyWith(view, lease, prefix));
  }

  /** Counts the keys of a range up to `max`, including those that a large deletion has left. */
  rangeKeyCount(range: Pick<KvRangeRequest, "key" | "rangeEnd">, max: number): number {
    const scan = { ...latestBounds(keyBounds(range)), limit: max, bytesMax: PAGE_BYTES_MAX };
    return isEmpty(keyBounds(range)) ? 0 : this.#read((view) => view.scan(scan).length);
  }

  /** Counts the keys of a lease, up to `max`. An unknown lease has none. */
  leaseKeyCount(id: LeaseId, max: number): number {
    const lease = this.#leases.get(id);
    return this.#read((view) => (lease === null ? 0 : countLeaseKeys(view, lease, max)));
  }

  /** Returns the size of a key's current value, or null if the key does not exist. */
  valueBytes(key: Uint8Array): number | null {
    return this.#read((view) => {
      const row = view.get(latestKey(key));
      const { deletions } = this.#rangeSource(view).past();
      return row === null || deletions.deletionOf(key, row) !== null
        ? null
        : decodeHead(row).valueBytes;
    });
  }

  /** The leases of the applied state. */
  leases(): Omit<LeaseTable, "load" | "take"> {
    return this.#leases;
  }

  formatVersionOf(data: Uint8Array): number {
    return formatVersionOfCommand(data);
  }

  appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  checkProposal(data: Uint8Array): ProposalRefusal | null {
    try {
      const command = decodeKvCommand(data);
      return whyNotPropose(command) ?? this.#whyNotWithLostValues(command);
    } catch (error) {
      if (error instanceof StateMachineError && error.code === "NEWER_FORMAT") {
        return { code: "FAILED_PRECONDITION", message: error.message };
      }
      return toRefusal(error);
    }
  }

  #whyNotWithLostValues(command: KvCommand): ProposalRefusal | null {
    const lost = this.repairs?.unrepairedValues() ?? [];
    return lost.length === 0
      ? null
      : this.readRows((source) =>
          whyNotWithLostValues(command, { lost, source, hasOlderMembers: this.#hasOlderMembers }),
        );
  }

  /**
   * Returns a value for another member that has a damaged copy, or null if no row has it.
   *
   * @throws StateMachineError CLOSED, and the store's error if the value is damaged here, too.
   */
  findValue(version: ValueVersion): Uint8Array | null {
    return this.#read((view) => findValue(view, version));
  }

  #read<Result>(read: (view: StoreView) => Result): Result {
    const view = this.#views.open();
    try {
      return read(view);
    } finally {
      view.close();
    }
  }

  freesSpace(data: Uint8Array): boolean {
    return freesSpace(data);
  }

  compacts(data: Uint8Array): boolean {
    return compacts(data);
  }

  /**
   * Applies a batch of commands. A command that needs a damaged value must have the same result as
   * on the other members, so the attempt is dropped, and the whole batch is applied again after the
   * repair.
   */
  async apply(commands: readonly Command[], batch: StateBatch): Promise<readonly CommandResult[]> {
    for (;;) {
      const writes: KeyValueWrite[] = [];
      try {
        for (const { data } of commands) {
          for (const bounds of countedBounds(data)) {
            await this.#countWithin(bounds);
          }
        }
        const results = this.#attempt(commands, {
          write: (write) => void writes.push(write),
        });
        for (const write of writes) {
          batch.write(write);
        }
        return results;
      } catch (error) {
        const repaired = this.repairs?.whenRepaired(error) ?? null;
        if (repaired === null) {
          throw error;
        }
        await repaired;
      }
    }
  }

  /** Makes one attempt to apply the commands. A failed attempt leaves no lasting changes. */
  #attempt(commands: readonly Command[], batch: StateBatch): readonly CommandResult[] {
    this.#views.assertOpen();
    assert(
      this.#pending === null,
      "apply was called before the last batch was reported as applied",
    );
    this.#storesOnce ||= this.#mayStoreOnce();
    const pending = new KvBatch(
      {
        revision: this.#revision,
        compaction: this.#compaction,
        forgotten: this.#forgotten,
        deletions: this.#deletions,
        auth: this.auth.state,
        counts: this.#counts,
        collectsChanges: this.#listener !== null || this.auth.state.tenants.size > 0,
        storesOnce: this.#storesOnce,
        latestValueBytesMax: this.#latestValueBytesMax,
      },
      { store: this.#store, cache: this.#cache, leases: this.#leases, batch },
    );
    try {
      const results = applyTo(pending, commands);
      pending.finish();
      this.#pending = pending;
      this.auth.take(pending.auth);
      // Watches may start at the compacted revision, so that revision's changes are kept in memory
      // once their rows are removed. They are stored here instead of in `applied`, because a read
      // may see that the rows are gone before `applied` is called for this batch of log entries.
      this.#compactedChanges = pending.compactedChanges ?? this.#compactedChanges;
      return results;
    } finally {
      pending.close();
    }
  }

  applied(index: LogIndex): void {
    const pending = this.#pending;
    this.#appliedIndex = index;
    if (pending !== null) {
      this.#revision = pending.revision;
      this.#changeCount += pending.changeCount;
      this.#compaction = pending.compaction;
      this.#forgotten = pending.forgotten;
      this.#lastCompaction = pending.lastCompaction ?? this.#lastCompaction;
      this.#deletions = pending.deletions;
      this.#counts = pending.countsAfter(this.#counts);
      this.#pending = null;
      if (pending.hasCopied) {
        this.#views.forgetListed();
      }
      pending.moveTo({ cache: this.#cache, leases: this.#leases });
      this.#storedBytes.take(pending.changes ?? [], this.#compaction.revision);
      this.#storedBytes.follow(pending.auth.tenants, this.#revision);
      this.#notifyListener(pending.changes);
    }
    for (const listener of this.#deletions.isEmpty ? [] : this.#deletionListeners) {
      listener();
    }
  }

  /**
   * Calls `listener` after each batch of log entries that leaves rows of deleted keys to be removed
   * in the background.
   */
  observeDeletions(listener: () => void): Disposable {
    this.#deletionListeners.add(listener);
    return { [Symbol.dispose]: () => void this.#deletionListeners.delete(listener) };
  }

  /**
   * Reports every change from now on to `listener`, which replaces the previous one; null for none.
   * Without a listener, changes are not collected.
   */
  listen(listener: ChangeListener | null): void {
    this.#listener = listener;
    this.#notifiedRevision = this.#revision;
  }

  /** Returns the large deletions whose changes are not all written yet, oldest first. */
  unfinishedDeletions(): readonly UnfinishedDeletion[] {
    return this.#unfinished;
  }

  #notifyListener(collected: readonly KvChange[] | null): void {
    const revision = this.#revision;
    const isDeleting = this.#unfinished.length > 0 || !this.#deletions.isEmpty;
    const changes = isDeleting ? this.#followDeletions(collected) : collected;
    if (this.#listener !== null && (isDeleting || revision > this.#notifiedRevision)) {
      this.#notifiedRevision = revision;
      this.#listener.changed({ revision, changes });
    }
  }

  /**
   * Updates the unfinished deletions, and returns the changes without theirs. Later log entries
   * write those under the deletion's original revision, so they would be out of order.
   */
  #followDeletions(changes: readonly KvChange[] | null): readonly KvChange[] | null {
    const known = new Map(this.#unfinished.map((deletion) => [deletion.revision, deletion]));
    this.#unfinished = this.#deletions.all.map(
      (deletion) =>
        known.get(deletion.revision) ??
        (changes === null
          ? withUnknownKeys(deletion)
          : this.#read((view) => withKnownKeys(deletion, { changes, view }))),
    );
    const late = new Set([...known.keys(), ...this.#unfinished.map(({ revision }) => revision)]);
    return changes?.filter(({ revision }) => !late.has(revision)) ?? null;
  }

  /**
   * Calls `read` with a reader of all past puts and deletions, including those of the last batch of
   * log entries.
   *
   * @throws StateMachineError CLOSED.
   */
  readChanges<Result>(read: (reader: ChangeReader) => Result): Result {
    return this.#read((view) => {
      const remembered = this.#compactedChanges;
      return read(new ChangeReader(storedCompaction(view), { view, remembered }));
    });
  }

  /**
   * Checks whether a watch that starts at `revision`, which is already compacted, can skip the
   * compacted history without missing an event. Returns the compacted revision if no key within
   * `bounds` was put or deleted between `revision` and that compacted revision. Returns null if a
   * key was changed, or if that is not certain.
   *
   * @throws StateMachineError CLOSED.
   */
  unchangedThrough(bounds: KeyBounds, revision: number): number | null {
    return this.#read((view) => {
      // The compaction and deletion state in memory may be used only if it matches the store view.
      // If the applied indexes differ, the store already contains a batch of log entries that this
      // object has not been told about yet.
      const isKnown = view.appliedIndex === this.#appliedIndex;
      const compaction = isKnown ? this.#compaction : storedCompaction(view);
      const state = {
        view,
        compaction,
        deletions: isKnown ? this.#deletions : LargeDeletions.load(view),
        forgotten: isKnown ? this.#forgotten : ForgottenDeletions.load(view, compaction),
      };
      return areUnchanged(state, { bounds, revision }) ? compaction.revision : null;
    });
  }

  /**
   * Reads a range from the applied state synchronously. Use it for a single key, a short range or a
   * test. It blocks the event loop until every key of the range is counted; `rangeInTurns` does
   * not.
   */
  range(request: KvRangeRequest): KvRangeResult {
    // Open a view of the store even if the requested record is cached. Opening fails if the store
    // no longer holds this state, and the read must then fail too instead of being served from the
    // cache.
    return this.#read(
      (view) =>
        this.#oneRecord(request, view) ?? runAtOnce(rangeSteps(request, this.#rangeSource(view))),
    );
  }

  /**
   * Reads a range from the applied state, like `range`, but does not block while a single key's
   * large value is read from disk. If `reading` is not null, the value in `result` must not be used
   * before that promise resolves.
   */
  get(request: KvRangeRequest): {
    readonly result: KvRangeResult;
    readonly reading: Promise<void> | null;
  } {
    const cached = this.#cachedRecord(request);
    if (cached !== null) {
      return { result: cached, reading: null };
    }
    const view = this.#views.open();
    try {
      const { result, readTails } = postponeTails(view, () => this.#oneRecord(request, view));
      return result === null
        ? { result: this.range(request), reading: null }
        : { result, reading: readTails() };
    } finally {
      view.close();
    }
  }

  #cachedRecord(request: KvRangeRequest): KvRangeResult | null {
    this.#views.assertOpen();
    // While a batch is being written, other reads may already see it, so the cache would be stale.
    const isCurrent = this.#pending === null && this.#store.appliedIndex?.() === this.#appliedIndex;
    return isCurrent && isOfOneRecord(request)
      ? readCachedRecord(request.key, this.#recordSource())
      : null;
  }

  #recordSource(): RecordSource {
    return {
      cache: this.#cache,
      deletions: this.#deletions,
      revision: this.#revision,
      resultBytesMax: this.#rangeBytesMax,
    };
  }

  #oneRecord(request: KvRangeRequest, view: StoreView): KvRangeResult | null {
    // Use the record cache only if it is at the same applied index as the store view. A batch of
    // log entries may already be written to the store, but the cache gets its writes only once it
    // is reported as applied.
    return view.appliedIndex === this.#appliedIndex && isOfOneRecord(request)
      ? readOneRecord(request.key, this.#recordSource(), view)
      : null;
  }

  /**
   * Like `range`, on the state at the time of the call, but pauses after each page of rows so that
   * other work can run.
   *
   * @throws the reason of the signal's abort; StateMachineError CLOSED.
   */
  async rangeInTurns(
    request: KvRangeRequest,
    options: { readonly signal: AbortSignal; readonly bytesMax?: number },
  ): Promise<KvRangeResult> {
    const resultBytesMax = Math.min(options.bytesMax ?? this.#rangeBytesMax, this.#rangeBytesMax);
    return await this.#views.readInTurns(options.signal, (view) =>
      withTailsLater(rangeSteps(request, { ...this.#rangeSource(view), resultBytesMax }), {
        request,
        view,
      }),
    );
  }

  /**
   * Returns the keys of a range that are known from the counts in memory. This is an estimate from
   * below, because keys at the ends of the range may not be counted.
   */
  countedKeys(range: Pick<KvRangeRequest, "key" | "rangeEnd">): number {
    return this.#read(
      (view) => this.#rangeSource(view).past().counts.within(keyBounds(range)).counted,
    );
  }

  /**
   * Estimates whether the result of a range is larger than `bytesMax`, by reading only a few
   * records.
   */
  isLongRange(request: KvRangeRequest, { bytesMax }: { readonly bytesMax: number }): boolean {
    return this.#read((view) =>
      isProbablyLong(request, { ...this.#rangeSource(view).past(), bytesMax }),
    );
  }

  /**
   * Opens a range of any size on the state at the time of the call. The request must ask for the
   * records in key order. The caller must close the result, since it keeps all rows of that state.
   *
   * @throws like `rangeInTurns`; StateMachineError REJECTED.
   */
  async openRange(request: KvRangeRequest, options: OpenRangeOptions): Promise<OpenRange> {
    const sourceOf = (view: StoreView): RangeSource => this.#rangeSource(view);
    const appliedIndex = this.#appliedIndex;
    return await openRange(request, options, { views: this.#views, sourceOf, appliedIndex });
  }

  /**
   * Executes a transaction without writes on the state at the time of the call, pausing like
   * `rangeInTurns`. The caller must have checked it by `isReadOnlyTxn` and `whyNotValidCommand`.
   *
   * @throws like `rangeInTurns`.
   */
  async readTxnInTurns(
    txn: KvTxnCommand,
    options: { readonly signal: AbortSignal },
  ): Promise<KvTxnResult | KvRefusal> {
    const { signal } = options;
    const limits = { keysRead: Number.POSITIVE_INFINITY, answerBytes: this.#rangeBytesMax };
    return await this.#readTxn(txn, { signal, limits, isFree: () => true });
  }

  /**
   * For a transaction that exceeded a limit, finds a variant of the same transaction with higher
   * limits that would succeed (see `findLargerForm`). It yields to the event loop and throws like
   * `rangeInTurns`.
   */
  async largerForm(
    txn: KvTxnCommand,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<KvTxnCommand | null> {
    return await findLargerForm(
      txn,
      async (reads, rules) =>
        (await this.#readTxn(reads, { signal, ...rules })).type === "rejected",
    );
  }

  /**
   * Reads the ranges of a transaction's compares before it is proposed (see `prepareSteps`). It
   * yields to the event loop and throws like `rangeInTurns`.
   */
  async prepareCompares(
    txn: KvTxnCommand,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<Preparation> {
    return await this.#views.readInTurns(signal, (view) =>
      prepareSteps(txn, this.#rangeSource(view)),
    );
  }

  /**
   * Returns why the reads of a writing transaction would hold up the members for too long; null if
   * they would not. It yields to the event loop and throws like `rangeInTurns`.
   */
  async whyNotReadAtOnce(
    txn: KvTxnCommand,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<ProposalRefusal | null> {
    return await this.#views.readInTurns(signal, (view) =>
      whyNotReadAtOnce(txn, this.#rangeSource(view)),
    );
  }

  async #readTxn(
    txn: KvTxnCommand,
    { signal, ...rules }: { readonly signal: AbortSignal } & Pick<TxnState, "limits" | "isFree">,
  ): Promise<KvTxnResult | KvRefusal> {
    return await this.#views.readInTurns(signal, (view) => {
      const { latest, past, revision, compactedRevision } = this.#rangeSource(view);
      return txnSteps(txn, {
        latest,
        past,
        revision: () => revision,
        compactedRevision,
        ...rules,
        writes: null,
      });
    });
  }

  /**
   * Hashes what a client can read at `revision`, where 0 means the latest. It pauses like
   * `rangeInTurns`. As in etcd, a hash at the most recently compacted revision reports the
   * compacted revision from before that compaction.
   *
   * @throws like `rangeInTurns`.
   */
  async hashInTurns(
    revision: number,
    options: { readonly signal: AbortSignal },
  ): Promise<KvHash | KvRefusal> {
    const last = this.#lastCompaction;
    const answer = await this.#views.readInTurns(options.signal, (view) => {
      const source = this.#rangeSource(view);
      // The hash is meant to check the rows on disk, so the records are read from the store instead
      // of the in-memory cache.
      return hashSteps(revision, { ...source, latest: storedRecords(source.past()) });
    });
    return answer.type === "hash" && revision === last?.revision
      ? { ...answer, compactedRevision: last.before }
      : answer;
  }

  /**
   * Passes the keys of a lease to `take`, in order and in pages, from the state at the time of the
   * call. An unknown lease has none.
   *
   * @throws like `rangeInTurns`, and what `take` throws.
   */
  async readLeaseKeys(
    id: LeaseId,
    options: {
      readonly signal: AbortSignal;
      /**
       * Receives each page of keys. The keys are views of temporary memory, so copy them to keep
       * them.
       */
      readonly take: (keys: readonly Uint8Array[]) => void;
    },
  ): Promise<void> {
    await this.#views.readInTurns(options.signal, (view) =>
      leaseKeySteps(this.#rangeSource(view).past(), { id, ...options }),
    );
  }

  /**
   * `request` is an encoded `KvQuery`, the result an encoded `KvRange`.
   *
   * @throws StateMachineError REJECTED, UNDECODABLE or NEWER_FORMAT.
   */
  async query(request: Uint8Array, options: { readonly signal: AbortSignal }): Promise<Uint8Array> {
    const query = decodeKvQuery(request);
    const result = await this.rangeInTurns(query.request, options);
    if (result.kind === "rejected") {
      throw new StateMachineError(result.message, { code: "REJECTED", rejection: result.code });
    }
    return encodeKvRange(result);
  }

  /** @throws the reason of the signal's abort; StateMachineError CLOSED. */
  createSnapshot(options: SnapshotOptions): AsyncIterableIterator<Uint8Array> {
    return this.openSnapshot(options).chunks;
  }

  /**
   * Like `createSnapshot`, and also returns the revision and log index of the snapshot's state.
   * They can be one batch of log entries ahead of what was reported as applied.
   */
  openSnapshot(options: SnapshotOptions): {
    readonly chunks: AsyncIterableIterator<Uint8Array>;
    readonly revision: number;
    readonly appliedIndex: LogIndex;
  } {
    options.signal.throwIfAborted();
    const { view, release } = this.#views.keep();
    const chunks = new HeldChunks({
      chunks: snapshotInTurns(view, options, this.#views),
      release,
    });
    return { chunks, revision: storedRevision(view), appliedIndex: view.appliedIndex };
  }

  async applySnapshot(chunks: AsyncIterable<Uint8Array>, stage: StateStage): Promise<void> {
    this.#views.assertOpen();
    await stageSnapshot(chunks, stage);
  }

  installed(index: LogIndex): void {
    this.#pending = null;
    this.#counts = KeyCounts.NONE;
    this.#cache.clear();
    this.#views.forgetListed();
    const view = this.#views.open();
    try {
      this.#compaction = storedCompaction(view);
      this.#forgotten = ForgottenDeletions.load(view, this.#compaction);
      this.#deletions = LargeDeletions.load(view);
      this.#revision = storedRevision(view);
      this.#appliedIndex = index;
      this.#leases.load(view);
      this.auth.load(view);
      this.#storedBytes = new StoredBytes();
      this.#storedBytes.follow(this.auth.state.tenants, this.#revision);
      this.#storesOnce ||= storesOnce(view);
    } finally {
      view.close();
    }
    this.#notifyListener(null);
  }

  /** Ends all running reads and snapshots with CLOSED. */
  async close(): Promise<void> {
    this.#views.close();
    this.#cache.clear();
  }

  #rangeSource(view: StoreView): RangeSource {
    // A batch of log entries may be written to the store before `applied` is called. The view is
    // then newer than the state that this object holds in memory, so that state is read from the
    // view instead.
    const isKnown = view.appliedIndex === this.#appliedIndex;
    const compaction = isKnown ? this.#compaction : storedCompaction(view);
    const past = {
      view,
      deletions: isKnown ? this.#deletions : LargeDeletions.load(view),
      counts: isKnown ? this.#counts : this.#countsAhead(),
    };
    return {
      latest: isKnown
        ? recentRecords({
            ...past,
            cache: this.#cache,
            isCurrent: () => view.appliedIndex === this.#appliedIndex,
          })
        : storedRecords(past),
      past: () => past,
      revision: isKnown ? this.#revision : storedRevision(view),
      compactedRevision: compaction.revision,
      resultBytesMax: this.#rangeBytesMax,
    };
  }

  /**
   * A read may already see a batch of log entries in the store before `applied` is called for that
   * batch. This returns the key counts for such a read, which include the batch. If no batch is
   * pending, the store is ahead because a snapshot has just replaced the state, and nothing is
   * counted yet.
   */
  #countsAhead(): KeyCounts {
    return this.#pending?.countsAfter(this.#counts) ?? KeyCounts.NONE;
  }
}
