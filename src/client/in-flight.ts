import { createDeferred } from "../utils/deferred.ts";
import type { CallLimits } from "./call-limits.ts";
import { RaftClientError } from "./client-error.ts";

/** The approximate memory overhead of a request, which is added to the size of its payload. */
const REQUEST_BYTES = 1024;

/**
 * Limits the number of requests in flight. Further requests wait in a FIFO queue, as long as the
 * total size of all pending requests stays within a limit.
 */
export class InFlight {
  readonly #requestsMax: number;
  readonly #pendingBytesMax: number;
  #requests = 0;
  #pendingBytes = 0;
  readonly #waiting = new Set<() => void>();

  constructor(options: { readonly requestsMax: number; readonly pendingBytesMax: number }) {
    this.#requestsMax = options.requestsMax;
    this.#pendingBytesMax = options.pendingBytesMax;
  }

  /**
   * Waits until the limit on requests in flight allows one more, and then runs the request.
   *
   * @throws RaftClientError RESOURCE_EXHAUSTED if too many bytes are pending; the abort reason of
   * `limits` if the request times out or is cancelled while it waits.
   */
  async run<T>(bytes: number, limits: CallLimits, request: () => Promise<T>): Promise<T> {
    const size = bytes + REQUEST_BYTES;
    if (this.#pendingBytes + size > this.#pendingBytesMax) {
      throw new RaftClientError(
        `a request of ${bytes} bytes exceeds pendingBytesMax: ${this.#pendingBytes} of ${this.#pendingBytesMax} bytes are pending; await some answers first`,
        { code: "RESOURCE_EXHAUSTED", outcome: "notDone" },
      );
    }
    this.#pendingBytes += size;
    try {
      await this.#enter(limits);
      try {
        return await request();
      } finally {
        this.#leave();
      }
    } finally {
      this.#pendingBytes -= size;
    }
  }

  async #enter(limits: CallLimits): Promise<void> {
    limits.signal.throwIfAborted();
    if (this.#requests < this.#requestsMax) {
      this.#requests += 1;
      return;
    }
    const slot = createDeferred<void>();
    this.#waiting.add(slot.resolve);
    try {
      await limits.within(slot.promise);
    } catch (error) {
      // The request was aborted while it waited for one of the limited slots for requests in
      // flight. If it is no longer in the queue, it was given a slot at that same moment, and must
      // release it.
      if (!this.#waiting.delete(slot.resolve)) {
        this.#leave();
      }
      throw error;
    }
  }

  /**
   * Releases one of the limited slots for requests in flight, and hands it to the request that has
   * waited longest.
   */
  #leave(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#requests -= 1;
    } else {
      this.#waiting.delete(next);
      next();
    }
  }
}
