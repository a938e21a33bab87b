import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import { onAbort } from "../../utils/on-abort.ts";

/**
 * How often a call that has outlasted the server's request timeout checks whether its client is
 * still waiting.
 */
const LOOK_INTERVAL_MS = 250;

/**
 * The deadline and abort signal for the part of a call that only reads this member's own data. They
 * ignore the server's request timeout, which is meant for work that depends on other members. A
 * large response may take longer than that, and a client that got an error would only send the
 * request again.
 */
export class ClientLimit {
  /**
   * Reading this member's own data has no deadline here. The client's deadline still applies,
   * because when it passes, the gRPC server resets the call, which aborts this object's `signal`.
   */
  readonly deadlineMs: number = Number.POSITIVE_INFINITY;
  readonly #call: RpcContext;
  readonly #clock: Pick<Clock, "every">;
  #ended: AbortController | null = null;

  constructor(call: RpcContext, dependencies: { readonly clock: Pick<Clock, "every"> }) {
    this.#call = call;
    this.#clock = dependencies.clock;
  }

  /**
   * Aborted when the client ends the call. It is created lazily, because most calls finish at once.
   */
  get signal(): AbortSignal {
    if (this.#ended === null) {
      this.#ended = new AbortController();
      const { signal } = this.#call;
      if (signal.aborted) {
        this.#outlast(this.#ended);
      } else {
        onAbort(signal, () => this.#outlast(this.#ended));
      }
    }
    return this.#ended.signal;
  }

  /**
   * Handles the abort of a gRPC call's signal, which fires both when the client ends the call and
   * when the server's request timeout passes. In the first case this aborts `ended`, which stops
   * the call's read of local data. In the second case the read continues until the client leaves or
   * the server stops.
   */
  #outlast(ended: AbortController | null): void {
    const { signal, stopping } = this.#call;
    if (this.#call.isClosed !== false) {
      ended?.abort(signal.reason);
      return;
    }
    const looking = this.#clock.every(LOOK_INTERVAL_MS, () => {
      if (this.#call.isClosed !== false) {
        ended?.abort(new RpcError(RPC_CODE.CANCELLED, "the client ended the call"));
      } else if (stopping.aborted) {
        ended?.abort(new RpcError(RPC_CODE.UNAVAILABLE, "etcdserver: server stopped"));
      }
    });
    this.#call.onEnd(() => looking[Symbol.dispose]());
  }
}
