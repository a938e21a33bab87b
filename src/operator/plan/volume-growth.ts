import { volumesOfMembers, wantedSizeOf } from "../members/volume-goal.ts";
import type { VolumeObservation } from "../facts/host.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { quantityValue } from "../crd/schema.ts";
import type { Step } from "./step.ts";

/**
 * When the operator reduces a volume claim's request that was too large, it asks for the volume's
 * current capacity plus this margin. Kubernetes only lets a request be reduced to a size above the
 * capacity.
 */
const ABOVE_CAPACITY_BYTES = 1024 * 1024;

/**
 * Returns the step that resizes the next volume whose claim requests a different size than it
 * should, or null if there is none.
 */
export function planResize(
  observation: ClusterObservation,
): Extract<Step, { kind: "resizeVolume" }> | null {
  const wanted = wantedSizeOf(observation);
  for (const volume of volumesOfMembers(observation)) {
    const size = sizeToRequest(volume, wanted);
    if (size !== null) {
      const { ordinal, uid, name } = volume;
      return { kind: "resizeVolume", ordinal, uid, name, size };
    }
  }
  return null;
}

/**
 * Returns the size that a volume's claim should request, as a Kubernetes quantity, or null if the
 * claim can stay as it is. A volume that is larger than the spec says never shrinks. A request that
 * is too large, for example after a typo, is reduced as far as possible while the volume has not
 * grown yet.
 */
function sizeToRequest(
  { bytes: capacity, requestedBytes }: VolumeObservation,
  size: string,
): string | null {
  const wantedBytes = quantityValue(size);
  if (wantedBytes === null || requestedBytes === null || wantedBytes === requestedBytes) {
    return null;
  }
  const bytes = capacity ?? 0;
  if (wantedBytes > requestedBytes) {
    // The spec asks for more than the volume's claim requests. Some volumes are larger than their
    // claim asked for, so the claim is only raised if the volume itself is too small.
    return wantedBytes > bytes ? size : null;
  }
  if (wantedBytes > bytes) {
    return size;
  }
  const leastBytes = bytes + ABOVE_CAPACITY_BYTES;
  return requestedBytes > leastBytes ? String(leastBytes) : null;
}
