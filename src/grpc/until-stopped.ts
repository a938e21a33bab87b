import { onSharedAbort } from "../utils/on-abort.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

/**
 * Provides a signal for a long call that is also aborted when the process stops, so that a graceful
 * stop does not wait for the call.
 */
export class UntilStopped implements Disposable {
  readonly signal: AbortSignal;
  readonly #listening: Disposable;

  constructor({ signal, stopping }: Record<"signal" | "stopping", AbortSignal>) {
    const stopped = new AbortController();
    const stop = (): void =>
      stopped.abort(new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping"));
    this.#listening = onSharedAbort(stopping, stop);
    if (stopping.aborted) {
      stop();
    }
    this.signal = AbortSignal.any([signal, stopped.signal]);
  }

  [Symbol.dispose](): void {
    this.#listening[Symbol.dispose]();
  }
}
