/**
 * Decides how far a new pod template may spread. Each decision is recorded in `status.rollout`
 * before the StatefulSet or a pod follows it. `plan/roll.ts` then replaces the pods.
 */
import { assertNever } from "../../utils/assert.ts";
import { type ClusterEvent, isSuspended, type RaftCluster } from "../crd/api-types.ts";
import { activeRestore } from "../crd/restore.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import {
  askedSettings,
  asProven,
  currentRollout,
  inputOf,
  type PodSettings,
  provenSettings,
  ROLLOUT_NOW,
} from "../crd/rollout.ts";
import type { Rollout, RolloutStatus } from "../crd/rollout-status.ts";
import { hashOf } from "../crd/template-hash.ts";
import { isHashOfInput } from "../crd/template-input.ts";
import type { PodObservation } from "../facts/host.ts";
import { transferTo } from "../members/scale-in.ts";
import type { Verdicts } from "../verdicts/judge.ts";
import { hasLasted, needsRepair, podsWith, voterPods, whyFailed } from "./canary.ts";
import type { Step } from "./step.ts";

export interface RolloutPolicy {
  /** How long a canary must run if the spec does not say. */
  readonly canarySeconds: number;
  /** Returns why a cluster must not begin with this image yet. Null reserves a place for it. */
  readonly askFleet: (cluster: RaftCluster, image: string) => string | null;
}

export interface RolloutDecision {
  readonly rollout: RolloutStatus;
  readonly events?: readonly ClusterEvent[];
  readonly handOver?: Extract<Step, { kind: "transferLeadership" }>;
}

interface RolloutFacts extends Verdicts {
  readonly asked: PodSettings;
  readonly proven: PodSettings | null;
  /** The part of the record that outlasts a rollout. */
  readonly kept: Pick<RolloutStatus, "proven">;
  /** The voters' pods that have the template of the spec. */
  readonly updated: readonly PodObservation[];
  readonly canarySeconds: number;
  readonly policy: RolloutPolicy;
}

/** A failed transfer pauses writes, so the canary is offered the leadership only a few times. */
const TRANSFERS_MAX = 6;
const TRANSFER_PAUSE_SECONDS = 10;
/**
 * How long a rollout keeps its place in the fleet beyond its canary's time. One that is stuck, for
 * example behind a disruption budget, must not keep all other clusters waiting.
 */
const PLACE_KEPT_SECONDS = 900;
const AFTER_NEW_START =
  "the new pod template is tested once the restore or recovery has brought all members back";

/** Returns the next record of the cluster's rollout, or null if the present one stands. */
export function planRollout(verdicts: Verdicts, policy: RolloutPolicy): RolloutDecision | null {
  const { cluster, workload } = verdicts.observation;
  const record = cluster.status?.rollout;
  const asked = askedSettings(
    cluster,
    cluster.spec.image ?? cluster.status?.image ?? workload?.image,
  );
  if (record === undefined || asked === null) {
    return null;
  }
  if (record.proven !== undefined && isHashOfInput(record.proven.templateHash, inputOf(asked))) {
    const isSettled = record.phase === undefined || record.phase === "Complete";
    return isSettled ? null : { rollout: { proven: record.proven } };
  }
  if (record.proven === undefined && record.phase === undefined) {
    const running = runningSettings(verdicts, asked);
    if (running !== undefined) {
      return { rollout: { proven: asProven(running) } };
    }
    if (!voterPods(verdicts).some(({ outdatedBy }) => outdatedBy === "spec")) {
      return null;
    }
  }
  const facts = {
    ...verdicts,
    asked,
    policy,
    proven: provenSettings(cluster),
    kept: record.proven === undefined ? {} : { proven: record.proven },
    updated: podsWith(asked, voterPods(verdicts)),
    canarySeconds: cluster.spec.rollout?.canarySeconds ?? policy.canarySeconds,
  };
  const rollout = currentRollout(cluster);
  if (rollout?.phase !== "Immediate" && isUrgent(facts)) {
    return enter(facts, {
      phase: "Immediate",
      message: "the members get the spec without a canary",
    });
  }
  if (rollout === null) {
    return begin(facts);
  }
  return isSuspended(cluster.spec) ? null : advance(facts, rollout);
}

/**
 * Returns the settings that a cluster without a record already runs, which count as proven. Its
 * image may have been changed while no operator was running.
 */
