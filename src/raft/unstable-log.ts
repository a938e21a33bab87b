import { assert } from "../utils/assert.ts";
import type { RaftLogger } from "./dependencies.ts";
import { endOfFitting } from "./entry-size.ts";
import type { Entry, EntryId, LogIndex, Snapshot, Term } from "./types.ts";

const NO_ENTRIES: readonly Entry[] = [];

/**
 * The end of the log that is not known to be durable, and a received snapshot that is not installed
 * yet.
 *
 *   storage ... offset-1 | offset ... offsetInProgress-1 | offsetInProgress ...
 *    durable             | handed out, not acknowledged   | to be handed out
 */
export class UnstableLog {
  /**
   * The index of the first log entry that is not durable yet. If all entries are durable, it is the
   * index that the next entry will have.
   */
  offset: LogIndex;
  offsetInProgress: LogIndex;
  snapshot: Snapshot | null = null;
  snapshotInProgress = false;
  #entries: Entry[] = [];
  readonly #logger: RaftLogger;

  constructor(offset: LogIndex, logger: RaftLogger) {
    this.offset = offset;
    this.offsetInProgress = offset;
    this.#logger = logger;
  }

  get length(): number {
    return this.#entries.length;
  }

  /**
   * If a received snapshot is waiting to be installed, returns the index after that snapshot, which
   * is where the log now starts. Otherwise returns null.
   */
  firstIndex(): LogIndex | null {
    return this.snapshot === null ? null : this.snapshot.metadata.index + 1;
  }

  lastIndex(): LogIndex | null {
    if (this.#entries.length > 0) {
      return this.offset + this.#entries.length - 1;
    }
    return this.snapshot === null ? null : this.snapshot.metadata.index;
  }

  term(index: LogIndex): Term | null {
    if (index < this.offset) {
      return this.snapshot?.metadata.index === index ? this.snapshot.metadata.term : null;
    }
    return this.#entries[index - this.offset]?.term ?? null;
  }

  /** Returns the entries that no Ready has yet handed to the application for writing. */
  nextEntries(): readonly Entry[] {
    return this.hasNextEntries()
      ? this.#entries.slice(this.offsetInProgress - this.offset)
      : NO_ENTRIES;
  }

  hasNextEntries(): boolean {
    return this.offset + this.#entries.length > this.offsetInProgress;
  }

  nextSnapshot(): Snapshot | null {
    return this.snapshotInProgress ? null : this.snapshot;
  }

  /**
   * Records that a Ready has handed all entries that are not durable yet, and the pending snapshot
   * if there is one, to the application for writing, so that later Readies do not repeat them.
   */
  acceptInProgress(): void {
    this.offsetInProgress = this.offset + this.#entries.length;
    this.snapshotInProgress = this.snapshot !== null;
  }

  /**
   * Records that the log up to the entry `id` is durable, and drops those entries from this
   * in-memory buffer. If that entry was replaced while the application was writing it, the entry at
   * its index now has another term, and nothing is dropped.
   */
  stableTo(id: EntryId): void {
    const term = this.term(id.index);
    if (term === null) {
      this.#logger.info(`entry at index ${id.index} missing from unstable log; ignoring`);
      return;
    }
    if (id.index < this.offset) {
      this.#logger.info(`entry at index ${id.index} matched unstable snapshot; ignoring`);
      return;
    }
    if (term !== id.term) {
      this.#logger.info(
        `entry at (index,term)=(${id.index},${id.term}) mismatched with entry at (${id.index},${term}) in unstable log; ignoring`,
      );
      return;
    }
    this.#entries = this.#entries.slice(id.index + 1 - this.offset);
    this.offset = id.index + 1;
    this.offsetInProgress = Math.max(this.offsetInProgress, this.offset);
  }

  stableSnapshotTo(index: LogIndex): void {
    if (this.snapshot?.metadata.index === index) {
      this.snapshot = null;
      this.snapshotInProgress = false;
    }
  }

  /**
   * Discards the entries that are not durable yet, and holds `snapshot` as the new start of the log
   * until it is installed.
   */
  restore(snapshot: Snapshot): void {
    this.offset = snapshot.metadata.index + 1;
    this.offsetInProgress = this.offset;
    this.#entries = [];
    this.snapshot = snapshot;
    this.snapshotInProgress = false;
  }

  /** Appends consecutive `entries`, after removing everything from their first index on. */
  truncateAndAppend(entries: readonly Entry[]): void {
    const first = entries[0]?.index ?? 0;
    const end = this.offset + this.#entries.length;
    if (first < end && first > this.offset) {
      this.#logger.info(`truncate the unstable entries before index ${first}`);
      this.#entries.length = first - this.offset;
      this.offsetInProgress = Math.min(this.offsetInProgress, first);
    } else if (first <= this.offset && first !== end) {
      // The new entries start at or before the first entry that is not durable yet, so they replace
      // all such entries. They may replace the end of the durable log too, which is removed when
      // the new entries are persisted.
      this.#logger.info(`replace the unstable entries from index ${first}`);
      this.#entries = [];
      this.offset = first;
      this.offsetInProgress = first;
    }
    const last = this.offset + this.#entries.length - 1;
    assert(first === last + 1, "entries from {} leave a gap after index {}", first, last);
    for (const entry of entries) {
      this.#entries.push(entry);
    }
  }

  /**
   * Returns the entries from `low` (inclusive) to `high` (exclusive), as many as fit into
   * `maxBytes` but at least one. The range must lie within the entries that are not durable yet.
   */
  slice(
    range: { readonly low: LogIndex; readonly high: LogIndex },
    maxBytes: number,
  ): readonly Entry[] {
    const { low, high } = range;
    const last = this.offset + this.#entries.length - 1;
    assert(
      low >= this.offset && low <= high && high <= last + 1,
      "the unstable log has {} to {}, asked for {} to {}",
      this.offset,
      last,
      low,
      high,
    );
    const start = low - this.offset;
    const end = high - this.offset;
    return this.#entries.slice(start, endOfFitting(this.#entries, { start, end, maxBytes }));
  }
}
