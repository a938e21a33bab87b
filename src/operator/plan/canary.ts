/** What the pods of a cluster show about a pod template. */
import { inputOf, type PodSettings } from "../crd/rollout.ts";
import { isHashOfInput } from "../crd/template-input.ts";
import { type PodObservation, RAN_WELL_MS } from "../facts/host.ts";
import { silentMachineSentence } from "../facts/placement.ts";
import { majorityOf, type PlanFacts } from "../members/membership-view.ts";
import type { Verdicts } from "../verdicts/judge.ts";
import { hasStartError } from "../verdicts/restarting.ts";

/** Returns the voters' pods that are not being deleted. Until the members are known, all count. */
export function voterPods({ observation, assessment }: PlanFacts): readonly PodObservation[] {
  const { members } = assessment;
  const isVoter = ({ name }: PodObservation): boolean =>
    members.length === 0 ||
    members.some(({ podName, role }) => podName === name && role === "Voter");
  return observation.pods.map(({ pod }) => pod).filter((pod) => !pod.terminating && isVoter(pod));
}

/** Returns those of the pods that were created from these settings. */
export function podsWith(
  settings: PodSettings | null,
  pods: readonly PodObservation[],
): readonly PodObservation[] {
  const input = settings && inputOf(settings);
  return pods.filter(({ inputHash = null }) => input !== null && isHashOfInput(inputHash, input));
}

export function hasLasted(since: string | null, seconds: number, nowMs: number): boolean {
  return since !== null && nowMs - Date.parse(since) >= seconds * 1000;
}

/**
 * Whether a change of this cluster is a repair, because it has no quorum, or more of its members
 * are crashing than the quorum can spare. Less is not enough, since a repair reaches every member
 * untested. A failed canary's crashes do not count while other voters have the proven template.
 */
export function needsRepair(facts: Verdicts, proven: PodSettings | null): boolean {
  const pods = voterPods(facts);
  const voters = Math.max(facts.assessment.quorum.voters, pods.length);
  const required = majorityOf(voters);
  const hasNoQuorum =
    facts.conditions.Available.status !== "True" &&
    pods.filter(({ ready }) => ready).length < required;
  const isCrashing = ({ restarts, ready, runsSince }: PodObservation): boolean =>
    restarts > (ready ? 1 : 0) && !hasLasted(runsSince, RAN_WELL_MS / 1000, facts.nowMs);
  const unchanged = podsWith(proven, pods);
  const crashing = (unchanged.length > 0 ? unchanged : pods).filter(isCrashing);
  return hasNoQuorum || voters - crashing.length < required;
}

/**
 * Returns why the voters' pods with a new template show that it does not work, or null. An eviction
 * does not count, because the next pod begins without restarts.
 */
export function whyFailed(
  facts: Verdicts,
  rollout: {
    readonly updated: readonly PodObservation[];
    readonly since: string;
    readonly canarySeconds: number;
  },
): string | null {
  const { observation, assessment, nowMs } = facts;
  const { updated, since, canarySeconds } = rollout;
  const { joinTimeoutSeconds } = observation.cluster.spec.membership;
  for (const pod of updated) {
    const { name, lastExit, problem } = pod;
    if (pod.restarts > 0 || (pod.running && lastExit !== undefined)) {
      return `${name} has crashed${lastExit === undefined ? "" : ` with ${lastExit.reason}`}`;
    }
    const seconds = !pod.running && hasStartError(pod) ? canarySeconds : joinTimeoutSeconds;
    const isOverdue = !pod.ready && hasLasted(pod.readyChangedAt ?? pod.createdAt, seconds, nowMs);
    if (isOverdue && silentMachineSentence(observation, pod.machine) === null) {
      const why = problem ?? assessment.members.find((one) => one.podName === name)?.notReadyReason;
      return `${name} was not ready within ${seconds} s${why === undefined ? "" : ` (${why})`}`;
    }
  }
  const lacksVoter = voterPods(facts).length < assessment.quorum.voters;
  return lacksVoter && hasLasted(since, canarySeconds, nowMs)
    ? (observation.workload?.whyPodIsMissing ?? null)
    : null;
}
