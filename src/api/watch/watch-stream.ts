import { etcdserverpb } from "../../gen/proto.js";
import type { PiecedResponse, RpcContext, WriteResponse } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { COMPACTED_REVISION } from "../../state-machine/kv/commands/etcd-errors.ts";
import { onAbort, onSharedAbort } from "../../utils/on-abort.ts";
import { WakeUp } from "../../utils/wake-up.ts";
import type { KeyTranslation } from "../tenants/key-translation.ts";
import type { UserMeter } from "../tenants/user-meters.ts";
import type { WatchRights } from "./watch-rights.ts";
import type { PermitWait } from "./delivery-gate.ts";
import type { CompactedEvents } from "./event-history.ts";
import type { SlotClaim } from "./large-response-slot.ts";
import { ResponseCollector } from "./response-collector.ts";
import type { WatchEncoder } from "./watch-encoder.ts";
import { isPending, type Watch, type WatchHub } from "./watch-hub.ts";
import type { WatchAccount } from "./watch-memory.ts";
import { storedWatch, toWatchRequest } from "./watch-requests.ts";
import type { ResponseEvents } from "./whole-revision.ts";

const { WatchCancelRequest, WatchCreateRequest } = etcdserverpb;

/**
 * The most responses to create, cancel and progress requests that may be queued for a watch client.
 * At this limit, no further request is read.
 */
const ANSWERS_MAX = 128;
/**
 * When a compaction ends a watch, its id stays in use until the client cancels the watch. One watch
 * stream remembers at most this many such ids.
 */
const COMPACTED_MAX = 1000;
/**
 * A progress request visits every watch of its stream. If the stream has more watches than this, a
 * user's request waits for a permit.
 */
const CHEAP_WATCHES_MAX = 100;
/**
 * The watch id in a response about a watch that was not created, or about the progress of all
 * watches.
 */
const NO_WATCH = -1;

/** The next two texts are etcd's own reasons for refusing a watch. */
const EMPTY_RANGE = "mvcc: watcher range is empty";
const DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

export interface WatchStreamDependencies {
  readonly hub: WatchHub;
  readonly requests: AsyncIterable<etcdserverpb.WatchRequest>;
  readonly context: Pick<RpcContext, "signal" | "stopping" | "endUnread" | "party">;
  readonly write: WriteResponse;
  readonly encoder: WatchEncoder;
  readonly rights: Pick<WatchRights, "observe" | "whyNotWatch" | "historyFrom" | "readsHeld">;
  readonly translation: KeyTranslation;
  /** Counts and limits the watches of the client's user. It is null if the client is not a user. */
  readonly meter: Pick<UserMeter, "watches" | "whyNotWatch" | "work"> | null;
}

interface StreamWatch extends Watch {
  readonly id: number;
  /**
   * The newest revision that the client of this watch already knows about. A progress notification
   * for the watch must not report an older revision.
   */
  known: number;
  readonly notifiesProgress: boolean;
  /** True until the watch has received all events that existed when it was created. */
  isCatchingUp: boolean;
  /** True if the watch has had no event since the last periodic progress notification. */
  isQuiet: boolean;
}

/**
 * Serves the watches of one Watch stream. Their events are read from the node's shared event
 * history, one watch at a time, when the client can receive them.
 */
export class WatchStream {
  readonly #dependencies: WatchStreamDependencies;
  readonly #hub: WatchHub;
  readonly #watches = new Map<number, StreamWatch>();
  /**
   * The ids of watches that a compaction has ended. As in etcd, an id stays in use until the client
   * cancels the watch, and that cancellation gets a response.
   */
  readonly #compacted = new Set<number>();
  /** The watches with pending events, in the order in which they will be read. */
  #pending = new Set<StreamWatch>();
  /**
   * The watch that has read only part of a revision, if any. Nothing is sent for other watches
   * until it has the rest, because etcd's client loses any message that arrives between fragments.
   */
  #divided: StreamWatch | null = null;
  readonly #collector: ResponseCollector;
  readonly #answers: Uint8Array[] = [];
  /**
   * The revision that a progress notification, which the client has requested, will report, or null
   * if none is requested. A watch that has delivered its events up to this revision is paused until
   * all watches of the stream have done so, so that no later event is sent before the notification.
   */
  #progress: number | null = null;
  #waiting = new Set<StreamWatch>();
  #isProgressAskedAgain = false;
  #nextId = 0;
  #progressTimer: Disposable | null = null;
  #requestsEnded = false;
  #failure: { readonly error: unknown } | null = null;
  /** The memory reservation of the message that is currently being sent to the client. */
  #held: Disposable | null = null;
  /** The slot for large responses, if that message is in it. */
  #slot: SlotClaim | null = null;
  /** The memory of the stream and its watches. It is null until the stream runs. */
  #account: WatchAccount | null = null;
  #permitWait: PermitWait | null = null;
  readonly #woken = new WakeUp();
  readonly #answered = new WakeUp();

