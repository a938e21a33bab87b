import type { WriteJournal } from "./write-journal.ts";

/** These limit the memory of the gaps, and the time that it takes to look through them. */
const GAPS_MAX = 64;
const KEY_BYTES_MAX = 4096;
/**
 * RocksDB drops tombstones when it merges files, so gaps are forgotten in the end. One that took
 * 100 ms to cross is kept for 500 s, which makes the cost of finding it again negligible.
 */
const KEPT_PER_CROSSING = 5000;
/** Scans take slower ways to stay clear of a gap only if it takes this long to cross. */
const LONG_CROSSING_MS = 2;

/**
 * Opening an iterator with bounds takes about this much longer than moving an open one, or as long
 * as crossing 100 tombstones.
 */
const BOUNDED_SCAN_MS = 0.03;
/** For example, a million tombstones make the next 62,500 scans use bounds. */
const DELETIONS_PER_BOUNDED_SCAN = 16;
const BOUNDED_SCANS_MAX = 100_000;

/** A range of stored keys. Each byte is one character, so the strings sort like the keys. */
export interface Span {
  readonly start: string;
  /** Exclusive. */
  readonly end: string;
}

/** A range that has no row, but so many tombstones that an iterator was slow to cross it. */
export interface Gap extends Span {
  readonly crossingMs: number;
  readonly foundAtMs: number;
  /**
   * Which part remains when a key is put into the gap. Only the first put divides a gap in two, and
   * later ones shorten those parts. Otherwise, a series of puts would displace all other gaps.
   */
  readonly keeps: "both" | "start" | "end";
}

/** The known gaps of one state of the rows. An object never changes. */
export class Gaps {
  static readonly NONE: Gaps = new Gaps([]);

  /** In key order, without overlaps. */
  readonly all: readonly Gap[];

  private constructor(all: readonly Gap[]) {
    this.all = all;
  }

  /** Adds a gap, and joins it with those that it touches. The cheapest gaps make room for it. */
  with(gap: Gap): Gaps {
    if (!isKeepable(gap)) {
      return this;
    }
    let joined = gap;
    const others: Gap[] = [];
    for (const other of this.all) {
      if (other.end < gap.start || other.start > gap.end) {
        others.push(other);
      } else {
        const isNeighbour = other.end === gap.start || other.start === gap.end;
        joined = {
          ...joined,
          start: other.start < joined.start ? other.start : joined.start,
          end: other.end > joined.end ? other.end : joined.end,
          crossingMs: isNeighbour
            ? other.crossingMs + joined.crossingMs
            : Math.max(other.crossingMs, joined.crossingMs),
        };
      }
    }
    const kept = others.sort((left, right) => right.crossingMs - left.crossingMs);
    const all = [...kept.slice(0, GAPS_MAX - 1), joined];
    return new Gaps(all.sort((left, right) => (left.start < right.start ? -1 : 1)));
  }

  /** The gaps that remain after these keys were put. */
  afterPuts(keys: readonly string[]): Gaps {
    let { all } = this;
    for (const key of keys) {
      const at = firstEndingAfter(all, key);
      const gap = all[at];
      if (gap !== undefined && gap.start <= key) {
        all = all.toSpliced(at, 1, ...partsAround(gap, key));
      }
    }
    return all === this.all ? this : new Gaps(all);
  }

  withoutOld(nowMs: number): Gaps {
    const isRecent = ({ foundAtMs, crossingMs }: Gap): boolean =>
      nowMs - foundAtMs < crossingMs * KEPT_PER_CROSSING;
    return this.all.every(isRecent) ? this : new Gaps(this.all.filter(isRecent));
  }

  /** The parts of `span` that may have rows, in key order. */
  partsOf({ start, end }: Span): readonly Span[] {
    const parts: Span[] = [];
    let from = start;
    for (let at = firstEndingAfter(this.all, start); from < end; at += 1) {
      const gap = this.all[at];
      const to = gap === undefined || gap.start > end ? end : gap.start;
      if (from < to) {
        parts.push({ start: from, end: to });
      }
      from = gap?.end ?? end;
    }
    return parts;
  }

  hasLongOneAfter(key: string): boolean {
    return this.all.some(({ end, crossingMs }) => crossingMs >= LONG_CROSSING_MS && end > key);
  }
}

/**
 * The gaps of the latest state of a database. Each new view begins with them, so that a run of
 * tombstones is crossed once, and not once by every view.
 */
export class LatestGaps {
  readonly #journal: WriteJournal;
  #gaps = Gaps.NONE;
  /** The gaps take account of all puts up to this position of the journal. */
  #position = 0;
  /** How many of the next scans are worth an iterator with bounds. */
  #boundedScans = 0;
  #deletions = 0;

  constructor({ journal }: { readonly journal: WriteJournal }) {
    this.#journal = journal;
  }

  /** Returns gaps that are valid for an iterator that was created just before this call. */
  current(): Gaps {
    if (this.#gaps.all.length > 0) {
      this.#catchUp();
      this.#gaps = this.#gaps.withoutOld(performance.now());
    }
    return this.#gaps;
  }

  /** Reads the journal before it is overwritten, since all gaps would then have to be forgotten. */
  keepUp(): void {
    if (this.#gaps.all.length > 0 && this.#journal.isFarBehind(this.#position)) {
      this.current();
    }
  }

  /**
   * Decides whether the next scan should protect itself from unknown gaps by an iterator with
   * bounds. Scans do so after rows were deleted or a gap was found, for a number of times that is
   * proportional to the cost of crossing the tombstones. If a scan crosses them afterwards, that
   * adds only a constant to the average scan, and a store without deletions never pays for bounds.
   */
  takeBoundedScan(): boolean {
    const { deletions } = this.#journal;
    const earned = (deletions - this.#deletions) / DELETIONS_PER_BOUNDED_SCAN;
    this.#deletions = deletions;
    const scans = Math.min(this.#boundedScans + earned, BOUNDED_SCANS_MAX);
    this.#boundedScans = scans < 1 ? scans : scans - 1;
    return scans >= 1;
  }

  /** Adds what is left of a gap in a view that has all writes up to `position`. */
  add(gap: Gap, position: number): void {
    this.#boundedScans += gap.crossingMs / BOUNDED_SCAN_MS;
    this.#catchUp();
    for (const part of this.#replay(Gaps.NONE.with(gap), position, this.#position).all) {
      this.#gaps = this.#gaps.with(part);
    }
  }

  #catchUp(): void {
    const { recorded } = this.#journal;
    this.#gaps = this.#replay(this.#gaps, this.#position, recorded);
    this.#position = recorded;
  }

  #replay(gaps: Gaps, from: number, to: number): Gaps {
    if (from === to || gaps.all.length === 0) {
      return gaps;
    }
    const puts = this.#journal.putsBetween(from, to);
    return puts === null ? Gaps.NONE : gaps.afterPuts(puts);
  }
}

function partsAround(gap: Gap, key: string): readonly Gap[] {
  const parts: Gap[] = [
    { ...gap, end: key, keeps: "start" },
    { ...gap, start: `${key}\0`, keeps: "end" },
  ];
  return parts.filter(
    (part) => (gap.keeps === "both" || gap.keeps === part.keeps) && isKeepable(part),
  );
}

function isKeepable({ start, end }: Span): boolean {
  return start < end && start.length <= KEY_BYTES_MAX && end.length <= KEY_BYTES_MAX;
}

function firstEndingAfter(gaps: readonly Gap[], key: string): number {
  let [low, high] = [0, gaps.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((gaps[middle]?.end ?? "") > key) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}
