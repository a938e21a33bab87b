import type { Clock } from "../../utils/clock.ts";
import { DeadlineTimers } from "../../utils/deadline.ts";
import { NumberMap } from "../../utils/number-map.ts";
import { onAbort } from "../../utils/on-abort.ts";

/**
 * The resolution of the timers for reads that wait for memory. Such a read may fail up to this long
 * after its deadline.
 */
const DEADLINE_STEP_MS = 20;

export interface RangeBudgetOptions {
  readonly bytesMax: number;
  /** The most reads that may wait for memory. Further reads are refused at once. */
  readonly waitersMax: number;
}

export interface RangeBudgetDependencies {
  readonly clock: Clock;
  readonly metrics: {
    /** Reports a change of the reserved bytes; negative when they are released. */
    rangeBytesReserved(bytes: number): void;
    rangeRefused(reason: RangeRefusal): void;
  };
}

/**
 * Why a read got no memory. "queueFull" means that too many reads are waiting, and "expired" means
 * that the read's deadline passed while it was waiting.
 */
export type RangeRefusal = "queueFull" | "expired";

/**
 * A read was refused because the responses in flight use up the memory budget. Nothing was read.
 */
export class RangeBudgetError extends Error {
  override readonly name = "RangeBudgetError";
  readonly code: RangeRefusal;

  constructor(message: string, options: { readonly code: RangeRefusal }) {
    super(message);
    this.code = options.code;
  }
}

/** Memory for one response, reserved before the data is read and released after it is sent. */
export interface RangeReservation {
  /**
   * Sets the real size of the response, once it is known. This never waits: a response that is
   * larger than its reservation is already in memory, so it is counted and delays other reads. The
   * call has no effect after `release`.
   */
  resize(bytes: number): void;
  /**
   * Returns the reserved memory to the budget that all responses share. Calling it again has no
   * effect.
   */
  release(): void;
}

interface Waiter {
  readonly bytes: number;
  readonly grant: (reservation: RangeReservation) => void;
}

/**
 * Limits the memory of all responses in flight. Waiting reads are served in order of arrival, even
 * if a later, smaller read would already fit. Otherwise small reads could starve a large one.
 */
export class RangeBudget {
  readonly #options: RangeBudgetOptions;
  readonly #clock: Clock;
  readonly #metrics: RangeBudgetDependencies["metrics"];
  readonly #timers: DeadlineTimers;
  /** The reads that wait for memory for their responses, in order of arrival. */
  readonly #waiters = new NumberMap<Waiter>();
  #bytes = 0;

  constructor(options: RangeBudgetOptions, dependencies: RangeBudgetDependencies) {
    this.#options = options;
    this.#clock = dependencies.clock;
    this.#metrics = dependencies.metrics;
    this.#timers = new DeadlineTimers({ stepMs: DEADLINE_STEP_MS }, dependencies);
  }

  /**
   * The bytes currently reserved for responses. They can exceed the budget only through `resize`
   * and `hold`, which count memory that is already in use.
   */
  get bytes(): number {
    return this.#bytes;
  }

  get waiting(): number {
    return this.#waiters.size;
  }

  /**
   * Reserves `bytes`. A read that needs more than the whole budget reserves all of it and runs
   * alone. A caller that holds a reservation must not wait for a second one.
   *
   * @param call has a `signal` that is accessed only if the read must wait.
   * @throws RangeBudgetError, or the signal's abort reason.
   */
  async acquire(
    bytes: number,
    call: { readonly signal: AbortSignal; readonly deadlineMs: number },
  ): Promise<RangeReservation> {
    const reservation = this.acquireNow(bytes);
    if (reservation !== null) {
      return reservation;
    }
    if (this.#waiters.size >= this.#options.waitersMax) {
      throw this.#refusal("queueFull");
    }
    return await this.#wait(Math.min(bytes, this.#options.bytesMax), call);
  }

  /** Reserves `bytes` without waiting. Returns null if the read would have to wait. */
  acquireNow(bytes: number): RangeReservation | null {
    const reserved = Math.min(bytes, this.#options.bytesMax);
    return this.#waiters.size === 0 && this.#fits(reserved) ? this.hold(reserved) : null;
  }

  /**
   * Counts `bytes` that a response already occupies against the memory budget for responses. It
   * never waits and may exceed the budget, which then delays other reads.
   */
  hold(bytes: number): RangeReservation {
    let held = bytes;
    let isReleased = false;
    this.#add(held);
    const resize = (bytesNow: number): void => {
      if (!isReleased) {
        this.#add(bytesNow - held);
        held = bytesNow;
        this.#grantNext();
      }
    };
    return {
      resize,
      release: () => {
        resize(0);
        isReleased = true;
      },
    };
  }

  async #wait(
    bytes: number,
    call: { readonly signal: AbortSignal; readonly deadlineMs: number },
  ): Promise<RangeReservation> {
    const { signal, deadlineMs } = call;
    signal.throwIfAborted();
    return await new Promise((resolve, reject) => {
      const key = this.#waiters.nextKey();
      const leave = (): void => {
        this.#waiters.delete(key);
        timer[Symbol.dispose]();
        listening[Symbol.dispose]();
      };
      const expire = (): void => {
        leave();
        reject(this.#refusal("expired"));
        this.#grantNext();
      };
      const abandon = (): void => {
        if (this.#clock.now() >= deadlineMs) {
          // This read was aborted while it waited for memory, and its deadline has passed. The gRPC
          // server aborts calls at their deadline, which races with the read's own timer. Report an
          // expiry, so that the client gets the same error whichever fires first.
          expire();
          return;
        }
        leave();
        reject(signal.reason);
        this.#grantNext();
      };
      const waiter: Waiter = {
        bytes,
        grant: (reservation) => {
          leave();
          resolve(reservation);
        },
      };
      const timer = this.#timers.add(deadlineMs, expire);
      const listening = onAbort(signal, abandon);
      this.#waiters.set(key, waiter);
    });
  }

  #fits(bytes: number): boolean {
    return this.#bytes + bytes <= this.#options.bytesMax;
  }

  #add(bytes: number): void {
    this.#bytes += bytes;
    this.#metrics.rangeBytesReserved(bytes);
  }

  #grantNext(): void {
    // Give memory to the waiting reads in order of arrival, as long as they fit into the budget.
    // Granting removes a read from the queue, so `first()` then returns the next one.
    let waiter = this.#waiters.first();
    while (waiter !== undefined && this.#fits(waiter.bytes)) {
      waiter.grant(this.hold(waiter.bytes));
      waiter = this.#waiters.first();
    }
  }

  #refusal(code: RangeRefusal): RangeBudgetError {
    this.#metrics.rangeRefused(code);
    const { bytesMax, waitersMax } = this.#options;
    return new RangeBudgetError(
      code === "queueFull"
        ? `${waitersMax} reads are already waiting for memory, because responses in flight use up their limit of ${bytesMax} bytes: try again later`
        : `the deadline passed while the read waited for memory, because responses in flight use up their limit of ${bytesMax} bytes: try again later`,
      { code },
    );
  }
}
