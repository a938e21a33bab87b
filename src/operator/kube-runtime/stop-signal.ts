import type { Clock } from "../../utils/clock.ts";
import { onAbort } from "../../utils/on-abort.ts";

/**
 * The abort signal for running reconciles. It aborts at once when the signal `fence` reports that
 * the leader election Lease is lost. After the signal `stop` it only aborts after `drainMs`, so
 * that work that is almost done can finish.
 */
export class StopSignal implements Disposable {
  readonly #controller = new AbortController();
  readonly #listening: readonly Disposable[];
  #timer: Disposable | null = null;

  constructor(
    options: { readonly drainMs: number },
    dependencies: {
      readonly stop: AbortSignal;
      readonly fence: AbortSignal;
      readonly clock: Clock;
    },
  ) {
    const { stop, fence, clock } = dependencies;
    const abortByFence = (): void => this.#controller.abort(fence.reason);
    const startDrain = (): void => {
      this.#timer = clock.after(options.drainMs, () => this.#controller.abort(stop.reason));
    };
    if (fence.aborted) {
      abortByFence();
    }
    if (stop.aborted) {
      startDrain();
    }
    this.#listening = [onAbort(fence, abortByFence), onAbort(stop, startDrain)];
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  abort(): void {
    this.#controller.abort();
  }

  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
    for (const listener of this.#listening) {
      listener[Symbol.dispose]();
    }
  }
}
