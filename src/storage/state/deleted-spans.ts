import { Buffer } from "node:buffer";
import type { KeyValueWrite } from "../../model/key-value.ts";

/**
 * One in this many deleted keys is kept as a sample. The number is a prime, so that commands which
 * delete from several tables in turn leave samples in all of them.
 */
export const DELETIONS_PER_SPAN = 4093;
/**
 * One in this many deleted keys is looked up, to note when its span last changed. The tombstones
 * that this misses take about as long to cross as an iterator takes to open. It is a prime too.
 */
export const DELETIONS_PER_LOOKUP = 61;
/** These limits bound the memory. The start of a long key divides the keys just as well. */
const SAMPLES_MAX = 2048;
const KEY_BYTES_MAX = 1024;
/**
 * A span that still has rows may lose them later, as when keys are deleted in random order. It is
 * due again after a wait that doubles each time, so that each span costs a limited amount of work.
 */
const WAIT_MS_FIRST = 2000;
const WAIT_MS_MAX = 3_600_000;

/** The keys from one sample to the next. */
export class DeletedSpan {
  readonly start: Uint8Array;
  /** The span ends before this key. The last sample's span is empty, and has `start` here. */
  end: Uint8Array;
  /** Says how many samples were taken before the one that begins this span. */
  readonly number: number;
  /** The position in the memtables (see RetainedLogs) of the last known deletion in this span. */
  deletedAt = 0;
  /**
   * True if the span probably has so few rows that it can be covered, and no padding has been
   * written for it yet. That is assumed of a new span, and later only if a read has shown it.
   */
  wantsSeal = true;
  /** After padding, the span is due at once if it has had no deletion since this position. */
  #paddedAt = -1;
  #dueAtMs = 0;
  #waitMs = WAIT_MS_FIRST;

  constructor(start: Uint8Array, number: number) {
    this.start = start;
    this.end = start;
    this.number = number;
  }

  isDue(nowMs: number): boolean {
    const isWaiting = this.wantsSeal || this.deletedAt === this.#paddedAt;
    return this.end !== this.start && (isWaiting || this.#dueAtMs <= nowMs);
  }

  /** Padding is granted once, or spans with constant deletions would ask for it without end. */
  padded(): void {
    this.wantsSeal = false;
    this.#paddedAt = this.deletedAt;
  }

  /** Records a read that covered nothing. The span stays due as long as it wants a seal. */
  postpone(nowMs: number, { wantsSeal }: { readonly wantsSeal: boolean }): void {
    this.wantsSeal = wantsSeal;
    this.#paddedAt = -1;
    this.#dueAtMs = this.#waitMs > WAIT_MS_MAX ? Infinity : nowMs + this.#waitMs;
    this.#waitMs *= 2;
  }

  finish(): void {
    this.postpone(Infinity, { wantsSeal: false });
  }

  /** Gives the span a new end, and makes it due at once. */
  renew(end: Uint8Array, position: number): void {
    this.end = end;
    this.deletedAt = position;
    this.#dueAtMs = 0;
    this.#waitMs = WAIT_MS_FIRST;
  }
}

/**
 * Knows roughly where rows were deleted. Two neighbouring samples of the deleted keys enclose a
 * span with about DELETIONS_PER_SPAN tombstones, in whichever order the keys were deleted. So
 * reading one span takes only milliseconds.
 */
export class DeletedSpans {
  /** The spans in key order. */
  readonly #spans: DeletedSpan[] = [];
  #deletions = 0;

  /** Takes note of the deletions among these writes, which end at `position` in the memtables. */
  wrote(writes: readonly KeyValueWrite[], position: number): void {
    for (const { op, key } of writes) {
      if (op === "delete") {
        this.#deletions += 1;
        if (this.#deletions % DELETIONS_PER_SPAN === 0) {
          this.#add(Buffer.from(key.subarray(0, KEY_BYTES_MAX)), position);
        } else if (this.#deletions % DELETIONS_PER_LOOKUP === 0) {
          const span = this.#spans[this.#firstAfter(key) - 1];
          if (span !== undefined) {
            span.deletedAt = position;
          }
        }
      }
    }
  }

  /** Returns the spans to examine. Each stays due until it is postponed or finished. */
  due(nowMs: number): readonly DeletedSpan[] {
    return this.#spans.filter((span) => span.isDue(nowMs));
  }

  #add(key: Uint8Array, position: number): void {
    const spans = this.#spans;
    const after = this.#firstAfter(key);
    const divided = spans[after - 1];
    const isKnown = divided !== undefined && Buffer.compare(divided.start, key) === 0;
    const at = isKnown ? after - 1 : after;
    const span = new DeletedSpan(key, this.#deletions / DELETIONS_PER_SPAN);
    span.renew(spans[after]?.start ?? key, position);
    spans.splice(at, after - at, span);
    spans[at - 1]?.renew(key, position);
    const expired = spans.findIndex(({ number }) => number <= span.number - SAMPLES_MAX);
    if (expired >= 0) {
      spans.splice(expired, 1);
    }
  }

  #firstAfter(key: Uint8Array): number {
    let [low, high] = [0, this.#spans.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (Buffer.compare(this.#spans[middle]?.start ?? key, key) > 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
