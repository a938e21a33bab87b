import { orAborted, onSharedAbort } from "../utils/on-abort.ts";
import { pause } from "../utils/pause.ts";
import { RaftClientError } from "./client-error.ts";
import type { ClientEnvironment } from "./environment.ts";

/**
 * Combines the three things that can end a request into one abort signal: its deadline, the
 * caller's signal, and the closing of the client.
 */
export class CallLimits implements Disposable {
  /** The time at which the request times out, comparable with `clock.now()`. */
  readonly deadlineMs: number;
  readonly #clock: ClientEnvironment["clock"];
  readonly #ended = new AbortController();
  readonly #held: Disposable[] = [];

  constructor(
    options: { readonly timeoutMs: number; readonly signal?: AbortSignal | undefined },
    dependencies: Pick<ClientEnvironment, "clock"> & { readonly closed: AbortSignal },
  ) {
    const { timeoutMs, signal } = options;
    const { closed, clock } = dependencies;
    this.#clock = clock;
    this.deadlineMs = clock.now() + timeoutMs;
    const cancel = (): void => this.#end("CANCELLED", "its signal was aborted", signal?.reason);
    const close = (): void => this.#end("CANCELLED", "the client is closed");
    if (closed.aborted) {
      close();
    } else if (signal?.aborted === true) {
      cancel();
    }
    this.#held.push(onSharedAbort(closed, close));
    if (signal !== undefined) {
      this.#held.push(onSharedAbort(signal, cancel));
    }
    if (timeoutMs < Infinity) {
      const timeOut = (): void =>
        this.#end("DEADLINE_EXCEEDED", `no answer within ${timeoutMs} ms`);
      this.#held.push(clock.after(timeoutMs, timeOut));
    }
  }

  /**
   * Aborts when the request must end. The abort reason is a RaftClientError with the outcome
   * `notDone`, which is correct as long as the request has not been sent.
   */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Resolves or rejects like `work`, but rejects with the signal's reason as soon as it aborts. */
  async within<T>(work: Promise<T>): Promise<T> {
    return await orAborted(work, this.signal);
  }

  /**
   * Waits for `durationMs`. Returns early, without an error, if the request times out or is
   * cancelled.
   */
  async pause(durationMs: number): Promise<void> {
    await pause(durationMs, this.signal, this.#clock);
  }

  /** Ends a request whose result nobody waits for any more. */
  cancel(): void {
    this.#end("CANCELLED", "its result is no longer needed");
  }

  [Symbol.dispose](): void {
    for (const held of this.#held) {
      held[Symbol.dispose]();
    }
  }

  #end(code: "CANCELLED" | "DEADLINE_EXCEEDED", message: string, cause?: unknown): void {
    this.#ended.abort(new RaftClientError(message, { code, outcome: "notDone", cause }));
  }
}
