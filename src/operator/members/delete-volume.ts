import type { VolumeObservation } from "../facts/host.ts";
import { actIn, waitIn, type MembershipDecision } from "./decision.ts";
import type { MembershipView } from "./membership-view.ts";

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

/**
 * Handles a deleted claim where a member is to be added. A pod that runs on it keeps it forever,
 * so that pod is deleted if its node is not a member.
 */
export function releaseDeletedClaim(
  view: MembershipView,
  volume: VolumeObservation,
  phase: "WaitingForPod" | null,
): MembershipDecision {
  const { ordinal, uid, name } = volume;
  const node = view.nodeAt(ordinal);
  const isSpare = node !== null && view.members.every(({ storeID }) => storeID !== node.storeId);
  const podUid = view.podAt(ordinal)?.pod.uid ?? null;
  const because = "it was deleted before its node became a member";
  return isSpare && view.hasIntactMajority(view.voters)
    ? actIn(
        phase,
        { kind: "discardVolume", ordinal, uid, name, podUid, force: false, because },
        `giving up the claim ${name}: ${because}`,
      )
    : waitIn(phase, waitingForVolume(volume));
}

/** Why the operator waits for a volume that is being deleted. */
export function waitingForVolume({ name, problem }: VolumeObservation): string {
  return `waiting until the volume ${name} is gone${problem === null ? "" : `: ${problem}`}`;
}
