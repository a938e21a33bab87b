import type { ClusterObservation } from "../facts/ask.ts";
import type { PodObservation } from "../facts/host.ts";
import { overduePodSentence } from "../facts/overdue-pod.ts";
import { silentMachineSentence } from "../facts/placement.ts";

interface TimedObservation {
  readonly observation: ClusterObservation;
  readonly nowMs: number;
}

/** Explains for the user why pods do not answer; empty if all do. */
export function silentPods({ observation, nowMs }: TimedObservation): string {
  return observation.pods
    .flatMap(({ pod, report }) =>
      report.kind === "unreachable"
        ? [`${pod.name} (${whySilent({ observation, nowMs }, pod) ?? report.reason})`]
        : [],
    )
    .join(", ");
}

/** The pod's name, with the reason if it does not answer. */
export function nameWithSilence({ observation, nowMs }: TimedObservation, name: string): string {
  const found = observation.pods.find(({ pod }) => pod.name === name);
  if (found === undefined) {
    return `${name} (${observation.workload?.whyPodIsMissing ?? "its pod does not exist"})`;
  }
  const { pod, report } = found;
  return report.kind === "unreachable"
    ? `${name} (${whySilent({ observation, nowMs }, pod) ?? report.reason})`
    : name;
}

function whySilent({ observation, nowMs }: TimedObservation, pod: PodObservation): string | null {
  return overduePodSentence(pod, nowMs) ?? silentMachineSentence(observation, pod.machine);
}

/** Pods whose deletion is overdue, with what to do about them; empty if there are none. */
export function overduePods({ observation, nowMs }: TimedObservation): string {
  return observation.pods.flatMap(({ pod }) => overduePodSentence(pod, nowMs) ?? []).join("; ");
}

export function deletionSentence(facts: TimedObservation): string {
  const kept = facts.observation.volumes.flatMap(({ terminating, problem }) =>
    terminating && problem !== null ? [problem] : [],
  );
  const reasons = [overduePods(facts), ...kept].filter((reason) => reason !== "");
  return reasons.length === 0
    ? "the resource is being deleted"
    : `the resource is being deleted: ${reasons.join("; ")}`;
}
