import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { StorageError } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";

/**
 * How often to check whether the keys need counting, which they do at the start and after a
 * snapshot is installed.
 */
const POLL_INTERVAL_MS = 500;
const RETRY_MS = 5000;
const PAUSE_MS_MIN = 1;
/**
 * Keys are counted in the background in small steps. The pause after each step is this many times
 * as long as the step took, so that clients keep most of the event loop and of the disk. The pause
 * is not fixed, because a step over large values that are not in memory can take many times as long
 * as usual.
 */
const PAUSES_PER_STEP = 3;

export interface KeyCounterDependencies {
  readonly machine: Pick<KvStateMachine, "countKeys">;
  /**
   * Returns true while this member has deleted its state and is receiving a new one, so that there
   * are no keys to count.
   */
  readonly isStateMissing: () => boolean;
  readonly clock: Clock;
  /**
   * Called if counting the keys fails with any error other than a StorageError. After a
   * StorageError, the counting is retried instead.
   */
  readonly failed: (error: unknown) => void;
}

/**
 * Makes the key-value state machine count its keys in the background, in small steps. A million
 * keys take a few seconds. Until the count is complete, large ranges are counted by reading them.
 */
export class KeyCounter implements Disposable {
  readonly #dependencies: KeyCounterDependencies;
  #timer: Disposable;

  constructor(dependencies: KeyCounterDependencies) {
    this.#dependencies = dependencies;
    this.#timer = this.#stepAfter(POLL_INTERVAL_MS);
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
  }

  #stepAfter(delayMs: number): Disposable {
    // Only periodic timers share their wake-ups with the rest of the process.
    return this.#dependencies.clock.every(delayMs, () => {
      this.#timer[Symbol.dispose]();
      this.#step();
    });
  }

  #step(): void {
    const { machine, isStateMissing, clock, failed } = this.#dependencies;
    const startMs = clock.now();
    try {
      const isCounting = !isStateMissing() && machine.countKeys();
      const pauseMs = Math.max(PAUSE_MS_MIN, PAUSES_PER_STEP * (clock.now() - startMs));
      this.#timer = this.#stepAfter(isCounting ? pauseMs : POLL_INTERVAL_MS);
    } catch (error) {
      if (error instanceof StorageError) {
        // Counting the keys has failed on a storage error, and is retried later. The store has
        // already reported that error to the node process, which decides whether it can keep
        // running.
        this.#timer = this.#stepAfter(RETRY_MS);
      } else {
        failed(error);
      }
    }
  }
}
