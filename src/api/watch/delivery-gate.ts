import {
  FairBudget,
  type FairBudgetDependencies,
  PATIENCE_MS,
} from "../../fairness/fair-budget.ts";
import { FairQueue, type Place } from "../../fairness/fair-queue.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { isLimited, type Party } from "../../fairness/party.ts";
import { UNREAD_MS, type UnreadCall } from "../../grpc/unread-limit.ts";
import { assert } from "../../utils/assert.ts";
import { IterationAllowance } from "../../utils/iteration-allowance.ts";
import { NumberMap } from "../../utils/number-map.ts";

/**
 * Watch messages are built in batches, between which the event loop runs. A batch ends at any of
 * these limits. Its messages for the same connection share a socket write, which costs more than
 * building most messages.
 */
const BATCH_MESSAGES = 512;
const BATCH_MS = 5;
export const BATCH_BYTES: number = 4 * 1024 * 1024;
/**
 * A party that has built this many bytes waits for the next batch, so that its large messages leave
 * time for the small messages of others.
 */
export const PARTY_BYTES: number = BATCH_BYTES / 8;
/**
 * Once a watch response has this many bytes, the events of further revisions go into the next
 * response.
 */
const MESSAGE_BYTES = PARTY_BYTES / 8;
/**
 * The fraction of a party's remaining memory for undelivered watch messages that one message may
 * take. Messages shrink as that memory runs out, so that a few clients that stop reading cannot
 * fill it.
 */
const MESSAGE_SHARE = 1 / 16;

export interface DeliveryGateOptions {
  /**
   * The memory limit for watch messages that clients have not received yet. At the limit no further
   * message is built, but the last message may exceed it.
   */
  readonly bytesMax: number;
}

export interface DeliveryGateDependencies {
  readonly fairness: FairBudgetDependencies;
  readonly yieldToIo: () => Promise<void>;
}

/** A stream's wait for its permit to build a message. */
export interface PermitWait {
  /** Resolves to true when the permit is granted, or to false if the wait was withdrawn before. */
  readonly isGranted: Promise<boolean>;
  withdraw(): void;
}

interface Waiter {
  readonly resolve: (isGranted: boolean) => void;
  place: Place<Waiter> | null;
}

/** The state of a party that is waiting, or has built a message in the current batch. */
interface Line {
  readonly party: Party;
  /** A `queued` line waits for its permit, and a `starved` one for memory. */
  state: "idle" | "queued" | "starved";
}

interface Held {
  readonly party: Party;
  readonly sinceMs: number;
  readonly call: UnreadCall;
}

/**
 * Lets watch streams build their messages one at a time. Parties are served round-robin, however
 * many streams each has. The gate limits how long they occupy the event loop, and how much memory
 * their undelivered messages take.
 */
export class DeliveryGate {
  readonly #dependencies: DeliveryGateDependencies;
  readonly #memory: FairBudget;
  readonly #lines = new NumberMap<Line>();
  readonly #waiters = new FairQueue<Waiter>();
  /** The lines that are `queued`. */
  readonly #roundRobin = new FairQueue<Line>();
  /** The watch messages that clients have not received yet, oldest first. */
  readonly #held = new NumberMap<Held>();
  /** The party that is building a message, and the memory that will count the message. */
  #current: { readonly line: Line; readonly reservation: Reservation } | null = null;
  /** The bytes of the current batch, in total and for each party. */
  readonly #batch: IterationAllowance;
  #batchMessages = 0;
  /** When the current batch has had its time, or null if no batch has begun. */
  #batchEndMs: number | null = null;
  /** True while the memory is used up altogether, so that no party can have a permit. */
  #isFull = false;
  #isCheckDue = false;
  /** The part of the memory in use that holds incomplete messages. */
  #incompleteBytes = 0;

