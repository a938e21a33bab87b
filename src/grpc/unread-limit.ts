import { PATIENCE_MS } from "../fairness/fair-budget.ts";
import type { Reservation } from "../fairness/reservations.ts";
import { assert } from "../utils/assert.ts";
import { MIB } from "../utils/byte-units.ts";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";

const SHORT_MS = 30_000;
const LONG_MS = 5 * 60_000;
const CHECK_INTERVAL_MS = 5000;
const PAUSE_CHECK_MS = 1000;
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
  | "wantedResponse"
  | "evictedResponse"
  | "evictedWatchMessage";

/** The rules by which a call is ended if its client does not read, each with its time. */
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
  // The client has paused a response, and other calls are waiting for its memory.
  wantedResponse: 3000,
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
   * Ends the call, drops its unsent responses, and logs that. The other calls of its connection go
   * on, unless the client does not read the connection either.
   */
  endUnread(rule: UnreadRule): void;
  /** The bytes of the call's responses that the client has made room for, if that is known. */
  readonly takenBytes?: number | undefined;
  /** True while a response waits because the client has made no room for this particular call. */
  readonly isPaused?: boolean | undefined;
}

type Timers = Pick<Clock, "after">;

/**
 * Ends the call after the rule's time, unless its client reads steadily or the result is disposed
 * of before.
 */
export function disconnectIfUnread(call: UnreadCall, rule: UnreadRule, timers: Timers): Disposable {
  const wait = (): Disposable => {
    const bytesBefore = call.takenBytes ?? 0;
    return timers.after(UNREAD_MS[rule], () => {
      if ((call.takenBytes ?? 0) - bytesBefore >= STEADY_BYTES) {
        timer = wait();
      } else {
        call.endUnread(rule);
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
    reservation.setEvictable(() => call.endUnread("evictedResponse")),
  );
  return {
    [Symbol.dispose]: () => {
      timer[Symbol.dispose]();
      reservation.setEvictable(null);
    },
  };
}

/**
 * Ends a call that its client has paused while other calls wait for its memory, until the result is
 * disposed of. Unlike eviction, this also helps the same client's other calls, and needs no login.
 */
export function giveWayIfPaused(
  call: UnreadCall,
  reservation: Reservation,
  timers: Timers,
): Disposable {
  let { takenBytes } = call;
  let pausedMs = 0;
  const check = (): void => {
    const hasStood = call.isPaused === true && call.takenBytes === takenBytes;
    pausedMs = hasStood ? pausedMs + PAUSE_CHECK_MS : 0;
    takenBytes = call.takenBytes;
    if (pausedMs >= UNREAD_MS.wantedResponse && reservation.isWanted) {
      call.endUnread("wantedResponse");
    } else {
      timer = timers.after(PAUSE_CHECK_MS, check);
    }
  };
  let timer = timers.after(PAUSE_CHECK_MS, check);
  return { [Symbol.dispose]: () => timer[Symbol.dispose]() };
}

/** Returns true if the client has read its connection since this check was created. */
export type ReadCheck = () => boolean;

/** The way to a client that is being sent a response. */
export interface ResponseReader {
  /** The client's address, for logs. */
  readonly peerName: string;
  /** A number that changes whenever the client has made room for more of the response. */
  readonly progress: number;
  /** The bytes of this response that have been put into HTTP/2 frames. */
  readonly sentBytes?: number;
  /** True while the response waits for its own HTTP/2 flow control window. */
  readonly isPaused?: boolean;
  /**
   * Drops the unsent part of the response, and tells the client that it has failed. This is missing
   * or returns null if only closing the connection can do that, as with HTTP/1.
   */
  abortResponse?(): ReadCheck | null;
  /** Closes the whole connection. */
  destroyConnection(): void;
}

/** Ends the calls whose clients do not read their responses, which would hold memory for ever. */
export class UnreadLimit {
  readonly #timers: Timers;
  readonly #logger: Logger;
  /** What was just logged. A thousand responses of one client can time out together. */
  readonly #logged = new Set<string>();

  constructor(dependencies: { readonly timers: Timers; readonly logger: Logger }) {
    this.#timers = dependencies.timers;
    this.#logger = dependencies.logger;
  }

  /** Ends the call if its client reads nothing for the rule's time, until this is disposed of. */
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

  /** Ends one call, and closes its connection too if the client does not read that either. */
  disconnect(reader: ResponseReader, path: string, rule: UnreadRule): void {
    const fields = { path, peer: reader.peerName, timeoutMs: UNREAD_MS[rule] };
    const close = (): void => {
      this.#warn("connection closed: its client did not read its answers", fields);
      reader.destroyConnection();
    };
    const isRead = reader.abortResponse?.() ?? null;
    if (isRead === null) {
      close();
      return;
    }
    this.#warn("call ended: its client did not read its response", fields);
    // A full socket still holds the response's memory, so an urgent rule cannot wait long for it.
    const graceMs = Math.min(Math.max(UNREAD_MS[rule], PATIENCE_MS), CHECK_INTERVAL_MS);
    this.#timers.after(graceMs, () => {
      if (!isRead()) {
        close();
      }
    });
  }

  #warn(message: string, fields: { path: string; peer: string; timeoutMs: number }): void {
    const key = `${fields.peer} ${message}`;
    if (!this.#logged.has(key)) {
      this.#logged.add(key);
      this.#timers.after(0, () => this.#logged.delete(key));
      this.#logger.warn(message, fields);
    }
  }
}
