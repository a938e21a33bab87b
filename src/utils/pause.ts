import type { Clock } from "./clock.ts";
import { onAbort } from "./on-abort.ts";
import { createDeferred } from "./deferred.ts";

/** Unlike the timers of `SystemClock`, these keep the process alive. */
const PLAIN_TIMERS: Pick<Clock, "after"> = {
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { [Symbol.dispose]: () => clearTimeout(timer) };
  },
};

/**
 * Resolves after the delay, or as soon as the signal aborts. It never rejects, so the caller must
 * check the signal. Without a clock, it waits in real time and keeps the process alive.
 */
export function pause(
  delayMs: number,
  signal: AbortSignal | null,
  clock = PLAIN_TIMERS,
): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) {
      resolve();
      return;
    }
    const timer = clock.after(delayMs, () => {
      listening?.[Symbol.dispose]();
      resolve();
    });
    const listening =
      signal &&
      onAbort(signal, () => {
        timer[Symbol.dispose]();
        resolve();
      });
  });
}

/** Waits until `work` has ended, but no longer than `limitMs`. The work itself is not stopped. */
export async function waitAtMost(
  limitMs: number,
  work: Promise<unknown>,
  clock: Pick<Clock, "after">,
): Promise<void> {
  const late = createDeferred<void>();
  using _timer = clock.after(limitMs, late.resolve);
  await Promise.race([work, late.promise]);
}
