import { setTimeout as pause } from "node:timers/promises";
import { WAIT_MAX_MS } from "./patience.ts";
import { onUnexpectedExit } from "./unexpected-exits.ts";

/** A wait measures its time in steps of this length. A step counts at most twice its length. */
const STEP_MS = 100;

export interface PollOptions {
  /** How long to wait, counting only time in which this process ran. Defaults to `WAIT_MAX_MS`. */
  readonly waitMs?: number;
  /** Counts the steps of work that must come first. After each step, the time starts again. */
  readonly progress?: () => number;
  /** The pause between attempts. By default it grows from 2 ms to 250 ms with the time waited. */
  readonly everyMs?: number;
  /** Returns text to append to the error, such as the last state that was seen. */
  readonly explain?: () => string;
}

/** Unlike `performance.now()`, this clock stays real under fake timers. */
function nowMs(): number {
  return process.uptime() * 1000;
}

/** Resolves after this much time, of which a stall or a pause of the process uses almost none. */
async function runFor(
  durationMs: number,
  { progress, signal }: { readonly progress: () => number; readonly signal: AbortSignal },
): Promise<void> {
  for (let leftMs = durationMs; leftMs > 0;) {
    const [startMs, before] = [nowMs(), progress()];
    await pause(Math.min(STEP_MS, leftMs), undefined, { signal });
    leftMs = progress() === before ? leftMs - Math.min(nowMs() - startMs, 2 * STEP_MS) : durationMs;
  }
}

/**
 * Calls `ask` until it returns something other than null or false, and returns that result. Every
 * wait of the tests and suites goes through this function. An error from `ask` ends the wait.
 *
 * @throws Error that names `what` when the time is over, even if `ask` hangs, and as soon as a
 * member exits unexpectedly.
 */
export async function poll<T>(
  what: string,
  ask: () => T | null | false | Promise<T | null | false>,
  { waitMs = WAIT_MAX_MS, progress = () => 0, everyMs, explain = () => "" }: PollOptions = {},
): Promise<T> {
  const ended = new AbortController();
  const { signal } = ended;
  const repeat = async (): Promise<T> => {
    const startMs = nowMs();
    for (;;) {
      const answer = await ask();
      if (answer !== null && answer !== false) {
        return answer;
      }
      // Asking all the time would take the processor from what is being waited for.
      const growingMs = Math.min(Math.max(2, (nowMs() - startMs) / 5), 250);
      await pause(everyMs ?? growingMs, undefined, { signal });
    }
  };
  const giveUp = async (): Promise<never> => {
    await runFor(waitMs, { progress, signal });
    throw new Error(`gave up after ${waitMs / 1000} s waiting for this: ${what}${explain()}`);
  };
  const exit = new Promise<never>((_, reject) => {
    const listener = onUnexpectedExit((description) =>
      reject(new Error(`stopped waiting for this: ${what}\n${description}`)),
    );
    signal.addEventListener("abort", () => listener[Symbol.dispose]());
  });
  try {
    return await Promise.race([exit, repeat(), giveUp()]);
  } finally {
    ended.abort();
  }
}
