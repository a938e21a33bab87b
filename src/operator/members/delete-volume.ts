import type { VolumeObservation } from "../facts/host.ts";
import { actIn, waitIn, type MembershipDecision } from "./decision.ts";

/**
 * Returns the decision to delete the volume of a pod that is gone, or to wait if that volume is
 * already being deleted.
 */
export function deleteVolume(
  volume: VolumeObservation,
  {
    phase,
    because,
  }: { readonly phase: "RollingBack" | "DeletingVolume"; readonly because: string },
): MembershipDecision {
  const { ordinal, uid, name } = volume;
  return volume.terminating
    ? waitIn(phase, waitingForVolume(volume))
    : actIn(
        phase,
        { kind: "deleteVolume", ordinal, uid, name, because },
        `deleting the volume ${name}: ${because}`,
      );
}

/** Why the operator waits for a volume that is being deleted. */
export function waitingForVolume({ name, problem }: VolumeObservation): string {
  return `waiting until the volume ${name} is gone${problem === null ? "" : `: ${problem}`}`;
}
