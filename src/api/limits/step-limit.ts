import type { Clock } from "../../utils/clock.ts";

/**
 * Returns the deadline for one step of a long call, such as a stream, a compaction or a wait for a
 * lock. The server's request timeout applies to each step of such a call, but not to the whole.
 */
export function stepDeadline(
  { deadlineMs }: { readonly deadlineMs: number },
  server: { readonly clock: Pick<Clock, "now">; readonly requestTimeoutMs: number },
): number {
  return Math.min(deadlineMs, server.clock.now() + server.requestTimeoutMs);
}
