import type { AddMemberOperation } from "../crd/api-types.ts";
import type { VolumeObservation } from "../facts/host.ts";
import { actIn, blockedBy, type MembershipDecision } from "./decision.ts";
import { deleteVolume } from "./delete-volume.ts";
import type { MembershipView } from "./membership-view.ts";

/**
 * Returns the volume that blocks adding a member, or null if there is none. The new member's pod
 * has found the data of a removed member on that volume, and a removed member cannot return.
 */
export function staleVolumeOf(
  { volumes }: MembershipView,
  { staleVolumeUID }: AddMemberOperation,
): VolumeObservation | null {
  return volumes.find(({ uid }) => uid === staleVolumeUID) ?? null;
}

/**
 * Handles a member that is being added whose pod has started on the volume of a removed member. It
 * records that stale volume in the resource's status, so that the operator deletes the pod and the
 * volume. A StatefulSet can only remove a pod at an end of its range, so a stale volume at any
 * other ordinal has to be deleted by hand.
 */
export function recordStaleVolume(
  view: MembershipView,
  operation: AddMemberOperation,
  removedNodeId: number,
): MembershipDecision {
  const { ordinal } = operation;
  const volume = view.volumeAt(ordinal);
  if (volume === null || !view.canRemovePodAt(ordinal)) {
    return blockedBy(
      "StaleVolume",
      `the volume of ${view.podNameAt(ordinal)} belongs to node ${removedNodeId}, which was removed from the cluster: delete the volume and then the pod`,
      "WaitingForPod",
    );
  }
  return actIn(
    "ReplacingStaleVolume",
    { kind: "amend", operation: { ...operation, staleVolumeUID: volume.uid } },
    `${volume.name} belongs to node ${removedNodeId}, which was removed`,
  );
}

/**
 * Deletes a removed member's volume that blocks adding a new member, if the retention policy allows
 * it. The pod is deleted first in any case, so that a user who keeps the data can delete or move
 * the claim.
 */
export function clearStaleVolume(
  view: MembershipView,
  operation: AddMemberOperation,
  stale: VolumeObservation,
): MembershipDecision {
  const { retentionPolicy } = view.spec.storage;
  if (view.podAt(operation.ordinal) !== null) {
    return view.waitUntilGone(operation.ordinal, {
      phase: "ReplacingStaleVolume",
      message: `waiting until ${view.podNameAt(operation.ordinal)} is gone`,
    });
  }
  if (retentionPolicy.whenScaled === "Retain" && !stale.terminating) {
    return blockedBy(
      "StaleVolume",
      `the volume ${stale.name} belongs to a member that was removed and cannot return: delete it, or set spec.storage.retentionPolicy.whenScaled to Delete`,
      "ReplacingStaleVolume",
    );
  }
  return deleteVolume(stale, {
    phase: "DeletingVolume",
    because: "its node was removed from the cluster earlier",
  });
}
