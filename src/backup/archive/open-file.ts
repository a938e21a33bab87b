import { type ChangeFileEntry, changeFileEntry, type Place, placeText } from "./archive-index.ts";
import {
  type ChangeFileHead,
  encodeChangeFile,
  type HistoryFacts,
  type LeaseReading,
  type Mark,
  MARKS_APART_MAX_MS,
} from "./change-file.ts";

/** A revision and a time up to which the archive has all changes. */
export interface Position {
  readonly revision: number;
  /**
   * The time of the last poll of the cluster whose changes are all archived, or 0 if there is none.
   */
  readonly timeMs: number;
}

/** The change file that is being filled, in memory. */
export class OpenFile {
  readonly place: Place;
  readonly first: number;
  readonly #changes: Uint8Array[] = [];
  readonly #marks: Mark[] = [];
  readonly #leaseReadings: LeaseReading[] = [];
  #last: number;
  #bytes = 0;
  #sinceMs: number;
  #untilMs: number;

  constructor(place: Place, after: Position) {
    this.place = place;
    this.first = after.revision + 1;
    this.#last = after.revision;
    this.#sinceMs = after.timeMs;
    this.#untilMs = after.timeMs;
  }

  get last(): number {
    return this.#last;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#last < this.first && this.#marks.length === 0;
  }

  /** True if this change file has recorded no new revision and no change of leases so far. */
  get isQuiet(): boolean {
    return this.#last < this.first && this.#leaseReadings.length === 0;
  }

  /**
   * Returns true if the given poll of the cluster follows a break in polling: it is more than
   * `MARKS_APART_MAX_MS` after the previous poll, or the clock was set back.
   */
  isLate({ timeMs }: Mark): boolean {
    return timeMs < this.#untilMs || timeMs - this.#untilMs > MARKS_APART_MAX_MS;
  }

  /** Extends this change file to `revision`, with that revision's encoded changes, if any. */
  addRevision(revision: number, changes: Uint8Array): void {
    this.#last = revision;
    this.#changes.push(changes);
    this.#bytes += changes.length;
  }

  /**
   * Adds the result of one poll of the cluster (a mark) to this change file, which keeps only the
   * last mark of each second. A mark that follows a break in polling (see `isLate`) must be the
   * file's first mark.
   */
  addMark(mark: Mark): void {
    const before = this.#marks.at(-1);
    if (before !== undefined && secondOf(before) === secondOf(mark)) {
      this.#marks.pop();
    }
    this.#marks.push(mark);
    this.#sinceMs = this.isLate(mark) ? mark.timeMs : this.#sinceMs;
    this.#untilMs = mark.timeMs;
  }

  addLeases(reading: LeaseReading): void {
    this.#leaseReadings.push(reading);
  }

  /**
   * Returns the change file's bytes and its entry for the archive's index. `latest` is the
   * archiver's most recent poll of the cluster. It is always recorded in the file, even if the file
   * ends before that poll's revision.
   */
  encode(
    latest: Mark,
    facts: Pick<ChangeFileHead, "clusterId" | "formatVersion"> &
      Pick<HistoryFacts, "hasDiverged" | "fingerprint">,
  ): { readonly entry: ChangeFileEntry; readonly bytes: Buffer } {
    const { clusterId, formatVersion, hasDiverged, fingerprint } = facts;
    const { first, last, place } = this;
    const times = { sinceMs: this.#sinceMs, untilMs: this.#untilMs };
    const entry = changeFileEntry({ first, last, place, ...times });
    const marks = this.#marks.at(-1) === latest ? this.#marks : [...this.#marks, latest];
    const leaseReadings = this.#leaseReadings;
    const history = { place: placeText(entry), hasDiverged, fingerprint, leaseReadings };
    const head = { clusterId, formatVersion, first, last, marks, leases: [], history };
    return { entry, bytes: encodeChangeFile(head, this.#changes) };
  }

  /** Returns the empty change file that follows this one. */
  next(): OpenFile {
    const place = { ...this.place, number: this.place.number + 1 };
    return new OpenFile(place, { revision: this.last, timeMs: this.#untilMs });
  }

  /**
   * Returns an empty change file to use instead of this one, which must still be empty. The new
   * file is the first of a new sequence of files named `run`, and names the last stored file as the
   * one that it continues.
   */
  inChildRun(run: string): OpenFile {
    const { timeline, number } = this.place;
    const parent = number === 0 ? this.place.parent : { run: this.place.run, number: number - 1 };
    const place = { timeline, run, number: 0, parent };
    return new OpenFile(place, { revision: this.last, timeMs: this.#untilMs });
  }
}

function secondOf({ timeMs }: Mark): number {
  return Math.ceil(timeMs / 1000);
}
