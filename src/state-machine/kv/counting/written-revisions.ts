import type { KeyValueView } from "../../../model/key-value.ts";
import { changeKey, decodeChange } from "../rows/change-rows.ts";
import { PAGE_BYTES_MAX, PAGE_ROWS_MAX } from "../rows/pages.ts";

/** Measures distances in the history. Only revisions at which a key has changed count. */
export interface RevisionRuler {
  /** Returns a revision that at least `count` revisions follow, or 0 if none is known. */
  beforeLast(count: number): number;
  /** Returns a revision that is at most `count` revisions after the compacted one. */
  afterFirst(count: number): number;
}

interface HistoryEnds {
  readonly compacted: number;
  readonly revision: number;
}

/** Returns the ruler of a history in which every revision has a change. */
export function consecutiveRevisions({ compacted, revision }: HistoryEnds): RevisionRuler {
  return {
    beforeLast: (count) => Math.max(0, revision - count),
    afterFirst: (count) => compacted + count,
  };
}

interface Span {
  readonly after: number;
  readonly through: number;
  /** How many of the span's revisions have changes, or null if they are not counted yet. */
  readonly count: number | null;
}

/**
 * Measures a history whose revision may have jumped. A copy into one tenant can skip a billion
 * revisions, and these must not push the history of its neighbours out of the window. The counts
 * are kept in memory, so a member that has restarted reads the history once more.
 */
export class WrittenRevisions implements RevisionRuler {
  /** The history since the compacted revision, oldest first. */
  #spans: Span[] = [];
  #last: { readonly revision: number; readonly changeCount: number } | null = null;

  get isCounted(): boolean {
    return this.#spans.every(({ count }) => count !== null);
  }

  /** Follows the store. `changeCount` is the state machine's number of puts and deletions. */
  advance(now: HistoryEnds & { readonly changeCount: number }): void {
    const last = this.#last ?? { ...now, revision: 0 };
    const length = now.revision - last.revision;
    this.#last = now;
    // Ordinary writes are not read again. A jump that is smaller than the number of changes beside
    // it goes unnoticed, which is as if these changes had been written one by one.
    const count = length <= now.changeCount - last.changeCount ? length : null;
    const spans = [...this.#spans, { after: last.revision, through: now.revision, count }];
    this.#spans = joined(spans.flatMap((span) => within(span, now)));
  }

  /** Counts one more page of the history. */
  countNext(view: KeyValueView): void {
    const at = this.#spans.findLastIndex(({ count }) => count === null);
    const span = this.#spans[at];
    if (span === undefined) {
      return;
    }
    const rows = view.scan({
      start: changeKey({ revision: span.after + 1, sub: 0 }),
      end: changeKey({ revision: span.through + 1, sub: 0 }),
      limit: PAGE_ROWS_MAX,
      bytesMax: PAGE_BYTES_MAX,
      areHeadsEnough: true,
    });
    const revisions = rows.map((row) => decodeChange(row).revision);
    const through = revisions.at(-1) ?? span.through;
    const counted = { after: span.after, through, count: new Set(revisions).size };
    const rest = through < span.through ? [{ ...span, after: through }] : [];
    this.#spans = joined(this.#spans.toSpliced(at, 1, counted, ...rest));
  }

  beforeLast(wanted: number): number {
    let found = 0;
    for (const { after, count } of this.#spans.toReversed()) {
      found += count ?? 0;
      if (found >= wanted) {
        return after + found - wanted;
      }
    }
    return 0;
  }

  afterFirst(wanted: number): number {
    let left = wanted;
    for (const { after, through, count } of this.#spans) {
      const most = count ?? through - after;
      if (most > left) {
        return after + left;
      }
      left -= most;
    }
    return this.#last?.revision ?? 0;
  }
}

function isConsecutive({ after, through, count }: Span): boolean {
  return count === through - after;
}

/** Cuts a span to the history that exists. If it has jumps, its rest must be counted again. */
function within(span: Span, { compacted, revision }: HistoryEnds): readonly Span[] {
  const [after, through] = [Math.max(span.after, compacted), Math.min(span.through, revision)];
  if (after >= through) {
    return [];
  }
  return after === span.after && through === span.through
    ? [span]
    : [{ after, through, count: isConsecutive(span) ? through - after : null }];
}

/** Joins neighbours to save memory. A span with jumps stays small, because it is less exact. */
function joined(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const span of spans) {
    const before = result.at(-1);
    if (before !== undefined && before.count !== null && span.count !== null) {
      const both = { ...span, after: before.after, count: before.count + span.count };
      if (isConsecutive(both) || both.count <= PAGE_ROWS_MAX) {
        result[result.length - 1] = both;
        continue;
      }
    }
    result.push(span);
  }
  return result;
}
