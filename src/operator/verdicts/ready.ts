import {
  copied,
  type MemberChangeReason,
  SPEC_CHANGE_REASONS,
  type SpecChangeReason,
} from "../crd/reasons.ts";
import { activeRestore } from "../crd/restore.ts";
import { restartReasonOf } from "../facts/ask-pod.ts";
import { isRestarting } from "./restarting.ts";
import { rolloutVerdict } from "./rollout.ts";
import { deletionSentence } from "./silence.ts";
import type { Verdict } from "./transients.ts";
import { type ConditionFacts, no, yes, type VerdictOf } from "./verdict.ts";
import { whyStuckOnOldMembers } from "./members-too-old.ts";
import { appUserVerdict } from "./founding.ts";
import { missingSecretsSentence } from "./missing-secrets.ts";

/**
 * The inputs of the status condition Ready: what the operator knows about the cluster, and the
 * other conditions that Ready sums up.
 */
interface ReadyFacts {
  readonly facts: ConditionFacts;
  readonly initialized: VerdictOf<"Initialized">;
  readonly available: VerdictOf<"Available">;
  readonly scaleBlocked: Verdict;
  readonly upToDate: Verdict;
}

function isSpecChange(reason: string): reason is SpecChangeReason {
  return SPEC_CHANGE_REASONS.some((known) => known === reason);
}

/**
 * Computes the status condition Ready, which is True if the cluster serves clients and runs as
 * specified. Otherwise the result gives the most serious reason why it does not.
 */
export function readyVerdict(input: ReadyFacts): VerdictOf<"Ready"> {
  const { facts } = input;
  const { voters } = facts.assessment.quorum;
  const { replicas } = facts.observation.cluster.spec;
  return (
    whyNoCluster(facts) ??
    whyStuck(facts) ??
    whyClientsWait(facts) ??
    whyNotServing(input) ??
    whyNotAsSpecified(input) ??
    whyMembersAreNotReady(facts) ??
    whyNotSuspended(facts) ??
    appUserVerdict(facts.observation) ??
    // Waiting for other clusters comes last, so that it hides no problem of this one.
    rolloutVerdict(facts.observation.cluster) ??
    yes("MembersReady", `${voters} of ${replicas} members are ready`)
  );
}

/**
 * Returns False for the status condition Ready if the cluster is being deleted or restored, if a
 * Secret is missing, or if its volumes are lost or belong to another cluster, and otherwise null.
 */
function whyNoCluster(facts: ConditionFacts): VerdictOf<"Ready"> | null {
  const { identity } = facts.assessment;
  if (facts.observation.cluster.metadata.deletionTimestamp !== undefined) {
    return no("Deleting", deletionSentence(facts));
  }
  const missing = missingSecretsSentence(facts.observation);
  if (missing !== null) {
    return no("SecretMissing", missing);
  }
  const restore = activeRestore(facts.observation.cluster);
  if (restore !== null) {
    const trouble = facts.failure === null ? "" : `; ${facts.failure.message}`;
    return no("Restoring", `${restore.message}${trouble}`);
  }
  switch (identity.kind) {
    case "mismatch":
      return no("IdentityMismatch", identity.message);
    case "volumeLost":
      return no("VolumeLost", identity.message);
    default:
      return null;
  }
}

function whyClientsWait({ observation }: ConditionFacts): VerdictOf<"Ready"> | null {
  const { admissionWait } = observation;
  return admissionWait === undefined
    ? null
    : no(
        "AdmittingClients",
        `the cluster starts from earlier data, so clients wait until the present access is in force: ${admissionWait}`,
      );
}

function whyStuck(facts: ConditionFacts): VerdictOf<"Ready"> | null {
  const message = whyStuckOnOldMembers(facts);
  return message === null ? null : no("MembersTooOld", message);
}

/**
 * Returns False for the status condition Ready if the cluster is unavailable, an action of the
 * operator has failed, or the cluster does not exist yet. They are checked in this order, because
 * an outage is the most serious, and a failed action may explain why there is no cluster yet.
 */
function whyNotServing({ facts, initialized, available }: ReadyFacts): VerdictOf<"Ready"> | null {
  const isInitialized = initialized.status === "True";
  if (isInitialized && available.status !== "True") {
    return no(available.reason, available.message);
  }
  const { failure } = facts;
  if (failure !== null && !failure.blocksScaling && failure.changesNothing !== true) {
    return failure.progress === undefined
      ? no("StepFailed", `${failure.step}: ${failure.message}`)
      : no(failure.progress, failure.message);
  }
  return isInitialized ? null : no(initialized.reason, initialized.message);
}

/**
 * Returns False for the status condition Ready if the cluster serves clients but its members or
 * pods differ from the spec. Otherwise it returns null.
 */
