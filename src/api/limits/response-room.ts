import { BudgetError, type FairBudget, type WaitLimit } from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { evictIfUnread } from "../../grpc/unread-limit.ts";
import type { Clock } from "../../utils/clock.ts";

/** A client that leaves a response unread for this long loses its call once memory is short. */
const UNREAD_MS_MAX = 5000;
/** Unread small responses may take this share of the budget's size before they count towards it. */
const SMALL_RESPONSES_SHARE = 1 / 4;
const SMALL_RESPONSE_BYTES = 16 * 1024;
/** A larger response is treated as small if it needs at most this share of what those have left. */
const MEDIUM_RESPONSE_SHARE = 1 / 16;

/** Small responses have memory of their own, so that unread large ones do not delay them. */
export class SmallResponses {
  #freeBytes: number;

  constructor(budget: FairBudget) {
    this.#freeBytes = SMALL_RESPONSES_SHARE * budget.options.capacity;
  }

  /** Returns null if the response must count towards the budget instead. */
  hold(bytes: number): Disposable | null {
    if (bytes > this.#freeBytes * (bytes < SMALL_RESPONSE_BYTES ? 1 : MEDIUM_RESPONSE_SHARE)) {
      return null;
    }
    this.#freeBytes -= bytes;
    return {
      [Symbol.dispose]: () => {
        this.#freeBytes += bytes;
      },
    };
  }
}

/** What all streams of one kind share. */
export interface ResponseMemory {
  readonly budget: FairBudget;
  readonly small: SmallResponses;
  readonly clock: Pick<Clock, "after" | "every">;
}

/**
 * Counts the memory of one response of a stream until it is disposed of. The size of the response
 * is known only once it has been made. If `hold` finds no room for it, the stream must drop it,
 * call `wait`, and make it again.
 */
export class ResponseRoom implements Disposable {
  readonly #memory: ResponseMemory;
  readonly #context: Pick<RpcContext, "party" | "endUnread">;
  #reservation: Reservation | null = null;
  #wantedBytes = 0;
  /** The timers of a counted response, or the memory of a small one. */
  #held: readonly Disposable[] = [];

  constructor(context: Pick<RpcContext, "party" | "endUnread">, memory: ResponseMemory) {
    this.#context = context;
    this.#memory = memory;
  }

  /** Returns false if there is no room. A stream never passes those that are already waiting. */
  hold(bytes: number): boolean {
    const { budget, clock } = this.#memory;
    const context = this.#context;
    const small = this.#memory.small.hold(bytes);
    if (small !== null) {
      this.#release();
      this.#held = [small];
      return true;
    }
    // A response may have grown during the wait, but only one at a time may overdraw the budget.
    if (bytes > (this.#reservation?.amount ?? bytes) && budget.used > budget.options.capacity) {
      this.#release();
    }
    this.#reservation ??= budget.takeNow(context.party, bytes);
    if (this.#reservation === null) {
      this.#wantedBytes = bytes;
      return false;
    }
    this.#reservation.resize(bytes);
    // A client that does not read must not keep the memory that others need.
    this.#held = [
      evictIfUnread(context, this.#reservation, clock),
      clock.every(UNREAD_MS_MAX, () => {
        if (budget.waiting > 0) {
          context.endUnread("evictedResponse");
        }
      }),
    ];
    return true;
  }

  /**
   * Waits in turn for as much memory as `hold` has refused.
   *
   * @throws RpcError UNAVAILABLE, or the signal's abort reason.
   */
  async wait(limit: WaitLimit): Promise<void> {
    const { budget } = this.#memory;
    try {
      this.#reservation = await budget.take(this.#context.party, this.#wantedBytes, limit);
    } catch (error) {
      throw error instanceof BudgetError
        ? new RpcError(RPC_CODE.UNAVAILABLE, `${error.message}: continue at another member`)
        : error;
    }
  }

  #release(): void {
    for (const held of this.#held) {
      held[Symbol.dispose]();
    }
    this.#held = [];
    this.#reservation?.release();
    this.#reservation = null;
  }

  [Symbol.dispose](): void {
    this.#release();
  }
}
