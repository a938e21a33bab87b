import type { KeyValue, KeyValueView, SingleRows } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import {
  type Change,
  changeKey,
  type ChangePosition,
  decodeChange,
  isAfter,
} from "../rows/change-rows.ts";
import type { Compaction } from "../rows/compaction.ts";
import { scanPages } from "../rows/pages.ts";
import {
  findChange,
  followTogether,
  headValidAt,
  replacedHead,
  replacedRecord,
  wholeRecord,
} from "../rows/record-rows.ts";
import { decodeHead } from "../rows/stored-record.ts";

/**
 * Watches read past changes in pages. A page ends with the revision in which it reaches this many
 * changes, or reaches its size limit in bytes.
 */
export const CHANGES_PAGE_MAX = 256;
const CHANGES_PAGE_BYTES_MAX: number = 1024 * 1024;
/**
 * The most changes of one revision in a page. A larger revision continues on the next page. It
 * usually comes from the deletion of a very large range or lease, but can also come from a
 * transaction, for example one that deletes 9,000 keys and puts 9,000 others.
 */
export const REVISION_CHANGES_MAX = 11_000;
/**
 * A watch may start at the compacted revision, so that revision's changes are kept in memory when
 * their rows are removed from disk. This is done only if there are at most this many.
 */
const REMEMBERED_CHANGES_MAX = 1000;

/** A put or deletion of one key, without its records. */
export interface KeyChange extends Pick<Change, "revision" | "sub" | "kind"> {
  /** The key as a byte string, which sorts like its bytes. */
  readonly key: string;
}

/** The new and the previous record of a change, in their stored form. */
export interface ChangeRecords {
  /** The record that a put has written; null for a deletion. */
  readonly record: Uint8Array | null;
  /** The record before the change; null if the key did not exist. */
  readonly previous: Uint8Array | null;
}

/**
 * A change with its records. `previous` may be only a reference to the stored record, which
 * `ChangeReader.follow` resolves.
 */
export type KvChange = KeyChange & ChangeRecords;

/**
 * A listener that is told about changes as soon as they can be read. It must not throw or block.
 */
export interface ChangeListener {
  /**
   * The store has reached `revision`, or a large deletion has made progress. `changes` are those
   * since the last call, in order, without those of deletions that are or were among the state
   * machine's `unfinishedDeletions`. They are null if they were not collected, because the listener
   * is new or the state was replaced by a snapshot.
   */
  changed(update: {
    readonly revision: number;
    readonly changes: readonly KvChange[] | null;
  }): void;
}

/**
 * The changes of the compacted revision. As in etcd, watches may still begin there, but the cleanup
 * after a compaction removes these changes from disk too. So a member remembers them until it
 * restarts.
 */
export interface CompactedChanges {
  readonly revision: number;
  readonly changes: readonly KeyChange[];
}

/**
 * Returns the changes of the compacted revision if the next sweep (a command that removes compacted
 * rows) is the first to remove any of them, so that they can be kept in memory for watches. Returns
 * null otherwise, or if there are too many. It must be called before the sweep.
 */
export function changesToRemember(
  view: KeyValueView,
  sweep: { readonly before: Compaction; readonly after: Compaction },
): CompactedChanges | null {
  const { revision, next } = sweep.before;
  const isWhole = next.revision < revision || (next.revision === revision && next.sub === 0);
  const isTouched = isAfter(sweep.after.next, { revision, sub: 0 });
  if (!isWhole || !isTouched) {
    return null;
  }
  const bounds = {
    start: changeKey({ revision, sub: 0 }),
    end: changeKey({ revision: revision + 1, sub: 0 }),
  };
  const rows = view.scan({ ...bounds, limit: REMEMBERED_CHANGES_MAX + 1, areHeadsEnough: true });
  return rows.length > REMEMBERED_CHANGES_MAX ? null : { revision, changes: rows.map(toKeyChange) };
}

/**
 * Reads past changes from a view of the store, which must stay open. The changes of the state
 * machine's `unfinishedDeletions` are incomplete.
 */
export class ChangeReader {
  readonly #view: KeyValueView;
  readonly #compactedRevision: number;
  readonly #remembered: CompactedChanges | null;
  /**
   * The first revision whose changes can all be read. Changes of earlier revisions may be missing.
   */
  readonly firstRevision: number;

