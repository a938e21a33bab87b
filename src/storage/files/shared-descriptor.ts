import { closeSync } from "node:fs";

/**
 * An open file that other threads use. It stays open until they are done, because its number would
 * otherwise be given to another file.
 */
export class SharedDescriptor {
  readonly descriptor: number;
  #useCount = 0;
  #isLeft = false;

  constructor(descriptor: number) {
    this.descriptor = descriptor;
  }

  /** Makes one call of `node:fs`, which must end with `done`. */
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

  /** Closes the file now, or after the last call. To be called once. */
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
