import type { FairBudget } from "../../fairness/fair-budget.ts";
import { FairQueue } from "../../fairness/fair-queue.ts";
import type { Party } from "../../fairness/party.ts";
import type { ChangeListener, KvChange } from "../../state-machine/kv/reading/changes.ts";
import { fromByteString } from "../../state-machine/bytes.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { isAfter } from "../../state-machine/kv/rows/change-rows.ts";
import { StorageError } from "../../storage/types.ts";
import { DeliveryGate, type DeliveryGateDependencies } from "./delivery-gate.ts";
import type { EventBatch, EventPosition } from "./event-batch.ts";
import {
  type Arrival,
  type CompactedEvents,
  EventHistory,
  type WantedArrival,
} from "./event-history.ts";
import { LargeResponseSlot } from "./large-response-slot.ts";
import { ProgressTicker } from "./progress-ticker.ts";
import { MIB } from "../../utils/byte-units.ts";
import { AFTER_ALL_KEYS, type KeyRange } from "../../utils/range-tree.ts";
import type { EventForms, WatchEvent } from "./watch-event.ts";
import { WatchIndex } from "./watch-index.ts";
import { WatchMemory } from "./watch-memory.ts";

export const PROGRESS_INTERVAL_MS = 10_000;
/**
 * The most bytes of events that fit, with a response's header, into the 4 MiB that gRPC clients
 * accept by default. Only a single revision can make a response larger.
 */
const MESSAGE_BYTES_MAX = 4 * MIB - 128;

/** The key range and options that a client has requested for one watch. */
export interface WatchRequest {
  readonly range: KeyRange;
  readonly withPuts: boolean;
  readonly withDeletions: boolean;
  readonly withPrevious: boolean;
  /**
   * Whether the client accepts a revision split into fragments. If not, all events of a revision
   * come in one message, or the watch ends because they are too large.
   */
  readonly isFragmented: boolean;
}

export interface Watch extends WatchRequest {
  readonly party: Party;
  /** True if the watch also gets compacted events, as long as their rows are stored. */
  readonly readsHeld?: boolean;
  /** The position of the next event to read. The client has all of the watch's earlier events. */
  next: EventPosition;
  /**
   * True if the watch has begun to read revision `next.revision`. It must finish that revision, and
   * its client must be told when the revision is complete.
   */
  isInFragments: boolean;
  /**
   * The newest revision that may have an event for this watch. If it is at least `next.revision`,
   * events are pending. They are read only when the client can receive them, so a slow client costs
   * no memory.
   */
  last: number;
  /** The revision at which the hub registered the watch. It is matched to all later events. */
  matchedAfter?: number;
  /** Called when the watch goes from having no undelivered events to having some. */
  readonly notify: () => void;
}

export function isPending({ next, last }: Watch): boolean {
  return last >= next.revision;
}

/**
 * Changes that the state machine did not report while applying them. The watches that overlap
 * `range` are matched to no event from `from` on, until the span's reader has passed that event in
 * the store. Other watches are not delayed.
 */
interface UnknownSpan {
  readonly range: KeyRange;
  from: EventPosition;
  /** True while the span begins with a large deletion that cannot be read in full yet. */
  isUnfinished: boolean;
}

const ALL_KEYS: KeyRange = { start: "", end: AFTER_ALL_KEYS };

export interface WatchHubOptions {
  /** The memory limit for cached events. */
  readonly historyBytesMax: number;
  /** The memory limit for messages that clients have not received yet. */
  readonly messagesBytesMax: number;
  /** The size at which a message is split into fragments, for watches that accept fragments. */
  readonly fragmentBytesMax: number;
  /** How often a quiet watch with `progress_notify` gets the revision. Default 10 s. */
  readonly progressIntervalMs?: number;
}

export type WatchedMachine = Pick<
  KvStateMachine,
  | "listen"
  | "readChanges"
  | "followChanges"
  | "unchangedThrough"
  | "revision"
  | "unfinishedDeletions"
  | "compaction"
>;

export interface WatchHubDependencies extends DeliveryGateDependencies {
  readonly machine: WatchedMachine;
  /** The memory for clients, which pays for the watches themselves. */
  readonly clients: FairBudget;
}

/**
 * Manages all watches of a node. A change to a key only marks the affected watches as having
 * undelivered events. Those events are read from the shared history, in memory or in the store,
 * when the client can receive them. While there are no watches, the state machine collects no
 * changes.
 */
