/** Node.js fires a timer with a longer delay at once. */
export const TIMER_MS_MAX: number = 2 ** 31 - 1;

/** The only source of time: monotonic milliseconds, and timers that never keep a process alive. */
export interface Clock {
  /**
   * Milliseconds since a fixed but unknown moment, with fractions; never decreases. Deadlines are
   * times on this scale.
   */
  now(): number;
  /**
   * Calls back about every `intervalMs`. Calls that a blocked event loop has missed are merged into
   * one.
   */
  every(intervalMs: number, callback: () => void): Disposable;
  /** Calls back once, after at least `delayMs`. */
  after(delayMs: number, callback: () => void): Disposable;
}

/**
 * Node.js's own timers. All are unref'd, so that a forgotten timer cannot keep the process alive.
 */
export class SystemClock implements Clock {
  now(): number {
    return performance.now();
  }

  every(intervalMs: number, callback: () => void): Disposable {
    const timer = setInterval(callback, intervalMs);
    timer.unref();
    return { [Symbol.dispose]: () => clearInterval(timer) };
  }

  after(delayMs: number, callback: () => void): Disposable {
    if (delayMs > TIMER_MS_MAX) {
      let part = this.after(TIMER_MS_MAX, () => {
        part = this.after(delayMs - TIMER_MS_MAX, callback);
      });
      return { [Symbol.dispose]: () => part[Symbol.dispose]() };
    }
    const timer = setTimeout(callback, Math.max(0, delayMs));
    timer.unref();
    return { [Symbol.dispose]: () => clearTimeout(timer) };
  }
}

/**
 * Resolves after the event loop has handled pending input and output. An endless loop must await
 * this between its iterations.
 */
export function yieldToIo(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
