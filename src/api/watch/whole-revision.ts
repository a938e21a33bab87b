import { Buffer } from "node:buffer";
import { MIB } from "../../utils/byte-units.ts";
import type { EventBatch, EventPosition } from "./event-batch.ts";
import type { CompactedEvents } from "./event-history.ts";

/**
 * The most bytes of events in one response, which the smallest member can still afford. It does not
 * grow with the memory, so that a watch behaves the same at every member.
 */
const REVISION_BYTES_MAX = 20 * MIB;

/** The encoded events of one watch response, and the position at which the watch continues. */
export type ResponseEvents = Pick<EventBatch, "events" | "next" | "isFragment">;

/** What a watch is sent next: its events, or the notice that it has to end. */
export type WatchOutcome = ResponseEvents | CompactedEvents;

/**
 * Collects the events of a revision that takes several reads, for a watch that did not ask for
 * fragments. The rules are in src/api/README.md#large-revisions. An instance serves one response.
 */
export class WholeRevision {
  /** The position of the first collected event. */
  readonly from: EventPosition;
  /** Each read becomes one chunk, because separate small events take many times their size. */
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;

  constructor(from: EventPosition) {
    this.from = from;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Adds the next events of the revision, as the client sees them. Returns null if more of the
   * revision must be read first.
   */
  add({ events, next, isFragment }: EventBatch): WatchOutcome | null {
    this.#bytes += events.reduce((sum, event) => sum + event.length, 0);
    if (this.#bytes > REVISION_BYTES_MAX) {
      return tooLarge(this.from.revision);
    }
    if (events.length > 0) {
      this.#chunks.push(Buffer.concat(events));
    }
    return isFragment ? null : { events: this.#chunks, next, isFragment };
  }
}

/**
 * Ends a watch as if the revision had been compacted, which makes clients read their keys again.
 * Some clients resume at `firstRevision` instead, and would loop if that were the same revision.
 */
function tooLarge(revision: number): CompactedEvents {
  return {
    kind: "compacted",
    firstRevision: revision + 1,
    reason: `etcdserver: the events of revision ${revision} exceed ${REVISION_BYTES_MAX / MIB} MiB: read the keys again, or watch with the option fragment`,
  };
}
