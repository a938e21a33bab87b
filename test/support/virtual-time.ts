import { yieldToIo } from "../../src/utils/clock.ts";
import { onAbort } from "../../src/utils/on-abort.ts";

/** Wall-clock time that jumps to the next sleeper once nobody has anything to do. */
export class VirtualTime {
  #nowMs = Date.parse("2026-03-10T14:00:00Z");
  readonly #sleepers = new Set<{ readonly dueMs: number; readonly wake: () => void }>();

  now(): number {
    return this.#nowMs;
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#sleepers.delete(sleeper);
        listening?.[Symbol.dispose]();
        resolve();
      };
      const sleeper = { dueMs: this.#nowMs + (signal?.aborted === true ? 0 : delayMs), wake };
      const listening = signal === undefined ? null : onAbort(signal, wake);
      this.#sleepers.add(sleeper);
    });
  }

  async advance(delayMs: number): Promise<void> {
    const endMs = this.#nowMs + delayMs;
    for (;;) {
      await yieldToIo();
      const dueMs = Math.min(...Array.from(this.#sleepers, (sleeper) => sleeper.dueMs));
      this.#nowMs = Math.min(dueMs, endMs);
      if (dueMs > endMs) {
        return;
      }
      for (const sleeper of [...this.#sleepers].filter((one) => one.dueMs === dueMs)) {
        sleeper.wake();
      }
    }
  }
}