function runningSettings({ observation }: Verdicts, asked: PodSettings): PodSettings | undefined {
  const { cluster, workload, pods } = observation;
  const working = pods.flatMap(({ pod, report }) =>
    pod.ready || report.kind === "answered" ? [pod] : [],
  );
  const image = cluster.status?.image ?? workload?.image ?? asked.image;
  return [{ ...asked, image }, asked].find((one) => podsWith(one, working).length > 0);
}

function isUrgent({ observation: { cluster }, canarySeconds }: RolloutFacts): boolean {
  const { annotations, generation } = cluster.metadata;
  return canarySeconds === 0 || annotations?.[ROLLOUT_NOW] === String(generation);
}

function enter(
  { kept, asked, nowMs }: RolloutFacts,
  fields: Omit<Rollout, "templateHash" | "image" | "since">,
): RolloutDecision {
  const templateHash = hashOf(inputOf(asked));
  return {
    rollout: { ...fields, ...kept, templateHash, image: asked.image, since: rfc3339(nowMs) },
  };
}

function begin(facts: RolloutFacts): RolloutDecision {
  const message = "the cluster had no quorum or its members were crashing, so nothing waits";
  return needsRepair(facts, facts.proven)
    ? enter(facts, { phase: "Repairing", message })
    : enter(facts, firstPhase(facts));
}

/** Asks the fleet if the image is new, and returns the phase that follows from its answer. */
function firstPhase(facts: RolloutFacts): Parameters<typeof enter>[1] {
  const { observation, assessment, asked, proven, canarySeconds, nowMs } = facts;
  const { cluster } = observation;
  const canary = {
    phase: "Canary",
    message: "one member gets the new pod template first",
    tlsHash: tlsHashOf(cluster),
  } as const;
  const unchanged = podsWith(proven, voterPods(facts));
  // Waiting puts the proven template into the StatefulSet, so the voters must not be past it.
  const mayWait = unchanged.length > 0 || currentRollout(cluster)?.phase === "Queued";
  if (proven === null || proven.image === asked.image || !mayWait) {
    return canary;
  }
  const why = facts.policy.askFleet(cluster, asked.image);
  if (why !== null) {
    return { phase: "Queued", message: why };
  }
  const wasReady =
    unchanged.length === cluster.spec.replicas &&
    assessment.members.every(({ ready }) => ready) &&
    facts.membership.kind === "idle" &&
    facts.conditions.Degraded.status === "False";
  const withProvenImage = inputOf({ ...asked, image: proven.image });
  return {
    ...canary,
    admittedUntil: rfc3339(nowMs + (canarySeconds + PLACE_KEPT_SECONDS) * 1000),
    testsImage: wasReady && isHashOfInput(hashOf(inputOf(proven)), withProvenImage),
  };
}

function tlsHashOf({ status }: RaftCluster): string {
  return hashOf(status?.tls?.policy ?? null);
}

function advance(facts: RolloutFacts, rollout: Rollout): RolloutDecision | null {
  const { observation, assessment, updated, canarySeconds, nowMs } = facts;
  const isEverywhere = updated.length > 0 && updated.length === voterPods(facts).length;
  switch (rollout.phase) {
    case "Queued": {
      const isGrowingBack = assessment.quorum.voters < observation.cluster.spec.replicas;
      if (isStartingAnew(facts) || (rollout.message === AFTER_NEW_START && isGrowingBack)) {
        return null;
      }
      const next = firstPhase(facts);
      return next.phase === "Queued" && next.message === rollout.message
        ? null
        : enter(facts, next);
    }
    case "Immediate":
    case "Repairing": {
      // The status of a pod on a disconnected Kubernetes node is stale, so its node must respond.
      const hasRun = (pod: PodObservation): boolean =>
        observation.pods.some((seen) => seen.pod === pod && seen.report.kind === "answered") &&
        (rollout.phase === "Immediate" ||
          (pod.ready && hasLasted(pod.runsSince, canarySeconds, nowMs)));
      return isEverywhere && updated.some(hasRun)
        ? { rollout: { proven: asProven(facts.asked) } }
        : null;
    }
    case "Canary":
      // All members of the new cluster would start with the untested template.
      if (isStartingAnew(facts) && mayGoBack(facts, rollout)) {
        return enter(facts, { phase: "Queued", message: AFTER_NEW_START });
      }
      return isInterrupted(facts) ? null : judgeTemplate(facts, rollout);
    case "Rolling":
      return isInterrupted(facts) ? null : judgeTemplate(facts, rollout);
    case "TakenBack":
      // The last voter with the proven template was replaced before the StatefulSet had it again.
      return isEverywhere && updated.length >= assessment.quorum.voters
        ? enter(facts, { ...rollout, phase: "Held" })
        : null;
    case "Held":
    case "Complete":
      return null;
    default:
      return assertNever(rollout.phase);
  }
}

