/**
 * Iterates over the chunks of a source that is already open, such as a snapshot, for a single
 * reader. The source is released exactly once: after the last chunk, after an error, or on
 * `return`. A plain generator cannot guarantee that, because one that is returned before its first
 * step never runs its `finally`.
 */
export class HeldChunks implements AsyncIterableIterator<Uint8Array> {
  readonly #chunks: AsyncIterator<Uint8Array, void, void>;
  readonly #release: () => void;
  #isReleased = false;

  constructor(options: {
    readonly chunks: AsyncIterator<Uint8Array, void, void>;
    readonly release: () => void;
  }) {
    this.#chunks = options.chunks;
    this.#release = options.release;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, void>> {
    try {
      const step = await this.#chunks.next();
      if (step.done === true) {
        this.#releaseOnce();
      }
      return step;
    } catch (error) {
      this.#releaseOnce();
      throw error;
    }
  }

  /**
   * Ends the iteration and releases the resource that the chunks are read from. It first waits for
   * a pending `next`, which may still be reading from that resource.
   */
  async return(): Promise<IteratorResult<Uint8Array, void>> {
    try {
      await this.#chunks.return?.();
    } finally {
      this.#releaseOnce();
    }
    return { done: true, value: undefined };
  }

  #releaseOnce(): void {
    if (!this.#isReleased) {
      this.#isReleased = true;
      this.#release();
    }
  }
}
