import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { ChangeListener, KvChange } from "../../state-machine/kv/reading/changes.ts";
import { fromByteString } from "../../state-machine/bytes.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { StorageError } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { DeliveryGate } from "./delivery-gate.ts";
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

/** Approximate heap memory of a watch besides its range, and of a stream. */
const WATCH_OVERHEAD_BYTES = 1024;
const STREAM_OVERHEAD_BYTES = 10 * 1024;
/**
 * More than the events of a transaction take, with all that it may delete. So only those of a large
 * deletion are divided for clients that did not ask for it.
 */
const REVISION_BYTES_MAX: number = 20 * 1024 * 1024;

/** Parts of a larger revision are put together up to this size: by default, clients take 4 MiB. */
export const MESSAGE_BYTES_MAX: number = 4 * 1024 * 1024 - 64 * 1024;

const PROGRESS_INTERVAL_MS = 10_000;

/** What a client asked for. */
export interface WatchRequest {
  readonly range: KeyRange;
  readonly withPuts: boolean;
  readonly withDeletions: boolean;
  readonly withPrevious: boolean;
  /** False: all events of a revision come in one message, unless a large deletion made them. */
  readonly isFragmented: boolean;
}

export interface Watch extends WatchRequest {
  /** The client has everything before it that the watch is for. */
  next: EventPosition;
  /** True if the client has events of that revision, and must learn when it has all of them. */
  isInFragments: boolean;
  /**
   * No event of the watch is newer. If it is not before `next`, events wait for the client. They
   * are read when it can take them, so a slow client costs no memory.
   */
  last: number;
  /** Called when the first event waits. */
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
  /** For events. */
  readonly historyBytesMax: number;
  /** For messages that clients have not received yet. */
  readonly messagesBytesMax: number;
  /** For the watches themselves, and their streams. */
  readonly watchesBytesMax: number;
  /** From this size on, the message of a fragmented watch is divided. */
  readonly fragmentBytesMax: number;
  /** How often a quiet watch with `progress_notify` gets the revision. Default 10 s. */
  readonly progressIntervalMs?: number;
}

export type WatchedMachine = Pick<
  KvStateMachine,
  "listen" | "readChanges" | "unchangedThrough" | "revision" | "settledRevision" | "compaction"
>;

export interface WatchHubDependencies {
  readonly machine: WatchedMachine;
  readonly clock: Pick<Clock, "now" | "after">;
  readonly yieldToIo: () => Promise<void>;
}

/**
 * All watches of a node. A change only marks the watches that it concerns; what they get is read
 * from the shared history, in memory or in the store, when their client can take it. While nobody
 * watches, the state machine collects nothing.
 */
export class WatchHub implements ChangeListener {
  readonly gate: DeliveryGate;
  readonly #options: WatchHubOptions;
  readonly #dependencies: WatchHubDependencies;
  readonly #watches = new Set<Watch>();
  readonly #index = new WatchIndex<Watch>();
  #watchesBytes = 0;
  /** Null while nobody watches. */
  #history: EventHistory | null = null;
  /** Events whose watches are not marked yet. */
  #arrived: Arrival[] = [];
  #isSettling = false;
  #lastTurn: Promise<void> = Promise.resolve();
  /** Revisions whose changes were not collected: their watches are being looked for. */
  #gap: Gap | null = null;

  constructor(options: WatchHubOptions, dependencies: WatchHubDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.gate = new DeliveryGate({ bytesMax: options.messagesBytesMax }, dependencies);
  }

  get progressIntervalMs(): number {
    return this.#options.progressIntervalMs ?? PROGRESS_INTERVAL_MS;
  }

  /** The store's. Events of its last revisions may still be missing. */
  get revision(): number {
    return this.#dependencies.machine.revision();
  }

  /** Watches cannot begin below it. */
  get compactedRevision(): number {
    return this.#dependencies.machine.compaction().revision;
  }

