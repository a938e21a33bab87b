import type { Term } from "../../../raft/types.ts";
import type { KeyValueView, KeyValueWrite } from "../../../model/key-value.ts";
import type { CopiedLease } from "../../../model/keyspaces.ts";
import { toByteString } from "../../bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import { LEASE_EXISTS, LEASE_NOT_FOUND } from "../commands/etcd-errors.ts";
import type {
  KvLeaseCheckpointCommand,
  KvLeaseExpireCommand,
  KvLeaseGrantCommand,
  KvSweepCommand,
  LeaseCheckpoint,
  LeaseId,
} from "../commands/operations.ts";
import type { ChangePosition } from "../rows/change-rows.ts";
import type { KeyBounds } from "../rows/key-bounds.ts";
import type { KeyRanges } from "../auth/key-ranges.ts";
import { areLeaseKeysAmong } from "../auth/lease-keys.ts";
import type { LiveRow } from "./change-writer.ts";
import { isAmongDeleted, isCrowded, type RangeCommand } from "./deletion-rules.ts";
import {
  encodeLargeDeletion,
  type EndedLease,
  type EndedRange,
  type LargeDeletion,
  largeDeletionKey,
} from "../rows/large-deletion-rows.ts";
import {
  LARGE_DELETION_BYTES_MAX,
  LARGE_DELETION_KEYS_MAX,
  type LargeDeletions,
  SHORT_SWEEP_FRACTION,
} from "../rows/large-deletions.ts";
import { corruptRow, LEASE_NUMBER_KEY } from "../rows/layout.ts";
import {
  checkpointKey,
  checkpointRow,
  type ClockReading,
  clockRow,
} from "../rows/lease-checkpoints.ts";
import {
  encodeLease,
  encodeLeaseNumber,
  keyOfLeaseKey,
  type Lease,
  LEASE_KEY_VALUE,
  leaseKey,
  leaseKeyBounds,
  leaseKeyKey,
} from "../rows/lease-rows.ts";
import type { ChangeWriter } from "./change-writer.ts";
import { countLeaseKeys, type LeaseTable } from "../rows/leases.ts";
import { scanPages } from "../rows/pages.ts";
import { latestRows } from "../rows/records-at.ts";
import { decodeHead, recordSize } from "../rows/stored-record.ts";

/**
 * One log entry may remove only a limited number of bytes of an ended lease's keys. A key that a
 * range deletion has already deleted only has to be detached from the lease, and counts as this
 * many bytes against that limit.
 */
const PASSED_KEY_BYTES = 512;

type RowWriter = Pick<ChangeWriter, "openRevision" | "write" | "remove">;

/**
 * The reads and writes that `LeaseBatch` needs from the batch of commands that is being applied.
 */
export interface LeaseRows {
  /** Returns a view of the stored rows, without the writes of the current batch of commands. */
  view(): KeyValueView;
  /** Prefetches the latest records of keys that are about to be read. */
  prefetch(keys: readonly Uint8Array[]): void;
  /**
   * Returns the latest stored record of a key, even if the key is deleted and its row only awaits
   * background removal.
   */
  stored(keyString: string, key: Uint8Array): Uint8Array | null;
  /** Writes the rows for the deletion of a key, as the change at the given position. */
  deleteKey(row: LiveRow, change: ChangePosition): void;
}

/** How many keys, and how many bytes of records, one log entry may still delete. */
interface DeletionBudget {
  keys: number;
  bytes: number;
}

/**
 * Tracks what one batch of commands has changed in the leases and in the large deletions (those
 * that are spread over several log entries), on top of the state before.
 */
export class LeaseBatch {
  readonly #table: LeaseTable;
  readonly #rows: LeaseRows;
  readonly #writer: RowWriter;
  readonly #changed = new Map<LeaseId, Lease | null>();
  readonly #checkpoints = new Map<LeaseId, LeaseCheckpoint | null>();
  #clock: ClockReading | null = null;
  /** The serial numbers of the leases that have gained or lost a key in this batch of commands. */
  readonly #touched = new Set<number>();
  /**
   * For each lease, by serial number, the range that spans all keys that this batch of commands has
   * attached to it.
   */
  readonly #joined = new Map<number, { readonly start: string; readonly end: string }>();
  #lastNumber: number;
  readonly #deletionsBefore: LargeDeletions;
  #deletions: LargeDeletions;

