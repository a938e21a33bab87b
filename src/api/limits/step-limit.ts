import type { Clock } from "../../utils/clock.ts";

/**
 * The deadline for one step of a call that as a whole may take longer than the server allows a
 * request: for a stream, a compaction, or a wait for other clients.
 */
export function stepDeadline(
  { deadlineMs }: { readonly deadlineMs: number },
  server: { readonly clock: Pick<Clock, "now">; readonly requestTimeoutMs: number },
): number {
  return Math.min(deadlineMs, server.clock.now() + server.requestTimeoutMs);
}
