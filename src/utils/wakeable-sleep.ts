import { onAbort } from "./on-abort.ts";

/** The pause of one loop, which an event can end early. */
export class WakeableSleep {
  #end: (() => void) | null = null;
  #isWoken = false;

  /** Ends the present sleep. If the loop is at work, its next sleep ends at once instead. */
  wake(): void {
    this.#isWoken = true;
    this.#end?.();
  }

  /**
   * Resolves once the delay has passed, `wake` is called, or the signal aborts. The timer keeps the
   * process alive.
   */
  sleep(delayMs: number, signal: AbortSignal): Promise<void> {
    if (this.#isWoken || signal.aborted) {
      this.#isWoken = false;
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        listening[Symbol.dispose]();
        this.#isWoken = false;
        this.#end = null;
        resolve();
      };
      const timer = setTimeout(end, delayMs);
      const listening = onAbort(signal, end);
      this.#end = end;
    });
  }
}
