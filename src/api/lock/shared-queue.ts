import type { FairBudget, WaitLimit } from "../../fairness/fair-budget.ts";
import { FairQueue, type LineOwner, type Place } from "../../fairness/fair-queue.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { CLUSTER_PARTY, type Party } from "../../fairness/party.ts";
import { etcdserverpb, mvccpb } from "../../gen/proto.js";
import { CLIENT_PRICES } from "../../grpc/client-prices.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { toByteString } from "../../state-machine/bytes.ts";
import type { KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { isValueDamaged } from "../../storage/values/damage-reports.ts";
import { type Clock, yieldToIo } from "../../utils/clock.ts";
import { WakeUp } from "../../utils/wake-up.ts";
import { BUDGET_TRAILER, NOT_DONE_TRAILER } from "../status.ts";
import type { UserWork } from "../tenants/work-share.ts";
import { CHECK_INTERVAL_MS } from "../watch/inner-watches.ts";
import { isPending, type Watch, type WatchHub } from "../watch/watch-hub.ts";
import { CreationOrder } from "./creation-order.ts";

/** A waiting call keeps about this many copies of the name of its lock or election. */
const NAME_COPIES = 4;
/** All waiters share one line of a `FairQueue`, which then is a list in order of arrival. */
const ARRIVALS: LineOwner = { id: 0 };

export interface SharedQueueDependencies {
  readonly machine: Pick<KvStateMachine, "countedKeys" | "openRange">;
  readonly hub: Pick<WatchHub, "add" | "delete" | "memory" | "read">;
  readonly clock: Pick<Clock, "every">;
  /** Is called once, when the last waiter has left or the queue cannot be read. */
  readonly closed: () => void;
}

/** A call that waits for a change in the queue of a lock or election. */
export interface Waiter {
  /** The key whose place the call waits for, or null if it waits for any new head of the queue. */
  readonly key: string | null;
  readonly party: Party;
  /** The work share of the call's user, or null if the caller is not a user. */
  readonly work: Pick<UserWork, "affordList"> | null;
  /** Tells the call to look at the queue again, and to check whether it may still wait. */
  readonly wake: () => void;
  readonly fail: (error: unknown) => void;
}

/**
 * A copy of the queue of one lock or election, which all calls that wait for it at this member
 * share. It reads the keys once and then follows their events, and wakes only the calls that an
 * event concerns. The waiters and the copy are charged to the memory for clients.
 */
export class SharedQueue {
  readonly #request: KvRangeRequest;
  readonly #dependencies: SharedQueueDependencies;
  readonly #budget: FairBudget;
  readonly #arrivals = new FairQueue<Waiter>();
  readonly #waiters = new Map<
    string | null,
    Map<Waiter, { readonly place: Place<Waiter>; readonly reservation: Reservation }>
  >();
  readonly #closing = new AbortController();
  readonly #changed = new WakeUp();
  #order = new CreationOrder();
  /** The revision of the last change in `#order`, or 0 while the keys are being read. */
  #revision = 0;
  /** The memory of `#order`, which is charged to the party of the newest waiter. */
  #orderReservation: Reservation | null = null;
  #timer: Disposable | null = null;

  /** `request` selects the keys of the queue. */
  constructor(request: KvRangeRequest, dependencies: SharedQueueDependencies) {
    this.#request = request;
    this.#dependencies = dependencies;
    this.#budget = dependencies.hub.memory.budget;
  }

  /** Returns the keys if they include the change at `revision`, or null if that is yet to come. */
  orderSince(revision: number): Pick<CreationOrder, "first" | "createRevisionOf"> | null {
    return this.#revision >= revision ? this.#order : null;
  }

  /** Registers a waiter until the result is disposed of. It fails at once if memory is short. */
  add(waiter: Waiter): Disposable {
    const { key, party } = waiter;
    const bytes = CLIENT_PRICES.queueWaiter + NAME_COPIES * this.#request.key.length;
    const reservation = this.#budget.seize(party, bytes);
    if (reservation === null) {
      waiter.fail(this.#refusal(party));
    } else {
      reservation.setEvictable((sentence) => {
        const message = `etcdserver: ${sentence}: wait with fewer calls, or use another member`;
        waiter.fail(new RpcError(RPC_CODE.UNAVAILABLE, message));
      });
      const place = this.#arrivals.push(ARRIVALS, waiter);
      this.#waiters.set(
        key,
        (this.#waiters.get(key) ?? new Map()).set(waiter, { place, reservation }),
      );
      if (this.#timer === null) {
        this.#timer = this.#dependencies.clock.every(CHECK_INTERVAL_MS, () => this.#wakeAll());
        this.#run().catch((error: unknown) => this.#close(error));
      }
    }
    this.#charge();
    return {
      [Symbol.dispose]: () => {
        this.#remove(waiter);
        this.#charge();
      },
    };
  }

  #remove(waiter: Waiter): void {
    const ofKey = this.#waiters.get(waiter.key);
    const found = ofKey?.get(waiter);
    if (ofKey !== undefined && found !== undefined) {
      this.#arrivals.remove(found.place);
      found.reservation.release();
      ofKey.delete(waiter);
      if (ofKey.size === 0) {
        this.#waiters.delete(waiter.key);
      }
    }
  }

  /**
   * Charges the keys to the newest waiter. If its party cannot afford them, that waiter is refused,
   * which frees memory for those that have waited longer. The queue closes once nobody is left.
   */
  #charge(): void {
    for (;;) {
      const newest = this.#arrivals.lastOf(ARRIVALS);
      if (newest === undefined) {
        this.#close(null);
        return;
      }
      if (this.#orderReservation?.party !== newest.party) {
        this.#orderReservation?.release();
        this.#orderReservation = this.#budget.reserve(newest.party, 0);
      }
      const missing = this.#order.bytes - this.#orderReservation.amount;
      const room = missing > 0 ? this.#budget.seize(newest.party, missing) : undefined;
      if (room !== null) {
        room?.release();
        this.#orderReservation.resize(this.#order.bytes);
        return;
      }
      newest.fail(this.#refusal(newest.party));
      this.#remove(newest);
    }
  }

  #refusal(party: Party): RpcError {
    const { name, capacity } = this.#budget.options;
    return new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `etcdserver: too many requests: waiting for this lock or election needs more of this member's ${name} (${this.#budget.used} of ${capacity} bytes are in use, ${this.#budget.heldBy(party)} of them by ${party.name}): try again later, or use another member`,
      { trailers: { [NOT_DONE_TRAILER]: "true", [BUDGET_TRAILER]: name } },
    );
  }

  #close(error: unknown): void {
    if (this.#closing.signal.aborted) {
      return;
    }
    this.#closing.abort();
    this.#changed.ring();
    this.#timer?.[Symbol.dispose]();
    this.#orderReservation?.release();
    for (const waiter of this.#allWaiters()) {
      waiter.fail(error);
      this.#remove(waiter);
    }
    this.#dependencies.closed();
  }

  /** Keeps the copy up to date, and ends only by throwing. */
  async #run(): Promise<never> {
    for (;;) {
      await this.#load();
      this.#wakeAll();
      await this.#follow();
    }
  }

  async #load(): Promise<void> {
    const { machine } = this.#dependencies;
    const { signal } = this.#closing;
    this.#revision = 0;
    this.#order = new CreationOrder();
    const limit: WaitLimit = { signal, deadlineMs: Number.POSITIVE_INFINITY };
    const work = this.#arrivals.firstOf(ARRIVALS)?.work;
    using _permit = await work?.affordList(machine.countedKeys(this.#request), limit);
    const range = await machine.openRange(this.#request, { signal });
    try {
      for await (const heads of range.heads(0)) {
        for (const { key, createRevision } of heads) {
          this.#order.load({ key: toByteString(key), createRevision });
        }
        this.#charge();
        signal.throwIfAborted();
      }
    } finally {
      range.close();
    }
    for (const _step of this.#order.sort()) {
      await yieldToIo();
    }
    this.#revision = range.revision;
  }

  /** Applies the events of the keys. It returns if one cannot be read, as after a compaction. */
  async #follow(): Promise<void> {
    const { hub } = this.#dependencies;
    const { key, rangeEnd } = this.#request;
    const watch: Watch = {
      range: { start: toByteString(key), end: toByteString(rangeEnd) },
      party: CLUSTER_PARTY,
      withPuts: true,
      withDeletions: true,
      withPrevious: false,
      isFragmented: true,
      next: { revision: this.#revision + 1, sub: 0 },
      isInFragments: false,
      last: 0,
      notify: () => this.#changed.ring(),
    };
    hub.add(watch);
    try {
      for (;;) {
        this.#closing.signal.throwIfAborted();
        if (isPending(watch)) {
          const batch = hub.read(watch, Number.POSITIVE_INFINITY);
          if (batch.kind === "compacted") {
            return;
          }
          this.#apply(batch.events);
        }
        await (isPending(watch) ? yieldToIo() : this.#changed.wait());
      }
    } catch (error) {
      // Events contain values, but the keys can be read again without them.
      if (!isValueDamaged(error)) {
        throw error;
      }
    } finally {
      hub.delete(watch);
    }
  }

  #apply(encoded: readonly Uint8Array[]): void {
    const before = this.#order.first;
    for (const bytes of encoded) {
      for (const { type, kv } of etcdserverpb.WatchResponse.decode(bytes).events) {
        const { key: stored, createRevision, modRevision } = new mvccpb.KeyValue(kv ?? {});
        const key = toByteString(stored);
        if (type === mvccpb.Event.EventType.DELETE) {
          this.#order.delete(key);
        } else {
          this.#order.put({ key, createRevision });
        }
        this.#revision = modRevision;
        this.#wake(key);
      }
    }
    const { first } = this.#order;
    if (first !== before) {
      this.#wake(null);
      if (first !== null) {
        this.#wake(first.key);
      }
    }
    this.#charge();
  }

  #wake(key: string | null): void {
    for (const waiter of this.#waiters.get(key)?.keys() ?? []) {
      waiter.wake();
    }
  }

  #wakeAll(): void {
    for (const waiter of this.#allWaiters()) {
      waiter.wake();
    }
  }

  #allWaiters(): readonly Waiter[] {
    return [...this.#waiters.values()].flatMap((ofKey) => [...ofKey.keys()]);
  }
}
