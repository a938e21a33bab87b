import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import {
  type ChangeRecords,
  CHANGES_PAGE_MAX,
  type KvChange,
} from "../../state-machine/kv/reading/changes.ts";
import { isReference } from "../../state-machine/kv/rows/stored-record.ts";
import { firstIndex } from "../../utils/first-index.ts";
import { assert } from "../../utils/assert.ts";
import {
  type EventBatch,
  EventBatchBuilder,
  type EventPosition,
  type EventQuery,
  positionOf,
} from "./event-batch.ts";
import type { KeyRange } from "../../utils/range-tree.ts";
import { type EventForms, WatchEvent, withoutPrevious } from "./watch-event.ts";
import { isAfter } from "../../state-machine/kv/rows/change-rows.ts";

const PAGE_BYTES_MAX = 1024 * 1024;
/**
 * When a watch catches up, it skips the cached pages (runs of consecutive events) that contain none
 * of its keys. One read skips at most this many pages, so that no read takes long.
 */
const SKIPPED_MAX = 32;

/** A page of the event history, with all events from `from` up to but excluding `next`. */
interface EventPage {
  readonly from: EventPosition;
  next: EventPosition;
  readonly events: WatchEvent[];
  bytes: number;
  /** A counter value for LRU eviction. More recently used pages have higher values. */
  usedAt: number;
  isDropped: boolean;
  /**
   * The sorted keys of the events in this page of the event history. They are computed on first
   * use, which happens only after the page is complete.
   */
  keys: readonly string[] | null;
}

/**
 * A watch event that has just happened, with its change to the store and the cache page that holds
 * it.
 */
export interface Arrival {
  readonly event: WatchEvent;
  readonly change: KvChange;
  readonly page: EventPage;
}

/** A new event, with the encodings (with or without the previous value) that its watches need. */
export type WantedArrival = Arrival & { readonly forms: EventForms };

/** The result of a read whose next events have been compacted, or are too large to be sent. */
export interface CompactedEvents {
  readonly kind: "compacted";
  /** The first revision whose events can still be read. */
  readonly firstRevision: number;
  /** The explanation for the client, if the cause is not a compaction. */
  readonly reason?: string;
}

export interface EventHistoryDependencies {
  readonly machine: Pick<KvStateMachine, "readChanges" | "followChanges" | "compaction">;
}

/**
 * The history of events that all watches share. It caches the newest events, and those read back
 * from the store, within a memory limit. The least recently used pages are evicted first.
 */
export class EventHistory {
  readonly #bytesMax: number;
  readonly #machine: EventHistoryDependencies["machine"];
  /**
   * The cached pages (runs of consecutive watch events), sorted by position in the history and
   * without overlaps.
   */
  readonly #pages: EventPage[] = [];
  #revision: number;
  #bytes = 0;
  #uses = 0;
  /** The number of rows that have been read from the store so far. */
  rowsRead = 0;

  constructor(
    options: { readonly bytesMax: number; readonly revision: number },
    dependencies: EventHistoryDependencies,
  ) {
    this.#bytesMax = options.bytesMax;
    this.#revision = options.revision;
    this.#machine = dependencies.machine;
  }

  /** The newest revision whose watch events can be read from this history. */
  get revision(): number {
    return this.#revision;
  }

  /** The approximate memory of the cached watch events, in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Appends the store's changes up to a new revision and returns their watch events. If `changes`
   * is null because the state machine did not collect them while applying, no events are returned,
   * and they must later be read from the store.
   */
  advance(news: {
    readonly revision: number;
    readonly changes: readonly KvChange[] | null;
  }): readonly Arrival[] {
    const before = this.#revision;
    this.#revision = news.revision;
    const arrivals: Arrival[] = [];
    let page = this.#pages.at(-1);
    for (const change of news.changes ?? []) {
      const event = new WatchEvent(change);
      if (page === undefined || page.next.revision <= event.revision) {
        if (page === undefined || page.next.revision <= before || isFull(page)) {
          const from = { revision: event.revision, sub: 0 };
          page = this.#insert(this.#pages.length, { from, next: from, events: [] });
        }
        page.next = { revision: event.revision + 1, sub: 0 };
      }
      if (event.kind === "delete") {
        keepLastPuts(page.events, event.revision);
      }
      page.events.push(event);
      this.#grow(page, event.bytes);
      arrivals.push({ event, change, page });
    }
    this.#trim(page);
    return arrivals;
  }

