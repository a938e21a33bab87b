import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import { onAbort } from "../../utils/on-abort.ts";

/** How soon a call that outlasts the server's limit ends when its client does not wait any more. */
const LOOK_INTERVAL_MS = 250;

/**
 * The limits of a call once it only reads this member's own data: those of its client alone. The
 * server's limit is for work that depends on other members. A large answer may take longer, and a
 * client that got an error would only send the request again.
 */
export class ClientLimit {
  /** The server resets a call whose client's deadline has passed, and that aborts `signal`. */
  readonly deadlineMs: number = Number.POSITIVE_INFINITY;
  readonly #call: RpcContext;
  readonly #clock: Pick<Clock, "every">;
  #ended: AbortController | null = null;

  constructor(call: RpcContext, dependencies: { readonly clock: Pick<Clock, "every"> }) {
    this.#call = call;
    this.#clock = dependencies.clock;
  }

  /** Created on demand, as most calls are answered at once. */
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

  /** The call's own signal is aborted, by its client or by the server's limit. */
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
