import { Buffer } from "node:buffer";
import type { WriteJournal } from "./write-journal.ts";

/**
 * Limits on the number of remembered runs of tombstones and on the length of their
 * keys. They bound the memory for runs and the time to search them.
 */
const RUNS_MAX = 64;
const KEY_BYTES_MAX = 4096;
/**
 * A long run of RocksDB tombstones is remembered, so that scans can skip it, for this many times as
 * long as an iterator took to cross it. It must be forgotten eventually, because RocksDB drops
 * tombstones when it merges files. For example, a run that took 100 ms is remembered for 500 s,
 * which makes the cost of finding it again negligible.
 */
const KEPT_PER_CROSSING = 5000;
/**
 * If a known run of RocksDB tombstones takes at least this long to cross, scans of the keys before
 * it take precautions against running into it. For shorter runs, the precautions are not worth
 * their cost.
 */
const LONG_CROSSING_MS = 0.5;

/**
 * Opening an iterator with bounds takes about this much longer than moving an open one, or as long
 * as crossing 100 tombstones.
 */
const BOUNDED_SCAN_MS = 0.03;
/**
 * For every so many deletions, one later scan uses an iterator with bounds, which cannot run into
 * tombstones beyond its range. For example, a million tombstones make the next 62,500 scans use
 * bounds.
 */
const DELETIONS_PER_BOUNDED_SCAN = 16;
const BOUNDED_SCANS_MAX = 100_000;

/**
 * A slow read is normally repeated to find out whether a long run of RocksDB tombstones caused it.
 * If none is found, this many further slow reads are not repeated. A cold disk makes all reads
 * slow, and doing each of them twice would make that worse.
 */
const READS_IGNORED_AFTER_FAILURE = 16;
const IGNORED_READ_MS_MAX = 10;

/** A range of stored keys. Each byte is one character, so the strings sort like the keys. */
export interface Span {
  readonly start: string;
  /** The range ends before this key. */
  readonly end: string;
}

/** A key range that has no row, but so many tombstones that an iterator was slow to cross it. */
export interface TombstoneRun extends Span {
  readonly crossingMs: number;
  readonly foundAtMs: number;
  /**
   * Says what happens to this remembered run of tombstones when a key inside it is put, which
   * splits it in two. With "both", the initial setting, both parts stay remembered. After that,
   * only the part with the wider key range stays, because a series of puts would otherwise fill the
   * limited list of runs with fragments. "start" or "end" names the part to keep if neither is
   * wider.
   */
  readonly keeps: "both" | "start" | "end";
  /**
   * True if a RocksDB iterator without bounds, while scanning an earlier key range, has overshot
   * the end of that range and run into this run of tombstones.
   */
  readonly wasOverrun: boolean;
  /**
   * A live row directly before this run of tombstones stops iterators from running into it. This
   * field says when such a row was last known to exist, as the position in the journal of recent
   * writes and the number of deletions at that time. That is used to tell whether the row may have
   * been deleted since. It is null if no such row was ever known.
   */
  readonly anchored: { readonly position: number; readonly deletions: number } | null;
}

/** An immutable set of the runs of tombstones known in one state of the rows. */
export class TombstoneRuns {
  static readonly NONE: TombstoneRuns = new TombstoneRuns([]);

  /** The known runs of tombstones, in key order. They do not overlap. */
  readonly all: readonly TombstoneRun[];

  private constructor(all: readonly TombstoneRun[]) {
    this.all = all;
  }

  /**
   * Returns a set with `run` added and merged with the runs that it
   * touches. If the set is full, the runs that an iterator crosses fastest are dropped.
   */
  with(run: TombstoneRun): TombstoneRuns {
    if (!isKeepable(run)) {
      return this;
    }
    let joined = run;
    const others: TombstoneRun[] = [];
    for (const other of this.all) {
      if (other.end < run.start || other.start > run.end) {
        others.push(other);
      } else {
        const isNeighbour = other.end === run.start || other.start === run.end;
        joined = {
          ...joined,
          start: other.start < joined.start ? other.start : joined.start,
          end: other.end > joined.end ? other.end : joined.end,
          wasOverrun: other.wasOverrun || joined.wasOverrun,
          anchored: other.start < joined.start ? other.anchored : joined.anchored,
          crossingMs: isNeighbour
            ? other.crossingMs + joined.crossingMs
            : Math.max(other.crossingMs, joined.crossingMs),
        };
      }
    }
    const kept = others.sort((left, right) => right.crossingMs - left.crossingMs);
    const all = [...kept.slice(0, RUNS_MAX - 1), joined];
    return new TombstoneRuns(all.sort((left, right) => (left.start < right.start ? -1 : 1)));
  }

