import { isAfter } from "../../state-machine/kv/rows/change-rows.ts";
import type { KeyRange } from "./range-tree.ts";
import type { WatchEvent } from "./watch-event.ts";

/**
 * The position of an event in the history: its revision, and its index (`sub`) in that revision.
 */
export interface EventPosition {
  readonly revision: number;
  readonly sub: number;
}

/** The events that a watch wants to read next. */
export interface EventQuery {
  readonly from: EventPosition;
  /** True if the watch has already received some events of the revision `from.revision`. */
  readonly isFragment: boolean;
  /** The last revision whose watch events are read (inclusive). */
  readonly through: number;
  /** The key range that contains all events that the watch wants. */
  readonly range: KeyRange;
  readonly isWanted: (event: WatchEvent) => boolean;
  readonly withPrevious: boolean;
  /**
   * Once a batch of watch events has this many bytes, the events of further revisions are left for
   * the next batch.
   */
  readonly bytesMax: number;
  /**
   * The hard limit, in bytes, of a batch of watch events. At this limit the batch ends even within
   * a revision.
   */
  readonly fragmentBytesMax: number;
  /**
   * True if the watch's client does not support fragments (one revision split over several
   * messages). After a reconnect, such a client resumes after the revision of its last event, so it
   * would miss the rest of a split revision. A batch that ends within a revision must therefore end
   * with an event that can be backdated, which means reported under the previous revision.
   */
  readonly isBackdated: boolean;
}

export interface EventBatch {
  readonly kind: "events";
  /** The watch events of this batch, each encoded as a WatchResponse that holds only that event. */
  readonly events: readonly Uint8Array[];
  /**
   * The position in the event history at which the watch's next read continues. All earlier events
   * have been read.
   */
  readonly next: EventPosition;
  /**
   * True if this batch of watch events ends in the middle of a revision, and the watch has already
   * been given some of that revision's events. The rest of the revision may turn out to have no
   * events for the watch.
   */
  readonly isFragment: boolean;
}

/**
 * Gathers one batch of events for a watch, in order, within the size limits of its `EventQuery`.
 */
export class EventBatchBuilder {
  readonly #query: EventQuery;
  readonly #page: readonly WatchEvent[];
  readonly #events: Uint8Array[] = [];
  #bytes = 0;
  /**
   * The revision of the last event that was added to this batch. It starts as the revision of which
   * the watch has already received a part, or as 0 if there is no such revision.
   */
  #lastRevision: number;

  /**
   * `page` holds consecutive events of the key-value history, from which `query` selects those for
   * one watch.
   */
  constructor(query: EventQuery, page: readonly WatchEvent[]) {
    this.#query = query;
    this.#page = page;
    this.#lastRevision = query.isFragment ? query.from.revision : 0;
  }

  /**
   * True if the batch of watch events is large enough and the next event, at the given position,
   * begins another revision.
   */
  isCompleteBefore({ revision }: EventPosition): boolean {
    return (
      this.#bytes > 0 && this.#bytes >= this.#query.bytesMax && revision !== this.#lastRevision
    );
  }

  /**
   * False if adding this encoded event would make the batch of watch events too large. A single
   * event always fits.
   */
  fits(encoded: Uint8Array): boolean {
    return this.#bytes === 0 || this.#bytes + encoded.length <= this.#query.fragmentBytesMax;
  }

  add(event: WatchEvent, encoded: Uint8Array): void {
    this.#events.push(encoded);
    this.#bytes += encoded.length;
    this.#lastRevision = event.revision;
  }

  /**
   * Returns the finished batch of watch events. All events before the position `next` must have
   * been read.
   */
  finish(next: EventPosition): EventBatch {
    const isFragment = next.revision === this.#lastRevision;
    const batch = { kind: "events", events: this.#events, next, isFragment } as const;
    return isFragment && this.#query.isBackdated ? this.#endBackdated(batch) : batch;
  }

  /**
   * Shortens a batch of watch events so that it ends with the last event that can be backdated
   * (safely reported under the previous revision), and leaves the later events to the next batch.
   * Few batches need this, so their events are searched again here instead of being recorded for
   * every batch.
   */
  #endBackdated(batch: EventBatch): EventBatch {
    const query = this.#query;
    const taken = this.#page.filter(
      (event) =>
        !isAfter(query.from, event) &&
        isAfter(batch.next, event) &&
        query.isWanted(event) &&
        (event.encoded(query)?.length ?? 0) > 0,
    );
    const length = taken.findLastIndex(({ canBeBackdated }) => canBeBackdated) + 1;
    const next = taken[length];
    return length === 0 || next === undefined
      ? batch
      : { ...batch, events: batch.events.slice(0, length), next: positionOf(next) };
  }
}

/** Copies an event's position, so that holding the position does not keep the event in memory. */
export function positionOf({ revision, sub }: EventPosition): EventPosition {
  return { revision, sub };
}