function whyNotAsSpecified({
  facts,
  scaleBlocked,
  upToDate,
}: ReadyFacts): VerdictOf<"Ready"> | null {
  if (scaleBlocked.status === "True") {
    return no("ScaleBlocked", scaleBlocked.message);
  }
  if (upToDate.status === "False" && isSpecChange(upToDate.reason)) {
    return no(upToDate.reason, upToDate.message);
  }
  const change = changeVerdict(facts);
  return change === null ? whyNextRestart(facts) : no(change.reason, change.message);
}

/**
 * Returns False for the status condition Ready if the operator is about to stop a member, even
 * though all members are ready. Otherwise, somebody who stops another member as soon as the cluster
 * is Ready would cause a loss of quorum.
 */
function whyNextRestart({ observation, move }: ConditionFacts): VerdictOf<"Ready"> | null {
  if (move !== null) {
    const { pod, because } = move;
    return no("MovingMember", `${pod.name} moves to another Kubernetes node: ${because}`);
  }
  const due = observation.cluster.spec.paused
    ? []
    : observation.pods.flatMap(({ pod, report }) => {
        const reason = restartReasonOf(report);
        return reason === "" ? [] : [`${pod.name} (${reason})`];
      });
  return due.length === 0 ? null : no("MemberRestarting", `to be restarted: ${due.join(", ")}`);
}

function whyNotSuspended(facts: ConditionFacts): VerdictOf<"Ready"> | null {
  return facts.isSuspensionPostponed
    ? no(
        "ClaimDeleted",
        "all members are ready, but the suspension waits for the rescue of deleted claims, which the condition Degraded describes",
      )
    : null;
}

function whyMembersAreNotReady(facts: ConditionFacts): VerdictOf<"Ready"> | null {
  const { observation, assessment } = facts;
  const unready = assessment.members.filter(({ ready }) => !ready).map(({ podName }) => podName);
  if (unready.length > 0) {
    const names = unready.join(", ");
    return unready.every((name) => isRestarting(facts, name))
      ? no("MemberRestarting", `being restarted: ${names}`)
      : no("MembersNotReady", `not ready: ${names}`);
  }
  const { voters } = assessment.quorum;
  const { replicas } = observation.cluster.spec;
  return voters === replicas
    ? null
    : no("MembersNotReady", `${voters} voters, spec.replicas is ${replicas}`);
}

/**
 * Describes, for a status condition, the membership change that is in progress or due. Returns null
 * if there is none.
 */
function changeVerdict({
  observation,
  assessment,
  membership,
}: ConditionFacts): Verdict<"True", MemberChangeReason> | null {
  if (membership.kind !== "act" && membership.kind !== "wait") {
    return null;
  }
  const { message, phase } = membership;
  const { operation } = observation.cluster.status ?? {};
  if (
    phase === "Scrubbing" ||
    (operation?.type === "RemoveMember" && operation.scrub !== undefined)
  ) {
    return yes("ReplacingMember", message);
  }
  switch (operation?.type) {
    case "AddMember":
      return phase === "CatchingUp" || phase === "Promoting"
        ? yes("PromotingLearner", message)
        : yes("AddingMember", message);
    case "ReplaceMember":
      return yes("ReplacingMember", message);
    case "RemoveMember":
      return yes("RemovingMember", message);
    case "Bootstrap":
    case undefined:
      return assessment.quorum.voters > observation.cluster.spec.replicas
        ? yes("RemovingMember", message)
        : yes("AddingMember", message);
    default:
      return null;
  }
}

/**
 * Computes the status condition Progressing. `ready` and `stalled` are the conditions Ready and
 * Stalled as the status reports them, after short-lived states were filtered out.
 */
export function progressingVerdict(input: {
  readonly facts: ConditionFacts;
  readonly verdicts: { readonly Initialized: Verdict; readonly UpToDate: Verdict };
  readonly ready: Verdict;
  readonly stalled: Verdict;
}): VerdictOf<"Progressing"> {
  const { facts, ready, stalled } = input;
  const { Initialized: initialized, UpToDate: upToDate } = input.verdicts;
  const { cluster } = facts.observation;
  if (cluster.spec.paused) {
    return no("Paused", "spec.paused is true");
  }
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return yes("Deleting", "pods and volumes are being removed");
  }
  if (stalled.status === "True") {
    return no(copied(stalled.reason), stalled.message);
  }
  if (activeRestore(cluster) !== null) {
    return yes("Restoring", ready.message);
  }
  if (facts.failure?.progress !== undefined) {
    return yes(facts.failure.progress, facts.failure.message);
  }
  if (initialized.status !== "True") {
    return yes("Bootstrapping", initialized.message);
  }
  if (isSpecChange(upToDate.reason)) {
    return yes(upToDate.reason, upToDate.message);
  }
  const change = changeVerdict(facts);
  if (change !== null) {
    return change;
  }
  if (ready.reason === "RolloutQueued") {
    return yes("RolloutQueued", ready.message);
  }
  return ready.status === "True"
    ? no("Reconciled", "the cluster runs as specified")
    : yes("WaitingForMembers", ready.message);
}
