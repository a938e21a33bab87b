import { bytesOf } from "../crd/volume-size.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods } from "../members/identity.ts";
import { GROW_AT_SHARE, volumesOfMembers, wantedSizeOf } from "../members/volume-goal.ts";
import { isFilledTo } from "../members/volume-use.ts";
import type { StepFailure } from "./step-failure.ts";
import { type ConditionFacts, conditionOf, kept, no, type VerdictOf, yes } from "./verdict.ts";
import { hasSpecifiedSize, volumeGrowth } from "./volume-growth.ts";

/** The limit is reported until the use falls below this share, so that its alert does not flap. */
const ROOM_AGAIN_SHARE = 0.55;

/** Whether a refused action only keeps volumes from growing beyond `spec.storage.size`. */
export function isGrowthRefusal(
  observation: ClusterObservation,
  failure: StepFailure | null,
): boolean {
  return (
    failure?.step === "resizeVolume" &&
    volumesOfMembers(observation).every((volume) => hasSpecifiedSize(observation, volume))
  );
}

/**
 * Computes the status condition RoomToGrow, which only a cluster with `spec.storage.growUpTo` has.
 * Nobody has changed the spec when volumes grow by themselves, so no other condition reports that.
 */
export function roomToGrowVerdict({
  observation,
  failure,
}: ConditionFacts): VerdictOf<"RoomToGrow"> | null {
  const { cluster } = observation;
  const { growUpTo } = cluster.spec.storage;
  const volumes = volumesOfMembers(observation);
  const before = conditionOf(cluster, "RoomToGrow");
  if (growUpTo === undefined) {
    return null;
  }
  if (failure?.step === "resizeVolume") {
    return no("VolumesNotGrowing", failure.message);
  }
  const growth = volumeGrowth(observation, volumes);
  if (growth !== null) {
    return growth.isRefused
      ? no("VolumesNotGrowing", growth.message)
      : yes("Growing", `the volumes are growing to ${wantedSizeOf(observation)}`);
  }
  // A minority of the members cannot show that the volumes have room.
  if (volumes.length === 0 || assignedPods(observation).length <= volumes.length / 2) {
    return before === undefined ? null : kept(before);
  }
  const isAtLimit = volumes.every(({ bytes }) => (bytes ?? 0) >= bytesOf(growUpTo));
  const share = before?.reason === "GrowthLimitReached" ? ROOM_AGAIN_SHARE : GROW_AT_SHARE;
  return isAtLimit && isFilledTo(observation, share)
    ? no(
        "GrowthLimitReached",
        `the volumes are filling up, and have reached spec.storage.growUpTo (${growUpTo}): raise it, or delete keys and keep less history`,
      )
    : yes("WithinLimit", `the volumes have room, and may grow up to ${growUpTo}`);
}
