/** How full the members' volumes are. */
import type { MemberStatus } from "../crd/api-types.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { type AssignedPod, assignedPods } from "./identity.ts";

/** Returns how much of its claim a member uses, or undefined if either figure is unknown. */
export function volumeUseOf(
  { volumes }: ClusterObservation,
  { pod, node }: AssignedPod,
): MemberStatus["volume"] {
  const capacity = volumes.find(({ ordinal }) => ordinal === pod.ordinal)?.bytes ?? 0;
  return capacity > 0 && node.diskBytes !== undefined
    ? { usedBytes: node.diskBytes, capacityBytes: Math.floor(capacity) }
    : undefined;
}

/**
 * Returns true if the data fills this share of a majority of the volumes, or of one whose member
 * refuses writes. A single member does not count otherwise, because it holds the data twice while
 * it receives a snapshot, and growth cannot be undone.
 */
export function isFilledTo(observation: ClusterObservation, share: number): boolean {
  const running = assignedPods(observation);
  const filled = running.filter((one) => shareOf(volumeUseOf(observation, one)) >= share);
  return filled.length > running.length / 2 || filled.some(({ node }) => node.spaceShortage !== "");
}

export function shareOf(volume: MemberStatus["volume"]): number {
  return volume === undefined ? 0 : volume.usedBytes / volume.capacityBytes;
}
