import { sweptRevision } from "../rows/compaction.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { type StoredState, storedCompaction } from "../rows/stored-state.ts";
import {
  type ChangeListener,
  ChangeReader,
  type CompactedChanges,
  type KvChange,
} from "./changes.ts";
import type { StoreViews } from "./store-views.ts";
import { type UnfinishedDeletion, withKnownKeys, withUnknownKeys } from "./unfinished-deletions.ts";

/** Tells listeners about new changes and large deletions, and lets watches read past changes. */
export class ChangeFeed {
  readonly #views: StoreViews;
  readonly #deletionListeners = new Set<() => void>();
  #listener: ChangeListener | null = null;
  #notifiedRevision = 0;
  #unfinished: readonly UnfinishedDeletion[] = [];
  #remembered: CompactedChanges | null = null;

  constructor(views: StoreViews) {
    this.#views = views;
  }

  get hasListener(): boolean {
    return this.#listener !== null;
  }

  get unfinished(): readonly UnfinishedDeletion[] {
    return this.#unfinished;
  }

  listen(listener: ChangeListener | null, revision: number): void {
    this.#listener = listener;
    this.#notifiedRevision = revision;
  }

  observeDeletions(listener: () => void): Disposable {
    this.#deletionListeners.add(listener);
    return { [Symbol.dispose]: () => void this.#deletionListeners.delete(listener) };
  }

  reportDeletions(deletions: LargeDeletions): void {
    for (const listener of deletions.isEmpty ? [] : this.#deletionListeners) {
      listener();
    }
  }

  /** Reports a new state. `collected` are the changes that led to it, or null if unknown. */
  report({ revision, deletions }: StoredState, collected: readonly KvChange[] | null): void {
    const isDeleting = this.#unfinished.length > 0 || !deletions.isEmpty;
    const changes = isDeleting ? this.#followDeletions(deletions, collected) : collected;
    if (this.#listener !== null && (isDeleting || revision > this.#notifiedRevision)) {
      this.#notifiedRevision = revision;
      this.#listener.changed({ revision, changes });
    }
  }

  /**
   * Updates the unfinished deletions, and returns the changes without theirs. Later log entries
   * write those under the deletion's original revision, so they would be out of order.
   */
  #followDeletions(
    deletions: LargeDeletions,
    changes: readonly KvChange[] | null,
  ): readonly KvChange[] | null {
    const known = new Map(this.#unfinished.map((deletion) => [deletion.revision, deletion]));
    this.#unfinished = deletions.all.map(
      (deletion) =>
        known.get(deletion.revision) ??
        (changes === null
          ? withUnknownKeys(deletion)
          : this.#views.read((view) => withKnownKeys(deletion, { changes, view }))),
    );
    const late = new Set([...known.keys(), ...this.#unfinished.map(({ revision }) => revision)]);
    return changes?.filter(({ revision }) => !late.has(revision)) ?? null;
  }

  /** Keeps the changes of the compacted revision, at which watches may still start. */
  remember(changes: CompactedChanges | null): void {
    this.#remembered = changes ?? this.#remembered;
  }

  read<Result>(read: (reader: ChangeReader) => Result, readsHeld: boolean): Result {
    return this.#views.read((view) => {
      const stored = storedCompaction(view);
      const compaction = readsHeld ? { ...stored, revision: sweptRevision(stored) } : stored;
      return read(new ChangeReader(compaction, { view, remembered: this.#remembered }));
    });
  }
}
