import { assert } from "../utils/assert.ts";
import type { RaftLogger } from "./dependencies.ts";
import { countOfFitting, entryBytesOfAll, limitBytes, payloadBytesOfAll } from "./entry-size.ts";
import type { RaftStorage } from "./storage.ts";
import type { Entry, EntryId, LogIndex, Snapshot, Term } from "./types.ts";
import { UnstableLog } from "./unstable-log.ts";

export interface RaftLogOptions {
  readonly applied: LogIndex;
  readonly commit: LogIndex;
  /**
   * The most bytes of committed entries that may be handed to the application in Readies and not
   * yet applied.
   */
  readonly maxApplyingBytes: number;
}

const NO_ENTRIES: readonly Entry[] = [];

/** A batch of committed entries that a Ready has handed to the application to be applied. */
interface Page {
  readonly lastIndex: LogIndex;
  readonly bytes: number;
  readonly payloadBytes: number;
}

/**
 * The whole log: the entries in storage, followed by those that are not durable yet.
 *
 * Invariants: applied <= applying <= committed <= lastIndex; every index from `firstIndex()` to
 * `lastIndex()` has an entry.
 */
export class RaftLog {
  readonly unstable: UnstableLog;
  committed: LogIndex;
  /** The last index that a Ready has handed to the application to be applied. */
  applying: LogIndex;
  applied: LogIndex;
  /**
   * True if this node has deleted its applied state to make space for a snapshot. No entries are
   * handed out for applying until that snapshot is installed.
   */
  isStateMissing = false;
  /**
   * While a leader is stepped during a sync, it commits nothing beyond its own durable entries.
   * Raft would allow more, but every read would then have to wait for that sync.
   */
  commitMax: LogIndex = Infinity;
  readonly #storage: RaftStorage;
  readonly #logger: RaftLogger;
  readonly #maxApplyingBytes: number;
  readonly #pages: Page[] = [];
  #applyingBytes = 0;
  /**
   * True while no further committed entries are handed to the application, until it reports
   * progress in applying. This happens when the last batch could not hold all committed entries, or
   * when the limit on the bytes being applied is reached.
   */
  #isApplyingPaused = false;
  /** True while the next entry to apply is damaged on disk and waits to be repaired. */
  #isNextDamaged = false;
  /** The entries that the application has postponed, so that they need not be read again. */
  #postponed = NO_ENTRIES;

