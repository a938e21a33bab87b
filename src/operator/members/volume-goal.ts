/** The size that the members' volumes should have, which `spec.storage.growUpTo` can raise. */
import { GIB, MIB } from "../../utils/byte-units.ts";
import { isSuspended, type MemberStatus, type RaftClusterStatus } from "../crd/api-types.ts";
import { bytesOf, volumeSizeOf } from "../crd/volume-size.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { VolumeObservation } from "../facts/host.ts";
import { isOutdated } from "./volume-change.ts";
import { isFilledTo, shareOf } from "./volume-use.ts";

/** Volumes grow at this share, well before members compact their history early at about 75 %. */
export const GROW_AT_SHARE = 0.65;
/** Providers limit how often a volume may be changed, so each step is large. */
const GROWTH_FACTOR = 1.5;

/**
 * Returns the volumes of the pods that exist, since other volumes may belong to members that were
 * removed. A suspended cluster has no pods, so the members in its status are used instead. Volumes
 * that are to be replaced instead of expanded are left out.
 */
export function volumesOfMembers({
  cluster: { spec, status },
  volumes,
  pods,
}: ClusterObservation): readonly VolumeObservation[] {
  const ordinals = new Set([
    ...pods.map(({ pod }) => pod.ordinal),
    ...(isSuspended(spec) ? (status?.members ?? []).map(({ ordinal }) => ordinal) : []),
  ]);
  const change = status?.replacements?.volumeChange;
  const isExpanded = (volume: VolumeObservation): boolean =>
    spec.storage.resizePolicy !== "Replace" &&
    (change === undefined || !isOutdated(volume, change));
  return volumes
    .filter(
      ({ ordinal, terminating, bytes }) => !terminating && bytes !== null && ordinals.has(ordinal),
    )
    .filter(isExpanded);
}

/**
 * Returns the size that all members' claims should request. A step of growth needs no record: it
 * begins with one claim, and the others follow the largest request.
 */
export function wantedSizeOf(observation: ClusterObservation): string {
  const { cluster } = observation;
  const volumes = volumesOfMembers(observation);
  const requests = volumes.map(({ requestedBytes }) => requestedBytes ?? 0);
  const requested = Math.max(bytesOf(volumeSizeOf(cluster)), ...requests);
  const smallest = Math.min(...volumes.map(({ bytes }) => bytes ?? 0));
  const isDue =
    volumes.length > 0 && smallest >= requested && isFilledTo(observation, GROW_AT_SHARE);
  return withinLimit(observation, isDue ? roundedUp(smallest * GROWTH_FACTOR) : requested);
}

/** Returns `status.storage`, or undefined if there is nothing to say. */
export function storageStatusOf(
  observation: ClusterObservation,
  members: readonly MemberStatus[],
): RaftClusterStatus["storage"] {
  const reached = volumesOfMembers(observation).map(({ bytes, requestedBytes }) =>
    Math.min(bytes ?? 0, requestedBytes ?? 0),
  );
  const grownTo = withinLimit(observation, Math.max(0, ...reached));
  const shares = members.flatMap(({ volume }) => (volume === undefined ? [] : [shareOf(volume)]));
  const storage = {
    ...(shares.length > 0 && { fullest: `${Math.round(100 * Math.max(...shares))}%` }),
    ...(grownTo !== observation.cluster.spec.storage.size && { grownTo }),
  };
  return Object.keys(storage).length > 0 ? storage : undefined;
}

/** Returns a size of at most `spec.storage.growUpTo`, but never below that of a new volume. */
function withinLimit({ cluster }: ClusterObservation, bytes: number): string {
  const { growUpTo = "0" } = cluster.spec.storage;
  const size = bytes < bytesOf(growUpTo) ? quantityOf(bytes) : growUpTo;
  const least = volumeSizeOf(cluster);
  return bytesOf(size) > bytesOf(least) ? size : least;
}

/** Most providers allocate whole GiB. */
function roundedUp(bytes: number): number {
  const unit = bytes > GIB ? GIB : MIB;
  return Math.ceil(bytes / unit) * unit;
}

function quantityOf(bytes: number): string {
  if (bytes % GIB === 0) {
    return `${bytes / GIB}Gi`;
  }
  return bytes % MIB === 0 ? `${bytes / MIB}Mi` : String(Math.ceil(bytes));
}
