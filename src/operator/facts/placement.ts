import type { PodObservation } from "./host.ts";

/**
 * Returns how many Kubernetes nodes may fail, in the worst case, without losing the quorum.
 * `machines` has the Kubernetes node of each healthy voter. Returns undefined if any of these is
 * unknown.
 */
export function machineFaultTolerance(
  machines: readonly (string | undefined)[],
  required: number,
): number | undefined {
  if (machines.length === 0 || machines.includes(undefined)) {
    return undefined;
  }
  const counts = [...countByMachine(machines).values()].toSorted((one, other) => other - one);
  let left = machines.length;
  let tolerated = 0;
  for (const count of counts) {
    left -= count;
    if (left < required) {
      break;
    }
    tolerated += 1;
  }
  return tolerated;
}

export function countByMachine<T>(machines: readonly T[]): ReadonlyMap<T, number> {
  const counts = new Map<T, number>();
  for (const machine of machines) {
    counts.set(machine, (counts.get(machine) ?? 0) + 1);
  }
  return counts;
}

/** Returns the zone that more than half of these voters are known to be in, or null. */
export function zoneWithMajority(zones: readonly (string | undefined)[]): string | null {
  return [...countByMachine(zones)].find(([, count]) => count > zones.length / 2)?.[0] ?? null;
}

/** Explains that a pod's Kubernetes node is not ready, or returns null if that is not known. */
export function silentMachineSentence(
  { silentMachines }: { readonly silentMachines?: ReadonlySet<string> },
  machine: string | null,
): string | null {
  return machine !== null && silentMachines?.has(machine) === true
    ? `its Kubernetes node ${machine} is not ready, and may be dead or cut off`
    : null;
}

/** Explains why a rolling update leaves a pod alone, or returns null if it has no such reason. */
export function strandingSentence({
  pods,
}: {
  readonly pods: readonly { readonly pod: PodObservation }[];
}): string | null {
  const pod = pods.findLast((one) => one.pod.whyStrandedByRestart !== undefined)?.pod;
  return pod === undefined
    ? null
    : `${pod.name} is not restarted, because it could not be scheduled again: ${pod.whyStrandedByRestart}`;
}

/** Whether a pod has a Kubernetes node. Where there is no scheduler, a pod only has to exist. */
export function hasPlace(pod: PodObservation | undefined): boolean {
  return pod?.terminating === false && (pod.machine !== null || pod.isCounted === undefined);
}

/** Returns true if the scheduler finds no place for a pod. Its reason begins the pod's problem. */
export function isUnschedulable({ problem }: { readonly problem: string | null }): boolean {
  return problem?.startsWith("Unschedulable") === true;
}
