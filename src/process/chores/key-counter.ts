import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { StorageError } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";

/** How soon counting begins after the start or a snapshot. */
const POLL_INTERVAL_MS = 500;
const RETRY_MS = 5000;
const PAUSE_MS_MIN = 1;
/**
 * Clients keep most of the event loop and of the disk: a step over large values that are not in
 * memory can take many times as long as usual.
 */
const PAUSES_PER_STEP = 3;

export interface KeyCounterDependencies {
  readonly machine: Pick<KvStateMachine, "countKeys">;
  /** True while this member has given up its state and receives another: there is none to read. */
  readonly isStateMissing: () => boolean;
  readonly clock: Clock;
  /** Called with any error that is not the store's. */
  readonly failed: (error: unknown) => void;
}

/**
 * Lets the key-value machine count its keys, one small step after another. A million of them take
 * some seconds; until then large ranges are counted by reading them.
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
    return this.#dependencies.clock.after(delayMs, () => this.#step());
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
        // The store has reported its error, and the process decides whether it can go on.
        this.#timer = this.#stepAfter(RETRY_MS);
      } else {
        failed(error);
      }
    }
  }
}
