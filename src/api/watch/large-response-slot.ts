import { FairQueue } from "../../fairness/fair-queue.ts";
import type { Party } from "../../fairness/party.ts";
import { UNREAD_MS, type UnreadCall } from "../../grpc/unread-limit.ts";
import type { Clock } from "../../utils/clock.ts";
import type { WatchOutcome } from "./whole-revision.ts";

/** A stream's wait for the slot, and then its use of the slot. Disposing of it ends either. */
export interface SlotClaim extends Disposable {
  isGranted(): boolean;
  /**
   * Says that the response is complete and waits for the client. The call is ended if its client
   * is too slow while other streams need the slot.
   */
  beginSending(call: UnreadCall): void;
}

/**
 * The room for one watch response that is too large for the memory of undelivered messages. On a
 * small member, a revision of 20 MiB is several times that budget. Streams use the slot one after
 * another, so such responses take a bounded amount of memory and do not delay small ones.
 */
export class LargeResponseSlot {
  readonly #clock: Pick<Clock, "after">;
  readonly #waiters = new FairQueue<() => void>();
  #isTaken = false;
  /** The call that has the slot, once its client's time is up. */
  #overdue: UnreadCall | null = null;
  #last: { readonly key: string; readonly response: WatchOutcome } | null = null;

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  /** Claims the slot. Parties wait round-robin, and `onGranted` is called when the wait ends. */
  claim(party: Party, onGranted: () => void): SlotClaim {
    let state: "waiting" | "granted" | "ended" = "waiting";
    let timer: Disposable | null = null;
    const place = this.#waiters.push(party, () => {
      state = "granted";
      onGranted();
    });
    this.#advance();
    return {
      isGranted: () => state === "granted",
      beginSending: (call) => {
        timer = this.#clock.after(UNREAD_MS.watchMessage, () => {
          this.#overdue = call;
          this.#advance();
        });
      },
      [Symbol.dispose]: () => {
        const before = state;
        state = "ended";
        if (before === "waiting") {
          this.#waiters.remove(place);
        } else if (before === "granted") {
          timer?.[Symbol.dispose]();
          this.#overdue = null;
          this.#isTaken = false;
          this.#advance();
        }
      },
    };
  }

  /**
   * Keeps a response for the waiting streams. They usually watch the same keys, and each would
   * otherwise read the whole revision from the store. Equal keys must mean equal events.
   */
  share(key: string, response: WatchOutcome): void {
    this.#last = this.#waiters.size > 0 ? { key, response } : null;
  }

  /** Returns the shared response with this key. Any other is dropped, which frees its memory. */
  takeShared(key: string): WatchOutcome | null {
    if (this.#last?.key !== key) {
      this.#last = null;
    }
    return this.#last?.response ?? null;
  }

  #advance(): void {
    if (!this.#isTaken) {
      const grant = this.#waiters.shift();
      if (grant === undefined) {
        this.#last = null;
      } else {
        this.#isTaken = true;
        grant();
      }
    } else if (this.#waiters.size > 0) {
      const overdue = this.#overdue;
      this.#overdue = null;
      overdue?.endUnread("watchMessage");
    }
  }
}
