import { RPC_CODE, RpcError } from "./rpc-error.ts";

/** Approximate memory of an open call besides its headers and its messages. */
export const CALL_BYTES = 2048;

/**
 * A request or frame that has only partly arrived, so that nobody can work on it yet. `older` and
 * `newer` link it into RequestMemory's list, which saves allocating a list node.
 */
export interface Arriving {
  older: Arriving | null;
  newer: Arriving | null;
  /** Fails this incomplete request, and frees its memory at once. */
  giveUp(error: RpcError): void;
}

/**
 * The memory budget that all requests on one listening port share. A request counts from its first
 * byte until it is answered. When the budget is used up, the oldest incomplete requests are
 * evicted. Complete requests free their memory by themselves, but a client that never finishes its
 * requests could lock others out indefinitely.
 */
export class RequestMemory {
  readonly #bytesMax: number;
  #bytes = 0;
  #oldest: Arriving | null = null;
  #newest: Arriving | null = null;

  constructor(options: { readonly bytesMax: number }) {
    this.#bytesMax = options.bytesMax;
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  /** The number of bytes that are reserved now. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Reserves `bytes` of memory, or releases memory if the number is negative.
   *
   * @param by The request that needs the memory. It is never evicted to make room for itself.
   * @throws RpcError RESOURCE_EXHAUSTED if too little is left. Nothing is reserved in that case.
   */
  take(bytes: number, by: Arriving | null = null): void {
    if (bytes > 0) {
      this.#makeSpace(bytes, by);
    }
    this.#bytes += bytes;
  }

  #makeSpace(bytes: number, by: Arriving | null): void {
    while (this.#bytes + bytes > this.#bytesMax) {
      const oldest = this.#oldest;
      if (oldest === null || oldest === by || bytes > this.#bytesMax) {
        throw this.#exhausted();
      }
      this.leave(oldest);
      oldest.giveUp(this.#exhausted());
    }
  }

  /** Adds an incomplete request to the list of those that can be evicted. */
  enter(request: Arriving): void {
    request.older = this.#newest;
    if (this.#newest === null) {
      this.#oldest = request;
    } else {
      this.#newest.newer = request;
    }
    this.#newest = request;
  }

  /**
   * Removes a request that is complete or has ended from the list of incomplete requests, which can
   * be evicted when memory runs out. It does nothing if the request is not in that list.
   */
  leave(request: Arriving): void {
    const { older, newer } = request;
    if (older !== null) {
      older.newer = newer;
    } else if (this.#oldest === request) {
      this.#oldest = newer;
    } else {
      return;
    }
    if (newer === null) {
      this.#newest = older;
    } else {
      newer.older = older;
    }
    request.older = null;
    request.newer = null;
  }

  #exhausted(): RpcError {
    return new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `the requests of all clients take more than ${this.#bytesMax} bytes: try again later`,
    );
  }
}
