import type { Clock } from "../../utils/clock.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import { createDeferred } from "../../utils/deferred.ts";
import type { Pending } from "../../utils/pending.ts";
import { RaftError } from "../errors.ts";
import { type WaitLimits, Waiter } from "./waiter.ts";

/**
 * The longest that one reader delays batches. The run loop stands still meanwhile, and a query may
 * itself be waiting for a later command.
 */
export const READER_MS_MAX = 100;

export interface QueryGateDependencies {
  readonly deadlines: DeadlineTimers;
  readonly clock: Pick<Clock, "now" | "after">;
}

/**
 * Keeps the readers of a state machine apart from its batches. Linearizable reads are confirmed
 * beside the run loop, so without this gate a query could run while `apply` is suspended in the
 * middle of a command. Readers that have waited for one batch go before the next.
 */
export class QueryGate {
  readonly #dependencies: QueryGateDependencies;
  readonly #waiting = new Set<Waiter<Disposable>>();
  /** The readers that have entered, each with the time at which batches stop waiting for it. */
  readonly #readers = new Set<{ readonly untilMs: number }>();
  #isClosed = false;
  #onEmpty: (() => void) | null = null;

  constructor(dependencies: QueryGateDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Resolves between two batches. The next batch waits until the result is disposed of.
   *
   * @throws RaftError PROPOSAL_DROPPED | STOPPED.
   */
  async enter(limits: WaitLimits): Promise<Disposable> {
    if (!this.#isClosed) {
      return this.#admit();
    }
    const waiter: Waiter<Disposable> = new Waiter(limits, {
      deadlines: this.#dependencies.deadlines,
      giveUp: (reason) => {
        const message = `the read has ${reason === "expired" ? "timed out" : "been cancelled"} while the state machine was applying a batch`;
        this.#fail(waiter, new RaftError(message, { code: "PROPOSAL_DROPPED", reason }));
      },
    });
    this.#waiting.add(waiter);
    return await waiter.answer;
  }

  /** Holds new readers back before a batch, and waits for those that have entered. */
  close(): Pending {
    this.#isClosed = true;
    return this.#readers.size === 0 ? null : this.#untilEmpty();
  }

  open(): void {
    this.#isClosed = false;
    for (const waiter of this.#waiting) {
      waiter.resolve(this.#admit());
    }
    this.#waiting.clear();
  }

  /** Fails the waiting readers that can turn to another member. */
  failFast(refusal: RaftError): void {
    for (const waiter of this.#waiting) {
      if (waiter.failsFast) {
        this.#fail(waiter, refusal);
      }
    }
  }

  stop(cause: Error | null): void {
    const options = cause === null ? {} : { cause };
    for (const waiter of this.#waiting) {
      this.#fail(waiter, new RaftError("the node has stopped", { code: "STOPPED" }, options));
    }
  }

  #admit(): Disposable {
    const reader = { untilMs: this.#dependencies.clock.now() + READER_MS_MAX };
    this.#readers.add(reader);
    return {
      [Symbol.dispose]: () => {
        if (this.#readers.delete(reader) && this.#readers.size === 0) {
          this.#onEmpty?.();
        }
      },
    };
  }

  async #untilEmpty(): Promise<void> {
    const { clock } = this.#dependencies;
    const leftMs = ([...this.#readers].at(-1)?.untilMs ?? 0) - clock.now();
    const { promise, resolve } = createDeferred<void>();
    this.#onEmpty = resolve;
    // The timer is needed even if no time is left, because readers may not have had their turn.
    using _timer = clock.after(leftMs, resolve);
    await promise;
    this.#onEmpty = null;
    this.#readers.clear();
  }

  #fail(waiter: Waiter<Disposable>, error: RaftError): void {
    this.#waiting.delete(waiter);
    waiter.reject(error);
  }
}