  constructor(
    { revision, next }: Compaction,
    dependencies: {
      readonly view: KeyValueView;
      readonly remembered: CompactedChanges | null;
    },
  ) {
    const isSwept = isAfter(next, { revision, sub: 0 });
    const { view, remembered } = dependencies;
    this.#view = view;
    this.#compactedRevision = revision;
    this.#remembered = isSwept && remembered?.revision === revision ? remembered : null;
    this.firstRevision = isSwept && this.#remembered === null ? revision + 1 : revision;
  }

  /**
   * Reads one page of changes, starting at `from`. `next` is the position at which to continue; it
   * equals `end` if all changes before `end` were read.
   */
  read({ from, end }: { readonly from: ChangePosition; readonly end: ChangePosition }): {
    readonly changes: readonly KeyChange[];
    readonly next: ChangePosition;
  } {
    const remembered = from.revision <= this.#compactedRevision ? this.#remembered : null;
    const changes: KeyChange[] = (remembered?.changes ?? []).filter(
      (change) => !isAfter(from, change),
    );
    // If the changes of the compacted revision were taken from memory, start reading the store at
    // the next revision. Some of their rows may still be on disk, and would be reported twice.
    const start = remembered === null ? from : { revision: this.#compactedRevision + 1, sub: 0 };
    let bytes = 0;
    /** How many of the changes collected so far belong to the most recent revision among them. */
    let count = 0;
    const rows = { start: changeKey(start), end: changeKey(end), areHeadsEnough: true };
    for (const page of scanPages(this.#view, rows)) {
      for (const row of page) {
        const change = toKeyChange(row);
        const last = changes.at(-1);
        const isSame = last?.revision === change.revision;
        const isFull = isSame
          ? count >= REVISION_CHANGES_MAX
          : changes.length >= CHANGES_PAGE_MAX || bytes >= CHANGES_PAGE_BYTES_MAX;
        if (last !== undefined && isFull) {
          const { revision, sub } = isSame ? change : { revision: last.revision + 1, sub: 0 };
          return { changes, next: { revision, sub } };
        }
        changes.push(change);
        bytes += change.key.length;
        count = isSame ? count + 1 : 1;
      }
    }
    return { changes, next: end };
  }

  /**
   * Returns the changes with each reference (a stub that points to a record stored elsewhere) in
   * `previous` replaced by the whole record, or by null if a compaction has removed that record
   * since.
   */
  follow(changes: readonly ChangeRecords[]): readonly ChangeRecords[] {
    return followChanges(this.#view, changes);
  }

  /**
   * Reads the new and the previous record of a change. Returns null for a put that a deletion in
   * the same transaction has undone: its record was never visible and is not stored, so only
   * listeners see it.
   *
   * Without `withPrevious`, the previous record may lack its value. That saves a read, and a
   * damaged value does not stop a watch that would not show it.
   */
  records(
    { revision, sub, kind, key }: KeyChange,
    { withPrevious }: { readonly withPrevious: boolean } = { withPrevious: true },
  ): ChangeRecords | null {
    const change = findChange(this.#view, { revision, sub });
    // As in etcd, no previous record is reported for a change at or before the compacted revision.
    const previous = (): Uint8Array | null =>
      change !== null && revision > this.#compactedRevision
        ? (withPrevious ? replacedRecord : replacedHead)(this.#view, change)
        : null;
    if (kind === "delete") {
      return { record: null, previous: previous() };
    }
    const keyBytes = fromByteString(key);
    const found = change?.record ?? headValidAt(this.#view, { key: keyBytes, revision });
    const head = found === null ? null : decodeHead(found);
    if (found === null || head?.modRevision !== revision) {
      return null;
    }
    const record = wholeRecord(this.#view, { key: keyBytes, record: found });
    return { record, previous: head.createRevision === revision ? null : previous() };
  }
}

function toKeyChange(row: KeyValue): KeyChange {
  const { revision, sub, kind, key } = decodeChange(row);
  return { revision, sub, kind, key: toByteString(key) };
}

/** Does the work of `ChangeReader.follow`. */
export function followChanges(
  rows: SingleRows,
  changes: readonly ChangeRecords[],
): readonly ChangeRecords[] {
  const follow = followTogether(
    rows,
    changes.flatMap(({ previous }) => (previous === null ? [] : [previous])),
  );
  return changes.map(({ record, previous }) => {
    return { record, previous: previous === null ? null : follow(previous) };
  });
}
