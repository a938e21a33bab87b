import { OrderedRows, type RowsEditor } from "../../model/ordered-rows.ts";
import { compareBytes } from "../bytes.ts";
import { keyAfter, type RawRange } from "./row-layout.ts";

/**
 * A client may choose the bounds of a scan, and no limit counts their length. A span keeps only
 * bounds up to this length, and otherwise begins or ends at one of its deletions.
 */
const BOUND_BYTES_MAX = 256;

/**
 * The key ranges of a draft in which scans have found deletions and no row. Later scans jump over
 * them, so a loop that deletes the first row of a range steps over each deletion only once.
 *
 * Forgetting a span costs time, but never changes a result. Spans neither overlap nor touch, and
 * each contains a deletion that is not stored yet. So the limits on writes also bound their memory.
 */
export class EmptySpans {
  /**
   * Each span is a row, with its end as the key and its start as the value. This is null until the
   * first span, because most drafts never have one.
   */
  #spans: RowsEditor | null = null;
  readonly #changes: () => OrderedRows;

  /** `changes` returns the draft's present changes, which inside a span are all deletions. */
  constructor({ changes }: { readonly changes: () => OrderedRows }) {
    this.#changes = changes;
  }

  /** Returns what is left of `range` after the span in which a scan would begin, or else null. */
  skip(range: RawRange, reverse: boolean): RawRange | null {
    const from = reverse ? range.end : range.start;
    const span = this.#firstTouching(from, from);
    if (span === null || compareBytes(from, reverse ? span.start : span.end) === 0) {
      return null;
    }
    return reverse ? { start: range.start, end: span.start } : { start: span.end, end: range.end };
  }

  /** Remembers that `range` has no row, and joins it with the spans that it touches. */
  add(range: RawRange): void {
    let { start, end } = range;
    for (let span; (span = this.#firstTouching(start, end)) !== null;) {
      this.#spans?.delete(span.end);
      start = compareBytes(span.start, start) < 0 ? span.start : start;
      end = compareBytes(span.end, end) > 0 ? span.end : end;
    }
    this.#keep({ start, end });
  }

  /**
   * Makes room for a row with this key. Both sides of its span stay known, because a loop may put a
   * row among its deletions in every round.
   */
  split(key: Uint8Array): void {
    const span = this.#firstTouching(key, key);
    if (span !== null && compareBytes(key, span.end) < 0) {
      this.#spans?.delete(span.end);
      this.#keep({ start: span.start, end: key });
      this.#keep({ start: keyAfter(key), end: span.end });
    }
  }

  clear(): void {
    this.#spans = null;
  }

  #firstTouching(start: Uint8Array, end: Uint8Array): RawRange | null {
    const span = this.#spans?.rows.firstFrom(start);
    return span === undefined || compareBytes(span.value, end) > 0
      ? null
      : { start: span.value, end: span.key };
  }

  #keep({ start, end }: RawRange): void {
    const changes = this.#changes();
    const first = changes.firstFrom(start);
    if (first === undefined || compareBytes(first.key, end) >= 0) {
      return;
    }
    const [last] =
      end.length > BOUND_BYTES_MAX ? changes.scan({ start, end, reverse: true, limit: 1 }) : [];
    this.#spans ??= OrderedRows.EMPTY.edit();
    this.#spans.put({
      key: last === undefined ? end : keyAfter(last.key),
      value: start.length > BOUND_BYTES_MAX ? first.key : start,
    });
  }
}