  constructor(dependencies: WatchStreamDependencies) {
    this.#dependencies = dependencies;
    this.#hub = dependencies.hub;
    const { hub, translation } = dependencies;
    this.#collector = new ResponseCollector({ hub, translation, wake: () => this.#woken.ring() });
  }

  /** Runs the stream until it has ended. Call this only once. */
  async run(): Promise<void> {
    const { signal, stopping, party } = this.#dependencies.context;
    using account = this.#hub.memory.openStream(party, (error) => this.#evict(error));
    this.#account = account;
    const abort = (): void => this.fail(signal.reason);
    const stop = (): void =>
      this.fail(new RpcError(RPC_CODE.UNAVAILABLE, "etcdserver: server stopped"));
    using _aborting = onAbort(signal, abort);
    using _stopping = onSharedAbort(stopping, stop);
    using _rights = this.#dependencies.rights.observe(
      () => this.#endForbidden(),
      (error) => this.#evict(error),
    );
    if (signal.aborted) {
      abort();
    }
    if (stopping.aborted) {
      stop();
    }
    this.#readRequests().catch((error: unknown) => this.fail(error));
    try {
      while (!this.#isOver) {
        // Each write is awaited even if it is complete, so that other streams can run in between.
        if (this.#divided === null && this.#answers.length > 0) {
          await this.#writeAnswer();
          this.#answered.ring();
        } else if (this.#collector.isWaiting) {
          await this.#woken.wait();
        } else if (this.#pending.size > 0) {
          this.#permitWait = this.#hub.gate.enter(party);
          if (this.#permitWait !== null && !(await this.#permitWait.isGranted)) {
            continue;
          }
          await this.#writeEvents();
          if (this.#collector.bytes === 0) {
            this.#release();
          }
        } else if (this.#progress !== null) {
          this.#notifyProgress(this.#progress);
        } else {
          await this.#woken.wait();
        }
      }
    } finally {
      this.#close();
    }
  }

  #writeAnswer(): Promise<void> | null {
    const answer = this.#answers.shift();
    return answer === undefined ? null : this.#dependencies.write(answer);
  }

  /** This is not a part of `run`, whose variables would keep the message while the stream idles. */
  #writeEvents(): Promise<void> | null {
    const message = this.#build();
    return message === null ? null : this.#dependencies.write(message);
  }

  /**
   * True if the stream has nothing more to send.
   *
   * @throws the error with which the stream has failed.
   */
  get #isOver(): boolean {
    if (this.#failure !== null) {
      throw this.#failure.error;
    }
    // End the stream if the client has stopped sending and has no watches, or it would wait
    // forever.
    return this.#requestsEnded && this.#watches.size === 0 && this.#answers.length === 0;
  }

  /** Ends the stream with an error, before anything else is sent. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#permitWait?.withdraw();
    this.#woken.ring();
    this.#answered.ring();
  }

  /**
   * Ends the stream because another party needs its memory. The watches are removed at once, since
   * a client that does not read would never let the stream reach its end.
   */
  #evict(error: RpcError): void {
    this.fail(error);
    this.#removeAll();
  }

  #close(): void {
    this.#failure ??= { error: new RpcError(RPC_CODE.CANCELLED, "the stream has ended") };
    this.#answered.ring();
    this.#release();
    this.#removeAll();
  }

  #removeAll(): void {
    this.#progressTimer?.[Symbol.dispose]();
    for (const watch of this.#watches.values()) {
      this.#remove(watch);
    }
  }

  #count(watches: number): void {
    const { meter } = this.#dependencies;
    if (meter !== null) {
      meter.watches += watches;
    }
  }

  async #readRequests(): Promise<void> {
    for await (const request of this.#dependencies.requests) {
      const start = request.createRequest?.startRevision ?? 0;
      const { meter } = this.#dependencies;
      const visited = request.progressRequest && meter !== null ? this.#watches.size : 0;
      meter?.work.chargeRows(visited);
      if ((start > 0 && start <= this.#hub.compactedRevision) || visited > CHEAP_WATCHES_MAX) {
        await this.#hub.waitForPermit(this.#dependencies.context.party);
      }
      if (this.#failure !== null) {
        return;
      }
      this.#receive(request);
      while (this.#answers.length >= ANSWERS_MAX && this.#failure === null) {
        await this.#answered.wait();
      }
    }
    this.#requestsEnded = true;
    this.#woken.ring();
  }

  /**
   * Handles one request. As in etcd, an empty request and the cancellation of an unknown watch get
   * no response.
   */
  #receive({ createRequest, cancelRequest, progressRequest }: etcdserverpb.WatchRequest): void {
    if (createRequest) {
      const { translation } = this.#dependencies;
      const asked = new WatchCreateRequest(createRequest);
      this.#create(
        translation.kind === "tenant" ? storedWatch(translation, asked) : asked,
        asked.startRevision,
      );
    } else if (cancelRequest) {
      const { watchId } = new WatchCancelRequest(cancelRequest);
      const watch = this.#watches.get(watchId);
      if (watch !== undefined) {
        this.#remove(watch);
      }
      if (watch !== undefined || this.#compacted.delete(watchId)) {
        this.#answer({ watchId, canceled: true });
      }
    } else if (progressRequest) {
      this.#requestProgress();
    }
  }

  #create(request: etcdserverpb.WatchCreateRequest, askedStart: number): void {
    const wanted = toWatchRequest(request);
    const refusal =
      this.#whyNotCreate(request, wanted) ?? this.#account?.reserve(wanted.range) ?? null;
    if (refusal !== null) {
      this.#answer({ watchId: NO_WATCH, created: true, canceled: true, cancelReason: refusal });
      return;
    }
    const { revision, compactedRevision } = this.#hub;
    const start = request.startRevision === 0 ? revision + 1 : request.startRevision;
    const { historyFrom, readsHeld } = this.#dependencies.rights;
    const isHeld = readsHeld && start > this.#hub.sweptRevision;
    const first = isHeld ? start : this.#hub.firstToRead(wanted.range, start);
    const watch: StreamWatch = {
      ...wanted,
      readsHeld,
      party: this.#dependencies.context.party,
      id: request.watchId === 0 ? this.#takeFreeId() : request.watchId,
      next: { revision: first, sub: 0 },
      isInFragments: false,
      last: -1,
      known: Math.max(revision, start - 1),
      isCatchingUp: start <= revision,
      notifiesProgress: request.progressNotify,
      isQuiet: true,
      notify: () => {
        this.#pending.add(watch);
        this.#woken.ring();
      },
    };
    const isCompacted =
      (!isHeld && first < compactedRevision) || (askedStart > 0 && askedStart < historyFrom);
    this.#answer(
      { watchId: watch.id, created: true },
      createdRevision(isCompacted ? askedStart : first, revision),
    );
    if (isCompacted) {
      this.#account?.free(watch.range);
      const firstRevision = Math.max(compactedRevision, historyFrom);
      this.#answer(this.#endCompacted(watch, { firstRevision }), 0);
      return;
    }
    this.#watches.set(watch.id, watch);
    this.#count(1);
    this.#hub.add(watch);
    if (watch.notifiesProgress) {
      this.#progressTimer ??= this.#hub.progress.add(() => this.#notifyQuiet());
    }
  }

  /** Returns why a watch cannot be created, or null if it can. */
  #whyNotCreate(
    { watchId, startRevision }: etcdserverpb.WatchCreateRequest,
    wanted: Pick<Watch, "range">,
  ): string | null {
    if (startRevision < 0) {
      return COMPACTED_REVISION;
    }
    const forbidden = this.#dependencies.rights.whyNotWatch(wanted.range);
    if (forbidden !== null) {
      return forbidden;
    }
    if (wanted.range.start >= wanted.range.end) {
      return EMPTY_RANGE;
    }
    if (!Number.isSafeInteger(watchId)) {
      // The client's `watch_id` is too large for a JavaScript number and was rounded when the
      // request was decoded, so responses could not echo it.
      return "etcdserver: watch_id must be an integer from -9007199254740991 to 9007199254740991";
    }
    if (watchId !== 0 && this.#isTaken(watchId)) {
      return DUPLICATE_ID;
    }
    return this.#dependencies.meter?.whyNotWatch() ?? null;
  }

  #isTaken(watchId: number): boolean {
    return this.#watches.has(watchId) || this.#compacted.has(watchId);
  }

  #takeFreeId(): number {
    while (this.#isTaken(this.#nextId)) {
      this.#nextId += 1;
    }
    this.#nextId += 1;
    return this.#nextId - 1;
  }

  /** Cancels the watches that the client may no longer read after its permissions have changed. */
  #endForbidden(): void {
    try {
      for (const watch of this.#watches.values()) {
        const cancelReason = this.#dependencies.rights.whyNotWatch(watch.range);
        if (cancelReason !== null) {
          this.#remove(watch);
          this.#answer({ watchId: watch.id, canceled: true, cancelReason });
        }
      }
    } catch (error) {
      this.fail(error);
    }
  }

  #remove(watch: StreamWatch): void {
    this.#hub.delete(watch);
    if (this.#watches.delete(watch.id)) {
      this.#count(-1);
      this.#account?.free(watch.range);
    }
    this.#pending.delete(watch);
    this.#waiting.delete(watch);
    if (this.#divided === watch) {
      this.#divided = null;
      this.#collector.clear();
    }
  }

  /**
   * Builds one watch message once this stream has the permit, and then passes the permit to the
   * next stream. Returns null if there is nothing to send yet.
   */
  #build(): Uint8Array | PiecedResponse | null {
    let message: Uint8Array | PiecedResponse | null = null;
    try {
      if (this.#mayReadEvents) {
        message = this.#readNext();
      }
      return message;
    } finally {
      this.#hold(message);
    }
  }

  /**
   * False if the watch stream has failed, or if a response to a client request was queued while the
   * stream waited for its permit to build a message. Such responses are sent before events.
   */
  get #mayReadEvents(): boolean {
    return this.#failure === null && (this.#divided !== null || this.#answers.length === 0);
  }

  /**
   * Gives back this stream's permit to build a message. The message, or else the events collected
   * for it, count against the memory limit for undelivered watch messages until `#release` or the
   * next call of this method.
   */
  #hold(message: Uint8Array | PiecedResponse | null): void {
    const { gate } = this.#hub;
    const call = this.#dependencies.context;
    const slot = message === null ? null : this.#collector.takeSlot();
    let bytes = message?.byteLength ?? this.#collector.bytes;
    if (slot !== null && !gate.hasAmpleRoom(bytes)) {
      // The message stays in the slot, where a slow client does not delay small messages.
      this.#slot = slot;
      slot.beginSending(call);
      bytes = 0;
    } else {
      slot?.[Symbol.dispose]();
    }
    const before = this.#held;
    this.#held = gate.leave({ bytes, isIncomplete: message === null, call });
    before?.[Symbol.dispose]();
  }

  #release(): void {
    this.#held?.[Symbol.dispose]();
    this.#held = null;
    this.#slot?.[Symbol.dispose]();
    this.#slot = null;
  }

  /**
   * Builds the message for the next watch that has undelivered events. Returns null if there is
   * nothing to send yet.
   */
  #readNext(): Uint8Array | PiecedResponse | null {
    const [first] = this.#pending;
    const watch = this.#divided ?? first;
    if (watch === undefined) {
      return null;
    }
    const hadFragment = watch.isInFragments;
    const through = this.#lastRevisionFor(watch);
    const rowsBefore = this.#hub.rowsRead;
    const batch = this.#collector.read(watch, through);
    if (this.#hub.rowsRead > rowsBefore) {
      this.#dependencies.meter?.work.chargeRows(this.#hub.rowsRead - rowsBefore);
    }
    if (batch !== null && "firstRevision" in batch) {
      this.#remove(watch);
      return this.#dependencies.encoder.answer(this.#endCompacted(watch, batch), 0);
    }
    this.#divided = watch.isInFragments ? watch : null;
    this.#queueAgain(watch, through);
    if (batch === null) {
      return null;
    }
    const { events, isFragment } = batch;
    // A client that has received a fragment of a revision waits for the last fragment, even if that
    // has no events.
    const isLastFragment = hadFragment && !isFragment;
    if (events.length === 0 && !isLastFragment) {
      return null;
    }
    const revision = Math.max(resumableRevision(batch), this.#caughtUpTo(watch));
    watch.isQuiet = false;
    watch.known = Math.max(watch.known, revision);
    return this.#dependencies.encoder.events(watch.id, { events, revision, isFragment });
  }

  /**
   * Returns the revision to put into the header of a message for a watch that started in the past.
   * If the message delivers the last of the past events, that is the store's current revision, as
   * in etcd. Otherwise the result is 0, and the header gets the revision of the message's last
   * event. (etcd sends the current revision in those earlier messages too, so a client that resumes
   * from one of them misses events.)
   */
  #caughtUpTo(watch: StreamWatch): number {
    if (!watch.isCatchingUp || isPending(watch)) {
      return 0;
    }
    const revision = this.#hub.matchedThrough(watch, this.#hub.settle());
    watch.isCatchingUp = isPending(watch);
    return watch.isCatchingUp ? 0 : revision;
  }

  /**
   * Returns the last revision whose events a watch may send now. Normally there is no limit. While
   * a progress notification is waiting to be sent, the limit is the revision that it will report,
   * except that a partly sent revision is always finished.
   */
  #lastRevisionFor({ isInFragments, next }: StreamWatch): number {
    const last = this.#progress ?? Number.POSITIVE_INFINITY;
    return isInFragments ? Math.max(last, next.revision) : last;
  }

  /**
   * Puts a watch back into the stream's queue if it has more events to send. `through` is the
   * revision that a requested progress notification will report. If the watch's remaining events
   * are all later, the watch is paused until that notification has been sent.
   */
  #queueAgain(watch: StreamWatch, through: number): void {
    this.#pending.delete(watch);
    if (isPending(watch)) {
      (watch.next.revision > through ? this.#waiting : this.#pending).add(watch);
    }
  }

  /**
   * Records that the watch has ended as compacted, and returns the response that says so. As in
   * etcd, its header has revision 0, and a real compaction has no `cancel_reason`.
   */
  #endCompacted(
    { id }: Pick<StreamWatch, "id">,
    { firstRevision, reason = "" }: Omit<CompactedEvents, "kind">,
  ): etcdserverpb.WatchResponse.$Shape {
    this.#compacted.add(id);
    const [oldest] = this.#compacted;
    if (oldest !== undefined && this.#compacted.size > COMPACTED_MAX) {
      this.#compacted.delete(oldest);
    }
    return { watchId: id, canceled: true, compactRevision: firstRevision, cancelReason: reason };
  }

  #requestProgress(): void {
    if (this.#progress !== null) {
      this.#isProgressAskedAgain = true;
    } else if (this.#watches.size > 0) {
      let revision = this.#hub.settle();
      for (const watch of this.#watches.values()) {
        revision = this.#hub.matchedThrough(watch, revision);
      }
      this.#progress = revision;
      this.#woken.ring();
    }
  }

  /**
   * Sends the progress notification that the client of this watch stream has requested. Call it
   * only when every watch of the stream has been sent all events up to `revision` and no later
   * ones.
   */
  #notifyProgress(revision: number): void {
    const watches = [...this.#watches.values()];
    const upToDate = watches.filter(
      (watch) => watch.known <= revision && this.#hub.matchedThrough(watch, revision) === revision,
    );
    if (upToDate.length === watches.length && upToDate.length > 0) {
      this.#answerProgress(NO_WATCH, revision);
    } else {
      for (const { id } of upToDate) {
        this.#answerProgress(id, revision);
      }
    }
    this.#pending = this.#waiting;
    this.#waiting = new Set();
    this.#progress = null;
    if (this.#isProgressAskedAgain) {
      this.#isProgressAskedAgain = false;
      this.#requestProgress();
    }
  }

  /** Sends the revision for watches with `progress_notify` that had no event for a while. */
  #notifyQuiet(): void {
    if (this.#answers.length > 0) {
      // Skip this periodic progress notification, because earlier responses are still queued for
      // the watch client.
      return;
    }
    const settled = this.#hub.settle();
    for (const watch of this.#watches.values()) {
      if (watch.notifiesProgress) {
        const revision = this.#hub.matchedThrough(watch, settled);
        if (watch.isQuiet && !isPending(watch) && watch.known <= revision) {
          watch.known = revision;
          this.#answerProgress(watch.id, revision);
        }
        watch.isQuiet = true;
      }
    }
  }

  #answer(
    response: etcdserverpb.WatchResponse.$Shape,
    revision: number = this.#hub.revision,
  ): void {
    this.#answers.push(this.#dependencies.encoder.answer(response, revision));
    this.#woken.ring();
  }

  #answerProgress(id: number, revision: number): void {
    this.#answers.push(this.#dependencies.encoder.progress(id, revision));
    this.#woken.ring();
  }
}

/**
 * Returns the revision for the header of a `created` response, where `first` is the first revision
 * that the watch needs. jetcd and etcd3 resume from this header too, so they would skip the past
 * events if it had the current revision, as in etcd. Revision 1 is the empty store and has no
 * events.
 */
function createdRevision(first: number, current: number): number {
  return Math.min(Math.max(first - 1, 1), current);
}

/**
 * Returns the revision for a message's header. Clients resume after this revision when they
 * reconnect, so it must not be ahead of the events sent. Only clients that asked for fragments get
 * a part of a revision, and they know that more of it may come.
 */
function resumableRevision({ next, isFragment }: ResponseEvents): number {
  return isFragment ? next.revision : next.revision - 1;
}
