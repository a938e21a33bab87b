import type { KeyTranslation } from "../tenants/key-translation.ts";
import { type EventBatch, type EventPosition, positionOf } from "./event-batch.ts";
import type { SlotClaim } from "./large-response-slot.ts";
import { shownIn } from "./watch-event.ts";
import type { Watch, WatchHub } from "./watch-hub.ts";
import { type ResponseEvents, type WatchOutcome, WholeRevision } from "./whole-revision.ts";

export interface ResponseCollectorDependencies {
  readonly hub: Pick<WatchHub, "read" | "gate" | "slot">;
  readonly translation: KeyTranslation;
  /** Is called when `isWaiting` has become false. */
  readonly wake: () => void;
}

/**
 * Reads the events for the responses of one watch stream. A watch that did not ask for fragments
 * treats every response as whole revisions, so a large revision is collected over several reads,
 * between which other work runs. Until that is finished, the stream must read no other watch.
 */
export class ResponseCollector {
  readonly #dependencies: ResponseCollectorDependencies;
  #parts: WholeRevision | null = null;
  #claim: SlotClaim | null = null;

  constructor(dependencies: ResponseCollectorDependencies) {
    this.#dependencies = dependencies;
  }

  /** The size of the collected events that count against the memory for undelivered messages. */
  get bytes(): number {
    return this.#claim === null ? (this.#parts?.bytes ?? 0) : 0;
  }

  /** True while the stream waits for the slot for large responses, and must not read. */
  get isWaiting(): boolean {
    return this.#claim?.isGranted() === false;
  }

  /**
   * Reads once, up to revision `through` at most, and advances the watch. Returns the events of the
   * next response as the client sees them, or null if they are not complete yet.
   */
  read(watch: Watch, through: number): WatchOutcome | null {
    const { hub, translation } = this.#dependencies;
    const isCollecting = watch.isInFragments && !watch.isFragmented;
    if (this.#claim !== null && this.#parts === null) {
      const shared = hub.slot.takeShared(this.#keyOf(watch, watch.next));
      if (shared !== null) {
        return this.#finish(watch, shared);
      }
    }
    const last = isCollecting ? watch.next.revision : through;
    const stored = hub.read(watch, last);
    if (stored.kind === "compacted") {
      return stored;
    }
    // Only a tenant's events are encoded again, to remove its key prefix. All other streams share
    // the same encoded bytes.
    const batch =
      translation.kind === "tenant"
        ? { ...stored, events: stored.events.map((event) => shownIn(translation, event)) }
        : stored;
    return isCollecting || (batch.isFragment && !watch.isFragmented)
      ? this.#collect(watch, batch)
      : batch;
  }

  /** Returns the slot in which the last response was collected, if any. The caller must free it. */
  takeSlot(): SlotClaim | null {
    const claim = this.#claim;
    this.#claim = null;
    return claim;
  }

  /** Drops what was collected, because its watch has ended. */
  clear(): void {
    this.#parts = null;
    this.takeSlot()?.[Symbol.dispose]();
  }

  #collect(watch: Watch, batch: EventBatch): WatchOutcome | null {
    const { hub, wake } = this.#dependencies;
    if (this.#parts === null) {
      const [first] = batch.sources;
      if (first === undefined) {
        return batch.isFragment ? null : this.#finish(watch, batch);
      }
      if (batch.isFragment && first.revision < batch.next.revision) {
        return this.#finish(watch, earlierRevisions(batch));
      }
      this.#parts = new WholeRevision(positionOf(first));
    }
    const parts = this.#parts;
    const bytesBefore = parts.bytes;
    const response = parts.add(batch);
    if (response !== null) {
      if (this.#claim !== null) {
        hub.slot.share(this.#keyOf(watch, parts.from), response);
      }
      return this.#finish(watch, response);
    }
    if (this.#claim !== null || hub.gate.mayCollect(parts.bytes - bytesBefore)) {
      return null;
    }
    this.#claim = hub.slot.claim(watch.party, wake);
    if (this.isWaiting) {
      // Any number of streams may wait, so they keep no events and read them again later.
      this.#parts = null;
      watch.next = parts.from;
    }
    return null;
  }

  #finish(watch: Watch, response: WatchOutcome): WatchOutcome {
    this.#parts = null;
    if ("events" in response) {
      watch.next = response.next;
      watch.isInFragments = false;
    }
    return response;
  }

  /** Returns a text that is equal for watches that get the same events from this position on. */
  #keyOf({ range, withPuts, withDeletions, withPrevious }: Watch, from: EventPosition): string {
    const { translation } = this.#dependencies;
    const tenant =
      translation.kind === "tenant" ? [translation.tenant.prefix, translation.tenant.since] : null;
    return JSON.stringify([from, range, withPuts, withDeletions, withPrevious, tenant]);
  }
}

/** Shortens a batch that ends within a revision to the whole revisions before that one. */
function earlierRevisions({ events, sources, next: { revision } }: EventBatch): ResponseEvents {
  const length = sources.findIndex((source) => source.revision === revision);
  return { events: events.slice(0, length), next: { revision, sub: 0 }, isFragment: false };
}
