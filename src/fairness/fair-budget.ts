import type { Clock } from "../utils/clock.ts";
import { DeadlineTimers } from "../utils/deadline.ts";
import { Loans } from "../utils/loans.ts";
import { NumberMap } from "../utils/number-map.ts";
import { onAbort } from "../utils/on-abort.ts";
import { FairQueue, type Place } from "./fair-queue.ts";
import { type Reservation, Reservations } from "./reservations.ts";
import { isLimited, type Party } from "./party.ts";

/**
 * A user may hold this many times what is still free. One user can therefore take 4/5 of a budget,
 * and two users 4/9 each, so that some of it is always left for the next one.
 */
const TIMES_FREE = 4;
/** The fraction of a budget that all clients without a login may hold together. */
const GUESTS_SHARE = 1 / 16;
/**
 * How long a budget may make no progress before it evicts reservations for the party that is next.
 */
export const PATIENCE_MS = 1000;
/** A waiter may fail up to this long after its deadline. */
const DEADLINE_STEP_MS = 20;

/** Returns how much more a user or the guests may hold before they reach their share. */
export function roomInShare(
  party: Party,
  { held, free, capacity }: Readonly<Record<"held" | "free" | "capacity", number>>,
): number {
  const room = (TIMES_FREE * free - held) / (TIMES_FREE + 1);
  return party.kind === "guests" ? Math.min(room, capacity * GUESTS_SHARE - held) : room;
}

export interface FairBudgetOptions {
  /** The resource as errors, logs and metrics name it, such as "memory for lists". */
  readonly name: string;
  /** The unit of all amounts, such as "bytes". Amounts must be whole numbers. */
  readonly unit: string;
  readonly capacity: number;
  /**
   * A party that holds less than this gets more at once, even beyond the capacity. It suits
   * resources without a hard limit, such as running calls. The default is 0.
   */
  readonly floor?: number;
  /** The most calls of `take` that may wait. The default is no limit. */
  readonly waitersMax?: number;
}

/** Why a party got nothing: too many were waiting, or its deadline passed while it waited. */
export type Refusal = "queueFull" | "expired";

export type BudgetEvent =
  | { readonly kind: "delayed" | Refusal; readonly party: Party }
  | { readonly kind: "evicted"; readonly party: Party; readonly sentence: string };

export interface FairBudgetDependencies {
  readonly clock: Clock;
  /** Is told whom a budget delays, refuses or evicts, for metrics and the log. */
  readonly report: (budget: string, event: BudgetEvent) => void;
  /** Is told of each change of the amount in use, which is negative for a release. */
  readonly used?: (amount: number) => void;
}

/** The limits of a wait. `signal` is accessed only if the caller has to wait. */
export interface WaitLimit {
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
}

/** A party's wait for a budget has failed, so the work that needed the budget was not begun. */
export class BudgetError extends Error {
  override readonly name = "BudgetError";
  readonly code: Refusal;
  /** The name of the budget. */
  readonly budget: string;

  constructor(message: string, options: { readonly code: Refusal; readonly budget: string }) {
    super(message);
    this.code = options.code;
    this.budget = options.budget;
  }
}

interface Waiter {
  readonly party: Party;
  readonly amount: number;
  readonly grant: () => void;
  readonly refuse: (code: Refusal) => void;
}

/**
 * Shares a limited resource among parties. Waiting parties are served round-robin, a user never
 * gets the last part of the resource, and the party that holds the most gives some back when
 * another cannot get any. README.md has the rules with examples.
 */
