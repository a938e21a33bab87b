import { type Clock, TIMER_MS_MAX } from "./clock.ts";
import { NumberMap } from "./number-map.ts";

export interface DeadlineTimersOptions {
  /**
   * The timers' resolution: a callback may run up to this much after its deadline, never before.
   * Deadlines within one interval of this length share a timer.
   */
  readonly stepMs: number;
}

/**
 * The deadlines that fall into one interval of `stepMs` and so expire together, as a doubly linked
 * list with the oldest first.
 */
class Step {
  readonly number: number;
  first: Deadline | null = null;
  last: Deadline | null = null;

  constructor(number: number) {
    this.number = number;
  }
}

/**
 * A pending deadline. It is its own list node and its own Disposable, to save allocations, because
 * each waiting request has several deadlines.
 */
class Deadline implements Disposable {
  readonly expire: () => void;
  readonly #steps: NumberMap<Step>;
  /**
   * The list of deadlines that expire together with this one; null once the deadline has expired or
   * is cancelled.
   */
  #step: Step | null;
  #before: Deadline | null;
  #after: Deadline | null = null;

  constructor(step: Step, expire: () => void, steps: NumberMap<Step>) {
    this.expire = expire;
    this.#steps = steps;
    this.#step = step;
    this.#before = step.last;
    if (step.last === null) {
      step.first = this;
    } else {
      step.last.#after = this;
    }
    step.last = this;
  }

  [Symbol.dispose](): void {
    const step = this.#step;
    if (step === null) {
      return;
    }
    if (this.#before === null) {
      step.first = this.#after;
    } else {
      this.#before.#after = this.#after;
    }
    if (this.#after === null) {
      step.last = this.#before;
    } else {
      this.#after.#before = this.#before;
    }
    // Clear the links to the neighbours in the list of deadlines, so that a caller who still holds
    // this finished deadline does not keep the others in memory.
    this.#step = null;
    this.#before = null;
    this.#after = null;
    if (step.first === null && this.#steps.get(step.number) === step) {
      // The last deadline of this time interval is gone, so forget the interval. The one timer that
      // all deadlines share is not cancelled. At worst it wakes up once for nothing, which is
      // cheaper than setting it again for each request.
      this.#steps.delete(step.number);
    }
  }
}

/**
 * Manages any number of deadlines with at most one real timer. Adding and cancelling a deadline
 * take O(1), and a cancelled deadline keeps no memory. That makes it cheaper than 100,000 separate
 * timers, or a heap in which cancelled deadlines stay until they are due.
 */
export class DeadlineTimers {
  readonly #stepMs: number;
  readonly #clock: Clock;
  readonly #steps = new NumberMap<Step>();
  #armedStep = Number.POSITIVE_INFINITY;
  #timer: Disposable | null = null;

  constructor(options: DeadlineTimersOptions, dependencies: { readonly clock: Clock }) {
    this.#stepMs = options.stepMs;
    this.#clock = dependencies.clock;
  }

  /**
   * Calls `expire` once when `deadlineMs` (on the clock's scale) has passed, but never within this
   * call. Infinity never expires.
   */
  add(deadlineMs: number, expire: () => void): Disposable {
    if (deadlineMs === Number.POSITIVE_INFINITY) {
      return { [Symbol.dispose]: () => undefined };
    }
    const number = Math.ceil(deadlineMs / this.#stepMs);
    let step = this.#steps.get(number);
    if (step === undefined) {
      step = new Step(number);
      this.#steps.set(number, step);
      this.#arm(number);
    }
    return new Deadline(step, expire, this.#steps);
  }

  /** Like `add`, but the deadline is `delayMs` from now. */
  after(delayMs: number, expire: () => void): Disposable {
    return this.add(this.#clock.now() + delayMs, expire);
  }

  /** Removes all deadlines without calling back. */
  clear(): void {
    for (const step of this.#steps.values()) {
      endStep(step, () => undefined);
    }
    this.#disarm();
  }

  #arm(step: number): void {
    if (step >= this.#armedStep) {
      return;
    }
    this.#disarm();
    this.#armedStep = step;
    // A deadline beyond the longest timer delay makes the timer wake up early, find nothing due,
    // and be set again. If Node.js were given the longer delay, it would fire every millisecond.
    const delayMs = Math.min(step * this.#stepMs - this.#clock.now(), TIMER_MS_MAX);
    this.#timer = this.#clock.after(delayMs, () => this.#expire());
  }

  #disarm(): void {
    this.#timer?.[Symbol.dispose]();
    this.#timer = null;
    this.#armedStep = Number.POSITIVE_INFINITY;
  }

  #expire(): void {
    this.#disarm();
    const now = Math.floor(this.#clock.now() / this.#stepMs);
    const due = this.#steps
      .values()
      .filter(({ number }) => number <= now)
      .sort((left, right) => left.number - right.number);
    for (const step of due) {
      // Remove this group of due deadlines first, so that deadlines added by the callbacks wait for
      // the next timer.
      this.#steps.delete(step.number);
      endStep(step, ({ expire }) => expire());
    }
    const next = this.#steps
      .values()
      .reduce((least, { number }) => Math.min(least, number), Number.POSITIVE_INFINITY);
    if (next < Number.POSITIVE_INFINITY) {
      this.#arm(next);
    }
  }
}

/**
 * Empties a group of deadlines that expire together (`step`), and calls `end` for each deadline.
 * They are removed one at a time, because a call of `end` may cancel other deadlines of the group.
 */
function endStep(step: Step, end: (deadline: Deadline) => void): void {
  for (let deadline = step.first; deadline !== null; deadline = step.first) {
    deadline[Symbol.dispose]();
    end(deadline);
  }
}
