import { assertNever } from "../../../utils/assert.ts";
import { toByteString } from "../../bytes.ts";
import type {
  Command,
  CommandResult,
  ProposalRefusal,
  StateBatch,
  StateStore,
} from "../../types.ts";
import type { Caller } from "../../../model/caller.ts";
import { authWrites } from "../auth/auth-rows.ts";
import { AuthState } from "../auth/auth-state.ts";
import { PERMISSION_DENIED } from "../auth/auth-texts.ts";
import { isPermitted, type LeaseCheck, leasesOf } from "../auth/command-rights.ts";
import { BatchRecords } from "./batch-records.ts";
import { ChangeWriter } from "./change-writer.ts";
import { changesToRemember, type CompactedChanges, type KvChange } from "../reading/changes.ts";
import { whyNotValidCommand } from "../commands/command-check.ts";
import { encodeKvResult } from "../commands/command.ts";
import { KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../commands/etcd-errors.ts";
import type {
  KvAuthCommand,
  KvCommand,
  KvCompactCommand,
  KvCompactionResult,
  KvDeleteLargeRangeCommand,
  KvDeleteRangeCommand,
  KvDeleteRangeResult,
  KvLeaseExpireCommand,
  KvPutCommand,
  KvPutResult,
  KvRefusal,
  KvResult,
  KvSweepCommand,
  KvTxnCommand,
} from "../commands/operations.ts";
import type { KvRecord } from "../commands/record.ts";
import { readsOlderRevision } from "../commands/txn-contents.ts";
import { limitsOf } from "../commands/txn-limits.ts";
import type { KeyCounts } from "../counting/key-counts.ts";
import { cachedForm, type RecordCache } from "../reading/record-cache.ts";
import {
  type Compaction,
  encodeCompaction,
  isSwept,
  type LastCompaction,
  whyNotCompact,
} from "../rows/compaction.ts";
import type { ForgottenDeletions } from "../rows/forgotten-deletions.ts";
import { type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import {
  COMPACTION_KEY,
  KV_ROW_FORMAT_FIRST,
  latestKeyOfString,
  RECORD_IN_CHANGE,
  REVISION_KEY,
} from "../rows/layout.ts";
import type { LeaseTable } from "../rows/leases.ts";
import { runAtOnce } from "../rows/pages.ts";
import { decodeHead, decodeRecord, referenceTo, toKvRecord } from "../rows/stored-record.ts";
import { encodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";
import {
  BEING_REMOVED,
  DELETE_BYTES_MAX,
  keysToDelete,
  TOO_MANY_DELETED,
  TXN_MOVES_TOO_MUCH,
} from "./deletion-rules.ts";
import { LeaseBatch } from "./lease-batch.ts";
import { refused, rejected } from "./refusals.ts";
import { nextSweep } from "./sweep.ts";
import { type TxnState, txnSteps } from "./txn-steps.ts";
import { WrittenRecords } from "./written-records.ts";
import { type KeyspaceCommand, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { KEYSPACE_CLOSED } from "../auth/closed-keyspaces.ts";
import { storedProgress } from "../rows/keyspace-rows.ts";
import { applyToKeyspace, forgetReplacedCopies } from "./keyspace-batch.ts";

/**
 * A batch with this many bytes accepts no more commands, so its memory is limited to this plus the
 * largest command. The value may differ between members, because no result or row depends on where
 * batches end.
 */
export const KV_BATCH_BYTES_MAX: number = 8 * 1024 * 1024;
/**
 * A batch whose commands have read this many keys from ranges accepts no more commands. While it is
 * written, the member serves its sockets, and afterwards it answers the commands so far.
 */
export const KV_BATCH_RANGE_KEYS_MAX = 4096;

/**
 * Applies one batch of committed commands. Later commands see the writes of earlier ones through
 * `WrittenRecords`. The rows of the LATEST table (the current records) are written at the end,
 * because only the last one of each key counts.
 */
export class KvBatch {
  readonly #batch: StateBatch;
  readonly #written = new WrittenRecords();
  readonly #records: BatchRecords;
  readonly #writer: ChangeWriter;
  readonly #leases: LeaseBatch;
  readonly #storesOnce: boolean;
  readonly #latestValueBytesMax: number;
  readonly #revisionBefore: number;
  readonly #compactionBefore: Compaction;
  #compaction: Compaction;
  #forgotten: ForgottenDeletions;
  #lastCompaction: LastCompaction | null = null;
  #compactedChanges: CompactedChanges | null = null;
  /**
   * Set when this batch of commands must be written before another command is applied, because
   * later commands in the same batch would not see the last one's effect.
   */
  #isComplete = false;
  #hasCopied = false;
  /**
   * The key range that this batch of commands has marked as deleted, leaving its rows for
   * background removal; null if there is none.
   */
  #endedRange: KeyBounds | null = null;
  readonly #authBefore: AuthState;
  #auth: AuthState;

  constructor(
    options: {
      readonly revision: number;
      readonly compaction: Compaction;
      readonly forgotten: ForgottenDeletions;
      readonly deletions: LargeDeletions;
      readonly auth: AuthState;
      /** The key counts of the stored rows, from before this batch of commands. */
      readonly counts: KeyCounts;
      readonly collectsChanges: boolean;
      readonly storesOnce: boolean;
      readonly latestValueBytesMax: number;
    },
    dependencies: {
      readonly store: StateStore;
      readonly cache: RecordCache;
      readonly leases: LeaseTable;
      readonly batch: StateBatch;
    },
  ) {
    const { store, cache, batch } = dependencies;
    const written = this.#written;
    this.#batch = batch;
    this.#storesOnce = options.storesOnce;
    this.#latestValueBytesMax = options.latestValueBytesMax;
    this.#revisionBefore = options.revision;
    this.#compaction = options.compaction;
    this.#compactionBefore = options.compaction;
    this.#forgotten = options.forgotten;
    this.#authBefore = options.auth;
    this.#auth = options.auth;
    this.#writer = new ChangeWriter(options, { batch, written });
    this.#leases = new LeaseBatch(options, {
      table: dependencies.leases,
      writer: this.#writer,
      rows: {
        view: () => this.#records.view(),
        prefetch: (keys) => this.#records.prefetch(keys),
        stored: (keyString, key) => this.#records.stored(keyString, key),
        deleteKey: (row, change) => {
          const isCounted = this.deletions.rangeOf(row.key, row.record) === null;
          this.#writer.writeLateDeletion(row, change, isCounted);
        },
      },
    });
    const { counts } = options;
    this.#records = new BatchRecords({ store, cache, written, leases: this.#leases, counts });
  }

  get revision(): number {
    return this.#writer.revision;
  }

  get changeCount(): number {
    return this.#writer.changeCount;
  }

  /** The puts and deletions of this batch of commands, in order; null if they are not collected. */
  get changes(): readonly KvChange[] | null {
    return this.#writer.changes;
  }

  /**
   * The changes of the compacted revision, if this batch of commands removes their rows; otherwise
   * null. They are kept in memory, because a watch may still start at that revision.
   */
  get compactedChanges(): CompactedChanges | null {
    return this.#compactedChanges;
  }

  /** The last compaction that this batch has applied; null if it has applied none. */
  get lastCompaction(): LastCompaction | null {
    return this.#lastCompaction;
  }

  get compaction(): Compaction {
    return this.#compaction;
  }

  /**
   * The summary of the deletions whose rows were removed after compactions, including those that
   * this batch of commands has removed.
   */
  get forgotten(): ForgottenDeletions {
    return this.#forgotten;
  }

  get deletions(): LargeDeletions {
    return this.#leases.deletions;
  }

  /** True if this batch may have added changes to a revision that readers have already seen. */
  get hasCopied(): boolean {
    return this.#hasCopied;
  }

  get auth(): AuthState {
    return this.#auth;
  }

  /**
   * True if this batch of commands should be written before the next command is applied, because it
   * has reached a limit or the next command would not see the last one's effect.
   */
  get isFull(): boolean {
    return (
      this.#isComplete ||
      this.#writer.heldBytes >= KV_BATCH_BYTES_MAX ||
      this.#records.rangeKeysRead >= KV_BATCH_RANGE_KEYS_MAX
    );
  }

  /**
   * Reads the latest records of these keys in one call. The commands that need them must be applied
   * next.
   */
  prefetch(keys: readonly Uint8Array[]): void {
    this.#records.prefetch(keys);
  }

  apply(
    command: KvCommand,
    { term, caller }: Pick<Command, "term"> & { readonly caller: Caller },
  ): CommandResult {
    const refusal =
      whyNotValidCommand(command) ??
      this.#whyNotCaller(command, caller) ??
      this.#whyNotOpen(command);
    if (refusal !== null) {
      return rejected(refusal);
    }
    switch (command.type) {
      case "put":
        return this.#encodeResult(this.#put(command));
      case "deleteRange":
        return this.#encodeResult(this.#deleteRange(command));
      case "deleteLargeRange":
        return this.#encodeResult(this.#deleteLargeRange(command));
      case "txn":
        return this.#runTxn(command);
      case "compact":
        return this.#encodeResult(this.#compact(command));
      case "sweep":
        return this.#encodeResult(this.#sweep(command));
      case "leaseGrant":
        return this.#leaseResult(this.#leases.grant(command));
      case "leaseRevoke":
        return this.#leaseResult(this.#leases.revoke(command.id));
      case "leaseExpire":
        return this.#leaseResult(this.#leases.expire(this.#ofOpenKeyspaces(command), term));
      case "leaseCheckpoint":
        return this.#leaseResult(this.#leases.checkpoint(command, term));
      case "closeSpace":
      case "copyToSpace":
      case "openSpace":
        return this.#changeKeyspace(command);
      case "auth":
        return this.#changeAuth(command);
      default:
        return assertNever(command);
    }
  }

  /**
   * Returns true if the commands applied so far must be written to the store before `command` is
   * applied, because it reads stored rows or a revision that they may have changed.
   */
  mustEndBefore(command: KvCommand, caller: Caller): boolean {
    return this.#readsOldRows(command) || this.#checksTouchedLease(command, caller);
  }

  #readsOldRows(command: KvCommand): boolean {
    switch (command.type) {
      case "sweep":
      case "deleteLargeRange":
      case "closeSpace":
      case "copyToSpace":
      case "openSpace":
        return this.#hasChanges;
      case "deleteRange":
        return this.#hasChanges && this.#leases.isAmongDeleted(command);
      case "txn":
        return this.#mustEndBeforeTxn(command);
      case "leaseRevoke":
        return this.#leases.isTouched(command.id);
      case "leaseExpire":
        return command.leases.some(({ id }) => this.#leases.isTouched(id));
      default:
        return false;
    }
  }

  #mustEndBeforeTxn(command: KvTxnCommand): boolean {
    if (this.#leases.hasEnded && command.paysForReadKeys === true) {
      // Leases have ended in this batch of commands, and the in-memory key counts do not reflect
      // that until the batch is written. The transaction would have to read every key that it
      // counts, so the batch is written first.
      return true;
    }
    return (
      this.#hasChanges &&
      (command.preparedAt !== undefined ||
        this.#leases.isAmongDeleted(command) ||
        readsOlderRevision(command))
    );
  }

  /**
   * Writes the rows that are written once for each batch of commands instead of by each command,
   * such as the revision and the compaction's progress. No command may be applied to the batch
   * afterwards.
   */
  finish(): void {
    if (this.#compaction !== this.#compactionBefore) {
      const value = encodeCompaction(this.#compaction);
      this.#batch.write({ op: "put", key: COMPACTION_KEY, value });
    }
    const hasSwept = this.#compaction.next !== this.#compactionBefore.next;
    if (this.#storesOnce && hasSwept) {
      this.#batch.write({ op: "put", ...this.#forgotten.toRow(this.#compaction) });
    }
    for (const write of this.#leases.finish()) {
      this.#batch.write(write);
    }
    if (this.#auth !== this.#authBefore) {
      for (const write of authWrites(this.#authBefore, this.#auth)) {
        this.#batch.write(write);
      }
    }
    for (const [keyString, record] of this.#written.entries()) {
      const key = latestKeyOfString(keyString);
      this.#batch.write(
        record === null
          ? { op: "delete", key }
          : { op: "put", key, value: this.#latestValue(record) },
      );
    }
    // The row that holds the current revision also has a format byte, which marks the store as
    // using the newer row layout (each value stored once). That row is written even if the revision
    // is unchanged, because background cleanup may write the first row of the newer layout without
    // creating a revision. A store that has never had a key does not have that row yet. It gets the
    // row in both layouts, because members switch at different entries, and must have equal hashes.
    const hasWritten = this.#hasChanges || hasSwept || this.#hasCopied;
    const needsRow = hasWritten && (this.#storesOnce || this.revision === FIRST_REVISION);
    if (this.revision !== this.#revisionBefore || needsRow) {
      const format = this.#storesOnce ? RECORD_IN_CHANGE : KV_ROW_FORMAT_FIRST;
      const value = encodeRevision(this.revision, format);
      this.#batch.write({ op: "put", key: REVISION_KEY, value });
    }
  }

  #latestValue(record: Uint8Array): Uint8Array {
    return this.#storesOnce && decodeHead(record).valueBytes > this.#latestValueBytesMax
      ? referenceTo(record)
      : record;
  }

  /**
   * Releases the store view from which this batch of commands reads. It must be called whether the
   * batch succeeds or fails.
   */
  close(): void {
    this.#records.close();
  }

  /** Returns the key counts after this batch of commands; `counts` are those before it. */
  countsAfter(counts: KeyCounts): KeyCounts {
    const remaining = this.#endedRange === null ? counts : counts.cleared(this.#endedRange);
    return remaining.with(this.#written.moved());
  }

  /**
   * Updates the in-memory record cache and lease table with the records and leases that this batch
   * of commands has changed. Call it only after the batch is written to the store.
   */
  moveTo({ cache, leases }: { readonly cache: RecordCache; readonly leases: LeaseTable }): void {
    leases.take(this.#leases.changes());
    for (const [keyString, record] of this.#written.entries()) {
      if (record === null) {
        cache.delete(keyString);
      } else {
        cache.set(keyString, cachedForm(record));
      }
    }
  }

  #runTxn(command: KvTxnCommand): CommandResult {
    if (this.#leases.isCrowded(command)) {
      return rejected(refused("RESOURCE_EXHAUSTED", BEING_REMOVED));
    }
    const deletionsBefore = this.deletions;
    this.#writer.beginTxn();
    const result = runAtOnce(txnSteps(command, this.#txnState(command)));
    if (result.type === "rejected") {
      this.#writer.undoTxn();
      this.#leases.takeBack(deletionsBefore);
    } else {
      this.#writer.commitTxn();
    }
    return this.#encodeResult(result);
  }

  #txnState(command: KvTxnCommand): TxnState {
    return {
      latest: this.#records,
      past: () => this.#records.past(),
      // Keys that a range only counts, without reading them, are exempt from the transaction's read
      // limit only if it has the flag `paysForReadKeys`. Transactions in the older command format
      // lack the flag, and are charged for those keys too.
      isFree: (use) => command.paysForReadKeys === true && use === "counted",
      revision: () => this.revision,
      compactedRevision: this.#compaction.revision,
      limits: limitsOf(command),
      writes: {
        put: (operation) => this.#put(operation),
        deleteRange: (operation) => this.#deleteRange(operation),
      },
    };
  }

  #compact({ revision }: KvCompactCommand): KvCompactionResult | KvRefusal {
    const refusal = whyNotCompact(revision, {
      compactedRevision: this.#compaction.revision,
      latestRevision: this.revision,
    });
    if (refusal !== null) {
      return refused(refusal.code, refusal.message);
    }
    this.#lastCompaction = { revision, before: this.#compaction.revision };
    this.#compaction = { ...this.#compaction, revision };
    return { type: "compaction", revision: this.revision };
  }

  /**
   * Applies a sweep, the command that removes a limited number of obsolete rows. Rows of deleted
   * ranges and ended leases go first, because the cleanup of a compaction relies on all changes
   * having been written.
   */
  #sweep(command: KvSweepCommand): KvCompactionResult {
    if (this.#leases.sweep(command)) {
      // The cleanup has just removed rows of a large deletion. End this batch of commands, because
      // its view of the store still has those rows, and later commands could take them for existing
      // keys.
      this.#isComplete = true;
    } else if (!isSwept(this.#compaction)) {
      const view = this.#records.view();
      const before = this.#compaction;
      const { keys, deleted, after } = nextSweep(view, before);
      this.#compactedChanges = changesToRemember(view, { before, after }) ?? this.#compactedChanges;
      this.#compaction = after;
      this.#forgotten = this.#forgotten.with(deleted);
      for (const key of keys) {
        this.#writer.remove(key);
      }
    }
    return { type: "compaction", revision: this.revision };
  }

  /**
   * Returns the reason why the caller may not run this command; null if it may. Every member checks
   * this at the same position in the log. Commands that only members propose have no caller.
   */
  #whyNotCaller(command: KvCommand, caller: Caller): ProposalRefusal | null {
    const { type } = command;
    const isOwn = type === "sweep" || type === "leaseExpire" || type === "leaseCheckpoint";
    if (this.#auth.mode === "Off" || isOwn) {
      return null;
    }
    const rights = this.#auth.rightsOf(caller);
    if ("message" in rights) {
      return rights;
    }
    const ownsLease: LeaseCheck = (id, keys) => this.#leases.areKeysAmong(keys, id);
    return isPermitted(command, rights, { ownsLease }) ? null : PERMISSION_DENIED;
  }

  /**
   * True if the permission check for this command depends on the keys of a lease that this batch
   * has changed, so that the batch has to be written first.
   */
  #checksTouchedLease(command: KvCommand, caller: Caller): boolean {
    if (this.#auth.mode === "Off" || caller.kind !== "user") {
      return false;
    }
    const rights = this.#auth.rightsOf(caller);
    return (
      !("message" in rights) &&
      !rights.isRoot &&
      leasesOf(command).some((id) => this.#leases.mayLeave(rights.write, id))
    );
  }

  #whyNotOpen(command: KvCommand): ProposalRefusal | null {
    const { closed } = this.#auth;
    if (closed === null) {
      return null;
    }
    // A sweep must not pass a revision to which a copy may still add changes.
    const isRefused =
      command.type === "compact"
        ? command.revision >= this.revision &&
          storedProgress(this.#records.view(), WHOLE_KEYSPACE).unfinishedChanges > 0
        : closed.refuses(command, this.#leases);
    return isRefused ? KEYSPACE_CLOSED : null;
  }

  /** Leaves out the leases of closed keyspaces, because their clients cannot renew them. */
  #ofOpenKeyspaces(command: KvLeaseExpireCommand): KvLeaseExpireCommand {
    const { closed } = this.#auth;
    const leases = command.leases.filter(({ id }) => !closed?.hasLease(this.#leases.get(id)));
    return { ...command, leases };
  }

  #changeKeyspace(command: KeyspaceCommand): CommandResult {
    const outcome = applyToKeyspace(command, {
      auth: this.#auth,
      records: this.#records,
      writer: this.#writer,
      leases: this.#leases,
    });
    if ("message" in outcome) {
      return rejected(outcome);
    }
    const { revision } = this;
    this.#auth = outcome.auth;
    this.#isComplete = true;
    this.#hasCopied = command.type === "copyToSpace" && command.space === WHOLE_KEYSPACE;
    if (outcome.compacts && revision > this.#compaction.revision) {
      this.#compact({ type: "compact", revision });
    }
    return this.#encodeResult({ type: "space", revision });
  }

  #changeAuth({ change }: KvAuthCommand): CommandResult {
    const after = this.#auth.after(change, this.revision);
    if (!(after instanceof AuthState)) {
      return rejected(after);
    }
    this.#auth = after;
    return this.#encodeResult({ type: "auth", revision: this.revision });
  }

  #leaseResult(refusal: ProposalRefusal | null): CommandResult {
    return refusal === null
      ? this.#encodeResult({ type: "lease", revision: this.revision })
      : rejected(refusal);
  }

  #put(command: KvPutCommand): KvPutResult | KvRefusal {
    const { key } = command;
    const keyString = toByteString(key);
    const previous = this.#records.latest(keyString, key);
    const head = previous === null ? null : decodeHead(previous);
    const refusal = this.#whyNotPut(command, previous);
    if (refusal !== null) {
      return refusal;
    }
    if (previous === null) {
      this.#leases.settle(keyString, key);
    } else if (!this.#writer.countMoved(key, previous)) {
      return refused("RESOURCE_EXHAUSTED", TXN_MOVES_TOO_MUCH);
    }
    const revision = this.#writer.openRevision();
    const leaseBefore = head?.lease ?? 0;
    const isValueNeeded = command.prevKv || command.ignoreValue;
    const decoded =
      previous === null || !isValueNeeded ? null : decodeRecord(this.#records.whole(previous));
    const lease = command.ignoreLease ? leaseBefore : command.lease;
    const version = (head?.version ?? 0) + 1;
    const record = this.#writer.encode({
      modRevision: revision,
      createRevision: head?.createRevision ?? revision,
      version,
      lease,
      value: command.ignoreValue ? (decoded?.value ?? command.value) : command.value,
    });
    const previousRevision = head?.modRevision ?? 0;
    const value = command.ignoreValue ? null : command.value;
    this.#writer.writeKey({ keyString, key, record, value, previous, previousRevision, version });
    this.#leases.moveKey(key, { from: leaseBefore, to: lease });
    const prevKv = command.prevKv && decoded !== null ? toKvRecord(key, decoded) : null;
    return { type: "put", revision, prevKv };
  }

  /**
   * Refuses a put that needs a key or a lease that does not exist. If both are missing, it reports
   * the same one as etcd: the key in a transaction, and otherwise the lease.
   */
  #whyNotPut(command: KvPutCommand, previous: Uint8Array | null): KvRefusal | null {
    const lacksKey = previous === null && (command.ignoreValue || command.ignoreLease);
    const lacksLease = command.lease !== 0 && this.#leases.get(command.lease) === null;
    const checksKeyFirst = this.#writer.isInTxn;
    if (lacksKey && (checksKeyFirst || !lacksLease)) {
      return refused("INVALID_ARGUMENT", KEY_NOT_FOUND);
    }
    return lacksLease ? refused("NOT_FOUND", LEASE_NOT_FOUND) : null;
  }

  /**
   * Deletes a large range by only marking it as deleted. Later cleanup commands (sweeps) write the
   * deletion of each key.
   */
  #deleteLargeRange(command: KvDeleteLargeRangeCommand): KvDeleteRangeResult | KvRefusal {
    const { revision } = this;
    const auth =
      command.endsTenant === true
        ? this.#auth.withoutTenant(toByteString(command.key))
        : this.#auth;
    if (!(auth instanceof AuthState)) {
      return refused(auth.code, auth.message);
    }
    const past = this.#records.past();
    const deleted = keysToDelete(command, { revision, compaction: this.#compaction, past });
    if (typeof deleted === "string") {
      return refused("RESOURCE_EXHAUSTED", deleted);
    }
    if (auth.gates.size < this.#auth.gates.size) {
      forgetReplacedCopies(this.#auth, auth, this.#writer);
      this.#isComplete = true;
    }
    this.#auth = auth;
    if (deleted > 0) {
      this.#endedRange = keyBounds(command);
      this.#leases.endRange(this.#endedRange, this.#writer.openRevision());
      this.#isComplete = true;
    }
    return { type: "deleteRange", revision: this.revision, deleted, prevKvs: [] };
  }

  #deleteRange(command: KvDeleteRangeCommand): KvDeleteRangeResult | KvRefusal {
    if (!this.#writer.isInTxn && this.#leases.isCrowded(command)) {
      return refused("RESOURCE_EXHAUSTED", BEING_REMOVED);
    }
    const rows = this.#records.toDelete(command);
    if (rows === null) {
      return this.#readRefusal(TOO_MANY_DELETED);
    }
    if (!rows.every(({ key, record }) => this.#writer.countMoved(key, record))) {
      return this.#readRefusal(TXN_MOVES_TOO_MUCH);
    }
    if (rows.length === 0) {
      return { type: "deleteRange", revision: this.revision, deleted: 0, prevKvs: [] };
    }
    const revision = this.#writer.openRevision();
    const prevKvs: KvRecord[] = [];
    for (const { keyString, key, record: previous } of rows) {
      if (command.prevKv) {
        prevKvs.push(toKvRecord(key, decodeRecord(this.#records.whole(previous))));
      }
      const { modRevision: previousRevision, lease } = decodeHead(previous);
      this.#writer.writeKey({
        keyString,
        key,
        record: null,
        value: null,
        previous,
        previousRevision,
        version: 0,
      });
      this.#leases.moveKey(key, { from: lease, to: 0 });
    }
    return { type: "deleteRange", revision, deleted: rows.length, prevKvs };
  }

  /**
   * Refuses a deletion that turned out to be too large after its records were read. Those records
   * still take memory, so their maximum size is added to the memory use of this batch of commands.
   */
  #readRefusal(message: string): KvRefusal {
    this.#writer.hold(DELETE_BYTES_MAX);
    return refused("RESOURCE_EXHAUSTED", message);
  }

  #encodeResult(result: KvResult | KvRefusal): CommandResult {
    if (result.type === "rejected") {
      return rejected(result);
    }
    const bytes = encodeKvResult(result);
    this.#writer.hold(bytes.length);
    return { kind: "applied", result: bytes };
  }

  /** True if the commands so far have changed the state, so that the stored rows are outdated. */
  get #hasChanges(): boolean {
    return this.revision !== this.#revisionBefore || this.#leases.hasDeletions;
  }
}