export class WatchHub implements ChangeListener {
  readonly gate: DeliveryGate;
  readonly slot: LargeResponseSlot;
  readonly memory: WatchMemory;
  readonly progress: ProgressTicker;
  readonly #options: WatchHubOptions;
  readonly #dependencies: WatchHubDependencies;
  readonly #watches = new Set<Watch>();
  readonly #index = new WatchIndex<Watch>();
  /** The cache of events that all watches share, or null while there are no watches. */
  #history: EventHistory | null = null;
  /** New events that have not yet been matched to the watches that they affect. */
  #arrived: Arrival[] = [];
  #isSettling = false;
  #lastPermit: Promise<void> = Promise.resolve();
  readonly #roundRobin = new FairQueue<() => void>();
  #unknownSpans: UnknownSpan[] = [];
  #isReadingSpans = false;

  constructor(options: WatchHubOptions, dependencies: WatchHubDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.gate = new DeliveryGate({ bytesMax: options.messagesBytesMax }, dependencies);
    this.slot = new LargeResponseSlot(dependencies.fairness.clock);
    this.memory = new WatchMemory(dependencies.clients);
    const intervalMs = options.progressIntervalMs ?? PROGRESS_INTERVAL_MS;
    this.progress = new ProgressTicker(intervalMs, dependencies.fairness.clock);
  }

  get watches(): ReadonlySet<Watch> {
    return this.#watches;
  }

  /**
   * The store's current revision. Watches may not have been told about the events of the latest
   * revisions yet.
   */
  get revision(): number {
    return this.#dependencies.machine.revision();
  }

  /** A counter of the rows that watches read from the store. Only its growth has a meaning. */
  get rowsRead(): number {
    return this.#history?.rowsRead ?? 0;
  }

  /** The revision up to which history has been compacted. Earlier events cannot be read. */
  get compactedRevision(): number {
    return this.#dependencies.machine.compaction().revision;
  }

  /** Watches with `readsHeld` can read all events after this revision. */
  get sweptRevision(): number {
    return this.#dependencies.machine.compaction().sweptRevision;
  }

