import { PATIENCE_MS } from "../fairness/fair-budget.ts";
import type { Reservation } from "../fairness/reservations.ts";
import { assert } from "../utils/assert.ts";
import { MIB } from "../utils/byte-units.ts";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";

const SHORT_MS = 30_000;
const LONG_MS = 5 * 60_000;
const CHECK_INTERVAL_MS = 5000;
/** A client that reads this much in a rule's time is on a thin link, and gets that time again. */
const STEADY_BYTES = MIB;

export type UnreadRule =
  | "idle"
  | "paused"
  | "heldResponse"
  | "rangePage"
  | "watchMessage"
  | "snapshotChunk"
  | "slowSnapshot"
  | "evictedResponse"
  | "evictedWatchMessage";

/** The rules by which a client that does not read is disconnected, each with its time. */
export const UNREAD_MS: Readonly<Record<UnreadRule, number>> = {
  // The client reads nothing of a response.
  idle: SHORT_MS,
  // The same on a stream whose client may pause, such as a watch or a snapshot.
  paused: LONG_MS,
  // The client does not finish a response whose memory other calls may be waiting for.
  heldResponse: SHORT_MS,
  // The client does not finish one page of a range that is read while it is sent.
  rangePage: SHORT_MS,
  // The client does not finish a watch message, and other streams wait for its memory or its slot.
  watchMessage: SHORT_MS,
  // The client does not finish one chunk of a snapshot.
  snapshotChunk: LONG_MS,
  // The client has read too little of a snapshot in this time, and another client needs its slot.
  slowSnapshot: 60_000,
  // A user's response is at least this old, and its budget takes the memory back for another party.
  evictedResponse: 1000,
  // The same for a watch message, of any age.
  evictedWatchMessage: 0,
};

assert(SHORT_MS % CHECK_INTERVAL_MS === 0, "a check must fall on the short timeout");
assert(LONG_MS % CHECK_INTERVAL_MS === 0, "a check must fall on the long timeout");
assert(UNREAD_MS.evictedResponse + PATIENCE_MS < SHORT_MS, "eviction must precede the timeouts");
assert(UNREAD_MS.slowSnapshot < LONG_MS, "a slow download must give way before it times out");

/** A call whose client may leave its responses unread. */
export interface UnreadCall {
  /**
   * Closes the client's connection, with all calls on it, and logs that. Only this frees the memory
   * of a response that the client does not read.
   */
  disconnectUnread(rule: UnreadRule): void;
  /** The bytes of the call's responses that the client has made room for, if that is known. */
  readonly takenBytes?: number | undefined;
}

type Timers = Pick<Clock, "after">;

/**
 * Disconnects the call's client after the rule's time, unless it reads steadily or the result is
 * disposed of before.
 */
export function disconnectIfUnread(call: UnreadCall, rule: UnreadRule, timers: Timers): Disposable {
  const wait = (): Disposable => {
    const bytesBefore = call.takenBytes ?? 0;
    return timers.after(UNREAD_MS[rule], () => {
      if ((call.takenBytes ?? 0) - bytesBefore >= STEADY_BYTES) {
        timer = wait();
      } else {
        call.disconnectUnread(rule);
      }
    });
  };
  let timer = wait();
  return { [Symbol.dispose]: () => timer[Symbol.dispose]() };
}

/** Lets a budget evict the memory of an unread response, until the result is disposed of. */
export function evictIfUnread(
  call: UnreadCall,
  reservation: Reservation,
  timers: Timers,
): Disposable {
  const timer = timers.after(UNREAD_MS.evictedResponse, () =>
    reservation.setEvictable(() => call.disconnectUnread("evictedResponse")),
  );
  return {
    [Symbol.dispose]: () => {
      timer[Symbol.dispose]();
      reservation.setEvictable(null);
    },
  };
}

/** The way to a client that is being sent a response. */
export interface ResponseReader {
  /** The client's address, for logs. */
  readonly peerName: string;
  /** A number that changes whenever the client has made room for more of the response. */
  readonly progress: number;
  /** The bytes of this response that have been put into HTTP/2 frames. */
  readonly sentBytes?: number;
  /** Closes the whole connection. */
  destroyConnection(): void;
}

/** Disconnects clients that do not read their responses, which would hold memory for ever. */
export class UnreadLimit {
  readonly #timers: Timers;
  readonly #logger: Logger;
  /** The clients that were just logged. A thousand responses of each can time out together. */
  readonly #closing = new Set<string>();

  constructor(dependencies: { readonly timers: Timers; readonly logger: Logger }) {
    this.#timers = dependencies.timers;
    this.#logger = dependencies.logger;
  }

  /** Disconnects the client if it reads nothing for the rule's time, until this is disposed of. */
  watch(reader: ResponseReader, path: string, rule: "idle" | "paused"): Disposable {
    let { progress } = reader;
    let idleMs = 0;
    const check = (): void => {
      idleMs = reader.progress === progress ? idleMs + CHECK_INTERVAL_MS : 0;
      progress = reader.progress;
      if (idleMs >= UNREAD_MS[rule]) {
        this.disconnect(reader, path, rule);
      } else {
        timer = this.#timers.after(CHECK_INTERVAL_MS, check);
      }
    };
    let timer = this.#timers.after(CHECK_INTERVAL_MS, check);
    return { [Symbol.dispose]: () => timer[Symbol.dispose]() };
  }

  disconnect(reader: ResponseReader, path: string, rule: UnreadRule): void {
    const peer = reader.peerName;
    if (!this.#closing.has(peer)) {
      this.#closing.add(peer);
      this.#timers.after(0, () => this.#closing.delete(peer));
      const fields = { path, peer, timeoutMs: UNREAD_MS[rule] };
      this.#logger.warn("connection closed: its client did not read its answers", fields);
    }
    reader.destroyConnection();
  }
}
