import type { KeyRange } from "../../utils/range-tree.ts";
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
  /** The revision at which the watch was registered. It was matched to all later events. */
  readonly matchedAfter: number;
  /** The key range that contains all events that the watch wants. */
  readonly range: KeyRange;
  readonly isWanted: (event: WatchEvent) => boolean;
  readonly withPrevious: boolean;
  readonly readsHeld?: boolean | undefined;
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
}

export interface EventBatch {
  readonly kind: "events";
  /** The watch events of this batch, each encoded as a WatchResponse that holds only that event. */
  readonly events: readonly Uint8Array[];
  /** The same events in their cached form, in the same order. */
  readonly sources: readonly WatchEvent[];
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
  readonly #events: Uint8Array[] = [];
  readonly #sources: WatchEvent[] = [];
  #bytes = 0;
  /**
   * The revision of the last event that was added to this batch. It starts as the revision of which
   * the watch has already received a part, or as 0 if there is no such revision.
   */
  #lastRevision: number;

  constructor(query: EventQuery) {
    this.#query = query;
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
    this.#sources.push(event);
    this.#bytes += encoded.length;
    this.#lastRevision = event.revision;
  }

  /**
   * Returns the finished batch of watch events. All events before the position `next` must have
   * been read.
   */
  finish(next: EventPosition): EventBatch {
    const isFragment = next.revision === this.#lastRevision;
    return { kind: "events", events: this.#events, sources: this.#sources, next, isFragment };
  }
}

/** Copies an event's position, so that holding the position does not keep the event in memory. */
export function positionOf({ revision, sub }: EventPosition): EventPosition {
  return { revision, sub };
}
