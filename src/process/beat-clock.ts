import type { Clock } from "../utils/clock.ts";

/** This is also the default length of a Raft tick, for which a member wakes up anyway. */
export const BEAT_MS = 100;
/** Rarer work costs less with a timer of its own than if every beat had to look at it. */
const SHARED_MS_MAX = 3000;

interface Periodic {
  readonly intervalMs: number;
  readonly callback: () => void;
  dueMs: number;
}

/**
 * A clock whose periodic callbacks share one timer, because waking the process costs more than most
 * of them do. Each runs at the beat that is nearest to its time. An interval that is no multiple of
 * the beat, such as a custom tick, keeps a timer of its own.
 */
export class BeatClock implements Clock {
  readonly #clock: Clock;
  readonly #periodic = new Set<Periodic>();

  constructor(clock: Clock) {
    this.#clock = clock;
    clock.every(BEAT_MS, () => this.#beat());
  }

  now(): number {
    return this.#clock.now();
  }

  after(delayMs: number, callback: () => void): Disposable {
    return this.#clock.after(delayMs, callback);
  }

  every(intervalMs: number, callback: () => void): Disposable {
    if (intervalMs % BEAT_MS !== 0 || intervalMs > SHARED_MS_MAX) {
      return this.#clock.every(intervalMs, callback);
    }
    const periodic = { intervalMs, callback, dueMs: this.now() + intervalMs };
    this.#periodic.add(periodic);
    return { [Symbol.dispose]: () => void this.#periodic.delete(periodic) };
  }

  #beat(): void {
    const nowMs = this.now();
    for (const periodic of this.#periodic) {
      if (periodic.dueMs < nowMs + BEAT_MS / 2) {
        periodic.dueMs = nowMs + periodic.intervalMs;
        periodic.callback();
      }
    }
  }
}
