import { BudgetError, type FairBudget, type WaitLimit } from "../../fairness/fair-budget.ts";
import { isLimited } from "../../fairness/party.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { evictIfUnread, giveWayIfPaused, type UnreadCall } from "../../grpc/unread-limit.ts";
import type { Clock } from "../../utils/clock.ts";

/** A client that leaves a response unread for this long loses its stream once memory is short. */
const UNREAD_MS_MAX = 5000;
/** Unread small responses may take this share of the budget's size before they count towards it. */
const SMALL_RESPONSES_SHARE = 1 / 4;
/** Smaller responses are not worth a timer each, and are left to the timeout of the gRPC server. */
export const SMALL_RESPONSE_BYTES: number = 16 * 1024;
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
export interface StreamMemory {
  readonly budget: FairBudget;
  readonly small: SmallResponses;
  readonly clock: Pick<Clock, "after" | "every">;
}

/** What all calls of one kind share. Their number is limited, which bounds the small responses. */
interface CallMemory {
  readonly budget: FairBudget;
  readonly clock: Pick<Clock, "after">;
}

type ResponseContext = Pick<RpcContext, "party" | "trace"> & UnreadCall;

const NOTHING: Disposable = { [Symbol.dispose]: () => undefined };

/**
 * Counts the memory of one response until it is disposed of. There are two ways to use it:
 *
 * - If the largest possible size is known, `reserve` that, make the response, and `keep` it.
 * - Otherwise, make the response and `hold` it. If there is no room, drop it, `wait`, and make it
 *   again.
 *
 * A client that does not read must not keep memory that others wait for. A stream's client can
 * continue at another member, so it loses its stream after five seconds. A single call would have
 * to begin again, so it gives way only if its client has paused it. A user also loses either kind
 * to a party that holds less.
 */
export class ResponseRoom implements Disposable {
  readonly #memory: StreamMemory | CallMemory;
  readonly #context: ResponseContext;
  #reservation: Reservation | null = null;
  #wantedBytes = 0;
  /** The timer that lets a counted response be evicted, or the memory of a small one. */
  #held = NOTHING;
  /** The timer that ends the call if its client does not read. */
  #unreadLimit: Disposable | null = null;
  /** The call at whose end the memory is freed. A stream disposes of each room itself. */
  #call: Pick<RpcContext, "onEnd"> | null = null;
  #isTiedToCall = false;

  constructor(context: ResponseContext, memory: StreamMemory | CallMemory) {
    this.#context = context;
    this.#memory = memory;
  }

  /** Returns the room for a call's only response, which lasts until the call ends. */
  static ofCall(
    context: ResponseContext & Pick<RpcContext, "onEnd">,
    memory: CallMemory,
  ): ResponseRoom {
    const room = new ResponseRoom(context, memory);
    room.#call = context;
    return room;
  }

  /** Returns false instead of waiting. It never passes those that are already waiting. */
  reserveNow(bytes: number): boolean {
    this.#reservation ??= this.#memory.budget.takeNow(this.#context.party, bytes);
    if (this.#reservation === null) {
      return false;
    }
    this.#tieToCall();
    return true;
  }

  /** Waits in turn for the memory. @throws BudgetError, or the signal's abort reason. */
  async reserve(bytes: number, limit: WaitLimit): Promise<this> {
    const { party, trace } = this.#context;
    trace?.enter("queue");
    this.#reservation = await this.#memory.budget.take(party, bytes, limit);
    trace?.enter("reading");
    this.#tieToCall();
    return this;
  }

  /**
   * Counts a finished response, even beyond the budget. Dispose of the result once the client has
   * read it, if the room is used for a further part of the response.
   */
  keep(bytes: number): Disposable {
    const { budget, clock } = this.#memory;
    this.#reservation ??= budget.reserve(this.#context.party, 0);
    this.#reservation.resize(bytes);
    if (bytes >= SMALL_RESPONSE_BYTES || "small" in this.#memory) {
      this.limitUnread();
      if (isLimited(this.#context.party)) {
        this.#held = evictIfUnread(this.#context, this.#reservation, clock);
      }
    }
    this.#tieToCall();
    return this.#held;
  }

  /** Counts a finished response like `keep`, but returns false if there is no room for it. */
  hold(bytes: number): boolean {
    const memory = this.#memory;
    const small =
      "small" in memory ? memory.small.hold(bytes) : bytes < SMALL_RESPONSE_BYTES ? NOTHING : null;
    if (small !== null) {
      this[Symbol.dispose]();
      this.#held = small;
      return true;
    }
    const { budget } = memory;
    // A response may have grown during the wait, but only one at a time may overdraw the budget.
    if (bytes > (this.#reservation?.amount ?? bytes) && budget.used > budget.options.capacity) {
      this[Symbol.dispose]();
    }
    if (!this.reserveNow(bytes)) {
      this.#wantedBytes = bytes;
      return false;
    }
    this.keep(bytes);
    return true;
  }

  /**
   * Waits in turn for as much memory as `hold` has refused.
   *
   * @throws BudgetError, which a stream gets as RpcError UNAVAILABLE, or the signal's abort reason.
   */
  async wait(limit: WaitLimit): Promise<void> {
    try {
      await this.reserve(this.#wantedBytes, limit);
    } catch (error) {
      throw error instanceof BudgetError && "small" in this.#memory
        ? new RpcError(RPC_CODE.UNAVAILABLE, `${error.message}: continue at another member`)
        : error;
    }
  }

  /** Begins to watch whether the client reads. `keep` does so too, once there is a response. */
  limitUnread(): void {
    const context = this.#context;
    const memory = this.#memory;
    if (this.#unreadLimit !== null || this.#reservation === null) {
      return;
    }
    if ("small" in memory) {
      this.#unreadLimit = memory.clock.every(UNREAD_MS_MAX, () => {
        if (memory.budget.waiting > 0) {
          context.endUnread("evictedResponse");
        }
      });
    } else if (context.party.kind !== "cluster") {
      this.#unreadLimit = giveWayIfPaused(context, this.#reservation, memory.clock);
    }
  }

  /** A call that never holds memory is spared the work of tracking its end. */
  #tieToCall(): void {
    if (this.#call !== null && !this.#isTiedToCall) {
      this.#isTiedToCall = true;
      this.#call.onEnd(() => {
        this.#isTiedToCall = false;
        this[Symbol.dispose]();
      });
    }
  }

  [Symbol.dispose](): void {
    this.#held[Symbol.dispose]();
    this.#held = NOTHING;
    this.#unreadLimit?.[Symbol.dispose]();
    this.#unreadLimit = null;
    this.#reservation?.release();
    this.#reservation = null;
  }
}