  /** Returns the runs of tombstones that remain after these keys were put. */
  afterPuts(keys: readonly string[]): TombstoneRuns {
    let { all } = this;
    for (const key of keys) {
      const at = firstEndingAfter(all, key);
      const run = all[at];
      if (run !== undefined && run.start <= key) {
        all = all.toSpliced(at, 1, ...partsAround(run, key));
      }
    }
    return all === this.all ? this : new TombstoneRuns(all);
  }

  withoutOld(nowMs: number): TombstoneRuns {
    const isRecent = ({ foundAtMs, crossingMs }: TombstoneRun): boolean =>
      nowMs - foundAtMs < crossingMs * KEPT_PER_CROSSING;
    return this.all.every(isRecent) ? this : new TombstoneRuns(this.all.filter(isRecent));
  }

  /**
   * Returns the parts of the key range `span` that lie outside all known runs of tombstones, and so
   * may have rows, in key order.
   */
  partsOf({ start, end }: Span): readonly Span[] {
    const parts: Span[] = [];
    let from = start;
    for (let at = firstEndingAfter(this.all, start); from < end; at += 1) {
      const run = this.all[at];
      const to = run === undefined || run.start > end ? end : run.start;
      if (from < to) {
        parts.push({ start: from, end: to });
      }
      from = run?.end ?? end;
    }
    return parts;
  }

  hasLongOneAfter(key: string): boolean {
    return this.all.some(({ end, crossingMs }) => crossingMs >= LONG_CROSSING_MS && end > key);
  }
}

/**
 * Tracks the runs of tombstones in the latest state of a database. Each new view starts
 * with these runs, so that a run of tombstones is crossed once, and not once by every view.
 */
export class LatestTombstoneRuns {
  readonly #journal: WriteJournal;
  #runs = TombstoneRuns.NONE;
  /**
   * The known runs of tombstones take account of all puts up to this position of the WriteJournal
   * (the in-memory record of recently written keys).
   */
  #position = 0;
  /** How many of the next scans should use an iterator with bounds, to avoid unknown tombstones. */
  #boundedScans = 0;
  #deletions = 0;
  #readsToIgnore = 0;

  constructor({ journal }: { readonly journal: WriteJournal }) {
    this.#journal = journal;
  }

  /**
   * Returns the known runs of tombstones, valid for an iterator that was created just before this
   * call.
   */
  current(): TombstoneRuns {
    if (this.#runs.all.length > 0) {
      this.#catchUp();
      this.#runs = this.#runs.withoutOld(performance.now());
    }
    return this.#runs;
  }

