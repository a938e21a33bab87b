import type { Gate } from "./keyspaces.ts";

/** `raftctl tenant restore` closes a tenant with this plan, followed by the earlier plan. */
export const RESTORE_PLAN = "tenant restore";

/** How long automatic compaction keeps the history that is needed to cancel a restore. */
export const RESTORE_HOLD_MINUTES = 30;

export function isBeingRestored({ state, plan }: Gate): boolean {
  return state === "target" && plan.startsWith(RESTORE_PLAN);
}
