import { podName } from "../crd/names.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { silentMachineSentence } from "../facts/placement.ts";
import { abandonedOrdinals, rangeOf } from "../members/ordinals.ts";
import type { PodRange } from "../members/restore-places.ts";

/** The names of the pods that keep a cluster from being abandoned. */
export interface Unaccounted {
  /** The pods that do not respond, and that the owner has not confirmed to be down. */
  readonly unnamed: readonly string[];
  /** The pods that the owner has confirmed to be down, but that pass their readiness probe. */
  readonly stillReady: readonly string[];
}

/**
 * The rule for every recovery and restore in place: a cluster is abandoned only when each member
 * has responded, has provably lost its store, or was named as down by the owner. Any other member
 * may only be cut off, and acknowledge writes that the new cluster would not have.
 *
 * Every ordinal of the range counts, because without a leader nobody knows the present voters.
 */
export function unaccountedPods(
  observation: ClusterObservation,
  { firstOrdinal, size }: PodRange,
  down: readonly string[] = [],
): Unaccounted {
  const { cluster, pods, volumes } = observation;
  const earlier = abandonedOrdinals(observation);
  const silent = rangeOf(firstOrdinal, size - firstOrdinal).flatMap((ordinal) => {
    const { pod, report } = pods.find((seen) => seen.pod.ordinal === ordinal) ?? {};
    const volume = volumes.find((one) => one.ordinal === ordinal);
    // A process can keep working on files that have been deleted.
    const mayRun = pod !== undefined && (pod.running || pod.terminating);
    const isLost = !mayRun && (volume === undefined || volume.claim?.isUnused === true);
    const isReady = pod?.ready === true && silentMachineSentence(observation, pod.machine) === null;
    return report?.kind === "answered" || isLost || earlier.includes(ordinal)
      ? []
      : [{ name: podName(cluster.metadata.name, ordinal), isReady }];
  });
  return {
    unnamed: silent.flatMap(({ name }) => (down.includes(name) ? [] : [name])),
    stillReady: silent.flatMap(({ name, isReady }) =>
      isReady && down.includes(name) ? [name] : [],
    ),
  };
}

/** Explains why the cluster must not be abandoned yet, or returns null if it may be. */
export function whyNotAbandoned({ unnamed, stillReady }: Unaccounted): string | null {
  if (unnamed.length > 0) {
    return `${unnamed.join(", ")} cannot be reached, and may still accept writes`;
  }
  return stillReady.length > 0
    ? `${stillReady.join(", ")} should be down, but the readiness probe still passes`
    : null;
}
