import type { EventBatch } from "./event-batch.ts";
import { backdate } from "./watch-event.ts";
import type { DeliveryGate } from "./delivery-gate.ts";
import { MESSAGE_BYTES_MAX } from "./watch-hub.ts";

/**
 * The events of one revision are normally held back until they can be sent in one watch message.
 * Once they reach this fraction of the maximum message size, they are sent even though the revision
 * has more events.
 */
const FULL_SHARE = 0.75;
const NONE: readonly Uint8Array[] = [];

/**
 * Collects the events of one revision for a client that did not ask for fragments. Such a client
 * treats every message as a whole revision. But a large deletion has more events than one read
 * returns, and may have more than one message can hold.
 */
export class RevisionParts {
  readonly #gate: Pick<DeliveryGate, "mayWait">;
  /** The encoded events that are held back until the rest of their revision has been read. */
  #events: readonly Uint8Array[] = NONE;
  #bytes = 0;

  constructor(dependencies: { readonly gate: Pick<DeliveryGate, "mayWait"> }) {
    this.#gate = dependencies.gate;
  }

  /**
   * The total size, in bytes, of the watch events that are held back until the rest of their
   * revision has been read.
   */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Adds a batch of events and returns the events to send now. The result is empty while events are
   * held back for the rest of their revision.
   */
  add({ events, isFragment }: EventBatch): readonly Uint8Array[] {
    const all = this.#events.length === 0 ? events : [...this.#events, ...events];
    const last = all.at(-1);
    if (!isFragment || last === undefined) {
      this.clear();
      return all;
    }
    const bytes = bytesOf(all);
    if (bytes < FULL_SHARE * MESSAGE_BYTES_MAX && this.#gate.mayWait(bytes)) {
      this.#events = all;
      this.#bytes = bytes;
      return NONE;
    }
    this.clear();
    // This message ends in the middle of a revision, so its last event is reported under the
    // previous revision. A client that reconnects resumes after the revision of its last event, and
    // would otherwise miss the rest of this revision.
    return [...all.slice(0, -1), backdate(last)];
  }

  clear(): void {
    this.#events = NONE;
    this.#bytes = 0;
  }
}

export function bytesOf(events: readonly Uint8Array[]): number {
  return events.reduce((bytes, event) => bytes + event.length, 0);
}
