import { Buffer } from "node:buffer";
import { LARGE_TXN_OPERATIONS_MAX } from "../../state-machine/kv/commands/command-check.ts";
import { REVISION_CHANGES_MAX } from "../../state-machine/kv/reading/changes.ts";
import { DELETE_KEYS_MAX } from "../../state-machine/kv/writing/deletion-rules.ts";
import { assert } from "../../utils/assert.ts";
import { MIB } from "../../utils/byte-units.ts";
import type { EventBatch, EventPosition } from "./event-batch.ts";
import { backdate, type WatchEvent } from "./watch-event.ts";

/** The largest message that gRPC clients accept by default. */
const RECEIVE_LIMIT_BYTES = 4 * MIB;
/** The most bytes of events that fit within that limit together with a response's header. */
export const MESSAGE_BYTES_MAX: number = RECEIVE_LIMIT_BYTES - 128;
/** A revision with more bytes of events than this is always split. */
const REVISION_BYTES_MAX = 20 * MIB;
/** A further part of a split revision is sent once it has this many bytes. */
const PART_BYTES = 0.75 * MESSAGE_BYTES_MAX;
/**
 * The most changes of a transaction. A revision with more changes is the deletion of a range or a
 * lease, so it has no puts.
 */
const TXN_CHANGES_MAX = DELETE_KEYS_MAX + LARGE_TXN_OPERATIONS_MAX;

/** The encoded events of one watch response, and the position at which the watch continues. */
export type ResponseEvents = Pick<EventBatch, "events" | "next" | "isFragment">;

/** The place at which a part of a split revision can end, which is after one of its events. */
interface Cut {
  /** The offsets of that last event in the collected bytes. */
  readonly start: number;
  readonly end: number;
  readonly next: EventPosition;
  readonly isBackdated: boolean;
}

/**
 * Collects the events of a revision that takes several reads, for a watch that did not ask for
 * fragments, and decides whether they must be split. The rules are in
 * src/api/README.md#revisions-that-are-split. An instance serves one response.
 */
export class RevisionParts {
  /** The position of the first collected event. */
  readonly from: EventPosition;
  /** True if the client has already received a part of this revision. */
  readonly isSplit: boolean;
  /** Each read becomes one chunk, because separate small events take many times their size. */
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;
  #hasPuts = false;
  /**
   * The store is read in pages of `REVISION_CHANGES_MAX` changes. This is the size of the watch's
   * events in the first page that has any, and the index at which that page ends.
   */
  readonly #firstPage: { bytes: number; readonly end: number };
  #cut: Cut | null = null;

  constructor({ from, isSplit }: Pick<RevisionParts, "from" | "isSplit">) {
    this.from = from;
    this.isSplit = isSplit;
    const end = (Math.floor(from.sub / REVISION_CHANGES_MAX) + 1) * REVISION_CHANGES_MAX;
    this.#firstPage = { bytes: 0, end };
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The most bytes that the next read should return. */
  get readBytesMax(): number {
    return this.isSplit ? MESSAGE_BYTES_MAX - this.#bytes : MESSAGE_BYTES_MAX;
  }

  /**
   * Adds the next events of the revision, as the client sees them. Returns the response, or null if
   * more of the revision must be read first.
   */
  add({ events, sources, next, isFragment }: EventBatch): ResponseEvents | null {
    for (const [at, source] of sources.entries()) {
      this.#count(source, events[at]?.length ?? 0);
    }
    if (events.length > 0) {
      this.#chunks.push(Buffer.concat(events));
    }
    if (isFragment) {
      const isDue = this.isSplit ? this.#bytes >= PART_BYTES : this.#mustSplit(next);
      return isDue ? this.takePart() : null;
    }
    const fits = this.#cut === null || this.#cut.end === this.#bytes;
    return fits || !this.#mustSplit(null)
      ? { events: this.#chunks, next, isFragment }
      : this.takePart();
  }

  /**
   * Returns as many of the collected events as make a part of a split revision. The others must be
   * read again.
   */
  takePart(): ResponseEvents {
    assert(this.#cut !== null, "a part of a revision has no events");
    const { start, end, next, isBackdated } = this.#cut;
    const bytes = Buffer.concat(this.#chunks, end);
    const events = isBackdated
      ? [bytes.subarray(0, start), backdate(bytes.subarray(start))]
      : [bytes];
    return { events, next, isFragment: true };
  }

  #count({ revision, sub, kind, canBeBackdated }: WatchEvent, bytes: number): void {
    const start = this.#bytes;
    this.#bytes += bytes;
    this.#hasPuts ||= kind === "put";
    if (sub < this.#firstPage.end) {
      this.#firstPage.bytes += bytes;
    }
    // A part ends with an event that can be backdated if it has one. A client that resumes after
    // its last event then receives the revision again, instead of missing the rest.
    const isBetter = canBeBackdated || this.#cut?.isBackdated !== true;
    if (this.#cut === null || (this.#bytes <= MESSAGE_BYTES_MAX && isBetter)) {
      const next = { revision, sub: sub + 1 };
      this.#cut = { start, end: this.#bytes, next, isBackdated: canBeBackdated };
    }
  }

  /** `next` is the position of the revision's unread changes, or null if all have been read. */
  #mustSplit(next: EventPosition | null): boolean {
    if (this.#bytes <= MESSAGE_BYTES_MAX) {
      return false;
    }
    const isDeletion = !this.#hasPuts && (next === null || next.sub > TXN_CHANGES_MAX);
    // Clients with the default receive limit rely on getting such a deletion in parts.
    const isSplitDeletion = isDeletion && this.#firstPage.bytes <= RECEIVE_LIMIT_BYTES;
    return this.isSplit || isSplitDeletion || this.#bytes > REVISION_BYTES_MAX;
  }
}
