import type { Clock } from "../utils/clock.ts";

/**
 * A set of open streams that a member must end when it can no longer serve them. While there are
 * any, `look` is called at an interval. If it throws, all streams fail with that error.
 */
export class PolledStreams<Stream extends { fail(reason: unknown): void }> {
  readonly #streams = new Set<Stream>();
  readonly #startTimer: () => Disposable;
  #timer: Disposable | null = null;

  constructor(intervalMs: number, clock: Pick<Clock, "every">, look: () => void) {
    this.#startTimer = () =>
      clock.every(intervalMs, () => {
        try {
          look();
        } catch (error) {
          for (const stream of this.#streams) {
            stream.fail(error);
          }
        }
      });
  }

  get streams(): ReadonlySet<Stream> {
    return this.#streams;
  }

  add(stream: Stream): void {
    this.#streams.add(stream);
    this.#timer ??= this.#startTimer();
  }

  delete(stream: Stream): void {
    this.#streams.delete(stream);
    if (this.#streams.size === 0) {
      this.#timer?.[Symbol.dispose]();
      this.#timer = null;
    }
  }
}
