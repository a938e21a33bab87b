import type { Identity } from "../tls/policy.ts";
import type { Clock } from "../utils/clock.ts";
import { toError } from "../utils/thrown.ts";

/**
 * What the handler of a peer's incoming stream needs to know of its gRPC call; the server provides
 * it.
 */
export interface PeerCallContext {
  /** Aborted when the caller has disconnected. */
  readonly signal: AbortSignal;
  /** The IP address and port of the caller's end of the connection. */
  readonly peer?: string;
  /** The identity in the caller's TLS certificate, or null if it has shown none. */
  readonly identity?: Identity | null;
  /** Sets a trailer that is sent with the status. */
  setTrailer(name: string, value: string): void;
  /** Offers requests to `take` while the handler waits for one; see `RpcContext`. */
  offerRequests?(take: (request: Uint8Array) => boolean): void;
  /** Reports each part of a request that has not arrived completely; see `RpcContext`. */
  onRequestPart?(callback: () => void): void;
}

/**
 * Reads the requests on a peer's incoming gRPC stream, one at a time. A pending read can be made to
 * fail, for example when the peer has been silent for too long.
 */
export class PeerRequests {
  readonly #iterator: AsyncIterator<Uint8Array>;
  readonly #clock: Clock;
  #waitingSinceMs: number | null = null;
  #failure: Error | null = null;
  #rejectWait: ((error: Error) => void) | null = null;
  #onPart: ((nowMs: number) => void) | null = null;

  constructor(
    requests: AsyncIterable<Uint8Array>,
    dependencies: { readonly clock: Clock; readonly context: PeerCallContext },
  ) {
    this.#iterator = requests[Symbol.asyncIterator]();
    this.#clock = dependencies.clock;
    // On a thin link, one request can take longer than a peer may be silent.
    dependencies.context.onRequestPart?.(() => {
      if (this.#waitingSinceMs !== null) {
        this.#waitingSinceMs = this.#clock.now();
        this.#onPart?.(this.#waitingSinceMs);
      }
    });
  }

  /**
   * The time since which the pending call of `next` has heard nothing from the peer on this stream,
   * or null if no call is waiting.
   */
  get waitingSinceMs(): number | null {
    return this.#waitingSinceMs;
  }

  /**
   * Returns the next request, or null after the last one. Rejects with the error passed to `fail`.
   */
  async next(): Promise<Uint8Array | null> {
    if (this.#failure !== null) {
      throw this.#failure;
    }
    this.#waitingSinceMs = this.#clock.now();
    try {
      const result = await new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
        this.#rejectWait = reject;
        this.#iterator.next().then(resolve, reject);
      });
      return result.done === true ? null : result.value;
    } finally {
      this.#waitingSinceMs = null;
      this.#rejectWait = null;
    }
  }

  /** Calls `callback` for each part of a request that arrives while `next` waits for the rest. */
  onPart(callback: (nowMs: number) => void): void {
    this.#onPart = callback;
  }

  /**
   * Lets `take` handle requests while `next` is pending, without resolving it. `next` returns the
   * requests for which `take` returns false, and rejects if `take` throws.
   */
  intercept(context: PeerCallContext, take: (request: Uint8Array, nowMs: number) => boolean): void {
    context.offerRequests?.((request) => {
      if (this.#failure !== null) {
        return false;
      }
      this.#waitingSinceMs = this.#clock.now();
      try {
        return take(request, this.#waitingSinceMs);
      } catch (error) {
        this.fail(toError(error));
        return true;
      }
    });
  }

  /**
   * Rejects the pending call of `next`, and all later ones, with `error`. Only the first error
   * counts.
   */
  fail(error: Error): void {
    this.#failure ??= error;
    this.#rejectWait?.(this.#failure);
  }
}
