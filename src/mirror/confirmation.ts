/**
 * A comparison can take hours, after which nobody may be there to switch the clients. So the mirror
 * asks in its note whether to go on, and the waiting `promote` command answers in the plan.
 */
import type { Gate } from "../model/keyspaces.ts";
import type { Follower } from "./follower.ts";
import { mirrorPlanOf } from "./plans.ts";
import type { Run } from "./run.ts";

/** A request expires if its command has not confirmed it this long after the mirror has asked. */
export const CONFIRMATION_MAX_MS = 15_000;
const LOOK_MS = 25;

/** Returns true if the request is confirmed in time. The mirror keeps following meanwhile. */
export async function isConfirmed(
  { log, target, clock, signal }: Run,
  { requestId, follower }: { readonly requestId: string; readonly follower: Follower },
): Promise<boolean> {
  const { run } = log.note;
  const confirms = (gate: Gate): boolean => {
    const stage = mirrorPlanOf(gate)?.stage;
    return stage?.kind === "requested" && stage.confirmedRun === run;
  };
  log.tolerate(confirms);
  const askedMs = clock.now();
  const isInTime = (): boolean => Math.abs(clock.now() - askedMs) < CONFIRMATION_MAX_MS;
  await log.write({}, { question: { requestId, run }, detail: "waiting for promote to confirm" });
  while (isInTime()) {
    await follower.catchUp();
    if (confirms((await target.describe()).gate)) {
      await log.write({}, { detail: "confirmed" });
      return isInTime();
    }
    await clock.sleep(LOOK_MS, signal);
  }
  return false;
}