export class FairBudget {
  readonly options: FairBudgetOptions;
  /** Lends what no party holds, and takes it back as soon as a party does. */
  readonly loans: Loans = new Loans({ unused: () => this.options.capacity - this.used });
  readonly #dependencies: FairBudgetDependencies;
  readonly #timers: DeadlineTimers;
  readonly #reservations: Reservations = new Reservations({
    changed: (party, amount) => this.#changed(party, amount),
    isWanted: (party) => this.#blocked !== null || this.#waiters.sizeOf(party) > 0,
  });
  readonly #waiters = new FairQueue<Waiter>();
  /** The parties that have waiters. */
  readonly #waitingParties = new NumberMap<Party>();
  /**
   * The waiter that is next but does not fit yet. Nobody may pass it, because small amounts
   * could otherwise starve a large one.
   */
  #blocked: { readonly waiter: Waiter; readonly patience: Disposable } | null = null;
  #isGranting = false;

  constructor(options: FairBudgetOptions, dependencies: FairBudgetDependencies) {
    this.options = options;
    this.#dependencies = dependencies;
    this.#timers = new DeadlineTimers({ stepMs: DEADLINE_STEP_MS }, dependencies);
  }

  /** The amount in use. It can exceed the capacity through `reserve`, `resize` and the floor. */
  get used(): number {
    return this.#reservations.total;
  }

  get waiting(): number {
    return this.#waiters.size;
  }

  heldBy(party: Party): number {
    return this.#reservations.amountOf(party);
  }

  /** Returns how much more the party may hold before it reaches its share or the capacity. */
  roomFor(party: Party): number {
    const { capacity } = this.options;
    const free = capacity - this.used;
    if (!isLimited(party)) {
      return free;
    }
    return roomInShare(party, { held: this.heldBy(party), free, capacity });
  }

  /** Counts an amount that is already in use. This never waits, and may exceed the capacity. */
  reserve(party: Party, amount: number): Reservation {
    return this.#reservations.open(party, amount);
  }

  /**
   * Takes an amount, or returns null if the party would have to wait. An amount above the capacity
   * takes the whole budget.
   */
  takeNow(party: Party, wanted: number): Reservation | null {
    const amount = Math.min(wanted, this.options.capacity);
    if (this.#waiters.size > 0 && this.#waiters.sizeOf(party) > 0) {
      return null;
    }
    const isGranted =
      this.#isBelowFloor(party) ||
      (this.#blocked === null && this.#fits(amount) && this.#isInShare(party, amount));
    return isGranted ? this.reserve(party, amount) : null;
  }

  /**
   * Takes an amount without waiting, for resources that are held indefinitely, such as connections.
   * If too little is free, reservations of parties that hold more are evicted. Returns null if the
   * party has reached its share, or nobody who holds more can be evicted.
   */
  seize(party: Party, amount: number): Reservation | null {
    const isAdmitted = (): boolean => this.#fits(amount) && this.#isInShare(party, amount);
    if (!isAdmitted()) {
      const { capacity } = this.options;
      const held = this.heldBy(party) + amount;
      if (held > (party.kind === "guests" ? capacity * GUESTS_SHARE : capacity)) {
        return null;
      }
      do {
        // The margin keeps two parties of the same size from evicting each other in turn.
        if (!this.#evictAbove(held + Math.max(amount, held / 8))) {
          return null;
        }
      } while (!isAdmitted());
    }
    return this.reserve(party, amount);
  }

  /**
   * Takes an amount, and waits in the queue if necessary. A caller that has a reservation of this
   * budget must not wait for a second one before it can release the first.
   *
   * @throws BudgetError, or the signal's abort reason.
   */
  async take(party: Party, wanted: number, limit: WaitLimit): Promise<Reservation> {
    const reservation = this.takeNow(party, wanted);
    if (reservation !== null) {
      return reservation;
    }
    const { signal, deadlineMs } = limit;
    signal.throwIfAborted();
    if (this.waiting >= (this.options.waitersMax ?? Infinity) && !this.#displaceFor(party)) {
      throw this.#refusal(party, "queueFull");
    }
    return await new Promise((resolve, reject) => {
      const end = (): void => {
        timer[Symbol.dispose]();
        listening[Symbol.dispose]();
      };
      const refuse = (code: Refusal): void => {
        end();
        reject(this.#refusal(party, code));
        this.#withdraw(place);
      };
      const timer = this.#timers.add(deadlineMs, () => refuse("expired"));
      const listening = onAbort(signal, () => {
        // The gRPC server aborts a call at its deadline, which races with the timer above. The
        // client gets the same error whichever fires first.
        if (this.#dependencies.clock.now() >= deadlineMs) {
          refuse("expired");
        } else {
          end();
          reject(signal.reason);
          this.#withdraw(place);
        }
      });
      const amount = Math.min(wanted, this.options.capacity);
      const grant = (): void => {
        end();
        this.#dequeue(place);
        resolve(this.reserve(party, amount));
      };
      const place = this.#waiters.push(party, { party, amount, grant, refuse });
      this.#waitingParties.set(party.id, party);
      this.#dependencies.report(this.options.name, { kind: "delayed", party });
      this.#grant(party);
    });
  }

  #fits(amount: number): boolean {
    return this.used + amount <= this.options.capacity;
  }

  /** A party that holds nothing is always within its share, so that it can make progress. */
  #isInShare(party: Party, amount: number): boolean {
    return !isLimited(party) || amount <= this.roomFor(party) || this.heldBy(party) === 0;
  }

  #isBelowFloor(party: Party): boolean {
    const { floor } = this.options;
    return floor !== undefined && this.heldBy(party) < floor;
  }

  #changed(party: Party, amount: number): void {
    this.#dependencies.used?.(amount);
    this.loans.recall();
    if (amount < 0 && this.#waiters.size > 0) {
      this.#grant(party);
    }
  }

  #dequeue(place: Place<Waiter>): void {
    const { party } = place.item;
    this.#waiters.remove(place);
    if (this.#waiters.sizeOf(party) === 0) {
      this.#waitingParties.delete(party.id);
    }
  }

  #withdraw(place: Place<Waiter>): void {
    this.#dequeue(place);
    this.#grant(place.item.party);
  }

  /** Serves all waiters that can be served, after something has changed for the party `changed`. */
  #grant(changed: Party): void {
    if (this.#isGranting) {
      return;
    }
    this.#isGranting = true;
    while (this.#waiters.sizeOf(changed) > 0 && this.#isBelowFloor(changed)) {
      this.#waiters.firstOf(changed)?.grant();
    }
    let blocked: Waiter | null = null;
    for (let skipped = 0; blocked === null && skipped < this.#waiters.owners;) {
      const waiter = this.#waiters.peek();
      if (waiter === undefined) {
        break;
      } else if (!this.#isInShare(waiter.party, waiter.amount)) {
        this.#waiters.skip();
        skipped += 1;
      } else if (this.#fits(waiter.amount)) {
        this.#waiters.skip();
        waiter.grant();
        skipped = 0;
      } else {
        blocked = waiter;
      }
    }
    this.#isGranting = false;
    this.#setBlocked(blocked);
  }

  #setBlocked(waiter: Waiter | null): void {
    if (waiter !== (this.#blocked?.waiter ?? null)) {
      this.#blocked?.patience[Symbol.dispose]();
      const { clock } = this.#dependencies;
      this.#blocked =
        waiter === null
          ? null
          : { waiter, patience: clock.every(PATIENCE_MS, () => this.#evictFor(waiter)) };
    }
  }

  #evictFor(waiter: Waiter): void {
    let isEvicted = true;
    while (isEvicted && this.#blocked?.waiter === waiter) {
      isEvicted = this.#evictAbove(this.heldBy(waiter.party));
    }
  }

  #evictAbove(above: number): boolean {
    const { name, unit, capacity } = this.options;
    return this.#reservations.evictLargest(above, (party, amount) => {
      const sentence = `${party.name} held the largest part of this member's ${name} (${amount} of ${capacity} ${unit}), and another client needed some of it`;
      this.#dependencies.report(name, { kind: "evicted", party, sentence });
      return sentence;
    });
  }

  /** Makes room in the full queue by refusing the newest waiter of a party with a longer line. */
  #displaceFor(party: Party): boolean {
    let longest = party;
    let size = this.#waiters.sizeOf(party) + 1;
    for (const other of this.#waitingParties.values()) {
      if (other.kind !== "cluster" && this.#waiters.sizeOf(other) > size) {
        longest = other;
        size = this.#waiters.sizeOf(other);
      }
    }
    if (longest !== party) {
      this.#waiters.lastOf(longest)?.refuse("queueFull");
    }
    return longest !== party;
  }

  #refusal(party: Party, code: Refusal): BudgetError {
    const { name, unit, capacity, waitersMax } = this.options;
    this.#dependencies.report(name, { kind: code, party });
    const use = `${this.used} of ${capacity} ${unit} are in use, ${this.heldBy(party)} of them by ${party.name}`;
    return new BudgetError(
      code === "queueFull"
        ? `${waitersMax} calls are already waiting for this member's ${name} (${use}): try again later`
        : `the deadline passed while the call waited for this member's ${name} (${use}): try again later`,
      { code, budget: name },
    );
  }
}
