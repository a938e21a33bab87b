import { Buffer } from "node:buffer";
import type { RpcContext } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";

/** Clients renew a lease after a third of its time to live, which is never as short as this. */
const PERIOD_MS = 250;
const REMEMBERED_MAX = 10_000;
/** A keep-alive request holds only a lease id, which takes at most this many bytes. */
const REQUEST_BYTES_MAX = 11;
/** The most keep-alive streams of one user that do not count against its share of memory. */
export const EXEMPT_STREAMS_MAX = 100;

/**
 * Tells the renewals that keep a user's leases alive from those that a careless client repeats in a
 * loop. Only the responses to the repeated ones may be delayed.
 */
export class RecentRenewals {
  readonly #clock: Pick<Clock, "now" | "after">;
  readonly #requests = new Set<string>();
  #exemptStreams = 0;
  #periodEndMs = Number.NEGATIVE_INFINITY;
  #nextPeriod: Promise<void> | null = null;

  constructor(dependencies: { readonly clock: Pick<Clock, "now" | "after"> }) {
    this.#clock = dependencies.clock;
  }

  /**
   * Returns true if a new keep-alive stream stays outside of the user's share of request memory. A
   * user whose large writes fill that share would otherwise lose the stream, and then its leases.
   */
  exempts(stream: Pick<RpcContext, "onEnd">): boolean {
    if (this.#exemptStreams >= EXEMPT_STREAMS_MAX) {
      return false;
    }
    this.#exemptStreams += 1;
    stream.onEnd(() => {
      this.#exemptStreams -= 1;
    });
    return true;
  }

  /** Resolves when the current period ends, which is at most 250 ms away. */
  nextPeriod(): Promise<void> {
    this.#nextPeriod ??= new Promise((resolve) => {
      this.#clock.after(this.#periodEndMs - this.#clock.now(), () => {
        this.#nextPeriod = null;
        resolve();
      });
    });
    return this.#nextPeriod;
  }

  /** Returns true if this encoded keep-alive request is the first for its lease in this period. */
  isNeeded(request: Uint8Array): boolean {
    const nowMs = this.#clock.now();
    if (nowMs >= this.#periodEndMs) {
      this.#requests.clear();
      this.#periodEndMs = nowMs + PERIOD_MS;
    }
    const { size } = this.#requests;
    if (size < REMEMBERED_MAX && request.byteLength <= REQUEST_BYTES_MAX) {
      this.#requests.add(Buffer.from(request).toString("latin1"));
    }
    return this.#requests.size > size;
  }
}
