import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { CALL_BYTES } from "../../grpc/request-memory.ts";
import type { Clock } from "../../utils/clock.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import { NumberMap } from "../../utils/number-map.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { TokenBucket } from "../../utils/token-bucket.ts";
import { NOT_DONE_TRAILER } from "../status.ts";

/** For the rate limit, this many bytes of a request or response count as one additional call. */
export const BYTES_A_CALL = 4096;
/** The longest that the rate limit delays a user's next calls to make up for a large response. */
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

interface Waiter {
  readonly begin: () => void;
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
 * Excess calls wait in a queue, because no error would make etcd's clients slow down.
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
      this.#timer?.[Symbol.dispose]();
      this.#timer = null;
      this.#beginNext();
    }
  }

  /**
   * Admits a call. Returns null if the call may begin at once, and otherwise a promise that
   * resolves when it may. `leave` must be called when an admitted call ends.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if the queue is full. The promise rejects with the same
   * error if the wait is too long.
   */
  enter(bytes: number, { deadlineMs }: { readonly deadlineMs: number }): Promise<void> | null {
    if (this.#waiters.size === 0 && this.#isFree()) {
      this.#begin(bytes);
      return null;
    }
    if (this.#waitingBytes >= WAITING_BYTES_MAX) {
      throw this.#refusal();
    }
    const { clock, timers } = this.#dependencies;
    const untilMs = waitDeadlineMs(clock.now(), deadlineMs);
    return this.#wait(bytes, (fail) => timers.add(untilMs, () => fail(this.#refusal())));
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
    if (this.#waiters.size === 0 && this.#isFree()) {
      this.#begin(bytes);
    } else {
      const { signal } = call;
      signal.throwIfAborted();
      await this.#wait(bytes, (fail) => onAbort(signal, () => fail(signal.reason)));
    }
    this.leave();
  }

  /**
   * Charges a request that must not wait, so that the user's other calls wait instead. Returns true
   * if the user was within its rate before.
   */
  chargeRequest(bytes: number): boolean {
    return this.#spend(1 + bytes / BYTES_A_CALL) > 0;
  }

  /** Charges the bytes of a response against the user's rate limit. */
  charge(bytes: number): void {
    this.#spend(bytes / BYTES_A_CALL);
  }

  async #wait(bytes: number, limit: (fail: (error: unknown) => void) => Disposable): Promise<void> {
    const { clock } = this.#dependencies;
    const startMs = clock.now();
    const key = this.#waiters.nextKey();
    await new Promise<void>((resolve, reject) => {
      const end = (): void => {
        this.#waiters.delete(key);
        this.#waitingBytes -= CALL_BYTES + bytes;
        this.delayedMs += clock.now() - startMs;
        limiting[Symbol.dispose]();
      };
      const limiting = limit((error) => {
        end();
        reject(error);
      });
      const begin = (): void => {
        end();
        this.#begin(bytes);
        resolve();
      };
      this.#waitingBytes += CALL_BYTES + bytes;
      this.#waiters.set(key, { begin });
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

  #isFree(): boolean {
    const runningMax = Math.max(RUNNING_MIN, this.#rate * RUNNING_SHARE);
    return this.#credit === null || (this.#credit.refill() > 0 && this.#running < runningMax);
  }

  #begin(bytes: number): void {
    this.#running += 1;
    this.#spend(1 + bytes / BYTES_A_CALL);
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
