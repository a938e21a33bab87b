/**
 * A year has six million change files, far too many for an index in memory. So files that simply
 * follow each other are folded into one entry, a span, which looks like one long change file. Every
 * file at which something begins or ends keeps an entry of its own. Questions about an archive
 * therefore have the same answers with spans as with single files.
 */
import {
  type ChangeFileEntry,
  fileId,
  firstFileOf,
  lastFileOf,
  type SnapshotEntry,
} from "./archive-index.ts";

/**
 * The files of this time before a snapshot's `timeMs` stay single, because its state may be that
 * much older.
 */
const BEFORE_SNAPSHOT_MS = 3000;

/** The points of an archive that must not lie within a span. */
export class Landmarks {
  readonly #revisions: readonly number[];
  readonly #times: readonly number[];
  readonly #numbersOfRun = new Map<string, number[]>();

  constructor(points: {
    readonly snapshots: readonly Pick<SnapshotEntry, "revision" | "timeMs">[];
    readonly files: readonly { readonly run: string; readonly number: number }[];
  }) {
    const ascending = (a: number, b: number): number => a - b;
    this.#revisions = points.snapshots.map(({ revision }) => revision).sort(ascending);
    this.#times = points.snapshots.map(({ timeMs }) => timeMs).sort(ascending);
    for (const { run, number } of points.files.toSorted((a, b) => a.number - b.number)) {
      const numbers = this.#numbersOfRun.get(run) ?? [];
      this.#numbersOfRun.set(run, numbers);
      numbers.push(number);
    }
  }

  /** Returns true if one of the points lies in this file or span. */
  isIn(entry: ChangeFileEntry): boolean {
    const { first, last, sinceMs, untilMs, place } = entry;
    const numbers = this.#numbersOfRun.get(place.run) ?? [];
    return (
      (first <= last && hasBetween(this.#revisions, first - 1, last)) ||
      (isTimed(entry) && hasBetween(this.#times, sinceMs, untilMs + BEFORE_SNAPSHOT_MS)) ||
      hasBetween(numbers, firstFileOf(entry).place.number, place.number)
    );
  }
}

function hasBetween(sorted: readonly number[], least: number, most: number): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? Infinity) < least) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return (sorted[low] ?? Infinity) <= most;
}

/** Files of one run that follow each other without a missing number or a break in their times. */
interface Chain {
  /** The latest file. Whether it can be folded depends on the next one. */
  last: ChangeFileEntry;
  isFirst: boolean;
  /** The span before `last`, which begins and ends with a file that covers some time. */
  timed: ChangeFileEntry | null;
  /** The files after that span that cover no time, as when an archiver catches up. */
  untimed: ChangeFileEntry | null;
}

/** Folds change files into spans, while it is given them in the order of their names. */
export class SpanFolder {
  readonly #landmarks: Landmarks;
  readonly #entries: ChangeFileEntry[] = [];
  /** The chains by their last files. A run has several if its clock was set back. */
  readonly #chains = new Map<string, Chain>();

  constructor(landmarks: Landmarks) {
    this.#landmarks = landmarks;
  }

  add(file: ChangeFileEntry): void {
    const { run, number } = file.place;
    const before = fileId({ run, number: number - 1 });
    let chain = this.#chains.get(before);
    if (chain !== undefined && follows(file, chain.last)) {
      this.#chains.delete(before);
      this.#advance(chain);
      chain.last = file;
      chain.isFirst = false;
    } else {
      chain = { last: file, isFirst: true, timed: null, untimed: null };
    }
    const id = fileId(file.place);
    const twin = this.#chains.get(id);
    if (twin !== undefined) {
      this.#flush(twin);
    }
    this.#chains.set(id, chain);
  }

  /** Returns the files and spans in no particular order. */
  finish(): readonly ChangeFileEntry[] {
    this.#chains.forEach((chain) => this.#flush(chain));
    this.#chains.clear();
    return this.#entries;
  }

  #advance(chain: Chain): void {
    const { last, timed, untimed } = chain;
    if (chain.isFirst || this.#landmarks.isIn(last)) {
      this.#flush(chain);
    } else if (!isTimed(last)) {
      chain.untimed = untimed === null ? last : joined(untimed, last);
    } else if (timed === null) {
      this.#entries.push(...(untimed === null ? [] : [untimed]));
      [chain.timed, chain.untimed] = [last, null];
    } else {
      chain.timed = joined(untimed === null ? timed : joined(timed, untimed), last);
      chain.untimed = null;
    }
  }

  #flush(chain: Chain): void {
    this.#entries.push(...[chain.timed, chain.untimed, chain.last].filter((one) => one !== null));
    [chain.timed, chain.untimed] = [null, null];
  }
}

function isTimed({ sinceMs, untilMs }: ChangeFileEntry): boolean {
  return sinceMs < untilMs;
}

function follows(file: ChangeFileEntry, before: ChangeFileEntry): boolean {
  return (
    file.first === before.last + 1 &&
    file.last >= before.last &&
    file.sinceMs === before.untilMs &&
    file.place.timeline === before.place.timeline
  );
}

function joined(earlier: ChangeFileEntry, later: ChangeFileEntry): ChangeFileEntry {
  const [one, other] = [leadsOf(earlier), leadsOf(later)];
  const { name, last, untilMs, place, storedMs } = later;
  const span = {
    firstFile: firstFileOf(earlier),
    lastFile: lastFileOf(later),
    leadMinMs: Math.min(one.leadMinMs, other.leadMinMs),
    leadMaxMs: Math.max(one.leadMaxMs, other.leadMaxMs),
  };
  const { first, sinceMs } = earlier;
  return { name, first, last, sinceMs, untilMs, place, storedMs, span };
}

/**
 * Returns the range of how far the times in an entry's names are ahead of the times at which the
 * files were stored. The range is unlimited if one of those is unknown.
 */
export function leadsOf({
  span,
  untilMs,
  storedMs,
}: ChangeFileEntry): Readonly<Record<"leadMinMs" | "leadMaxMs", number>> {
  return (
    span ?? {
      leadMinMs: untilMs - (storedMs ?? Infinity),
      leadMaxMs: untilMs - (storedMs ?? -Infinity),
    }
  );
}

/** Returns how many change files an entry stands for. */
export function fileCountOf(entry: ChangeFileEntry): number {
  return entry.place.number - firstFileOf(entry).place.number + 1;
}

/** Returns a function that tells whether a file is one of `entries`, or lies in one of them. */
export function containedIn(
  entries: readonly ChangeFileEntry[],
): (file: ChangeFileEntry) => boolean {
  const names = new Set(entries.map(({ name }) => name));
  const spans = entries.filter(({ span }) => span !== undefined);
  return (file) => names.has(file.name) || spans.some((span) => isInSpan(file, span));
}

export function isInSpan({ place }: ChangeFileEntry, span: ChangeFileEntry): boolean {
  return (
    place.number <= span.place.number &&
    place.number >= firstFileOf(span).place.number &&
    place.run === span.place.run
  );
}
