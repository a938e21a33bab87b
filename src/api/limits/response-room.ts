import { BudgetError, type FairBudget, type WaitLimit } from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { evictIfUnread } from "../../grpc/unread-limit.ts";
import type { Clock } from "../../utils/clock.ts";

/** A client that leaves a response unread for this long loses its call once memory is short. */
const UNREAD_MS_MAX = 5000;

/**
 * Counts the memory of one response of a stream until it is disposed of. The size of the response
 * is known only once it has been made. If `hold` finds no room for it, the stream must drop it,
 * call `wait`, and make it again.
 */
export class ResponseRoom implements Disposable {
  readonly #budget: FairBudget;
  readonly #context: Pick<RpcContext, "party" | "endUnread">;
  readonly #clock: Pick<Clock, "after" | "every">;
  #reservation: Reservation | null = null;
  #wantedBytes = 0;
  #timers: readonly Disposable[] = [];

  constructor(
    context: Pick<RpcContext, "party" | "endUnread">,
    dependencies: { readonly budget: FairBudget; readonly clock: Pick<Clock, "after" | "every"> },
  ) {
    this.#context = context;
    this.#budget = dependencies.budget;
    this.#clock = dependencies.clock;
  }

  /** Returns false if there is no room. A stream never passes those that are already waiting. */
  hold(bytes: number): boolean {
    const budget = this.#budget;
    const context = this.#context;
    // A response may have grown during the wait, but only one at a time may overdraw the budget.
    if (bytes > (this.#reservation?.amount ?? bytes) && budget.used > budget.options.capacity) {
      this.release();
    }
    this.#reservation ??= budget.takeNow(context.party, bytes);
    if (this.#reservation === null) {
      this.#wantedBytes = bytes;
      return false;
    }
    this.#reservation.resize(bytes);
    // A client that does not read must not keep the memory that others need.
    this.#timers = [
      evictIfUnread(context, this.#reservation, this.#clock),
      this.#clock.every(UNREAD_MS_MAX, () => {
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
    try {
      this.#reservation = await this.#budget.take(this.#context.party, this.#wantedBytes, limit);
    } catch (error) {
      throw error instanceof BudgetError
        ? new RpcError(RPC_CODE.UNAVAILABLE, `${error.message}: continue at another member`)
        : error;
    }
  }

  /** Gives the memory back, for example because the response has become too small to count. */
  release(): void {
    for (const timer of this.#timers) {
      timer[Symbol.dispose]();
    }
    this.#reservation?.release();
    this.#reservation = null;
  }

  [Symbol.dispose](): void {
    this.release();
  }
}
