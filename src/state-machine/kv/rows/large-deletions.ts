import type { KeyValueView } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { LeaseId } from "../commands/operations.ts";
import {
  decodeEndedLease,
  decodeEndedRange,
  type EndedLease,
  type EndedRange,
  type LargeDeletion,
} from "./large-deletion-rows.ts";
import { latestKey, TABLE_ENDED_LEASES, TABLE_ENDED_RANGES } from "./layout.ts";
import { scanPages } from "./pages.ts";
import { decodeHead } from "./stored-record.ts";

/**
 * A deletion of very many keys is spread over several log entries. These limits say how many keys
 * one entry deletes, and about how many bytes of records. Like the limits of the cleanup after a
 * compaction, they are part of the command format.
 */
export const LARGE_DELETION_KEYS_MAX = 2000;
export const LARGE_DELETION_BYTES_MAX: number = 1024 * 1024;
/** A short sweep deletes this fraction of both limits. It is part of the command format too. */
export const SHORT_SWEEP_FRACTION: number = 1 / 8;

/**
 * The set of large deletions (those spread over several log entries) whose keys still have rows.
 * Usually it is empty, and then it adds no cost to reads.
 */
export class LargeDeletions {
  static readonly NONE: LargeDeletions = new LargeDeletions([]);

  /**
   * All deletions whose rows are still being removed in the background, sorted by revision. Each
   * revision has at most one.
   */
  readonly all: readonly LargeDeletion[];
  readonly ranges: readonly EndedRange[];
  readonly leases: readonly EndedLease[];
  readonly #leasesById = new Map<LeaseId, EndedLease[]>();

  private constructor(all: readonly LargeDeletion[]) {
    this.all = all;
    this.ranges = all.filter((deletion) => deletion.kind === "range");
    this.leases = all.filter((deletion) => deletion.kind === "lease");
    for (const ended of this.leases) {
      const others = this.#leasesById.get(ended.id);
      if (others === undefined) {
        this.#leasesById.set(ended.id, [ended]);
      } else {
        others.push(ended);
      }
    }
  }

  /** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
  static load(view: KeyValueView): LargeDeletions {
    const all: LargeDeletion[] = [];
    const start = Uint8Array.of(TABLE_ENDED_LEASES);
    for (const page of scanPages(view, { start, end: Uint8Array.of(TABLE_ENDED_RANGES + 1) })) {
      for (const row of page) {
        all.push(row.key[0] === TABLE_ENDED_LEASES ? decodeEndedLease(row) : decodeEndedRange(row));
      }
    }
    return LargeDeletions.#of(all);
  }

  static #of(all: readonly LargeDeletion[]): LargeDeletions {
    return all.length === 0
      ? LargeDeletions.NONE
      : new LargeDeletions(all.toSorted((left, right) => left.revision - right.revision));
  }

  get isEmpty(): boolean {
    return this.all.length === 0;
  }

  /**
   * Returns a copy with the deletion added. It replaces an existing deletion of the same revision.
   */
  with(deletion: LargeDeletion): LargeDeletions {
    return LargeDeletions.#of([...this.#allBut(deletion), deletion]);
  }

  without(deletion: Pick<LargeDeletion, "revision">): LargeDeletions {
    return LargeDeletions.#of(this.#allBut(deletion));
  }

  /**
   * Returns the large deletion (one whose rows are still being removed in the background) that has
   * deleted the key with this latest record; null if none has.
   */
  deletionOf(key: Uint8Array, record: Uint8Array): LargeDeletion | null {
    if (this.isEmpty) {
      return null;
    }
    const ended = this.endOfLease(record);
    const range = this.rangeOf(key, record);
    if (ended === null || range === null) {
      return ended ?? range;
    }
    return ended.revision < range.revision ? ended : range;
  }

  /**
   * Returns the ended lease that this record was attached to, if that lease had so many keys that
   * their rows are still being removed in the background. Otherwise returns null.
   */
  endOfLease(record: Uint8Array): EndedLease | null {
    if (this.leases.length === 0) {
      return null;
    }
    const { lease, modRevision } = decodeHead(record);
    return this.#leasesById.get(lease)?.find(({ revision }) => modRevision < revision) ?? null;
  }

  /**
   * Returns the earliest range deletion that covers this record; null if there is none. `KeyCounts`
   * does not count such records, even if the end of a lease deleted them too.
   */
  rangeOf(key: Uint8Array, record: Uint8Array): EndedRange | null {
    if (!this.ranges.some((range) => isWithin(key, range))) {
      return null;
    }
    const { modRevision } = decodeHead(record);
    return (
      this.ranges.find((range) => modRevision < range.revision && isWithin(key, range)) ?? null
    );
  }

  /**
   * True if the latest record of `key` was deleted by a large range deletion whose rows are still
   * being removed in the background. The record is read only if the key lies within such a range.
   */
  hasRangeWith(key: Uint8Array, view: KeyValueView): boolean {
    if (!this.ranges.some((range) => isWithin(key, range))) {
      return false;
    }
    const record = view.get(latestKey(key));
    return record !== null && this.rangeOf(key, record) !== null;
  }

  #allBut({ revision }: Pick<LargeDeletion, "revision">): readonly LargeDeletion[] {
    return this.all.filter((other) => other.revision !== revision);
  }
}

export function isWithin(
  key: Uint8Array,
  { start, end }: Pick<EndedRange, "start" | "end">,
): boolean {
  return compareBytes(key, start) >= 0 && (end === null || compareBytes(key, end) < 0);
}