  /** Drops the cached pages that cover a revision, because they may lack some of its events. */
  forget(revision: number): void {
    const start = { revision, sub: 0 };
    const first = firstIndex(this.#pages, ({ next }) => isAfter(next, start));
    const end = firstIndex(this.#pages, ({ from }) => from.revision > revision);
    for (const page of this.#pages.splice(first, end - first)) {
      this.#bytes -= page.bytes;
      page.isDropped = true;
    }
  }

  /**
   * Encodes as protobuf those newly applied watch events that some watch wants. The other new
   * events stay unencoded, and the cache keeps only their key, kind and position in the history.
   */
  encode(wanted: readonly WantedArrival[]): void {
    const referring = wanted.flatMap(({ change, forms }) =>
      forms.withPrevious && change.previous !== null && isReference(change.previous)
        ? [change]
        : [],
    );
    const whole = new Map<KvChange, ChangeRecords>();
    if (referring.length > 0) {
      const followed = this.#machine.followChanges(referring);
      for (const [at, change] of referring.entries()) {
        whole.set(change, followed[at] ?? change);
      }
    }
    for (const { event, change, page, forms } of wanted) {
      const records = whole.get(change) ?? change;
      this.#measure(page, event, () => event.encode(records, forms));
    }
  }

  /**
   * Returns the watch events from the position `from` to the end of the cache page that holds that
   * position.
   */
  eventsFrom(
    from: EventPosition,
  ): { readonly events: readonly WatchEvent[]; readonly next: EventPosition } | CompactedEvents {
    const page = this.#pageOf(from);
    if ("kind" in page) {
      return page;
    }
    this.#trim(page);
    return { events: page.events.slice(firstFrom(page.events, from)), next: page.next };
  }

  /**
   * Returns the next batch of events for one watch. A batch ends when it is large enough or at the
   * end of a cached page of events, so it may not have all the events that `query` asks for. The
   * caller then reads again from the batch's `next` position.
   */
  read(query: EventQuery): EventBatch | CompactedEvents {
    const from = this.#skip(query);
    const page = this.#pageOf(from, query.readsHeld);
    if ("kind" in page) {
      return page;
    }
    const batch = this.#readPage(page, from, query);
    // A revision that takes several batches may be read again from its start, so it stays cached.
    if (batch.kind === "events" && !query.isFragment && !batch.isFragment) {
      for (const event of batch.sources) {
        if (event.revision > query.matchedAfter && event.countReader()) {
          this.#measure(page, event, () => event.release());
        }
      }
    }
    return batch;
  }

  #readPage(page: EventPage, from: EventPosition, query: EventQuery): EventBatch | CompactedEvents {
    const batch = new EventBatchBuilder(query);
    for (let at = firstFrom(page.events, from); ; at += 1) {
      const event: WatchEvent | undefined = page.events[at];
      if (event === undefined || event.revision > query.through) {
        this.#trim(page);
        return batch.finish(endOf(page, query));
      }
      if (!query.isWanted(event)) {
        continue;
      }
      if (batch.isCompleteBefore(event)) {
        return batch.finish(positionOf(event));
      }
      let encoded: Uint8Array | null = event.encoded(query);
      if (encoded === null) {
        const compacted = this.#load(page, { at, query });
        if (compacted !== null) {
          return compacted;
        }
        encoded = event.encoded(query);
        assert(encoded !== null, "an event was loaded but is not encoded");
      }
      if (encoded.length === 0) {
        // An empty encoding marks a put that a deletion in the same transaction has undone. Clients
        // never see it, so the watch skips it. This must happen before the size of the batch of
        // events is checked. A batch that ended at such an event could tell the client to expect
        // another fragment of the revision, which would never come.
        continue;
      }
      if (query.withPrevious && event.revision <= this.#machine.compaction().revision) {
        // As in etcd, a watch event at or before the compacted revision is sent without the key's
        // previous value (`prev_kv`), even if that value is still cached.
        encoded = withoutPrevious(encoded);
      }
      if (!batch.fits(encoded)) {
        // This watch event does not fit into the batch, so the batch ends in front of it. A
        // revision with so many events may have pushed the event cache over its memory limit, so
        // evict cached pages. `undefined` means that even the page being read may be evicted.
        this.#trim(undefined);
        return batch.finish(positionOf(event));
      }
      batch.add(event, encoded);
    }
  }

  /**
   * Returns the position at which a read should begin, skipping cached pages that have no key in
   * the watched range. This matters when thousands of watches catch up at once, each wanting a few
   * keys out of very many revisions.
   */
  #skip({ from, through, range }: EventQuery): EventPosition {
    let at = firstIndex(this.#pages, ({ next }) => isAfter(next, from));
    let position = from;
    for (let skipped = 0; skipped < SKIPPED_MAX; skipped += 1) {
      const page = this.#pages[at];
      const isHeld = page !== undefined && !isAfter(page.from, position);
      // Stop skipping at the first page of events that is not cached, reaches beyond the last
      // wanted revision, or has a watched key. So the newest page, which may still get events, is
      // never skipped.
      if (!isHeld || page.next.revision > through || hasKeyOf(page, range)) {
        break;
      }
      this.#uses += 1;
      page.usedAt = this.#uses;
      position = page.next;
      at += 1;
    }
    return position;
  }

  /**
   * Returns the page of watch events that holds `position`, and reads that page from the store if
   * it is not cached.
   */
  #pageOf(position: EventPosition, readsHeld = false): EventPage | CompactedEvents {
    const at = firstIndex(this.#pages, ({ next }) => isAfter(next, position));
    const found = this.#pages[at];
    this.#uses += 1;
    if (found !== undefined && !isAfter(found.from, position)) {
      found.usedAt = this.#uses;
      return found;
    }
    const end = found?.from ?? { revision: this.#revision + 1, sub: 0 };
    return this.#machine.readChanges((reader) => {
      const { firstRevision } = reader;
      if (firstRevision > position.revision) {
        return { kind: "compacted", firstRevision };
      }
      const { changes, next } = reader.read({ from: position, end });
      this.rowsRead += changes.length;
      const events = changes.map((change) => new WatchEvent(change));
      const page = this.#insert(at, { from: position, next, events });
      this.#grow(
        page,
        events.reduce((bytes, event) => bytes + event.bytes, 0),
      );
      return page;
    }, readsHeld);
  }

  /**
   * Makes cached watch events ready to send. An event that no watch has wanted so far is cached
   * without its value, so this reads the records of the next wanted events from the store and
   * encodes them, beginning at index `at` of the cache page.
   */
  #load(
    page: EventPage,
    { at: start, query }: { readonly at: number; readonly query: EventQuery },
  ): CompactedEvents | null {
    const { through, isWanted, withPrevious, bytesMax } = query;
    const forms = { plain: !withPrevious, withPrevious };
    return this.#machine.readChanges((reader) => {
      const { firstRevision } = reader;
      if (firstRevision > (page.events[start]?.revision ?? 0)) {
        return { kind: "compacted", firstRevision };
      }
      const bytesBefore = page.bytes;
      for (let at = start; page.bytes - bytesBefore < bytesMax; at += 1) {
        const event = page.events[at];
        if (event === undefined || event.revision > through) {
          break;
        }
        if (event.encoded(query) === null && isWanted(event)) {
          this.rowsRead += 1;
          this.#measure(page, event, () => event.encode(reader.records(event, forms), forms));
        }
      }
      return null;
    }, query.readsHeld);
  }

  #insert(at: number, page: Pick<EventPage, "from" | "next" | "events">): EventPage {
    const inserted = { ...page, bytes: 0, usedAt: this.#uses, isDropped: false, keys: null };
    this.#pages.splice(at, 0, inserted);
    return inserted;
  }

  /**
   * Runs the callback `change`, which adds or drops the encodings of a cached event, and adds the
   * difference to the memory count of the cache page that holds the event.
   */
  #measure(page: EventPage, event: WatchEvent, change: () => void): void {
    const before = event.bytes;
    change();
    this.#grow(page, event.bytes - before);
  }

  #grow(page: EventPage, bytes: number): void {
    page.bytes += bytes;
    if (!page.isDropped) {
      this.#bytes += bytes;
    }
  }

  /**
   * Evicts the least recently used pages of cached events, except `kept`, until the cache fits its
   * memory limit.
   */
  #trim(kept: EventPage | undefined): void {
    while (this.#bytes > this.#bytesMax) {
      let oldest: EventPage | null = null;
      for (const page of this.#pages) {
        if (page !== kept && (oldest === null || page.usedAt < oldest.usedAt)) {
          oldest = page;
        }
      }
      if (oldest === null) {
        return;
      }
      this.#pages.splice(this.#pages.indexOf(oldest), 1);
      this.#bytes -= oldest.bytes;
      oldest.isDropped = true;
    }
  }
}

