import type { Clock } from "../utils/clock.ts";

/**
 * Calls `check` periodically, for code that gives up on a silent peer. `wasPaused` is true if the
 * call comes late, which means that this process itself was paused. The peer's responses may then
 * be waiting unread, so the pause must not count as its silence.
 */
export function startSilenceChecks(
  clock: Clock,
  intervalMs: number,
  check: (wasPaused: boolean) => void,
): Disposable {
  let checkedAtMs = clock.now();
  return clock.every(intervalMs, () => {
    const previousMs = checkedAtMs;
    checkedAtMs = clock.now();
    check(checkedAtMs - previousMs > 2 * intervalMs);
  });
}
