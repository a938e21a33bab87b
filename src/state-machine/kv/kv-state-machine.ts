import type { KeyValueWrite } from "../../model/key-value.ts";
import { INCOMPLETE_COPY } from "../../model/keyspaces.ts";
import type { LogIndex } from "../../raft/types.ts";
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
import type { AuthTable } from "./auth/auth-table.ts";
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
import { KvMemory } from "./kv-memory.ts";
import { type KvStateMachineOptions, withDefaults } from "./kv-options.ts";
import { KvReader } from "./kv-reader.ts";
import {
  type ChangeListener,
  type ChangeReader,
  type ChangeRecords,
  followChanges,
} from "./reading/changes.ts";
import { hashSteps, type KvHash } from "./reading/hash.ts";
import { storedRecords } from "./reading/latest-records.ts";
import { openRange, type OpenRangeOptions } from "./reading/open-range.ts";
import { isProbablyLong, type OpenRange, type RangeSource, rangeSteps } from "./reading/range.ts";
import { StoreViews } from "./reading/store-views.ts";
import { withTailsLater } from "./reading/tail-steps.ts";
import type { UnfinishedDeletion } from "./reading/unfinished-deletions.ts";
import { type CompactionProgress, whyNotCompact } from "./rows/compaction.ts";
import { type KeyBounds, keyBounds, isEmpty } from "./rows/key-bounds.ts";
import { latestBounds, latestKey } from "./rows/layout.ts";
import { type LeaseTable, countLeaseKeys, hasLeaseKeyWith, leaseKeySteps } from "./rows/leases.ts";
import { PAGE_BYTES_MAX } from "./rows/pages.ts";
import { decodeHead } from "./rows/stored-record.ts";
import { storedRevision } from "./rows/stored-state.ts";
import { findValue, type ValueVersion } from "./rows/value-copies.ts";
import { hasIncompleteCopy } from "./snapshots/incomplete-copy.ts";
import { stageSnapshot } from "./snapshots/snapshot-reader.ts";
import { snapshotInSlices } from "./snapshots/snapshot-slices.ts";
import { countedBounds, toRefusal } from "./writing/apply-commands.ts";
import { findLargerForm } from "./writing/larger-form.ts";
import { whyNotWithLostValues } from "./writing/lost-values.ts";
import { type Preparation, prepareSteps } from "./writing/prepared-compares.ts";
import { whyNotReadAtOnce } from "./writing/read-cost.ts";
import { sweepsEndBefore } from "./writing/sweep.ts";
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
  readonly readsFromViews = true;
  readonly repairs: ValueRepairs | null;
  /** The users and roles. Only this state machine may change them. */
  readonly auth: AuthTable;
  readonly #views: StoreViews;
  readonly #memory: KvMemory;
  readonly #reader: KvReader;

  /**
   * @throws RangeError for a limit that is not an integer from 0.
   * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW if the store's rows cannot be read.
   */
  constructor(options: KvStateMachineOptions, dependencies: KvStateMachineDependencies) {
    const all = withDefaults(options);
    const { store } = dependencies;
    const views = new StoreViews({ store, yieldToIo: dependencies.yieldToIo ?? yieldToIo });
    this.#views = views;
    this.#memory = new KvMemory(all, { store, views });
    this.#reader = new KvReader(all.rangeBytesMax, { views, memory: this.#memory });
    this.repairs = dependencies.repairs ?? null;
    this.auth = this.#memory.auth;
  }

  /**
   * Returns the revision of the applied state. It is 1 for an empty store, and each command that
   * changes a key increases it.
   */
  revision(): number {
    return this.#memory.progress.revision;
  }

  /**
   * Returns the approximate number of puts and deletions of individual keys since this object was
   * created.
   */
  changeCount(): number {
    return this.#memory.changeCount;
  }

  /**
   * Returns the revision up to which every change is written. It is lower than `revision()` while a
   * deletion of very many keys is still being written key by key, by later cleanup commands
   * (sweeps).
   */
  settledRevision(): number {
    return this.#memory.settledRevision();
  }

  /**
   * Returns the compacted revision, and whether all rows that compactions and deletions of very
   * many keys have made unreadable are removed. If not, sweeps (the commands that remove such rows)
   * must be proposed.
   */
  compaction(): CompactionProgress {
    return this.#memory.compaction();
  }

  /** Returns true if so many sweeps would leave everything that a read at `revision` needs. */
  canSweepBefore(revision: number, sweeps: number): boolean {
    return this.#views.read((view) =>
      sweepsEndBefore(view, this.#memory.stateAt(view).compaction, { revision, sweeps }),
    );
  }

  /** Why the applied state would refuse to be compacted up to `revision`; null if it would not. */
  refuseCompaction(revision: number): ProposalRefusal | null {
    const { compaction, revision: latestRevision } = this.#memory.progress;
    return whyNotCompact(revision, { compactedRevision: compaction.revision, latestRevision });
  }

  /**
   * Does about a millisecond of background counting: of the tenants' bytes, or of the keys, so that
   * large ranges can be counted without being read. Returns false if nothing is left to count.
   * Reads also work if this is never called.
   *
   * @throws StateMachineError CLOSED.
   */
  countKeys(): boolean {
    return this.#memory.countKeys();
  }

  /**
   * Returns the size of a tenant's keys and values, including history. It is null until `countKeys`
   * has counted them.
   */
  storedBytes(prefix: string): number | null {
    return this.#memory.storedBytes.of(prefix, this.#memory.progress.compaction.revision);
  }

  /** Returns how many of a tenant's `storedBytes` a compaction at `revision` would free. */
  bytesFreedBy(prefix: string, revision: number): number {
    return this.storedBytes(prefix) === null
      ? 0
      : this.#memory.storedBytes.freedBy(prefix, revision);
  }

  storedKeys(prefix: string): number | null {
    return this.#memory.storedBytes.keysOf(prefix);
  }

  /** Runs a short, synchronous read of the rows of the applied state. */
  readRows<Result>(read: (source: RangeSource) => Result): Result {
    return this.#reader.read(read);
  }

  hasLeaseKeyWith(id: LeaseId, prefix: Uint8Array): boolean {
    const lease = this.#memory.leases.get(id);
    return lease !== null && this.#views.read((view) => hasLeaseKeyWith(view, lease, prefix));
  }

  /** Counts the keys of a range up to `max`, including those that a large deletion has left. */
  rangeKeyCount(range: Pick<KvRangeRequest, "key" | "rangeEnd">, max: number): number {
    const scan = { ...latestBounds(keyBounds(range)), limit: max, bytesMax: PAGE_BYTES_MAX };
    return isEmpty(keyBounds(range)) ? 0 : this.#views.read((view) => view.scan(scan).length);
  }

  /** Counts the keys of a lease, up to `max`. An unknown lease has none. */
  leaseKeyCount(id: LeaseId, max: number): number {
    const lease = this.#memory.leases.get(id);
    return this.#views.read((view) => (lease === null ? 0 : countLeaseKeys(view, lease, max)));
  }

  /** Returns the size of a key's current value, or null if the key does not exist. */
  valueBytes(key: Uint8Array): number | null {
    return this.#views.read((view) => {
      const row = view.get(latestKey(key));
      return row === null || this.#memory.stateAt(view).deletions.deletionOf(key, row) !== null
        ? null
        : decodeHead(row).valueBytes;
    });
  }

  /** The leases of the applied state. */
  leases(): Omit<LeaseTable, "load" | "take"> {
    return this.#memory.leases;
  }

  formatVersionOf(data: Uint8Array): number {
    return formatVersionOfCommand(data);
  }

  appliedIndex(): LogIndex {
    return this.#memory.progress.appliedIndex;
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
      : this.readRows((source) => whyNotWithLostValues(command, { lost, source }));
  }

  /**
   * Returns a value for another member that has a damaged copy, or null if no row has it.
   *
   * @throws StateMachineError CLOSED, and the store's error if the value is damaged here, too.
   */
  findValue(version: ValueVersion): Uint8Array | null {
    return this.#views.read((view) => findValue(view, version));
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
            await this.#memory.countWithin(bounds);
          }
        }
        const results = this.#memory.attempt(commands, {
          write: (write) => void writes.push(write),
          isTimeUp: batch.isTimeUp,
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

  applied(index: LogIndex): void {
    this.#memory.applied(index);
  }

  /**
   * Calls `listener` after each batch of log entries that leaves rows of deleted keys to be removed
   * in the background.
   */
  observeDeletions(listener: () => void): Disposable {
    return this.#memory.feed.observeDeletions(listener);
  }

  /**
   * Reports every change from now on to `listener`, which replaces the previous one; null for none.
   * Without a listener, changes are not collected.
   */
  listen(listener: ChangeListener | null): void {
    this.#memory.feed.listen(listener, this.revision());
  }

  /** Returns the large deletions whose changes are not all written yet, oldest first. */
  unfinishedDeletions(): readonly UnfinishedDeletion[] {
    return this.#memory.feed.unfinished;
  }

  /**
   * Calls `read` with a reader of all past puts and deletions, including those of the last batch of
   * log entries. With `readsHeld`, it also has the compacted changes that are not swept yet.
   *
   * @throws StateMachineError CLOSED.
   */
  readChanges<Result>(read: (reader: ChangeReader) => Result, readsHeld = false): Result {
    return this.#memory.feed.read(read, readsHeld);
  }

  /** Like `ChangeReader.follow`, but cheaper than opening a reader for it. */
  followChanges(changes: readonly ChangeRecords[]): readonly ChangeRecords[] {
    return followChanges(this.#views.unchangingRows(), changes);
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
    return this.#reader.unchangedThrough(bounds, revision);
  }

  /**
   * Reads a range from the applied state synchronously. Use it for a single key, a short range or a
   * test. It blocks the event loop until every key of the range is counted; `rangeInTurns` does
   * not.
   */
  range(request: KvRangeRequest): KvRangeResult {
    return this.#reader.range(request);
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
    return this.#reader.get(request);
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
    const { resultBytesMax: bytesMax } = this.#reader;
    const resultBytesMax = Math.min(options.bytesMax ?? bytesMax, bytesMax);
    return await this.#reader.readInSlices(options.signal, (source, view) =>
      withTailsLater(rangeSteps(request, { ...source, resultBytesMax }), { request, view }),
    );
  }

  /**
   * Returns the keys of a range that are known from the counts in memory. This is an estimate from
   * below, because keys at the ends of the range may not be counted.
   */
  countedKeys(range: Pick<KvRangeRequest, "key" | "rangeEnd">): number {
    return this.#views.read(
      (view) => this.#memory.stateAt(view).counts.within(keyBounds(range)).counted,
    );
  }

  /**
   * Estimates whether the result of a range is larger than `bytesMax`, by reading only a few
   * records.
   */
  isLongRange(request: KvRangeRequest, { bytesMax }: { readonly bytesMax: number }): boolean {
    return this.#reader.read(({ past }) => isProbablyLong(request, { ...past(), bytesMax }));
  }

  /**
   * Opens a range of any size on the state at the time of the call. The request must ask for the
   * records in key order. The caller must close the result, since it keeps all rows of that state.
   *
   * @throws like `rangeInTurns`; StateMachineError REJECTED.
   */
  async openRange(request: KvRangeRequest, options: OpenRangeOptions): Promise<OpenRange> {
    return await openRange(request, options, this.#reader);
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
    const limits = { keysRead: Number.POSITIVE_INFINITY, answerBytes: this.#reader.resultBytesMax };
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
    return await this.#reader.readInSlices(signal, (source) => prepareSteps(txn, source));
  }

  /**
   * Returns why the reads of a writing transaction would hold up the members for too long; null if
   * they would not. It yields to the event loop and throws like `rangeInTurns`.
   */
  async whyNotReadAtOnce(
    txn: KvTxnCommand,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<ProposalRefusal | null> {
    return await this.#reader.readInSlices(signal, (source) => whyNotReadAtOnce(txn, source));
  }

  async #readTxn(
    txn: KvTxnCommand,
    { signal, ...rules }: { readonly signal: AbortSignal } & Pick<TxnState, "limits" | "isFree">,
  ): Promise<KvTxnResult | KvRefusal> {
    return await this.#reader.readInSlices(
      signal,
      ({ latest, past, revision, compactedRevision }) =>
        txnSteps(txn, {
          latest,
          past,
          revision: () => revision,
          compactedRevision,
          ...rules,
          writes: null,
        }),
    );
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
    options: { readonly signal: AbortSignal; readonly readsHeld?: boolean },
  ): Promise<KvHash | KvRefusal> {
    const last = this.#memory.lastCompaction;
    // The hash is meant to check the rows on disk, so it does not use the records in the cache.
    const answer = await this.#reader.readInSlices(options.signal, (source) =>
      hashSteps(revision, { ...source, latest: storedRecords(source.past()) }, options),
    );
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
    await this.#reader.readInSlices(options.signal, ({ past }) =>
      leaseKeySteps(past(), { id, ...options }),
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
   *
   * @throws StateMachineError REJECTED if a client asks for a state that a mirror has half written,
   * or a peer for one with damaged values.
   */
  openSnapshot(options: SnapshotOptions): {
    readonly chunks: AsyncIterableIterator<Uint8Array>;
    readonly revision: number;
    readonly appliedIndex: LogIndex;
  } {
    options.signal.throwIfAborted();
    if (options.reader?.kind === "peer" && (this.repairs?.unrepairedValues().length ?? 0) > 0) {
      // The transfer could not be completed, so it fails before the peer has stored any of it.
      const facts = { code: "REJECTED", rejection: "FAILED_PRECONDITION" } as const;
      throw new StateMachineError("this member has damaged values that are not repaired", facts);
    }
    const { view, release } = this.#views.keep();
    if (options.reader?.kind === "client" && hasIncompleteCopy(view)) {
      release();
      const facts = { code: "REJECTED", rejection: "FAILED_PRECONDITION" } as const;
      throw new StateMachineError(INCOMPLETE_COPY, facts);
    }
    const chunks = new HeldChunks({
      chunks: snapshotInSlices(view, options, this.#views),
      release,
    });
    return { chunks, revision: storedRevision(view), appliedIndex: view.appliedIndex };
  }

  async applySnapshot(chunks: AsyncIterable<Uint8Array>, stage: StateStage): Promise<void> {
    this.#views.assertOpen();
    await stageSnapshot(chunks, stage);
  }

  installed(index: LogIndex): void {
    this.#memory.load(index);
  }

  /** Ends all running reads and snapshots with CLOSED. */
  async close(): Promise<void> {
    this.#views.close();
    this.#memory.close();
  }
}
