import type { Clock } from "../../utils/clock.ts";
import { pause } from "../../utils/pause.ts";

/**
 * The pause after a step of a background check of the stored data is at least this many times as
 * long as the step. Steps take longer on a busy member or a slow disk, so a check then slows down
 * by itself.
 */
const PAUSES_PER_STEP = 3;
/**
 * The upper limit for the pause that follows a slow step of a background data check, so that the
 * check still finishes on a member that is always overloaded.
 */
const BUSY_PAUSE_MS_MAX = 250;

/**
 * Yields the steps of a background check of the stored data, with pauses that limit its bytes per
 * second and its share of the time.
 */
export async function* paced<Step>(
  steps: AsyncIterable<Step>,
  options: {
    readonly bytesOf: (step: Step) => number;
    readonly bytesPerSecond: () => number;
    readonly clock: Clock;
    readonly signal: AbortSignal;
  },
): AsyncGenerator<Step, void, void> {
  const { bytesOf, bytesPerSecond, clock, signal } = options;
  let startedMs = clock.now();
  for await (const step of steps) {
    yield step;
    const busyMs = clock.now() - startedMs;
    const ratePauseMs = (1000 * bytesOf(step)) / bytesPerSecond() - busyMs;
    const busyPauseMs = Math.min(PAUSES_PER_STEP * busyMs, BUSY_PAUSE_MS_MAX);
    await pause(Math.max(ratePauseMs, busyPauseMs), signal, clock);
    signal.throwIfAborted();
    startedMs = clock.now();
  }
}
