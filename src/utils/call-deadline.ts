import { type Clock, SystemClock } from "./clock.ts";
import { onAbort } from "./on-abort.ts";

/**
 * A signal that aborts with its parent or at the timeout, whichever comes first. Unlike
 * `AbortSignal.any`, it leaves nothing behind on a parent that lives as long as the process.
 * Dispose of it only after the response's body has been read.
 *
 * Use it instead of `AbortSignal.timeout`. Node.js 20 collects such a signal as garbage if only
 * `AbortSignal.any` refers to it, and the timeout then never fires.
 */
export class CallDeadline implements Disposable {
  readonly #clock: Clock;
  readonly #controller = new AbortController();
  #listening: Disposable | null = null;
  #timer: Disposable | null = null;
  #expired = false;

  constructor(
    options: { readonly timeoutMs: number },
    dependencies: { readonly parent?: AbortSignal; readonly clock?: Clock } = {},
  ) {
    const { parent, clock = new SystemClock() } = dependencies;
    this.#clock = clock;
    if (parent?.aborted === true) {
      this.#controller.abort(parent.reason);
      return;
    }
    if (parent !== undefined) {
      this.#listening = onAbort(parent, () => this.#controller.abort(parent.reason));
    }
    this.extend(options.timeoutMs);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** True if the timeout expired before the parent signal was aborted. */
  get expired(): boolean {
    return this.#expired;
  }

  /** Restarts the timer, so that the signal now aborts `timeoutMs` from this call. */
  extend(timeoutMs: number): void {
    this.#timer?.[Symbol.dispose]();
    this.#timer = this.#clock.after(timeoutMs, () => {
      this.#expired ||= !this.signal.aborted;
      this.#controller.abort(new DOMException("the timeout has expired", "TimeoutError"));
    });
  }

  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
    this.#timer = null;
    this.#listening?.[Symbol.dispose]();
  }
}
