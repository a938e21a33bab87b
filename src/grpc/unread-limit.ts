import type { DeadlineTimers } from "../utils/deadline.ts";
import type { Logger } from "../utils/logger.ts";

/** How long a client may read nothing of a response before it is disconnected. */
export const UNREAD_MS = 30_000;
/** The same limit for streams whose clients may pause, such as watches and snapshots. */
export const PAUSED_MS: number = 5 * 60_000;
const CHECK_INTERVAL_MS = 5000;

/** The way to a client that is being sent a response. */
export interface ResponseReader {
  /** The client's address, for logs. */
  readonly peerName: string;
  /** A number that changes whenever the client has made room for more of the response. */
  readonly progress: number;
  /** Closes the whole connection. */
  destroyConnection(): void;
}

/** Disconnects clients that do not read their responses, which would hold memory for ever. */
export class UnreadLimit {
  readonly #timers: DeadlineTimers;
  readonly #logger: Logger;

  constructor(dependencies: { readonly timers: DeadlineTimers; readonly logger: Logger }) {
    this.#timers = dependencies.timers;
    this.#logger = dependencies.logger;
  }

  /** Disconnects the client if it reads nothing for `timeoutMs`, until the result is disposed. */
  watch(reader: ResponseReader, path: string, timeoutMs: number): Disposable {
    let { progress } = reader;
    let idleMs = 0;
    const check = (): void => {
      idleMs = reader.progress === progress ? idleMs + CHECK_INTERVAL_MS : 0;
      progress = reader.progress;
      if (idleMs >= timeoutMs) {
        this.disconnect(reader, path, timeoutMs);
      } else {
        timer = this.#timers.after(CHECK_INTERVAL_MS, check);
      }
    };
    let timer = this.#timers.after(CHECK_INTERVAL_MS, check);
    return { [Symbol.dispose]: () => timer[Symbol.dispose]() };
  }

  disconnect(reader: ResponseReader, path: string, timeoutMs: number): void {
    this.#logger.warn("connection closed: its client did not read its answers", {
      path,
      peer: reader.peerName,
      timeoutMs,
    });
    reader.destroyConnection();
  }
}
