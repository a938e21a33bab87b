import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { CALL_BYTES } from "../../grpc/request-memory.ts";
import type { Clock } from "../../utils/clock.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import { NumberMap } from "../../utils/number-map.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { TokenBucket } from "../../utils/token-bucket.ts";
import { NOT_DONE_TRAILER } from "../status.ts";
import { OvertakingAllowance } from "./overtaking-allowance.ts";

/** For the rate limit, this many bytes of a request or response count as one additional call. */
export const BYTES_A_CALL = 4096;
/** The largest request of a call that may overtake its user's large calls. */
export const SMALL_BYTES_MAX: number = 4 * BYTES_A_CALL;
/** The most that a user can owe for large requests and responses, in seconds of its rate. */
const DEBT_SECONDS_MAX = 2;
/**
 * The most request bytes that one user may have queued, because queued requests use the memory that
 * all clients share.
 */
const WAITING_BYTES_MAX = 4 * 1024 * 1024;
/**
 * The number of calls that a user may run concurrently, as a fraction of its calls per second. A
 * response's size is charged only afterwards, so without this limit a burst of range reads would
 * get ahead of all other users. The value allows the full rate if each call takes 50 ms.
 */
const RUNNING_SHARE = 0.05;
const RUNNING_MIN = 8;

export interface CallLimitDependencies {
  readonly clock: Pick<Clock, "now" | "after">;
  readonly timers: Pick<DeadlineTimers, "add">;
}

/** Small calls may overtake their user's queue, and small reads have a reserve for that. */
export type CallKind = "large" | "smallWrite" | "smallRead";

/** The allowance with which a call has overtaken the queue, or undefined if it has not. */
type Admission = OvertakingAllowance | undefined;

interface Waiter {
  readonly begin: (admission?: OvertakingAllowance) => void;
  readonly fail: (error: unknown) => void;
}

function callsOf(requestBytes: number): number {
  return 1 + requestBytes / BYTES_A_CALL;
}

/**
 * Returns until when a user's call may wait to begin. That is half of its remaining time, because a
 * write that began just before its deadline would have an unknown outcome.
 */
export function waitDeadlineMs(nowMs: number, deadlineMs: number): number {
  return (nowMs + deadlineMs) / 2;
}

/**
 * Limits the calls per second of one user at this member, with a burst of one second's calls.
 * Excess calls wait in a queue, because no error would make etcd's clients slow down. Small calls
 * may overtake a queue that large ones have caused. They are charged all the same, so the queue
 * waits longer and the rate still holds.
 */
export class CallLimit {
  /**
   * The total number of the user's calls. Every `BYTES_A_CALL` bytes of requests and responses
   * count as one more call.
   */
  calls = 0;
  delayedMs = 0;
  refusals = 0;
  readonly #dependencies: CallLimitDependencies;
  readonly #waiters = new NumberMap<Waiter>();
  /** The allowed calls per second, or 0 for no limit. */
  #rate = 0;
  /** The calls that the user may still make, or null if it has no limit. */
  #credit: TokenBucket | null = null;
  #overtaking: OvertakingAllowance | undefined;
  /** True if large requests or responses have contributed to the present queue. */
  #isBehindLarge = false;
  #running = 0;
  #waitingBytes = 0;
  #timer: Disposable | null = null;

  constructor(dependencies: CallLimitDependencies) {
    this.#dependencies = dependencies;
  }

  setRate(rate: number): void {
    if (rate !== this.#rate) {
      this.#rate = rate;
      const options = { perSecond: rate, debtMax: DEBT_SECONDS_MAX * rate };
      this.#credit = rate === 0 ? null : new TokenBucket(options, this.#dependencies.clock);
      this.#overtaking = new OvertakingAllowance(
        { rate, runningMax: this.#runningMax },
        this.#dependencies.clock,
      );
      this.#timer?.[Symbol.dispose]();
      this.#timer = null;
      this.#beginNext();
    }
  }

  /** Admits a call if it need not wait, and otherwise returns false. */
  tryEnter(bytes: number): boolean {
    const isFree = this.#waiters.size === 0 && this.#isFree();
    if (isFree) {
      this.#begin(bytes);
    }
    return isFree;
  }

