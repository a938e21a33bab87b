import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

/**
 * Runs long reads of the whole state one at a time, so that many callers use no more memory and no
 * larger share of the CPU than one caller.
 */
export class SerialReads {
  readonly #callersMax: number;
  #callers = 0;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: { readonly callersMax: number }) {
    this.#callersMax = options.callersMax;
  }

  /**
   * @throws RpcError RESOURCE_EXHAUSTED if too many callers wait already; the reason of the
   * signal's abort; whatever the task throws.
   */
  async run<T>(signal: AbortSignal, task: () => Promise<T>): Promise<T> {
    if (this.#callers >= this.#callersMax) {
      throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
    }
    this.#callers += 1;
    const queued = this.#last.then(async () => {
      signal.throwIfAborted();
      return await task();
    });
    // The next queued task starts when this promise settles. The error is swallowed here, so that a
    // failed task does not fail the next one.
    this.#last = queued.catch(() => undefined);
    try {
      return await queued;
    } finally {
      this.#callers -= 1;
    }
  }
}