  constructor(
    options: RaftLogOptions,
    dependencies: { readonly storage: RaftStorage; readonly logger: RaftLogger },
  ) {
    this.#storage = dependencies.storage;
    this.#logger = dependencies.logger;
    this.#maxApplyingBytes = options.maxApplyingBytes;
    const first = this.#storage.firstIndex();
    const last = this.#storage.lastIndex();
    this.unstable = new UnstableLog(last + 1, this.#logger);
    // A snapshot contains only committed entries, whatever the stored commit index says.
    this.committed = Math.max(options.commit, first - 1);
    this.applied = Math.max(options.applied, first - 1);
    this.applying = this.applied;
    assert(
      this.committed <= last,
      "the stored commit index {} is above the last stored index {}",
      options.commit,
      last,
    );
    assert(
      this.applied <= this.committed,
      "the applied index {} is above the stored commit index {}",
      options.applied,
      this.committed,
    );
  }

  firstIndex(): LogIndex {
    return this.unstable.firstIndex() ?? this.#storage.firstIndex();
  }

  lastIndex(): LogIndex {
    return this.unstable.lastIndex() ?? this.#storage.lastIndex();
  }

  /**
   * Returns the term of the entry at `index`, or null if the entry is compacted or does not exist.
   */
  term(index: LogIndex): Term | null {
    const unstable = this.unstable.term(index);
    if (unstable !== null) {
      return unstable;
    }
    // The range of known terms starts one index before the first entry of the log. That index has
    // the term of the snapshot, which is needed to check the next append.
    if (index + 1 < this.firstIndex() || index > this.lastIndex()) {
      return null;
    }
    const stored = this.#storage.term(index);
    return stored.kind === "term" ? stored.term : null;
  }

  lastEntryId(): EntryId {
    const index = this.lastIndex();
    const term = this.term(index);
    assert(term !== null, "the last entry, index {}, has no term", index);
    return { term, index };
  }

  /** Returns true if new entries wait to be stored, and replace nothing that is stored. */
  onlyGrows(): boolean {
    const { unstable } = this;
    return (
      unstable.hasNextEntries() &&
      unstable.snapshot === null &&
      unstable.offsetInProgress === unstable.offset &&
      unstable.offset === this.#storage.lastIndex() + 1
    );
  }

  matches(id: EntryId): boolean {
    return this.term(id.index) === id.term;
  }

  /**
   * A candidate's log is up to date if its last term is higher, or if that is equal and the log is
   * at least as long (Raft section 5.4.1).
   */
  isUpToDate(candidate: EntryId): boolean {
    const last = this.lastEntryId();
    return (
      candidate.term > last.term || (candidate.term === last.term && candidate.index >= last.index)
    );
  }

  /**
   * Appends the entries of a leader if `previous` is in this log, and adopts its commit index as
   * far as these entries reach. Returns the last index known to agree with the leader's log, or
   * null if `previous` is not in this log.
   */
  appendFromLeader(
    previous: EntryId,
    message: { readonly entries: readonly Entry[]; readonly commit: LogIndex },
  ): LogIndex | null {
    if (!this.matches(previous)) {
      return null;
    }
    const { entries } = message;
    const last = previous.index + entries.length;
    const conflict = this.#findConflict(entries);
    if (conflict !== null) {
      assert(
        conflict > this.committed,
        "entry {} conflicts with a committed entry [committed({})]",
        conflict,
        this.committed,
      );
      this.unstable.truncateAndAppend(entries.slice(conflict - previous.index - 1));
    }
    this.commitTo(Math.min(message.commit, last));
    return last;
  }

  /** Appends the leader's own entries. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) {
      return;
    }
    assert(
      first.index > this.committed,
      "cannot replace entry {}: {} is committed",
      first.index,
      this.committed,
    );
    this.unstable.truncateAndAppend(entries);
  }

  /**
   * The index of the first entry that is missing here or has another term; null if all entries are
   * here.
   */
  #findConflict(entries: readonly Entry[]): LogIndex | null {
    for (const entry of entries) {
      if (!this.matches(entry)) {
        if (entry.index <= this.lastIndex()) {
          this.#logger.info(
            `found conflict at index ${entry.index} [existing term: ${this.term(entry.index) ?? 0}, conflicting term: ${entry.term}]`,
          );
        }
        return entry.index;
      }
    }
    return null;
  }

  /**
   * Guesses where this log diverges from one that has `term` at `index`: the highest index up to
   * `index` whose term here is at most `term`. All entries after it have later terms than the other
   * log can have there. The returned term is 0 if it is unknown.
   */
  findConflictByTerm(index: LogIndex, term: Term): EntryId {
    const mayAgree = (at: LogIndex): boolean => (this.term(at) ?? 0) <= term;
    if (mayAgree(index)) {
      return { index, term: this.term(index) ?? 0 };
    }
    // Search for the highest index whose term is at most `term`. A binary search works, and reads
    // only a few terms, because terms never decrease along a log and the unknown terms of compacted
    // entries count as 0.
    let low = 0;
    let high = index;
    while (high - low > 1) {
      const middle = low + Math.floor((high - low) / 2);
      if (mayAgree(middle)) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return { index: low, term: low === 0 ? 0 : (this.term(low) ?? 0) };
  }

  commitTo(index: LogIndex): void {
    if (index > this.committed) {
      const last = this.lastIndex();
      assert(
        index <= last,
        "told to commit {}, but the last index is {}: this node has lost a part of its log",
        index,
        last,
      );
      this.committed = index;
    }
  }

  /**
   * Commits up to `id` if this log has that entry, and returns true if the commit index rose. A
   * leader passes its own term, because only entries of that term may be committed by counting
   * acknowledgements (Raft section 5.4.2).
   */
  maybeCommit(id: EntryId): boolean {
    if (id.term === 0 || id.index <= this.committed || !this.matches(id)) {
      return false;
    }
    this.commitTo(id.index);
    return true;
  }

  /** Replaces the whole log by a snapshot that is not installed yet. */
  restore(snapshot: Snapshot): void {
    const { index, term } = snapshot.metadata;
    this.#logger.info(
      `log [${this.describe()}] starts to restore snapshot [index: ${index}, term: ${term}]`,
    );
    this.committed = index;
    this.isStateMissing = false;
    this.#postponed = NO_ENTRIES;
    this.unstable.restore(snapshot);
  }

  describe(): string {
    const { unstable } = this;
    return `committed=${this.committed}, applied=${this.applied}, applying=${this.applying}, unstable.offset=${unstable.offset}, unstable.offsetInProgress=${unstable.offsetInProgress}, len(unstable.Entries)=${unstable.length}`;
  }

  /**
   * Returns the next batch of committed entries to apply. Entries that are not durable yet are
   * included only with `allowUnstable`.
   */
  nextCommittedEntries(allowUnstable: boolean): readonly Entry[] {
    if (!this.hasNextCommittedEntries(allowUnstable)) {
      return NO_ENTRIES;
    }
    if (this.#postponed.length > 0) {
      return this.#postponed;
    }
    const page = this.slice(
      { low: this.applying + 1, high: this.#maxAppliable(allowUnstable) + 1 },
      this.#maxApplyingBytes - this.#applyingBytes,
    );
    this.#isNextDamaged = page.length === 0;
    return page;
  }

  /**
   * Lets the next Ready try again to read the next entry to apply, after that entry was found
   * damaged on disk. Each tick calls this, because the entry may have been repaired meanwhile.
   */
  retryDamaged(): void {
    this.#isNextDamaged = false;
  }

  hasNextCommittedEntries(allowUnstable: boolean): boolean {
    // A snapshot must be installed before the entries that follow it.
    return (
      !this.#isApplyingPaused &&
      !this.#isNextDamaged &&
      !this.isStateMissing &&
      this.unstable.snapshot === null &&
      this.#maxAppliable(allowUnstable) > this.applying
    );
  }

  #maxAppliable(allowUnstable: boolean): LogIndex {
    return allowUnstable ? this.committed : Math.min(this.committed, this.unstable.offset - 1);
  }

  /** Records that a Ready has handed `entries` to the application to be applied. */
  acceptApplying(entries: readonly Entry[], allowUnstable: boolean): void {
    const last = entries.at(-1);
    if (last === undefined) {
      return;
    }
    this.#postponed = NO_ENTRIES;
    const bytes = entryBytesOfAll(entries);
    this.#pages.push({
      lastIndex: last.index,
      bytes,
      payloadBytes: payloadBytesOfAll(entries),
    });
    this.applying = last.index;
    this.#applyingBytes += bytes;
    this.#isApplyingPaused =
      this.#applyingBytes >= this.#maxApplyingBytes ||
      last.index < this.#maxAppliable(allowUnstable);
  }

  /**
   * Takes back `entries`, which must be the end of the batch that was handed out last. They are
   * handed out again after the next call of `appliedTo`.
   */
  postpone(entries: readonly Entry[]): void {
    const page = this.#pages.pop();
    assert(
      page !== undefined && page.lastIndex === entries.at(-1)?.index,
      "only the last entries that were handed out can be postponed, which end at {}",
      this.applying,
    );
    const bytes = entryBytesOfAll(entries);
    this.applying -= entries.length;
    this.#applyingBytes -= bytes;
    this.#pages.push({
      lastIndex: this.applying,
      bytes: page.bytes - bytes,
      payloadBytes: page.payloadBytes - payloadBytesOfAll(entries),
    });
    this.#postponed = entries;
    this.#isApplyingPaused = true;
  }

  /**
   * Records that the entries up to `index` are applied. Returns the payload bytes of the batches of
   * committed entries that are now completely applied.
   */
  appliedTo(index: LogIndex): number {
    assert(
      index >= this.applied && index <= this.committed,
      "applied({}) is out of range [applied({}), committed({})]",
      index,
      this.applied,
      this.committed,
    );
    this.applied = index;
    this.applying = Math.max(this.applying, index);
    let payload = 0;
    let done = 0;
    for (const page of this.#pages) {
      if (page.lastIndex > index) {
        break;
      }
      payload += page.payloadBytes;
      this.#applyingBytes -= page.bytes;
      done += 1;
    }
    this.#pages.splice(0, done);
    this.#isApplyingPaused = this.#applyingBytes >= this.#maxApplyingBytes;
    return payload;
  }

  /** Entries from `low` to the end, as many as fit; null if `low` is compacted. */
  entriesFrom(low: LogIndex, maxBytes: number): readonly Entry[] | null {
    const last = this.lastIndex();
    if (low > last) {
      return NO_ENTRIES;
    }
    return low < this.firstIndex() ? null : this.slice({ low, high: last + 1 }, maxBytes);
  }

  /**
   * Entries from `low` to `high` (exclusive), as many as fit but at least one. The result is empty
   * only if the first entry is damaged.
   */
  slice(
    range: { readonly low: LogIndex; readonly high: LogIndex },
    maxBytes: number,
  ): readonly Entry[] {
    const { low, high } = range;
    const first = this.firstIndex();
    const last = this.lastIndex();
    assert(
      low >= first && low < high && high <= last + 1,
      "entries {} to {} are outside of the log, {} to {}",
      low,
      high,
      first,
      last,
    );
    const { offset } = this.unstable;
    if (low >= offset) {
      return this.unstable.slice(range, maxBytes);
    }
    const storedEnd = Math.min(high, offset);
    // Ask the storage for no more entries than can fit into `maxBytes`, instead of the whole range.
    // A storage may read everything that it is asked for before it checks sizes, and would do so
    // for every message to a peer that lacks the whole log.
    const readEnd = Math.min(storedEnd, low + countOfFitting(maxBytes));
    const read = this.#storage.entries(low, readEnd, maxBytes);
    if (read.kind === "damaged") {
      return NO_ENTRIES;
    }
    assert(
      read.kind === "entries",
      "entries {} to {} cannot be read from storage: {}",
      low,
      readEnd,
      read.kind,
    );
    // Apply the size limit again to the entries that the storage returned. A storage that returns
    // more than `maxBytes` must not make append messages or batches of committed entries larger.
    const stored = limitBytes(read.entries, maxBytes);
    if (storedEnd === high || low + stored.length < storedEnd) {
      return stored;
    }
    const room = maxBytes - entryBytesOfAll(stored);
    if (room <= 0) {
      return stored;
    }
    const unstable = this.unstable.slice({ low: offset, high }, room);
    // The result consists of entries from storage, followed by entries that are not durable yet
    // (`unstable`). Reading the latter returns at least one entry even if it exceeds the remaining
    // bytes (`room`). In that case return only the stored entries.
    return entryBytesOfAll(unstable) > room ? stored : [...stored, ...unstable];
  }

  /** Returns the newest snapshot, or null while the storage is still creating one. */
  snapshot(): Snapshot | null {
    return this.unstable.snapshot ?? this.#storage.snapshot();
  }
}
