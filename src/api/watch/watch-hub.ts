import { FairQueue } from "../../fairness/fair-queue.ts";
import type { Party } from "../../fairness/party.ts";
import type { ChangeListener, KvChange } from "../../state-machine/kv/reading/changes.ts";
import { fromByteString } from "../../state-machine/bytes.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { StorageError } from "../../storage/types.ts";
import { DeliveryGate, type DeliveryGateDependencies } from "./delivery-gate.ts";
import type { EventBatch, EventPosition } from "./event-batch.ts";
import {
  type Arrival,
  type CompactedEvents,
  EventHistory,
  type WantedArrival,
} from "./event-history.ts";
import { AFTER_ALL_KEYS, type KeyRange } from "./range-tree.ts";
import type { EventForms, WatchEvent } from "./watch-event.ts";
import { WatchIndex } from "./watch-index.ts";
import { WatchMemory } from "./watch-memory.ts";

/**
 * The size at which a revision's events are split across watch messages for a client that did not
 * ask for fragments. It exceeds the events of any transaction, including its deletions, so only
 * deletions of very many keys are split.
 */
const REVISION_BYTES_MAX: number = 20 * 1024 * 1024;

/** The largest message when one revision must be split. By default, clients accept up to 4 MiB. */
export const MESSAGE_BYTES_MAX: number = 4 * 1024 * 1024 - 64 * 1024;

const PROGRESS_INTERVAL_MS = 10_000;

/** The key range and options that a client has requested for one watch. */
export interface WatchRequest {
  readonly range: KeyRange;
  readonly withPuts: boolean;
  readonly withDeletions: boolean;
  readonly withPrevious: boolean;
  /**
   * Whether the client accepts a revision split into fragments. If not, all events of a revision
   * come in one message, unless they stem from a large deletion.
   */
  readonly isFragmented: boolean;
}

export interface Watch extends WatchRequest {
  readonly party: Party;
  /** The position of the next event to read. The client has all of the watch's earlier events. */
  next: EventPosition;
  /**
   * True if the client has received part of revision `next.revision`, and must be told when that
   * revision is complete.
   */
  isInFragments: boolean;
  /**
   * The newest revision that may have an event for this watch. If it is at least `next.revision`,
   * events are pending. They are read only when the client can receive them, so a slow client costs
   * no memory.
   */
  last: number;
  /** Called when the watch goes from having no undelivered events to having some. */
  readonly notify: () => void;
}

export function isPending({ next, last }: Watch): boolean {
  return last >= next.revision;
}

interface Gap {
  from: EventPosition;
  through: number;
}

export interface WatchHubOptions {
  /** The memory limit for cached events. */
  readonly historyBytesMax: number;
  /** The memory limit for messages that clients have not received yet. */
  readonly messagesBytesMax: number;
  /** The memory limit for the watches themselves and their streams. */
  readonly watchesBytesMax: number;
  /** The size at which a message is split into fragments, for watches that accept fragments. */
  readonly fragmentBytesMax: number;
  /** How often a quiet watch with `progress_notify` gets the revision. Default 10 s. */
  readonly progressIntervalMs?: number;
}

export type WatchedMachine = Pick<
  KvStateMachine,
  "listen" | "readChanges" | "unchangedThrough" | "revision" | "settledRevision" | "compaction"
>;

export interface WatchHubDependencies extends DeliveryGateDependencies {
  readonly machine: WatchedMachine;
}

/**
 * Manages all watches of a node. A change to a key only marks the affected watches as having
 * undelivered events. Those events are read from the shared history, in memory or in the store,
 * when the client can receive them. While there are no watches, the state machine collects no
 * changes.
 */
export class WatchHub implements ChangeListener {
  readonly gate: DeliveryGate;
  readonly memory: WatchMemory;
  readonly #options: WatchHubOptions;
  readonly #dependencies: WatchHubDependencies;
  readonly #watches = new Set<Watch>();
  readonly #index = new WatchIndex<Watch>();
  /** The cache of events that all watches share, or null while there are no watches. */
  #history: EventHistory | null = null;
  /** New events that have not yet been matched to the watches that they affect. */
  #arrived: Arrival[] = [];
  #isSettling = false;
  #lastTurn: Promise<void> = Promise.resolve();
  readonly #turns = new FairQueue<() => void>();
  /**
   * The revisions whose changes the state machine did not collect while applying them, and which
   * are now being read from the store to find the affected watches. It is null if there are none.
   */
  #gap: Gap | null = null;

  constructor(options: WatchHubOptions, dependencies: WatchHubDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.gate = new DeliveryGate({ bytesMax: options.messagesBytesMax }, dependencies);
    this.memory = new WatchMemory({ bytesMax: options.watchesBytesMax }, dependencies.fairness);
  }

