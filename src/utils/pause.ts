import type { Clock } from "./clock.ts";
import { onAbort } from "./on-abort.ts";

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
export function pause(delayMs: number, signal: AbortSignal, clock = PLAIN_TIMERS): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const timer = clock.after(delayMs, () => {
      listening[Symbol.dispose]();
      resolve();
    });
    const listening = onAbort(signal, () => {
      timer[Symbol.dispose]();
      resolve();
    });
  });
}