  /**
   * Awaited before a watch from a compacted revision is created. `firstToRead` may take some
   * milliseconds then, and after a restart very many clients resume, so other work runs in between.
   */
  async takeTurn(): Promise<void> {
    this.#lastTurn = this.#lastTurn.then(this.#dependencies.yieldToIo);
    await this.#lastTurn;
  }

  /**
   * Where a watch from revision `start` on begins to read. Clients resume after the last revision
   * that they know, which a compaction may have passed. If no key of the range has changed
   * between them, the watch has missed nothing.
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

  /** All watches, and those with events that their clients have not taken yet. */
  get counts(): { readonly all: number; readonly behind: number } {
    let behind = 0;
    for (const watch of this.#watches) {
      behind += isPending(watch) ? 1 : 0;
    }
    return { all: this.#watches.size, behind };
  }

  /**
   * Counts a stream until the result is disposed of.
   *
   * @throws RpcError UNAVAILABLE if there is no memory for it: etcd's clients try another member.
   */
  openStream(): Disposable {
    if (this.#watchesBytes + STREAM_OVERHEAD_BYTES > this.#options.watchesBytesMax) {
      const sentence =
        "etcdserver: too many watches for the memory of this node: use another member";
      throw new RpcError(RPC_CODE.UNAVAILABLE, sentence);
    }
    this.#watchesBytes += STREAM_OVERHEAD_BYTES;
    return {
      [Symbol.dispose]: () => {
        this.#watchesBytes -= STREAM_OVERHEAD_BYTES;
      },
    };
  }

  /** False if the watches take too much memory already. */
  hasMemoryFor({ range }: Pick<Watch, "range">): boolean {
    return this.#watchesBytes + watchBytes(range) <= this.#options.watchesBytesMax;
  }

  /** Events from `watch.next` on are delivered, also those of the past. */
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
    this.#watchesBytes += watchBytes(watch.range);
    mark(watch, this.#history.revision);
  }

  delete(watch: Watch): void {
    if (!this.#watches.delete(watch)) {
      return;
    }
    this.#index.delete(watch);
    this.#watchesBytes -= watchBytes(watch.range);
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
      // Later, because clients that wait for the answer to a write come first.
      this.#isSettling = true;
      void this.#dependencies.yieldToIo().then(() => {
        this.#isSettling = false;
        this.settle();
      });
    }
  }

  /** Marks the watches of all events so far, and returns the revision that they reach. */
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
      // A previous value may be damaged. Each stream then reads the events that it needs from the
      // store, and fails by itself if the value is still damaged.
      if (!(error instanceof StorageError)) {
        throw error;
      }
    }
    return this.#gap === null
      ? (this.#history?.revision ?? this.#dependencies.machine.settledRevision())
      : this.#gap.from.revision - 1;
  }

  /** Marks the watches of one event. Returns the forms that they want. */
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
   * Reads what has happened from the store, page by page. Marking all watches would make each of
   * them read everything.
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

  /** Marks the watches of the next events. Returns the position of the first that is left. */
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
      // The streams find the same when they read, and tell their clients.
      this.#markAll({ after, through: gap.through });
      return { revision: gap.through + 1, sub: 0 };
    }
  }

  /**
   * The next events of a watch, at most up to the revision `through`, and moves it on. `heldBytes`:
   * what its next message holds already.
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
      bytesMax: this.gate.messageBytes,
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

  /** For revisions whose changes are not known. */
  #markAll({ after, through }: { readonly after: number; readonly through: number }): void {
    for (const watch of this.#watches) {
      if (!isPending(watch) && watch.next.revision <= after) {
        watch.next = { revision: after + 1, sub: 0 };
      }
      mark(watch, through);
    }
  }
}

/** Notes that events up to this revision may be for the watch. */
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

function watchBytes({ start, end }: KeyRange): number {
  return WATCH_OVERHEAD_BYTES + start.length + end.length;
}