  get progressIntervalMs(): number {
    return this.#options.progressIntervalMs ?? PROGRESS_INTERVAL_MS;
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

  /**
   * Yields to the event loop, for one caller at a time. Await this before creating a watch that
   * starts at a compacted revision. Checking whether such a watch has missed any event may take
   * milliseconds, and after a restart very many clients resume their watches at once, so other work
   * must run in between. Parties take turns.
   */
  async takeTurn(party: Party): Promise<void> {
    this.#lastTurn = this.#lastTurn
      .then(this.#dependencies.yieldToIo)
      .then(() => this.#turns.shift()?.());
    await new Promise<void>((resolve) => void this.#turns.push(party, resolve));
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
        { bytesMax: this.#options.historyBytesMax, revision: machine.settledRevision() },
        { machine },
      );
      machine.listen(this);
    }
    this.#watches.add(watch);
    this.#index.add(watch);
    mark(watch, this.#history.revision);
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
      this.#gap = null;
    }
  }

  changed(news: { readonly revision: number; readonly changes: readonly KvChange[] | null }): void {
    if (this.#history === null) {
      return;
    }
    const before = this.#history.revision;
    const arrivals = this.#history.advance(news);
    if (this.#gap !== null) {
      this.#gap.through = news.revision;
      return;
    }
    if (news.changes === null) {
      this.settle();
      this.#gap = { from: { revision: before + 1, sub: 0 }, through: news.revision };
      void this.#closeGap(this.#gap);
      return;
    }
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
  }

  /**
   * Matches all new events to the watches that want them, and marks those watches as having
   * undelivered events. Returns the revision up to which all events have now been matched.
   */
  settle(): number {
    const arrivals = this.#arrived;
    this.#arrived = [];
    const wanted: WantedArrival[] = [];
    for (const arrival of arrivals) {
      const forms = this.#markFor(arrival.event);
      if (forms.plain || forms.withPrevious) {
        wanted.push({ ...arrival, forms });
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
    return this.#gap === null
      ? (this.#history?.revision ?? this.#dependencies.machine.settledRevision())
      : this.#gap.from.revision - 1;
  }

  /**
   * Marks the watches that want this event as having undelivered events. Returns whether they need
   * it encoded with the key's previous value, without it, or both.
   */
  #markFor(event: WatchEvent): EventForms {
    const forms = { plain: false, withPrevious: false };
    this.#index.visit(event.key, (watch) => {
      if (event.revision >= watch.next.revision && isWanted(watch, event)) {
        forms[watch.withPrevious ? "withPrevious" : "plain"] = true;
        if (!isPending(watch)) {
          watch.next = { revision: event.revision, sub: 0 };
        }
        mark(watch, event.revision);
      }
    });
    return forms;
  }

  /**
   * Catches up on a `gap`: revisions whose changes the state machine did not report while applying
   * them. It reads those changes from the store, page by page, and marks the affected watches as
   * having undelivered events. Simply marking all watches would make each of them read all those
   * changes.
   */
  async #closeGap(gap: Gap): Promise<void> {
    while (this.#gap === gap && this.#history !== null) {
      const next = this.#readGap(gap, this.#history);
      if (next.revision > gap.through) {
        this.#gap = null;
      } else {
        gap.from = next;
        await this.#dependencies.yieldToIo();
      }
    }
  }

  /**
   * Reads the next page of changes that the state machine did not report while applying them, and
   * marks the affected watches as having undelivered events. Returns the position after that page.
   */
  #readGap(gap: Readonly<Gap>, history: EventHistory): EventPosition {
    const after = gap.from.revision - 1;
    try {
      const page = history.eventsFrom(gap.from);
      if ("kind" in page) {
        this.#markAll({ after, through: page.firstRevision - 1 });
        return { revision: page.firstRevision, sub: 0 };
      }
      for (const event of page.events) {
        this.#markFor(event);
      }
      return page.next;
    } catch {
      // The changes could not be read from the store, so it is unknown which watches they affect.
      // Mark all watches as having undelivered events. Each watch stream then hits the same error
      // when it reads them, and tells its client.
      this.#markAll({ after, through: gap.through });
      return { revision: gap.through + 1, sub: 0 };
    }
  }

  /**
   * Returns the next events of a watch, up to revision `through` at most, and advances the watch.
   * `heldBytes` is the size of the events already collected for its next message.
   */
  read(watch: Watch, through: number, heldBytes = 0): EventBatch | CompactedEvents {
    const end = Math.min(through, watch.last);
    if (this.#history === null || watch.next.revision > end) {
      return { kind: "events", events: [], next: watch.next, isFragment: false };
    }
    const answer = this.#history.read({
      from: watch.next,
      isFragment: watch.isInFragments,
      through: end,
      range: watch.range,
      isWanted: (event) => isInRange(watch, event) && isWanted(watch, event),
      withPrevious: watch.withPrevious,
      bytesMax: this.gate.messageBytes(watch.party),
      fragmentBytesMax: watch.isFragmented
        ? this.#options.fragmentBytesMax
        : watch.isInFragments
          ? MESSAGE_BYTES_MAX - heldBytes
          : REVISION_BYTES_MAX,
      isBackdated: !watch.isFragmented,
    });
    if (answer.kind === "events") {
      watch.next = answer.next;
      watch.isInFragments = answer.isFragment;
    }
    return answer;
  }

  /**
   * Marks every watch as possibly having undelivered events, for revisions whose changes are not
   * known.
   */
  #markAll({ after, through }: { readonly after: number; readonly through: number }): void {
    for (const watch of this.#watches) {
      if (!isPending(watch) && watch.next.revision <= after) {
        watch.next = { revision: after + 1, sub: 0 };
      }
      mark(watch, through);
    }
  }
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
