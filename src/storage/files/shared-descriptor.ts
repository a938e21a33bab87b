import { closeSync } from "node:fs";

/**
 * A file descriptor that calls in the thread pool use. It stays open until all of them are done,
 * because its number could otherwise be reused for another file.
 */
export class SharedDescriptor {
  readonly descriptor: number;
  #useCount = 0;
  #isLeft = false;

  constructor(descriptor: number) {
    this.descriptor = descriptor;
  }

  /**
   * Keeps the file open during one asynchronous `node:fs` call, which must take `done` as its
   * callback.
   */
  async use<Result>(
    call: (done: (error: Error | null, result: Result) => void) => void,
  ): Promise<Result> {
    this.#useCount += 1;
    try {
      return await new Promise<Result>((resolve, reject) => {
        call((error, result) => (error === null ? resolve(result) : reject(error)));
      });
    } finally {
      this.#useCount -= 1;
      this.#closeIfUnused();
    }
  }

  /**
   * Closes the file descriptor now, or once the last asynchronous `node:fs` call that uses it has
   * finished. Call it only once.
   */
  leave(): void {
    this.#isLeft = true;
    this.#closeIfUnused();
  }

  #closeIfUnused(): void {
    if (this.#isLeft && this.#useCount === 0) {
      closeSync(this.descriptor);
    }
  }
}
