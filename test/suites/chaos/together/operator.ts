import { areAllReady } from "../checks.ts";
import { hasPermanentDamage, untilScrubPasses } from "./integrity.ts";
import type { Stage } from "./stage.ts";

/**
 * Waits until every place has a ready voter. The caller must be within `Stage.serially`, because
 * this may replace a member: one that lags can need a damaged value that all others have compacted,
 * and it then reports permanent damage.
 */
export async function untilWhole(stage: Stage): Promise<void> {
  await stage.until("all members are ready voters", async () => {
    if (!(await stage.keepMembers())) {
      return false;
    }
    for (const [place, status] of await stage.cluster.statuses()) {
      if (hasPermanentDamage(status)) {
        stage.say(`place ${place} reports: ${status.integrity?.damage?.description}`);
        stage.tally.optional("members replaced because a value could not be repaired").add();
        await untilOthersPassScrub(stage, place);
        await replaceVolume(stage, place);
        return false;
      }
    }
    return await areAllReady(stage.cluster);
  });
}

/** The operator gives up a damaged volume only if the other members have good copies. */
export async function untilOthersPassScrub(stage: Stage, place: number): Promise<void> {
  const others = stage.cluster.places.filter((other) => other !== place);
  await Promise.all(others.map(async (other) => await untilScrubPasses(stage, other)));
}

/** Starts an empty node at the place. `Stage.keepMembers` then makes it a member. */
export async function replaceVolume({ cluster }: Stage, place: number): Promise<void> {
  await cluster.changeVolume(place);
  await cluster.startNode(place);
}