  constructor({ bytesMax }: DeliveryGateOptions, dependencies: DeliveryGateDependencies) {
    this.#dependencies = dependencies;
    this.#batch = new IterationAllowance(
      { units: BATCH_BYTES, unitsPerOwner: PARTY_BYTES },
      { yieldToIo: dependencies.yieldToIo, onRenewed: () => this.#endBatch() },
    );
    this.#memory = new FairBudget(
      { name: "memory for watch events", unit: "bytes", capacity: Math.ceil(bytesMax) },
      dependencies.fairness,
    );
  }

  /**
   * Returns the target size of a party's next watch message, in bytes. Once the message is this
   * large, the events of further revisions are left for a later message.
   */
  messageBytes(party: Party): number {
    return Math.min(MESSAGE_BYTES, Math.max(1, this.#memory.roomFor(party) * MESSAGE_SHARE));
  }

  /**
   * Returns true if the messages whose revisions have further events still to be read may grow by
   * this many bytes. Incomplete messages must never use up the memory budget for watch messages,
   * because a stream needs free memory to continue, so they could never be finished.
   */
  mayCollect(bytes: number): boolean {
    return (this.#incompleteBytes + bytes) * 2 < this.#memory.options.capacity;
  }

  /** Returns true if half of the memory would still be free after a message of this size. */
  hasAmpleRoom(bytes: number): boolean {
    return (this.#memory.used + bytes) * 2 < this.#memory.options.capacity;
  }

  /**
   * Returns null if the caller may build a watch message at once, and otherwise its wait for a
   * permit. Once it has the permit, the caller must build the message and call `leave` without
   * awaiting anything.
   */
  enter(party: Party): PermitWait | null {
    let line = this.#lines.get(party.id);
    if (line === undefined) {
      line = { party, state: "idle" };
      this.#lines.set(party.id, line);
    }
    if (this.#roundRobin.size === 0 && this.#isReady(line) && this.#isOpen && this.#begin(line)) {
      return null;
    }
    let waiter: Waiter;
    const isGranted = new Promise<boolean>((resolve) => {
      waiter = { resolve, place: null };
      waiter.place = this.#waiters.push(party, waiter);
    });
    this.#queue(line);
    this.#admit();
    return { isGranted, withdraw: () => this.#endWait(waiter, false) };
  }

  /**
   * Takes back the caller's permit, and counts the message that it has built against the memory
   * limit for undelivered messages. Dispose of the result when the client has received the message.
   * The call is ended if the memory is taken back before that.
   */
  leave(message: {
    readonly bytes: number;
    readonly isIncomplete?: boolean;
    readonly call: UnreadCall;
  }): Disposable {
    assert(this.#current !== null, "a stream left the gate without having a turn");
    const { line, reservation } = this.#current;
    const { bytes, call } = message;
    const incompleteBytes = message.isIncomplete === true ? bytes : 0;
    this.#incompleteBytes += incompleteBytes;
    const now = this.#dependencies.fairness.clock.now();
    this.#batch.spend(bytes, line.party);
    this.#batchMessages += 1;
    if (this.#batchMessages >= BATCH_MESSAGES || now >= (this.#batchEndMs ?? Infinity)) {
      this.#batch.spend(BATCH_BYTES);
    }
    reservation.resize(bytes);
    if (bytes > 0) {
      reservation.setEvictable(() => call.endUnread("evictedWatchMessage"));
    }
    const key = this.#held.nextKey();
    this.#held.set(key, { party: line.party, sinceMs: now, call });
    this.#current = null;
    this.#queue(line);
    this.#admit();
    // The function has its own name, because V8 would derive one from the symbol on every call.
    const release = (): void => {
      this.#held.delete(key);
      this.#incompleteBytes -= incompleteBytes;
      reservation.release();
    };
    return { [Symbol.dispose]: release };
  }

  get #isOpen(): boolean {
    return this.#current === null && !this.#isFull && !this.#batch.isUsedUp;
  }

  #isReady({ state, party }: Line): boolean {
    return state === "idle" && !this.#batch.isUsedUpBy(party);
  }

  #endWait(waiter: Waiter, isGranted: boolean): void {
    if (waiter.place !== null) {
      this.#waiters.remove(waiter.place);
    }
    waiter.resolve(isGranted);
  }

  /** Lets a line wait for a permit, if it has a waiting stream and may build more in this batch. */
  #queue(line: Line): void {
    if (this.#isReady(line) && this.#waiters.sizeOf(line.party) > 0) {
      line.state = "queued";
      this.#roundRobin.push(line.party, line);
    }
  }

  /** Grants a party the permit. Returns false if it has no memory for another message. */
  #begin(line: Line): boolean {
    // The size of a message is not known until it is built, so the permit needs only one free byte.
    const reservation = this.#memory.takeNow(line.party, 1);
    if (reservation === null) {
      return false;
    }
    this.#current = { line, reservation };
    this.#beginBatch();
    return true;
  }

  #beginBatch(): void {
    this.#batchEndMs ??= this.#dependencies.fairness.clock.now() + BATCH_MS;
    void this.#batch.renewal();
  }

  #endBatch(): void {
    this.#batchMessages = 0;
    this.#batchEndMs = null;
    for (const line of this.#lines.values()) {
      this.#queue(line);
      if (line.state === "idle" && line !== this.#current?.line) {
        this.#lines.delete(line.party.id);
      }
    }
    this.#admit();
  }

  #admit(): void {
    while (this.#isOpen) {
      const line = this.#roundRobin.shift();
      if (line === undefined) {
        return;
      }
      this.#serve(line);
    }
  }

  #serve(line: Line): void {
    line.state = "idle";
    const waiter = this.#waiters.firstOf(line.party);
    if (waiter === undefined || this.#batch.isUsedUpBy(line.party)) {
      // The line sits out the rest of this batch, whose end queues it again or forgets it.
      this.#beginBatch();
    } else if (this.#begin(line)) {
      this.#endWait(waiter, true);
    } else {
      void this.#waitForMemory(line);
    }
  }

  async #waitForMemory(line: Line): Promise<void> {
    const { party } = line;
    const { clock } = this.#dependencies.fairness;
    line.state = "starved";
    // A party that cannot have exceeded a share was refused because all memory is in use. It then
    // waits on behalf of everybody, or each released message would wake all parties in vain.
    const isForAll = !isLimited(party) || this.#memory.heldBy(party) === 0;
    this.#isFull = isForAll;
    this.#endUnreadLater();
    // The budget evicts only for a waiter that is within its share, and shares vanish as the memory
    // fills up. So a party that holds a little must claim memory from those that hold more.
    using _patience = clock.every(PATIENCE_MS, () => {
      if (!isForAll && this.#waiters.sizeOf(party) > 0) {
        this.#memory.seize(party, 1)?.release();
      }
    });
    const limit = { signal: new AbortController().signal, deadlineMs: Number.POSITIVE_INFINITY };
    (await this.#memory.take(party, 1, limit)).release();
    this.#isFull &&= !isForAll;
    // The line has waited longest, so it goes first if possible. At the back of the queue it could
    // lose every release of memory to the others.
    if (this.#isOpen) {
      this.#serve(line);
    } else {
      line.state = "queued";
      this.#roundRobin.push(party, line);
    }
    this.#admit();
  }

  #endUnreadLater(): void {
    if (!this.#isCheckDue) {
      this.#isCheckDue = true;
      this.#dependencies.fairness.clock.after(UNREAD_MS.watchMessage, () => this.#endUnread());
    }
  }

  /** Ends the streams that are no longer read, if other streams are waiting for their memory. */
  #endUnread(): void {
    this.#isCheckDue = false;
    if (this.#memory.waiting === 0) {
      return;
    }
    const dueMs = this.#dependencies.fairness.clock.now() - UNREAD_MS.watchMessage;
    for (const { party, sinceMs, call } of this.#held.values()) {
      if (sinceMs <= dueMs && (this.#isFull || this.#lines.get(party.id)?.state === "starved")) {
        call.endUnread("watchMessage");
      }
    }
    this.#endUnreadLater();
  }
}
