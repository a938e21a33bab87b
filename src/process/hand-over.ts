import type { RaftNode } from "../node.ts";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";

/**
 * Transfers the leadership to another member before a shutdown, if this node is the leader. That
 * costs clients one round trip instead of an election. The attempt ends after one election timeout,
 * or after the shutdown grace period if that is shorter.
 */
export async function handOverLeadership(
  node: Pick<RaftNode, "handOverLeadership"> | null,
  {
    electionTicks,
    tickMs,
    shutdownGraceMs,
  }: { readonly electionTicks: number; readonly tickMs: number; readonly shutdownGraceMs: number },
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<void> {
  const limitMs = Math.min(electionTicks * tickMs, shutdownGraceMs);
  const leader = (await node?.handOverLeadership({ deadlineMs: clock.now() + limitMs })) ?? null;
  if (leader !== null) {
    logger.info("leadership handed over", { leader });
  }
}
