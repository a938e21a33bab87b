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
  #bytes = 0;
  #sinceMs: number;
  #untilMs: number;

  constructor(place: Place, after: Position) {
    this.place = place;
    this.first = after.revision + 1;
    this.#sinceMs = after.timeMs;
    this.#untilMs = after.timeMs;
  }

  get last(): number {
    return this.first + this.#changes.length - 1;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#changes.length === 0 && this.#marks.length === 0;
  }

  /** True if neither keys nor leases have changed. */
  get isQuiet(): boolean {
    return this.#changes.length === 0 && this.#leaseReadings.length === 0;
  }

  /** True if the cluster was not polled for a while before the given poll result. */
  isLate({ timeMs }: Mark): boolean {
    return timeMs < this.#untilMs || timeMs - this.#untilMs > MARKS_APART_MAX_MS;
  }

  /** Adds the encoded changes of the next revision. */
  addRevision(changes: Uint8Array): void {
    this.#changes.push(changes);
    this.#bytes += changes.length;
  }

  /**
   * Adds the result of one poll of the cluster (a mark). The file keeps only the last mark of each
   * second. A mark for which `isLate` is true must be the file's first mark.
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
   * Returns the change file's bytes and its entry for the archive's index. `latest` is the poll of
   * the cluster up to whose revision changes are being added.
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
    // Release 0.3.0 does not know `leaseReadings`, so the lease rows are repeated in the change
    // file's `leases` field, where that release looks for them.
    const leases = leaseReadings.flatMap(({ rows }) => rows);
    const head = { clusterId, formatVersion, first, last, marks, leases, history };
    return { entry, bytes: encodeChangeFile(head, this.#changes) };
  }

  /** Returns the empty change file that follows this one. */
  next(): OpenFile {
    const place = { ...this.place, number: this.place.number + 1 };
    return new OpenFile(place, { revision: this.last, timeMs: this.#untilMs });
  }

  /**
   * Returns a replacement for this empty change file: the first file of a new sequence named `run`,
   * which continues the files stored so far.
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