  constructor(
    { deletions }: { readonly deletions: LargeDeletions },
    dependencies: {
      readonly table: LeaseTable;
      readonly rows: LeaseRows;
      readonly writer: RowWriter;
    },
  ) {
    this.#table = dependencies.table;
    this.#rows = dependencies.rows;
    this.#writer = dependencies.writer;
    this.#deletions = deletions;
    this.#deletionsBefore = deletions;
    this.#lastNumber = this.#table.lastNumber;
  }

  get deletions(): LargeDeletions {
    return this.#deletions;
  }

  /**
   * True if this batch of commands has started or advanced a large deletion (one that is spread
   * over several log entries).
   */
  get hasDeletions(): boolean {
    return this.#deletions !== this.#deletionsBefore;
  }

  /** True if this batch of commands has ended leases whose keys still have rows. */
  get hasEnded(): boolean {
    const before = this.#deletionsBefore.leases;
    const { leases } = this.#deletions;
    return leases.length !== before.length || leases.some((ended, at) => ended !== before[at]);
  }

  get(id: LeaseId): Lease | null {
    const changed = this.#changed.get(id);
    return changed === undefined ? this.#table.get(id) : changed;
  }

  /**
   * Returns the batch's lease changes, to be passed to `LeaseTable.take` once the batch is written.
   */
  changes(): Parameters<LeaseTable["take"]>[0] {
    const checkpointed = { clock: this.#clock, checkpoints: this.#checkpoints };
    return { changes: this.#changed, lastNumber: this.#lastNumber, checkpointed };
  }

  /** Returns true if this batch of commands has changed which keys belong to the lease. */
  isTouched(id: LeaseId): boolean {
    const lease = this.get(id);
    return lease !== null && this.#touched.has(lease.number);
  }

  /**
   * Returns whether all keys that the lease had before this batch of commands are within the key
   * ranges `keys`, such as those that a user may write.
   */
  areKeysAmong(keys: KeyRanges, id: LeaseId): boolean {
    const lease = this.get(id);
    return lease === null || areLeaseKeysAmong(keys, lease, this.#rows.view());
  }

  /**
   * Returns true if this batch of commands has changed which keys belong to the lease, and some of
   * those may be outside `keys`, the ranges that a user may write. Whether the user may use the
   * lease can then be decided only after the batch is written.
   */
  mayLeave(keys: KeyRanges, id: LeaseId): boolean {
    const lease = this.get(id);
    if (lease === null || !this.#touched.has(lease.number)) {
      return false;
    }
    const joined = this.#joined.get(lease.number);
    return !this.areKeysAmong(keys, id) || (joined !== undefined && !keys.covers(joined));
  }

  grant({ id, ttl, owner }: KvLeaseGrantCommand): ProposalRefusal | null {
    if (id === 0) {
      return { code: "NOT_FOUND", message: LEASE_NOT_FOUND };
    }
    if (this.get(id) !== null) {
      return { code: "FAILED_PRECONDITION", message: LEASE_EXISTS };
    }
    this.#lastNumber += 1;
    const lease = { number: this.#lastNumber, ttl, ...(owner === undefined ? {} : { owner }) };
    this.#changed.set(id, lease);
    this.#writer.write({ key: leaseKey(id), value: encodeLease(lease) });
    return null;
  }

  /** Grants, updates or removes a copied lease. It never deletes a key or creates a revision. */
  copy({ id, ttl, owner }: CopiedLease): void {
    const known = this.get(id);
    const facts = { ttl, ...(owner === 0 ? {} : { owner }) };
    if (known === null) {
      if (ttl > 0) {
        this.grant({ type: "leaseGrant", id, ...facts });
      }
    } else if (ttl > 0) {
      const lease = { ...known, ...facts };
      this.#changed.set(id, lease);
      this.#writer.write({ key: leaseKey(id), value: encodeLease(lease) });
    } else if (countLeaseKeys(this.#rows.view(), known, 1) === 0) {
      this.#remove(id);
    }
  }

  revoke(id: LeaseId): ProposalRefusal | null {
    const lease = this.get(id);
    if (lease === null) {
      return { code: "NOT_FOUND", message: LEASE_NOT_FOUND };
    }
    this.#end({ id, lease }, newBudget());
    return null;
  }

  /**
   * Ends the expired leases in the given order, until the limit on what one log entry may delete is
   * reached. The leader sees which leases are left, and proposes their expiry again.
   */
  expire({ term, leases }: KvLeaseExpireCommand, entryTerm: Term): ProposalRefusal | null {
    if (term !== entryTerm) {
      return {
        code: "FAILED_PRECONDITION",
        message: `the leader of term ${term} counted these leases as expired, but this entry is of term ${entryTerm}`,
      };
    }
    const budget = newBudget();
    for (const { id, number } of leases) {
      const lease = this.get(id);
      if (lease?.number === number && isLeft(budget)) {
        this.#end({ id, lease }, budget);
      }
    }
    return null;
  }

  /** Stores the lease clock and checkpoints. A valid checkpoint is never moved back. */
  checkpoint(command: KvLeaseCheckpointCommand, entryTerm: Term): ProposalRefusal | null {
    if (command.term !== entryTerm) {
      return {
        code: "FAILED_PRECONDITION",
        message: `the leader of term ${command.term} made these lease checkpoints, but this entry is of term ${entryTerm}`,
      };
    }
    this.#clock = { ms: command.clockMs };
    this.#writer.write(clockRow(this.#clock));
    for (const { id, number, endMs, opening } of command.leases) {
      const before = this.#checkpointOf(id);
      if (
        this.get(id)?.number === number &&
        (before?.opening !== opening || before.endMs < endMs)
      ) {
        const checkpoint = { endMs, opening };
        this.#checkpoints.set(id, checkpoint);
        this.#writer.write(checkpointRow(id, checkpoint));
      }
    }
    return null;
  }

  #checkpointOf(id: LeaseId): LeaseCheckpoint | null {
    const changed = this.#checkpoints.get(id);
    return changed === undefined ? this.#table.checkpoints.get(id) : changed;
  }

  #remove(id: LeaseId): void {
    this.#changed.set(id, null);
    this.#writer.remove(leaseKey(id));
    if (this.#checkpointOf(id) !== null) {
      this.#checkpoints.set(id, null);
      this.#writer.remove(checkpointKey(id));
    }
  }

  /**
   * Marks all keys within `bounds` as deleted at `revision`. Their rows stay until later cleanup
   * commands remove them.
   */
  endRange({ start, end }: KeyBounds, revision: number): void {
    this.#deletions = this.#deletions.with({ kind: "range", revision, changes: 0, start, end });
  }

  /**
   * Returns true if one of the command's key ranges overlaps a deleted range whose rows still await
   * background removal.
   */
  isAmongDeleted(command: RangeCommand): boolean {
    return isAmongDeleted(command, this.#deletions);
  }

  /**
   * Returns true if the command's key ranges contain so many leftover rows of deleted keys that
   * skipping them would delay the other commands too long.
   */
  isCrowded(command: RangeCommand): boolean {
    return (
      this.isAmongDeleted(command) &&
      isCrowded(command, { view: this.#rows.view(), deletions: this.#deletions })
    );
  }

  /**
   * Writes the next key deletions of the oldest unfinished large deletion (one that is spread over
   * several log entries). Returns false if there is none.
   */
  sweep({ isShort }: KvSweepCommand): boolean {
    const budget = newBudget(isShort === true ? SHORT_SWEEP_FRACTION : 1);
    const [first] = this.#deletions.all;
    if (first?.kind === "lease") {
      this.#deleteKeys(first, budget);
    } else if (first !== undefined) {
      this.#deleteRows(first, budget);
    }
    return first !== undefined;
  }

  /** Detaches a key from one lease and attaches it to another. The id 0 stands for no lease. */
  moveKey(key: Uint8Array, leases: { readonly from: LeaseId; readonly to: LeaseId }): void {
    const { from, to } = leases;
    if (from === to) {
      return;
    }
    const left = this.#touch(from);
    if (left !== null) {
      this.#writer.remove(leaseKeyKey(left, key));
    }
    const joined = this.#touch(to);
    if (joined !== null) {
      this.#writer.write({ key: leaseKeyKey(joined, key), value: LEASE_KEY_VALUE });
      this.#noteJoined(joined, toByteString(key));
    }
  }

  #noteJoined(number: number, key: string): void {
    const { start, end } = this.#joined.get(number) ?? { start: key, end: "" };
    const after = `${key}\0`;
    this.#joined.set(number, {
      start: key < start ? key : start,
      end: after > end ? after : end,
    });
  }

  /**
   * Must be called before a put of a key that does not exist. If the key was deleted but its row
   * still awaits background removal, that deletion is written now, because the new record replaces
   * the old one.
   */
  settle(keyString: string, key: Uint8Array): void {
    const record = this.#deletions.isEmpty ? null : this.#rows.stored(keyString, key);
    const deletion = record === null ? null : this.#deletions.deletionOf(key, record);
    if (record !== null && deletion !== null) {
      this.#deleteKey(deletion, { keyString, key, record });
      this.#deletions = this.#deletions.with({ ...deletion, changes: deletion.changes + 1 });
    }
  }

  /**
   * Restores the list of deletions that await background removal to an earlier state, because a
   * transaction was refused.
   */
  takeBack(deletions: LargeDeletions): void {
    this.#deletions = deletions;
  }

  /**
   * Yields the row writes that are made once per batch of commands: the serial number of the last
   * lease, and the progress of the deletions that are spread over several log entries.
   */
  *finish(): Generator<KeyValueWrite, void, void> {
    if (this.#lastNumber !== this.#table.lastNumber) {
      yield { op: "put", key: LEASE_NUMBER_KEY, value: encodeLeaseNumber(this.#lastNumber) };
    }
    if (!this.hasDeletions) {
      return;
    }
    const left = new Set(this.#deletions.all);
    for (const deletion of this.#deletionsBefore.all) {
      if (!left.delete(deletion)) {
        yield { op: "delete", key: largeDeletionKey(deletion) };
      }
    }
    for (const deletion of left) {
      yield { op: "put", key: largeDeletionKey(deletion), value: encodeLargeDeletion(deletion) };
    }
  }

  /**
   * Records that this batch of commands changes which keys belong to the lease, and returns the
   * lease's serial number; null if there is no such lease.
   */
  #touch(id: LeaseId): number | null {
    const number = id === 0 ? null : (this.get(id)?.number ?? null);
    if (number !== null) {
      this.#touched.add(number);
    }
    return number;
  }

  /**
   * Ends a lease. All its keys count as deleted at one revision, even if they exceed `budget` (what
   * one log entry may delete), so that later entries have to remove some of their rows.
   */
  #end(
    { id, lease }: { readonly id: LeaseId; readonly lease: Lease },
    budget: DeletionBudget,
  ): void {
    const { number } = lease;
    budget.keys -= 1;
    this.#remove(id);
    const next = this.#firstKey(number, budget);
    if (next !== null) {
      const revision = this.#writer.openRevision();
      this.#deleteKeys({ kind: "lease", id, number, revision, changes: 0, next }, budget);
    }
  }

  /**
   * Returns the first existing key of the lease with the serial number `number`; null if there is
   * none. Keys that a range deletion has already deleted are skipped and detached from the lease.
   * If `budget` (what one log entry may delete) runs out, the next key is assumed to exist; at
   * worst, ending the lease then creates a revision without changes.
   */
  #firstKey(number: number, budget: DeletionBudget): Uint8Array | null {
    for (const page of scanPages(this.#rows.view(), leaseKeyBounds(number), 1)) {
      for (const row of page) {
        const key = new Uint8Array(keyOfLeaseKey(row.key));
        const record = this.#deletions.isEmpty ? null : this.#storedOf(key).record;
        if (budget.bytes <= 0 || record === null || !this.#deletions.deletionOf(key, record)) {
          return key;
        }
        this.#pass(number, key, budget);
      }
    }
    return null;
  }

  /**
   * Writes the deletions of an ended lease's keys until `budget` (what one log entry may delete) is
   * used up.
   */
  #deleteKeys(ended: EndedLease, budget: DeletionBudget): void {
    const { end } = leaseKeyBounds(ended.number);
    const start = leaseKeyKey(ended.number, ended.next);
    let { changes } = ended;
    for (const page of scanPages(this.#rows.view(), { start, end })) {
      const keys = page.map((row) => keyOfLeaseKey(row.key));
      this.#rows.prefetch(isLeft(budget) ? keys.slice(0, budget.keys) : []);
      for (const key of keys) {
        if (!isLeft(budget)) {
          this.#deletions = this.#deletions.with({ ...ended, changes, next: new Uint8Array(key) });
          return;
        }
        const row = this.#storedOf(key);
        const deletion = this.#deletions.deletionOf(key, row.record);
        if (deletion !== null && deletion.revision < ended.revision) {
          this.#pass(ended.number, key, budget);
          continue;
        }
        this.#deleteKey({ ...ended, changes }, row);
        changes += 1;
        budget.keys -= 1;
        budget.bytes -= key.length + recordSize(row.record);
      }
    }
    this.#deletions = this.#deletions.without(ended);
  }

  /**
   * Writes the deletions of a deleted range's keys until `budget` (what one log entry may delete)
   * is used up.
   */
  #deleteRows(range: EndedRange, budget: DeletionBudget): void {
    let { changes } = range;
    for (const page of latestRows(this.#rows.view(), range)) {
      for (const { key, record } of page) {
        if (!isLeft(budget)) {
          this.#deletions = this.#deletions.with({ ...range, changes, start: new Uint8Array(key) });
          return;
        }
        budget.keys -= 1;
        budget.bytes -= key.length + recordSize(record);
        // The rows of a deleted range are removed in the background, so a key may have been put
        // again since the deletion. Its record is then not older than the deletion, and stays.
        if (decodeHead(record).modRevision < range.revision) {
          this.#deleteKey({ ...range, changes }, { keyString: toByteString(key), key, record });
          changes += 1;
        }
      }
    }
    this.#deletions = this.#deletions.without(range);
  }

  /** Detaches a key from an ended lease, if a range deletion had already deleted the key. */
  #pass(number: number, key: Uint8Array, budget: DeletionBudget): void {
    this.#writer.remove(leaseKeyKey(number, key));
    budget.bytes -= PASSED_KEY_BYTES;
  }

  #storedOf(key: Uint8Array): LiveRow {
    const keyString = toByteString(key);
    const record = this.#rows.stored(keyString, key);
    if (record === null) {
      throw corruptRow("a key of a lease has no record");
    }
    return { keyString, key, record };
  }

  #deleteKey(deletion: LargeDeletion, row: LiveRow): void {
    const number = deletion.kind === "lease" ? deletion.number : this.#leaseNumberOf(row.record);
    if (number !== null) {
      this.#touched.add(number);
      this.#writer.remove(leaseKeyKey(number, row.key));
    }
    this.#rows.deleteKey(row, { revision: deletion.revision, sub: deletion.changes });
  }

  /**
   * Returns the serial number of the lease that a record is attached to. That lease may have ended
   * since, and its id may now belong to another lease.
   */
  #leaseNumberOf(record: Uint8Array): number | null {
    const { lease } = decodeHead(record);
    return lease === 0
      ? null
      : (this.#deletions.endOfLease(record)?.number ?? this.get(lease)?.number ?? null);
  }
}

function newBudget(fraction = 1): DeletionBudget {
  return { keys: LARGE_DELETION_KEYS_MAX * fraction, bytes: LARGE_DELETION_BYTES_MAX * fraction };
}

function isLeft({ keys, bytes }: DeletionBudget): boolean {
  return keys > 0 && bytes > 0;
}
