import { assert } from "../utils/assert.ts";
import { NumberMap } from "../utils/number-map.ts";
import type { Pending } from "../utils/pending.ts";
import { StorageError } from "./types.ts";

/**
 * Two rules that every store keeps: only one write runs at a time, except that entries may be
 * applied while later ones are appended, and after a failed write there are no more.
 *
 * A failed write may or may not be on disk, and the kernel may have dropped the pages that an fsync
 * could not write. A later write that "succeeds" would be acknowledged although data before it is
 * missing. So the error is kept and returned to every later writer.
 */
export class WriteLatch {
  #failure: StorageError | null = null;
  #inFlight: string | null = null;
  #isAppending = false;
  readonly #running = new NumberMap<Promise<unknown>>();

  /** The error of the first failed write, or null. */
  get failure(): StorageError | null {
    return this.#failure;
  }

  /**
   * Runs `work` as the store's only writer. `work` must wrap each disk write in the method `run`,
   * which remembers a failure. `name` identifies the work in error messages.
   *
   * @throws InvariantError if another call of this method is still running.
   * @throws StorageError if any earlier write has failed. It is the error of the first such write.
   */
  async exclusive<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.enter(name);
    try {
      return await work();
    } finally {
      this.leave(name);
    }
  }

  /** Like `exclusive`, for the writes of every request. The caller must call `leave` afterwards. */
  enter(name: string): void {
    const other = this.#inFlight ?? (this.#isAppending && name !== "apply" ? "append" : null);
    assert(other === null, "one write at a time: {} was called while {} is in flight", name, other);
    this.check();
    if (name === "append") {
      this.#isAppending = true;
    } else {
      this.#inFlight = name;
    }
  }

  leave(name: string): void {
    if (name === "append") {
      this.#isAppending = false;
    } else {
      this.#inFlight = null;
    }
  }

  get isAppending(): boolean {
    return this.#isAppending;
  }

  /**
   * Runs one disk write. If it fails with a StorageError, that error is remembered and thrown for
   * all later writes. Only writes of the rows of a snapshot that is not installed yet may run
   * concurrently with the store's single writer (the method `exclusive`).
   */
  run<Result extends Pending>(write: () => Result): Result {
    this.check();
    let running: Result;
    try {
      running = write();
    } catch (error) {
      this.#remember(error);
      throw error;
    }
    if (running !== null) {
      this.#follow(running);
    }
    return running;
  }

  /** These callbacks are registered first, so they run before the writer learns the outcome. */
  #follow(running: Promise<unknown>): void {
    const key = this.#running.nextKey();
    this.#running.set(key, running);
    running.then(
      () => this.#running.delete(key),
      (error: unknown) => {
        this.#running.delete(key);
        this.#remember(error);
      },
    );
  }

  #remember(error: unknown): void {
    if (error instanceof StorageError) {
      this.#failure ??= error;
    }
  }

  /** Resolves when no write is running, whether they succeeded or not. */
  async settled(): Promise<void> {
    while (this.#running.size > 0) {
      await Promise.allSettled(this.#running.values());
    }
  }

  /** @throws StorageError if a write has failed before. */
  check(): void {
    if (this.#failure !== null) {
      throw this.#failure;
    }
  }
}
