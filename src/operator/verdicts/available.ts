import type { Assessment } from "../members/assess.ts";
import { isStoppedByDamage } from "../members/damage.ts";
import { assignedPods } from "../members/identity.ts";
import { deletionSentence, silentPods } from "./silence.ts";
import {
  conditionOf,
  type ConditionFacts,
  no,
  unknown,
  yes,
  kept,
  type VerdictOf,
} from "./verdict.ts";
import { lacksFirstMode, whyLoginImpossible } from "./founding.ts";

/**
 * Computes the status condition Initialized. A cluster is created exactly once, so the condition
 * stays True whatever happens later.
 */
export function initializedVerdict(facts: ConditionFacts): VerdictOf<"Initialized"> {
  const { observation, assessment } = facts;
  const { cluster } = observation;
  const { clusterID, operation } = cluster.status ?? {};
  const before = conditionOf(cluster, "Initialized");
  const isMade = operation?.type !== "Bootstrap" || bootstrapConfirmed(facts);
  if (clusterID !== undefined && (isMade || before?.status === "True")) {
    return yes("BootstrapCompleted", `cluster ${clusterID} exists`);
  }
  if (before?.status === "True") {
    return kept(before);
  }
  const { identity } = assessment;
  const awaited =
    assessment.leader === null
      ? "the first member has not formed a quorum yet"
      : "the authentication mode is not in force yet";
  const message = "message" in identity ? identity.message : awaited;
  return no("BootstrapPending", whyLoginImpossible(observation) ?? message);
}

/**
 * Whether the bootstrap that the status records is complete: the first member responds with the ids
 * that were reserved for it, is the leader, and enforces the authentication mode.
 */
export function bootstrapConfirmed({
  observation,
  assessment: { identity, leader },
}: Pick<ConditionFacts, "observation" | "assessment">): boolean {
  return identity.kind === "established" && leader !== null && !lacksFirstMode(observation);
}

export function availableVerdict(facts: ConditionFacts): VerdictOf<"Available"> {
  const { observation, assessment } = facts;
  const { leader, quorum, silentVoters } = assessment;
  if (observation.cluster.metadata.deletionTimestamp !== undefined) {
    return no("Deleting", deletionSentence(facts));
  }
  if (observation.cluster.status?.clusterID === undefined) {
    return no("NotInitialized", "no cluster exists yet");
  }
  const unreachable = unknown(
    "AdminUnreachable",
    `the operator cannot reach a majority, which may still serve clients: ${silentPods(facts)}`,
  );
  if (leader !== null) {
    if (quorum.healthyVoters >= quorum.required) {
      return yes("QuorumHealthy", quorumSentence(quorum));
    }
    if (!leader.node.ready) {
      return no(
        "NodeNotReady",
        `${leader.pod.name} leads but is not ready: ${leader.node.notReadyReason}`,
      );
    }
    return quorum.healthyVoters + silentVoters >= quorum.required
      ? unreachable
      : no("QuorumLost", quorumSentence(quorum));
  }
  const answering = observation.pods.filter(
    ({ report }) =>
      report.kind === "answered" &&
      report.status.state === "Assigned" &&
      !isStoppedByDamage(report.status),
  ).length;
  const required = Math.max(1, quorum.required);
  if (answering >= required) {
    return no("NoLeader", "the cluster has no leader: an election is still in progress");
  }
  if (answering + silentVoters >= required) {
    return unreachable;
  }
  const stopped = assignedPods(observation)
    .filter(({ node }) => isStoppedByDamage(node))
    .map(({ pod }) => `${pod.name} (its volume is damaged)`);
  const why = [silentPods(facts), ...stopped].filter((text) => text !== "").join(", ");
  return no(
    "QuorumLost",
    why === ""
      ? strangersSentence(facts)
      : `the quorum is lost because members are not running: ${why}`,
  );
}

/**
 * Explains a lost quorum when all pods run and respond, but too few of them are members because
 * their volumes are new.
 */
function strangersSentence({ observation }: ConditionFacts): string {
  const names = observation.pods.map(({ pod }) => pod.name).join(", ");
  return names === ""
    ? "no member is running"
    : `too few members are running; the only pods are ${names}`;
}

function quorumSentence(quorum: Assessment["quorum"]): string {
  return `${quorum.healthyVoters} of ${quorum.voters} voters are healthy, ${quorum.required} are needed`;
}
