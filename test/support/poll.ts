import { setTimeout as pause } from "node:timers/promises";
import { WAIT_MAX_MS } from "./patience.ts";

export interface PollOptions {
  /** How long to wait in total. The default is `WAIT_MAX_MS`. */
  readonly waitMs?: number;
  /** Returns the pause before the next attempt, given the time waited so far. Defaults to 20 ms. */
  readonly pauseMs?: (waitedMs: number) => number;
  /** Returns text to append to the error, such as the last state that was seen. */
  readonly explain?: () => string;
}

/**
 * Calls `ask` until it returns something other than null or false, and returns that result. Unlike
 * `eventually`, this works outside vitest, and an error from `ask` ends the wait.
 *
 * @throws Error that names `what` when the time is over.
 */
export async function poll<T>(
  what: string,
  ask: () => T | null | false | Promise<T | null | false>,
  { waitMs = WAIT_MAX_MS, pauseMs = () => 20, explain = () => "" }: PollOptions = {},
): Promise<T> {
  const startMs = performance.now();
  for (;;) {
    const answer = await ask();
    if (answer !== null && answer !== false) {
      return answer;
    }
    const waitedMs = performance.now() - startMs;
    if (waitedMs > waitMs) {
      throw new Error(`gave up after ${waitMs / 1000} s waiting for this: ${what}${explain()}`);
    }
    await pause(pauseMs(waitedMs));
  }
}
