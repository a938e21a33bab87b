import { CLIENT } from "../gen/methods.ts";
import { isCallError } from "../grpc/unary-client.ts";
import { Backoff } from "../utils/backoff.ts";
import { WakeUp } from "../utils/wake-up.ts";
import { CallLimits } from "./call-limits.ts";
import { RaftClientError } from "./client-error.ts";
import { MemberConnection } from "./member-connection.ts";
import { type Members, NoMemberError } from "./members.ts";
import { progressAfter } from "./requests.ts";
import { NO_PROGRESS } from "./verdict.ts";

/**
 * The most live queries on one connection. A member allows 1,000 calls on each by default, and
 * further ones would wait for ever. For the same reason, commands have a connection of their own.
 */
const CHANNEL_STREAMS_MAX = 500;

interface SharedChannel {
  readonly connection: MemberConnection;
  /** Is aborted when no live query uses the channel any more. */
  readonly unused: AbortController;
  /** The attempt to connect that is in progress, for which all of its live queries wait. */
  connecting: Promise<unknown> | null;
  streams: number;
}

/** What the stream of one live query has received, and its loop has not taken yet. */
interface Mailbox {
  newest: Uint8Array | null;
  failure: { readonly error: unknown } | null;
  lastFailure: string | null;
  readonly wakeUp: WakeUp;
}

/** Runs the live queries of one client. */
export class LiveResults {
  readonly #members: Members;
  readonly #closed: AbortSignal;
  readonly #channels = new Set<SharedChannel>();

  constructor(dependencies: { readonly members: Members; readonly closed: AbortSignal }) {
    this.#members = dependencies.members;
    this.#closed = dependencies.closed;
  }

  /** The stream is read at once, so a slow loop holds one result and delays no other. */
  async *follow(
    data: Uint8Array,
    options: { readonly timeoutMs: number; readonly signal: AbortSignal | undefined },
  ): AsyncGenerator<Uint8Array, void, void> {
    const { clock } = this.#members.environment;
    const { timeoutMs, signal } = options;
    using limits = new CallLimits({ timeoutMs: Infinity, signal }, { clock, closed: this.#closed });
    using _leaving = { [Symbol.dispose]: () => limits.cancel() };
    const box: Mailbox = { newest: null, failure: null, lastFailure: null, wakeUp: new WakeUp() };
    const fail = (error: unknown): void => {
      box.failure ??= { error };
      box.wakeUp.ring();
    };
    using firstResult =
      timeoutMs < Infinity ? clock.after(timeoutMs, () => fail(timedOut(timeoutMs, box))) : null;
    this.#receive(data, { box, limits }).catch(fail);
    let yielded: Uint8Array | null = null;
    while (!limits.signal.aborted) {
      const { newest, failure } = box;
      box.newest = null;
      if (newest !== null) {
        firstResult?.[Symbol.dispose]();
        // Another member begins with the current result, which the loop may have seen already.
        if (yielded === null || Buffer.compare(newest, yielded) !== 0) {
          yielded = newest;
          yield newest;
        }
      } else if (failure !== null) {
        throw failure.error;
      } else {
        await box.wakeUp.wait();
      }
    }
  }

  /** Keeps a stream open at some member. It only ever rejects: when it must end, or is ended. */
  async #receive(
    data: Uint8Array,
    { box, limits }: { readonly box: Mailbox; readonly limits: CallLimits },
  ): Promise<never> {
    const members = this.#members;
    const backoff = new Backoff({ baseMs: 20, maxMs: 1000 }, members.environment);
    let progress = NO_PROGRESS;
    // The channel is kept between attempts, so that a retry at the same member needs no handshake.
    let shared: SharedChannel | null = null;
    using _holding = { [Symbol.dispose]: () => this.#release(shared) };
    for (;;) {
      let connection: MemberConnection | null = null;
      try {
        connection = await limits.within(members.connection());
        if (shared === null || shared.connection.address !== connection.address) {
          this.#release(shared);
          shared = this.#hold(connection.address);
        }
        if (!shared.connection.isReady) {
          await limits.within(connectChannel(shared));
        }
        await shared.connection.listen({
          method: CLIENT.LiveQuery,
          request: { data },
          signal: limits.signal,
          onResponse: ({ result }) => {
            backoff.reset();
            progress = NO_PROGRESS;
            box.newest = result;
            box.wakeUp.ring();
          },
        });
      } catch (error) {
        if (error instanceof NoMemberError) {
          box.lastFailure = error.message;
        } else if (connection !== null && isCallError(error) && !limits.signal.aborted) {
          box.lastFailure = error.details;
          progress = progressAfter(error, { kind: "query", before: progress });
          members.leave(connection, error);
        } else {
          throw error;
        }
      }
      // A channel that has lost its connection would wait for its own backoff before it reconnects.
      if (shared?.connection.isReady === false) {
        this.#release(shared);
        shared = null;
      }
      await limits.pause(backoff.nextMs());
    }
  }

  /** Reserves room for one more stream on a channel, and opens a channel if none has room. */
  #hold(address: string): SharedChannel {
    const shared = [...this.#channels].find(
      (one) => one.connection.address === address && one.streams < CHANNEL_STREAMS_MAX,
    ) ?? {
      connection: new MemberConnection(address, this.#members.environment),
      unused: new AbortController(),
      connecting: null,
      streams: 0,
    };
    this.#channels.add(shared);
    shared.streams += 1;
    return shared;
  }

  /** Gives up the room for one stream, and closes the channel if nobody else uses it. */
  #release(shared: SharedChannel | null): void {
    if (shared === null) {
      return;
    }
    shared.streams -= 1;
    if (shared.streams === 0) {
      this.#channels.delete(shared);
      shared.unused.abort();
      shared.connection[Symbol.dispose]();
    }
  }
}

/**
 * Connects with a call that has a deadline. The kernel accepts connections for a frozen member, so
 * a stream alone would wait for ever for the handshake.
 */
function connectChannel(shared: SharedChannel): Promise<unknown> {
  shared.connecting ??= shared.connection.members(shared.unused.signal).finally(() => {
    shared.connecting = null;
  });
  return shared.connecting;
}

function timedOut(timeoutMs: number, { lastFailure }: Mailbox): RaftClientError {
  const message = `no answer within ${timeoutMs} ms${lastFailure === null ? "" : `; ${lastFailure}`}`;
  return new RaftClientError(message, { code: "DEADLINE_EXCEEDED", outcome: "notDone" });
}
