import { onTestFinished, vi } from "vitest";

/**
 * Until the test ends, time passes only while this process runs. A stall of several seconds counts
 * as 10 ms, so it cannot use up a timeout of the client before a server in this process has its
 * turn. Call this first, so that everything else is closed before the real timers return.
 */
export function useRunningTime(): void {
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"],
    shouldAdvanceTime: true,
    advanceTimeDelta: 10,
    shouldClearNativeTimers: true,
  });
  onTestFinished(() => void vi.useRealTimers());
}
