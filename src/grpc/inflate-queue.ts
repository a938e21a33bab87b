/**
 * While a message is decompressed, the memory of a whole one is reserved for it, because its size
 * is not known. So only a few are decompressed at a time.
 */
const RUNNING_MAX = 2;

/** Lets compressed messages wait for their turn, in the order of their arrival. */
export class InflateQueue {
  #running = 0;
  #waiting: (() => void)[] = [];

  /** The turn ends when the result is disposed of. */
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

  /** The next one takes over the place. */
  #end(): void {
    const next = this.#waiting.shift();
    if (next === undefined) {
      this.#running -= 1;
    } else {
      next();
    }
  }
}