  /**
   * Extends each known run of tombstones in the key range `rows` that an iterator has run into,
   * back to the last live row before it. An iterator without bounds that starts earlier then finds
   * that row, instead of running into the tombstones again. This is repeated whenever that row is
   * deleted.
   *
   * Nothing is extended if the database has changed since `position`, a position in the in-memory
   * journal of writes.
   */
  anchor(
    { rows, position }: { readonly rows: Span; readonly position: number },
    lastKeyWithin: (span: Span) => string | null,
  ): void {
    this.#catchUp();
    // Each known run of tombstones is extended backwards to the previous live row, and may then
    // merge with the run before it. So the list is processed from its end.
    for (let at = this.#runs.all.length - 1; at >= 0; at -= 1) {
      const { [at]: run, [at - 1]: before } = this.#runs.all;
      if (
        run === undefined ||
        run.start <= rows.start ||
        run.end > rows.end ||
        !this.#mayBeAdrift(run)
      ) {
        continue;
      }
      const lowest = before !== undefined && before.end > rows.start ? before.end : rows.start;
      const { deletions } = this.#journal;
      const startedAtMs = performance.now();
      const last = lastKeyWithin({ start: lowest, end: run.start });
      if (this.#journal.recorded !== position) {
        return;
      }
      const start = last === null ? lowest : `${last}\0`;
      const crossingMs = Math.max(run.crossingMs, performance.now() - startedAtMs);
      this.#runs = this.#runs.with({
        ...run,
        start,
        crossingMs,
        anchored: { position, deletions },
      });
    }
  }

  #mayBeAdrift({ start, wasOverrun, anchored }: TombstoneRun): boolean {
    if (!wasOverrun || anchored?.deletions === this.#journal.deletions) {
      return false;
    }
    const rowBefore = Buffer.from(start.slice(0, -1), "latin1");
    return anchored === null || this.#journal.mayHaveWritten(rowBefore, anchored.position);
  }

  /**
   * Updates the known runs of tombstones with recent puts, before the ring buffer of recently
   * written keys overwrites those puts. Otherwise all runs would have to be forgotten.
   */
  keepUp(): void {
    if (this.#runs.all.length > 0 && this.#journal.isFarBehind(this.#position)) {
      this.current();
    }
  }

  /**
   * Decides whether the next scan should use an iterator with bounds, to protect itself from
   * unknown runs of tombstones. Scans do so after rows were deleted or such a run was found, for a
   * number of times that is proportional to the cost of crossing the tombstones. If a scan crosses
   * them afterwards, that adds only a constant to the average scan, and a store without deletions
   * never pays for bounds.
   */
  takeBoundedScan(): boolean {
    const { deletions } = this.#journal;
    const earned = (deletions - this.#deletions) / DELETIONS_PER_BOUNDED_SCAN;
    this.#deletions = deletions;
    const scans = Math.min(this.#boundedScans + earned, BOUNDED_SCANS_MAX);
    this.#boundedScans = scans < 1 ? scans : scans - 1;
    return scans >= 1;
  }

  /** Decides whether a slow read should be repeated to search for a long run of tombstones. */
  shouldExamine(elapsedMs: number): boolean {
    if (this.#readsToIgnore > 0 && elapsedMs < IGNORED_READ_MS_MAX) {
      this.#readsToIgnore -= 1;
      return false;
    }
    // The slow read will now be repeated to search for a long run of tombstones. On the assumption
    // that none is found, the next slow reads are exempted from such a search. If one is found,
    // `add` resets this counter.
    this.#readsToIgnore = READS_IGNORED_AFTER_FAILURE;
    return true;
  }

  /**
   * Adds a long run of tombstones that was found in a view with all writes up to `position`
   * in the WriteJournal. The parts of the run into which keys have been put since are left out.
   */
  add(run: TombstoneRun, position: number): void {
    this.#readsToIgnore = 0;
    this.#boundedScans += run.crossingMs / BOUNDED_SCAN_MS;
    this.#catchUp();
    for (const part of this.#replay(TombstoneRuns.NONE.with(run), position, this.#position).all) {
      this.#runs = this.#runs.with(part);
    }
  }

  #catchUp(): void {
    const { recorded } = this.#journal;
    this.#runs = this.#replay(this.#runs, this.#position, recorded);
    this.#position = recorded;
  }

  #replay(runs: TombstoneRuns, from: number, to: number): TombstoneRuns {
    if (from === to || runs.all.length === 0) {
      return runs;
    }
    const puts = this.#journal.putsBetween(from, to);
    return puts === null ? TombstoneRuns.NONE : runs.afterPuts(puts);
  }
}

function partsAround(run: TombstoneRun, key: string): readonly TombstoneRun[] {
  const before: TombstoneRun = { ...run, end: key, keeps: "start" };
  const after: TombstoneRun = { ...run, start: `${key}\0`, keeps: "end" };
  if (run.keeps === "both") {
    return [before, after].filter(isKeepable);
  }
  // A put has split a run of tombstones into two key ranges, and only the wider one stays
  // remembered. The range whose start and end keys share the shorter prefix counts as wider, since
  // it has room for more tombstones.
  const narrowerBefore = sharedLength(run.start, key) - sharedLength(key, run.end);
  const keepsAfter = narrowerBefore === 0 ? run.keeps === "end" : narrowerBefore > 0;
  return [keepsAfter ? after : before].filter(isKeepable);
}

function sharedLength(left: string, right: string): number {
  let length = 0;
  while (length < left.length && left[length] === right[length]) {
    length += 1;
  }
  return length;
}

function isKeepable({ start, end }: Span): boolean {
  return start < end && start.length <= KEY_BYTES_MAX && end.length <= KEY_BYTES_MAX;
}

function firstEndingAfter(runs: readonly TombstoneRun[], key: string): number {
  let [low, high] = [0, runs.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((runs[middle]?.end ?? "") > key) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}