  /**
   * Admits a call. Returns null if the call may begin at once, and otherwise a promise that
   * resolves when it may. `leave` must be called when an admitted call ends. A call that gets
   * an allowance must also charge its response to that allowance, and leave it.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if the queue is full. The promise rejects with the same
   * error if the wait is too long.
   */
  enter(
    bytes: number,
    { deadlineMs, kind = "large" }: { readonly deadlineMs: number; readonly kind?: CallKind },
  ): Promise<Admission> | null {
    if (this.tryEnter(bytes)) {
      return null;
    }
    const isSmall = kind !== "large";
    const isRead = kind === "smallRead";
    this.#isBehindLarge = !isSmall || (this.#isBehindLarge && this.#waiters.size > 0);
    const isFull = this.#waitingBytes >= WAITING_BYTES_MAX;
    if (isSmall && this.#tryOvertake(bytes, { mayUseReserve: isRead && isFull })) {
      this.#begin(bytes);
      return Promise.resolve(this.#overtaking);
    }
    if (isFull) {
      throw this.#refusal();
    }
    const { clock, timers } = this.#dependencies;
    return this.#wait(bytes, ({ begin, fail }) =>
      timers.add(waitDeadlineMs(clock.now(), deadlineMs), () => {
        if (isSmall && this.#tryOvertake(bytes, { mayUseReserve: isRead })) {
          begin(this.#overtaking);
        } else {
          fail(this.#refusal());
        }
      }),
    );
  }

  leave(): void {
    this.#running -= 1;
    this.#beginNext();
  }

  /**
   * Waits until the rate limit allows one request on a stream, which is not read meanwhile. Such a
   * request is never refused, because clients would give up their watches and leases.
   *
   * @throws the signal's abort reason.
   */
  async pass(bytes: number, call: { readonly signal: AbortSignal }): Promise<void> {
    if (!this.tryEnter(bytes)) {
      const { signal } = call;
      signal.throwIfAborted();
      await this.#wait(bytes, ({ fail }) => onAbort(signal, () => fail(signal.reason)));
    }
    this.leave();
  }

  /**
   * Charges a request that must not wait, so that the user's other calls wait instead. Returns true
   * if the user was within its rate before.
   */
  chargeRequest(bytes: number): boolean {
    return this.#spend(callsOf(bytes)) > 0;
  }

  /** Charges the bytes of a response against the user's rate limit. */
  charge(bytes: number): void {
    this.#spend(bytes / BYTES_A_CALL);
  }

  #tryOvertake(bytes: number, options: { readonly mayUseReserve: boolean }): boolean {
    const credit = this.#credit?.refill() ?? Infinity;
    this.#isBehindLarge ||= credit < -callsOf(SMALL_BYTES_MAX);
    // A user that has credit is only waiting for its slow calls to end.
    const mayOvertake = this.#isBehindLarge || credit > 0;
    return mayOvertake && this.#overtaking?.tryEnter(callsOf(bytes), options) === true;
  }

  async #wait(bytes: number, limit: (waiter: Waiter) => Disposable): Promise<Admission> {
    const { clock } = this.#dependencies;
    const startMs = clock.now();
    const key = this.#waiters.nextKey();
    return await new Promise<Admission>((resolve, reject) => {
      const end = (): void => {
        this.#waiters.delete(key);
        this.#waitingBytes -= CALL_BYTES + bytes;
        this.delayedMs += clock.now() - startMs;
        limiting[Symbol.dispose]();
      };
      const waiter: Waiter = {
        begin: (admission) => {
          end();
          this.#begin(bytes);
          resolve(admission);
        },
        fail: (error) => {
          end();
          reject(error);
        },
      };
      const limiting = limit(waiter);
      this.#waitingBytes += CALL_BYTES + bytes;
      this.#waiters.set(key, waiter);
      this.#beginNext();
    });
  }

  #beginNext(): void {
    while (this.#waiters.size > 0 && this.#isFree()) {
      this.#waiters.first()?.begin();
    }
    if (this.#waiters.size > 0 && this.#credit !== null && this.#credit.debtMs >= 0) {
      this.#timer ??= this.#dependencies.clock.after(1 + this.#credit.debtMs, () => {
        this.#timer = null;
        this.#beginNext();
      });
    }
  }

  get #runningMax(): number {
    return Math.max(RUNNING_MIN, this.#rate * RUNNING_SHARE);
  }

  #isFree(): boolean {
    return this.#credit === null || (this.#credit.refill() > 0 && this.#running < this.#runningMax);
  }

  #begin(bytes: number): void {
    this.#running += 1;
    this.#spend(callsOf(bytes));
  }

  /** Returns the credit that the user had before. */
  #spend(calls: number): number {
    this.calls += calls;
    return this.#credit?.spend(calls) ?? Infinity;
  }

  #refusal(): RpcError {
    this.refusals += 1;
    return new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: too many requests", {
      trailers: { [NOT_DONE_TRAILER]: "true" },
    });
  }
}