/** Whether the members are kept from working by something that says nothing of the template. */
function isInterrupted(facts: RolloutFacts): boolean {
  return isStartingAnew(facts) || (facts.observation.missingCredentials ?? []).length > 0;
}

function isStartingAnew({ observation: { cluster } }: RolloutFacts): boolean {
  return activeRestore(cluster) !== null || cluster.status?.recovery !== undefined;
}

function judgeTemplate(facts: RolloutFacts, rollout: Rollout): RolloutDecision | null {
  const { assessment, asked, updated, canarySeconds } = facts;
  const why = whyFailed(facts, { updated, canarySeconds, since: rollout.since });
  if (why !== null) {
    return fail(facts, rollout, why);
  }
  if (rollout.phase === "Canary") {
    return watchCanary(facts, rollout);
  }
  const ready = updated.filter((pod) => pod.ready);
  if (assessment.leader === null || ready.length < assessment.quorum.voters) {
    return null;
  }
  const kept = { proven: asProven(asked) };
  return enter({ ...facts, kept }, { phase: "Complete", message: "all members have the template" });
}

function fail(facts: RolloutFacts, rollout: Rollout, why: string): RolloutDecision {
  const phase = mayGoBack(facts, rollout) ? "TakenBack" : "Held";
  return enter(facts, { ...rollout, phase, message: why });
}

function mayGoBack(facts: RolloutFacts, rollout: Rollout): boolean {
  const { observation, asked, proven } = facts;
  return (
    podsWith(proven, voterPods(facts)).length > 0 &&
    proven?.hasCertificates === asked.hasCertificates &&
    rollout.tlsHash === tlsHashOf(observation.cluster)
  );
}

/** Makes a voter with the new template the leader, and waits until it has run long enough. */
function watchCanary(facts: RolloutFacts, rollout: Rollout): RolloutDecision | null {
  const { view, updated, canarySeconds, nowMs, kept } = facts;
  const leaderUid = facts.assessment.leader?.pod.uid;
  const pod =
    updated.find(({ uid }) => uid === rollout.canary?.podUID) ??
    updated.find(({ uid }) => uid === leaderUid) ??
    updated.find(({ ready }) => ready);
  const member = view?.voters.find(({ podName }) => podName === pod?.name);
  if (view === null || pod?.ready !== true || member?.isHealthy !== true) {
    return null;
  }
  const canary = rollout.canary?.podUID === pod.uid ? rollout.canary : undefined;
  if (canary?.leads === true) {
    const message = `${pod.name} has run for ${canarySeconds} s, so the other members follow`;
    return hasLasted(canary.since, canarySeconds, nowMs)
      ? {
          ...enter(facts, { ...rollout, phase: "Rolling", message }),
          events: [{ type: "Normal", reason: "CanaryPassed", action: "Rollout", message }],
        }
      : null;
  }
  const transfers = canary?.transfers ?? 0;
  const seen = { podName: pod.name, podUID: pod.uid, transfers, since: rfc3339(nowMs) };
  if (pod.uid === leaderUid) {
    const until = rfc3339(nowMs + canarySeconds * 1000);
    const message = `${pod.name} leads with the new pod template, and must run until ${until}`;
    return { rollout: { ...rollout, ...kept, message, canary: { ...seen, leads: true } } };
  }
  if (canary !== undefined && !hasLasted(canary.since, TRANSFER_PAUSE_SECONDS, nowMs)) {
    return null;
  }
  if (transfers >= TRANSFERS_MAX) {
    return fail(facts, rollout, `${pod.name} did not take the leadership in ${transfers} attempts`);
  }
  const next = { ...seen, transfers: transfers + 1, leads: false };
  return { rollout: { ...rollout, ...kept, canary: next }, handOver: transferTo(view, member) };
}
