/**
 * The most messages that are decompressed at a time. It is small because each one reserves memory
 * for the largest possible message, since its size is not known in advance.
 */
const RUNNING_MAX = 2;

/** Limits how many messages are decompressed at once. The others wait in order of arrival. */
export class InflateQueue {
  #running = 0;
  #waiting: (() => void)[] = [];

  /** Waits for a free decompression slot. Dispose of the result to release the slot. */
  async begin(): Promise<Disposable> {
    if (this.#running < RUNNING_MAX) {
      this.#running += 1;
    } else {
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
      });
    }
    return { [Symbol.dispose]: () => this.#end() };
  }

  /**
   * Releases a decompression slot, and hands it to the next message that waits to be decompressed,
   * if there is one.
   */
  #end(): void {
    const next = this.#waiting.shift();
    if (next === undefined) {
      this.#running -= 1;
    } else {
      next();
    }
  }
}