/**
 * Returns the history position after the last event of a cache page, or after revision `through` if
 * that is earlier.
 */
function endOf({ next }: EventPage, { through }: EventQuery): EventPosition {
  return next.revision > through ? { revision: through + 1, sub: 0 } : next;
}

/**
 * Keeps the puts before a deletion cached after their delivery. The store cannot replay a put that
 * a deletion in the same revision has undone.
 */
function keepLastPuts(events: readonly WatchEvent[], revision: number): void {
  const before = events.findLastIndex((one) => one.kind !== "put" || one.revision !== revision);
  for (const put of events.slice(before + 1)) {
    put.expectReader();
  }
}

function isFull({ events, bytes }: EventPage): boolean {
  return events.length >= CHANGES_PAGE_MAX || bytes >= PAGE_BYTES_MAX;
}

function hasKeyOf(page: EventPage, { start, end }: KeyRange): boolean {
  const sample = page.events[0]?.key;
  // For most wide key ranges, the key of the cache page's first event already matches, which avoids
  // sorting the page's keys.
  if (sample !== undefined && sample >= start && sample < end) {
    return true;
  }
  page.keys ??= page.events.map(({ key }) => key).sort();
  const first = page.keys[firstIndex(page.keys, (key) => key >= start)];
  return first !== undefined && first < end;
}

/** The index of the first event that is not before `position`. */
function firstFrom(events: readonly WatchEvent[], position: EventPosition): number {
  return firstIndex(events, (event) => !isAfter(position, event));
}