  /**
   * Yields to the event loop, for one caller at a time. Await this before creating a watch that
   * starts at a compacted revision. Checking whether such a watch has missed any event may take
   * milliseconds, and after a restart very many clients resume their watches at once, so other work
   * must run in between. Parties are served round-robin.
   */
  async waitForPermit(party: Party): Promise<void> {
    this.#lastPermit = this.#lastPermit
      .then(this.#dependencies.yieldToIo)
      .then(() => this.#roundRobin.shift()?.());
    await new Promise<void>((resolve) => void this.#roundRobin.push(party, resolve));
  }

  /**
   * Returns the revision at which a watch from `startRevision` begins to read. Clients resume after
   * the last revision that they know, which may have been compacted since. If no key of the range
   * changed between that revision and the compaction, the watch has missed nothing and can begin
   * later.
   */
  firstToRead({ start, end }: KeyRange, startRevision: number): number {
    if (startRevision > this.compactedRevision) {
      return startRevision;
    }
    const bounds = {
      start: fromByteString(start),
      end: end === AFTER_ALL_KEYS ? null : fromByteString(end),
    };
    const through = this.#dependencies.machine.unchangedThrough(bounds, startRevision);
    return through === null ? startRevision : through + 1;
  }

  /**
   * The number of all watches, and of the watches with events that their clients have not received.
   */
  get counts(): { readonly all: number; readonly behind: number } {
    let behind = 0;
    for (const watch of this.#watches) {
      behind += isPending(watch) ? 1 : 0;
    }
    return { all: this.#watches.size, behind };
  }

  /** Registers a watch. It gets all events from `watch.next` on, including past events. */
  add(watch: Watch): void {
    const { machine } = this.#dependencies;
    if (this.#history === null) {
      this.#history = new EventHistory(
        { bytesMax: this.#options.historyBytesMax, revision: machine.revision() },
        { machine },
      );
      machine.listen(this);
      this.#followDeletions(this.#history);
    }
    this.#watches.add(watch);
    this.#index.add(watch);
    watch.matchedAfter = this.#history.revision;
    mark(watch, this.#writtenThrough(watch, this.#history.revision));
  }

  delete(watch: Watch): void {
    if (!this.#watches.delete(watch)) {
      return;
    }
    this.#index.delete(watch);
    if (this.#watches.size === 0) {
      this.#dependencies.machine.listen(null);
      this.#history = null;
      this.#arrived = [];
      this.#unknownSpans = [];
    }
  }

  changed(news: { readonly revision: number; readonly changes: readonly KvChange[] | null }): void {
    if (this.#history === null) {
      return;
    }
    const before = this.#history.revision;
    const arrivals = this.#history.advance(news);
    if (news.changes === null && news.revision > before) {
      const from = { revision: before + 1, sub: 0 };
      this.#unknownSpans.push({ range: ALL_KEYS, from, isUnfinished: false });
    }
    this.#followDeletions(this.#history);
    for (const arrival of arrivals) {
      this.#arrived.push(arrival);
    }
    if (!this.#isSettling) {
      // Matching the new events to watches is deferred, so that the responses to the writes are
      // sent first.
      this.#isSettling = true;
      void this.#dependencies.yieldToIo().then(() => {
        this.#isSettling = false;
        this.settle();
      });
    }
    if (this.#unknownSpans.length > 0 && !this.#isReadingSpans) {
      void this.#readSpans();
    }
  }

  /** Adds an unknown span for each new large deletion, and lets those of finished ones be read. */
  #followDeletions(history: EventHistory): void {
    const deletions = this.#dependencies.machine.unfinishedDeletions();
    if (deletions.length === 0 && this.#unknownSpans.length === 0) {
      return;
    }
    const unseen = new Map(deletions.map((deletion) => [deletion.revision, deletion]));
    for (const span of this.#unknownSpans) {
      if (span.isUnfinished && !unseen.delete(span.from.revision)) {
        span.isUnfinished = false;
        history.forget(span.from.revision);
      }
    }
    for (const { revision, start, end } of unseen.values()) {
      const range = { start, end: end ?? AFTER_ALL_KEYS };
      this.#unknownSpans.push({ range, from: { revision, sub: 0 }, isUnfinished: true });
    }
  }

  /** Lowers `revision` to the last one up to which all events of the watch are in the store. */
  #writtenThrough(watch: Watch, revision: number): number {
    return beforeSpans(
      this.#unknownSpans.filter((span) => span.isUnfinished),
      watch,
      revision,
    );
  }

  /**
   * Lowers a result of `settle` to the revision up to which all events have been matched to this
   * watch. A progress notification must not report a later one.
   */
  matchedThrough(watch: Watch, settled: number): number {
    return beforeSpans(this.#unknownSpans, watch, settled);
  }

  /**
   * Matches all new events to the watches that want them, and marks those watches as having
   * undelivered events. Returns the revision up to which all events have now been matched, except
   * to the watches that wait for an unknown span (see `matchedThrough`).
   */
  settle(): number {
    if (this.#arrived.length > 0) {
      this.#matchArrived();
    }
    return this.#history?.revision ?? this.revision;
  }

  #matchArrived(): void {
    const arrivals = this.#arrived;
    this.#arrived = [];
    const wanted: WantedArrival[] = [];
    for (const { event, change, page } of arrivals) {
      const forms = this.#markFor(event);
      if (forms.plain || forms.withPrevious) {
        wanted.push({ event, change, page, forms });
      }
    }
    try {
      this.#history?.encode(wanted);
    } catch (error) {
      // Encoding a watch event with the key's previous value reads that value from disk, where it
      // may be corrupt. Such a storage error is ignored here. Each watch stream later reads the
      // events that it needs from the store, and fails by itself if the value is still corrupt.
      if (!(error instanceof StorageError)) {
        throw error;
      }
    }
  }

  /**
   * Marks the watches that want this event as having undelivered events. Returns whether they need
   * it encoded with the key's previous value, without it, or both.
   */
  #markFor(event: WatchEvent, reading: UnknownSpan | null = null): EventForms {
    const forms = { plain: false, withPrevious: false };
    this.#index.visit(event.key, (watch) => {
      if (
        event.revision >= watch.next.revision &&
        isWanted(watch, event) &&
        !this.#isHeldBack(watch, event, reading)
      ) {
        forms[watch.withPrevious ? "withPrevious" : "plain"] = true;
        event.expectReader();
        if (!isPending(watch)) {
          watch.next = { revision: event.revision, sub: 0 };
        }
        mark(watch, event.revision);
      }
    });
    return forms;
  }

  /** True if a span other than `reading` has yet to pass this event, and will then match it. */
  #isHeldBack(watch: Watch, event: WatchEvent, reading: UnknownSpan | null): boolean {
    return (
      this.#unknownSpans.length > 0 &&
      this.#unknownSpans.some(
        (span) => span !== reading && overlaps(span, watch) && !isAfter(span.from, event),
      )
    );
  }

  /**
   * Reads the changes of the unknown spans from the store, page by page, and marks the affected
   * watches as having undelivered events. Simply marking all watches would make each of them read
   * all those changes.
   */
  async #readSpans(): Promise<void> {
    this.#isReadingSpans = true;
    for (;;) {
      const span = this.#unknownSpans.find(({ isUnfinished }) => !isUnfinished);
      const history = this.#history;
      if (span === undefined || history === null) {
        break;
      }
      // Earlier events must be matched before those of the span.
      this.settle();
      span.from = this.#readSpanPage(span, history);
      if (span.from.revision > history.revision) {
        this.#unknownSpans = this.#unknownSpans.filter((other) => other !== span);
      }
      await this.#dependencies.yieldToIo();
    }
    this.#isReadingSpans = false;
  }

  /**
   * Reads the next page of changes that the state machine did not report while applying them, and
   * marks the affected watches as having undelivered events. Returns the position after that page.
   */
  #readSpanPage(span: Readonly<UnknownSpan>, history: EventHistory): EventPosition {
    try {
      const page = history.eventsFrom(span.from);
      if ("kind" in page) {
        this.#markAll(span, page.firstRevision - 1);
        return { revision: page.firstRevision, sub: 0 };
      }
      for (const event of page.events) {
        this.#markFor(event, span);
      }
      return page.next;
    } catch {
      // The changes could not be read from the store, so it is unknown which watches they affect.
      // Mark all watches as having undelivered events. Each watch stream then hits the same error
      // when it reads them, and tells its client.
      this.#markAll(span, history.revision);
      return { revision: history.revision + 1, sub: 0 };
    }
  }

  /**
   * Returns the next events of a watch, up to revision `through` at most, and advances the watch.
   * If the watch did not ask for fragments, the caller must join the reads of a large revision.
   */
  read(watch: Watch, through: number): EventBatch | CompactedEvents {
    const end = Math.min(through, watch.last);
    if (this.#history === null || watch.next.revision > end) {
      return { kind: "events", events: [], sources: [], next: watch.next, isFragment: false };
    }
    const answer = this.#history.read({
      from: watch.next,
      isFragment: watch.isInFragments,
      through: end,
      matchedAfter: watch.matchedAfter ?? end,
      range: watch.range,
      isWanted: (event) => isInRange(watch, event) && isWanted(watch, event),
      withPrevious: watch.withPrevious,
      readsHeld: watch.readsHeld,
      bytesMax: this.gate.messageBytes(watch.party),
      fragmentBytesMax: watch.isFragmented ? this.#options.fragmentBytesMax : MESSAGE_BYTES_MAX,
    });
    if (answer.kind === "events") {
      watch.next = answer.next;
      watch.isInFragments = answer.isFragment;
    }
    return answer;
  }

  /**
   * Marks the watches of a span as possibly having undelivered events, for revisions whose changes
   * are not known.
   */
  #markAll(span: Readonly<UnknownSpan>, through: number): void {
    for (const watch of this.#watches) {
      if (overlaps(span, watch)) {
        const after = this.matchedThrough(watch, through);
        if (!isPending(watch) && watch.next.revision <= after) {
          watch.next = { revision: after + 1, sub: 0 };
        }
        mark(watch, this.#writtenThrough(watch, through));
      }
    }
  }
}

function overlaps({ range }: UnknownSpan, watch: Watch): boolean {
  return range.start < watch.range.end && watch.range.start < range.end;
}

/** Lowers `revision` to the last one before the spans that overlap the watch. */
function beforeSpans(spans: readonly UnknownSpan[], watch: Watch, revision: number): number {
  return spans.reduce(
    (last, span) => (overlaps(span, watch) ? Math.min(last, span.from.revision - 1) : last),
    revision,
  );
}

/**
 * Records that the watch may have undelivered events up to revision `through`, and wakes its stream
 * if it had none before.
 */
function mark(watch: Watch, through: number): void {
  const wasPending = isPending(watch);
  watch.last = Math.max(watch.last, through);
  if (!wasPending && isPending(watch)) {
    watch.notify();
  }
}

function isInRange({ range }: Watch, { key }: WatchEvent): boolean {
  return key >= range.start && key < range.end;
}

function isWanted({ withPuts, withDeletions }: Watch, { kind }: WatchEvent): boolean {
  return kind === "put" ? withPuts : withDeletions;
}
