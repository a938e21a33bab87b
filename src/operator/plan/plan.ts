import { isDeepStrictEqual } from "node:util";
import { judge, type Verdicts } from "../verdicts/judge.ts";
import { type BackoffOptions, exponentialMs } from "../../utils/backoff.ts";
import { assertNever } from "../../utils/assert.ts";
import { FINALIZER, isSuspended } from "../crd/api-types.ts";
import type { JoinTimeoutStatus, RaftClusterStatus, ClusterEvent } from "../crd/api-types.ts";
import { awaitedStage } from "../crd/archive-suspension.ts";
import {
  compactionOfNewCluster,
  historyBoundsOf,
  isBounded,
  isCompactionAsked,
} from "../crd/compaction.ts";
import { newMetricsKey } from "../crd/metrics-key.ts";
import type { StepFailure } from "../verdicts/step-failure.ts";
import type { PodObservation } from "../facts/host.ts";
import { planDeletion } from "./deletion.ts";
import { recordedImage, wantedImage } from "./image.ts";
import {
  abandonedBy,
  abandonedByStart,
  callOfSurvivor,
  decideRecovery,
  stalePods,
  wronglyAbandonedId,
} from "./recovery.ts";
import { copiedCluster, NOT_RESTORED, SECRETS_NOT_FOUND } from "../crd/cluster-record.ts";
import { withPresentVolumes } from "../members/ordinals.ts";
import { activeRestore } from "../crd/restore.ts";
import { decideRestore } from "./restore.ts";
import { planRoll } from "./roll.ts";
import { planRollout, type RolloutPolicy } from "./rollout.ts";
import { provenImage } from "../crd/rollout.ts";
import { transferFrom } from "../members/scale-in.ts";
import { isPlacingMember } from "../members/kept-out.ts";
import { miscountedPods } from "../members/spread.ts";
import { nextUpcomingPods } from "../members/upcoming-pods.ts";
import { scalingPauseMs } from "./pace.ts";
import { volumeChangeOf } from "../members/volume-change.ts";
import type { MembershipIntent } from "../members/intent.ts";
import type { Step, StepKind, WaitReason, WorkloadTarget } from "./step.ts";
import { minAvailable, workloadFirstOrdinal, workloadSize } from "./workload.ts";
import { retainedFor } from "../crd/retention.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { computeStatus, differsMaterially } from "../verdicts/status.ts";
import { planResize } from "./volume-growth.ts";
import { repositoryOf } from "../crd/node-images.ts";
import { firstRecord, lacksFirstPolicy } from "../verdicts/tls-record.ts";
import type { Transients } from "../verdicts/transients.ts";
import { statusEvents } from "../verdicts/transition-events.ts";
import type { EventReason } from "../crd/reasons.ts";
import { findOldMembers } from "../facts/old-members.ts";
import { firstAuthMode, lacksFirstMode, whyLoginImpossible } from "../verdicts/founding.ts";

export interface PlanContext {
  readonly defaults: {
    /** The nodes' container image if neither the spec, the status nor the StatefulSet names one. */
    readonly image: string;
    /**
     * The CPU architectures that the default image runs on, named as in the label
     * `kubernetes.io/arch`.
     */
    readonly architectures?: readonly string[];
    /** Interval between reconciles while nothing changes. */
    readonly steadyRequeueMs: number;
    /** Interval between reconciles while a change is in progress. */
    readonly progressRequeueMs: number;
  };
  /**
   * The id to use if this reconcile creates a new cluster. It is recorded in the status before any
   * node gets it.
   */
  readonly newClusterId: string;
  /**
   * The values with which the operator last wrote the StatefulSet and the cluster's other objects
   * for this generation of the spec. It is null if writing them is due again, for example to undo
   * changes made by hand.
   */
  readonly ensured: Ensured | null;
  /** The operator's failed action, if any, which the resource's status has to report. */
  readonly failure: StepFailure | null;
  /**
   * The kinds of steps (the operator's actions) that cannot be executed in this reconcile. Planning
   * continues with steps that do not depend on them.
   */
  readonly skipped?: ReadonlySet<StepKind>;
  /**
   * This operator's name in the status, and whether it is time to refresh its heartbeat there. It
   * is absent where there can be only one operator.
   */
  readonly operator?: { readonly name: string; readonly isDue: boolean };
  /**
   * Why a rolling update cannot restart its next pod yet, as a clause for a message. It is absent
   * if the update is not waiting.
   */
  readonly rollWaits?: string | undefined;
  /** The filter that keeps short-lived states out of the resource's status conditions. */
  readonly transients?: Transients;
  /**
   * True if the PodDisruptionBudget allows drains to stop too many pods, so that no member may be
   * added or removed. Default false.
   */
  readonly budgetTooLoose?: boolean;
  /** How new pod templates are tested. Without it, they reach all members untested. */
  readonly rollouts?: RolloutPolicy | undefined;
}

export interface Ensured extends WorkloadTarget {
  /**
   * True if the operator has already written the StatefulSet and the cluster's other objects in
   * this reconcile, or was refused. If they still differ from what is wanted, writing them again
   * right now would not help.
   */
  readonly inThisPass: boolean;
}

/** The pause before a member that did not join is tried again. It doubles with each attempt. */
const JOIN_RETRY: BackoffOptions = { baseMs: 600_000, maxMs: 6 * 3600_000 };

type Wait = Extract<Step, { kind: "wait" }>;
export type StatusUpdate = Extract<Step, { kind: "writeStatus" }>;

interface Facts extends Verdicts {
  readonly context: PlanContext;
  /** The image that the pods should have. */
  readonly image: string;
}

/**
 * Returns the operator's next action to bring the cluster closer to its spec. The only side effects
 * are that `context.transients` remembers the status conditions, and that the fleet reserves a
 * place for a rollout.
 */
export function plan(verdicts: Verdicts, context: PlanContext): Step {
  const facts = factsOf(verdicts, context);
  const step = decide(facts);
  return step.kind === "wait" ? updateStatus(facts, step) : step;
}

/** Returns a step that only updates the status, or null if the status is up to date. */
export function planStatus(verdicts: Verdicts, context: PlanContext): StatusUpdate | null {
  const facts = factsOf(verdicts, context);
  const step = updateStatus(facts, wait(facts, "StepFailed"));
  return step.kind === "writeStatus" ? step : null;
}

function factsOf(verdicts: Verdicts, context: PlanContext): Facts {
  const image = wantedImage(verdicts.observation, context.defaults.image);
  return { ...verdicts, context, image };
}

/**
 * When the operator has nothing to do but wait, this replaces the `wait` step with a write of the
 * resource's status if that status has changed. It also does so if the operator's heartbeat is due,
 * which is a timestamp in the status that shows other operators that the resource is managed.
 */
function updateStatus(facts: Facts, step: Wait): Wait | StatusUpdate {
  const { observation, context } = facts;
  const status = statusOf(facts, context.failure);
  const dueInMs = context.transients?.dueInMs(facts.nowMs) ?? Infinity;
  const requeueAfterMs = step.requeueAfterMs && Math.min(step.requeueAfterMs, dueInMs);
  const { cluster } = observation;
  const isNews = context.operator?.isDue === true || differsMaterially(cluster.status, status);
  const ended = cluster.metadata.deletionTimestamp !== undefined && step.reason === "NotOurs";
  return ended || !isNews
    ? { ...step, requeueAfterMs }
    : {
        kind: "writeStatus",
        status,
        events: statusEvents(cluster, status),
        requeueAfterMs,
      };
}

function statusOf(facts: Facts, failure: StepFailure | null): RaftClusterStatus {
  const { operator, rollWaits, transients } = facts.context;
  return computeStatus(facts, {
    failure,
    image: recordedImage(facts.observation, facts.image),
    operator: operator?.name ?? null,
    transients,
    rollWaits,
  });
}

function decide(facts: Facts): Step {
  const { observation, context } = facts;
  const { metadata, spec } = observation.cluster;
  if (spec.paused) {
    return wait(facts, "Paused");
  }
  if (metadata.deletionTimestamp !== undefined) {
    const step = planDeletion(observation);
    return typeof step === "string" ? wait(facts, step) : step;
  }
  if (typeof observation.copyWaits === "string") {
    return wait(facts, "Undecided");
  }
  const isSkipped = (kind: StepKind): boolean => context.skipped?.has(kind) === true;
  // A new StorageClass is recorded before the StatefulSet gets it, because afterwards nothing would
  // show that the user has changed it.
  const recordedClass = observation.cluster.status?.replacements?.volumeChange?.storageClassName;
  const newClass = volumeChangeOf(facts)?.record.storageClassName;
  if (newClass !== undefined && recordedClass === undefined) {
    return { kind: "recordVolumeChange", ...presentStatus(facts) };
  }
  // Volumes are resized first, because everything else may be waiting for space on a full volume.
  const resize = isSkipped("resizeVolume") ? null : planResize(observation);
  if (resize !== null) {
    return resize;
  }
  // If the API server refuses to add the operator's finalizer to the resource, a cluster that
  // already has a StatefulSet is still repaired without it. Only a new cluster has to wait for the
  // finalizer.
  const goesWithout = isSkipped("addFinalizer") && observation.workload !== null;
  if (metadata.finalizers?.includes(FINALIZER) !== true && !goesWithout) {
    return { kind: "addFinalizer" };
  }
  const tls = firstRecord(observation);
  if (tls !== null) {
    const decisions = { tls, ...imageRecord(facts) };
    return { kind: "recordTls", ...decided(withOutdatedPods(facts), decisions, []) };
  }
  const wrongEntry = isSkipped("clearWrongAbandonment") ? null : wronglyAbandonedId(facts);
  if (wrongEntry !== null) {
    return { kind: "clearWrongAbandonment", clusterId: wrongEntry };
  }
  const rollout = rolloutStep(facts);
  if (rollout !== null) {
    return rollout;
  }
  if (isSuspended(spec)) {
    return suspensionStep(facts);
  }
  // The members may be silent only to the operator, and a pod that it stopped could not return.
  if ((observation.missingCredentials ?? []).length > 0) {
    return ensureStep(facts) ?? wait(facts, "Undecided");
  }
  if (!isSkipped("recordUpcomingPods") && haveUpcomingPodsChanged(facts)) {
    return { kind: "recordUpcomingPods", ...presentStatus(facts) };
  }
  const roll = (): Step | null => (isSkipped("deletePod") ? null : planRoll(facts));
  // The marks come before every step that makes the scheduler place a new volume.
  const miscounted = isSkipped("setCounted") ? [] : miscountedPods(facts);
  if (miscounted.length > 0) {
    return { kind: "setCounted", pods: miscounted };
  }
  const step =
    ensureStep(facts) ??
    restoreStep(facts) ??
    recoveryStep(facts) ??
    roll() ??
    decideIdentity(facts);
  return isPlacingMember(facts) && startsVolume(step, facts) ? wait(facts, "Scaling") : step;
}

function presentStatus(facts: Facts): Pick<StatusUpdate, "status" | "events"> {
  const status = statusOf(facts, null);
  return { status, events: statusEvents(facts.observation.cluster, status) };
}

function rolloutStep(facts: Facts): Step | null {
  const decision = facts.context.rollouts && planRollout(facts, facts.context.rollouts);
  if (!decision) {
    return null;
  }
  const { rollout, events = [], handOver = null } = decision;
  const { operation } = facts.observation.cluster.status ?? {};
  const decisions = { ...(operation && { operation }), rollout };
  return { kind: "recordRollout", handOver, ...decided(facts, decisions, events) };
}

/** An older CRD drops the list from the status. The pods then start one at a time. */
function haveUpcomingPodsChanged(facts: Facts): boolean {
  const listed = facts.observation.cluster.status?.upcomingPods;
  return listed !== undefined && !isDeepStrictEqual(listed, nextUpcomingPods(facts) ?? []);
}

/** Whether a step makes the StatefulSet create a volume that is spread against the members. */
function startsVolume(step: Step, { observation: { volumes } }: Facts): boolean {
  if (step.kind !== "ensure") {
    return step.kind === "discardVolume";
  }
  const { firstOrdinal = 0, size } = step.workload;
  const present = volumes.filter(({ ordinal }) => ordinal >= firstOrdinal && ordinal < size);
  return present.length < size - firstOrdinal;
}

/**
 * Returns the next step for a suspended cluster. Its members keep running until the continuous
 * backup, if there is one, has caught up with them.
 */
function suspensionStep(facts: Facts): Step {
  const stage = awaitedStage(facts.observation.cluster, facts.nowMs);
  const stop = stage === "CatchingUp" ? null : ensureStep(facts);
  return stop ?? wait(facts, stage === null ? "Suspended" : "Archiving");
}

/**
 * Returns the facts with all pods marked as outdated, unless the StatefulSet already mounts TLS
 * certificates. It is used when the operator decides to give the nodes certificates, because pods
 * without them no longer match the spec.
 */
function withOutdatedPods(facts: Facts): Facts {
  const { observation } = facts;
  if (observation.workload?.hasCertificates ?? false) {
    return facts;
  }
  const pods = observation.pods.map((seen) => ({
    ...seen,
    pod: { ...seen.pod, upToDate: false, outdatedBy: "spec" as const },
  }));
  return { ...facts, observation: { ...observation, pods } };
}

/**
 * Returns the status field that records which CPU architectures the node image supports. A new
 * cluster gets the architectures of the operator's default image. An existing cluster keeps the
 * value that it had, because a new value would change its pod template. If the status was lost,
 * that value is taken from a copy on the StatefulSet.
 */
function imageRecord({
  observation: { workload, cluster },
  context: { defaults },
}: Facts): Pick<RaftClusterStatus, "nodeImages"> {
  const { image, architectures } = defaults;
  const isNew = workload === null && cluster.status?.clusterID === undefined;
  const nodeImages = isNew
    ? architectures && { repository: repositoryOf(image), architectures }
    : (cluster.status?.nodeImages ?? workload?.nodeImages ?? undefined);
  return nodeImages === undefined ? {} : { nodeImages };
}

function restoreStep(facts: Facts): Step | null {
  const { newClusterId, failure, skipped } = facts.context;
  const isRefused = skipped?.has("fillRestoreVolume") === true && failure?.needsPerson === true;
  const refusal = isRefused && failure.step === "fillRestoreVolume" ? failure.message : null;
  const image = provenImage(facts.observation.cluster) ?? facts.image;
  const decision = decideRestore({ ...facts, image, newClusterId, refusal });
  if (decision?.kind !== "record") {
    return decision?.step ?? null;
  }
  const { fields, events, abandon = [], stale = [] } = decision;
  const { operation } = facts.observation.cluster.status ?? {};
  // Abandoning the old cluster also ends a recovery of it that was waiting for its survivor.
  const before = fields.abandoned === undefined ? facts : withoutRecovery(facts);
  const written = decided(before, { ...(operation && { operation }), ...fields }, events);
  return { kind: "advanceRestore", abandon, stale, ...written };
}

function recoveryStep(facts: Facts): Step | null {
  const { observation, context } = facts;
  const decision = decideRecovery(facts);
  switch (decision?.kind) {
    case undefined:
      return null;
    case "wait":
      return wait(facts, "NodeStarting");
    case "refuse":
      return {
        kind: "forgetRecoveryRequest",
        events: [recoveryEvent("Warning", "RecoveryRefused", `not recovered: ${decision.why}`)],
      };
    case "forgetRequest":
      return { kind: "forgetRecoveryRequest", events: [] };
    case "reserve": {
      const { pod, node } = decision.survivor;
      const recovery = {
        podName: pod.name,
        storeID: node.storeId,
        clusterID: context.newClusterId,
        abandonedClusterID: node.clusterId,
        down: decision.down,
        startedAt: rfc3339(facts.nowMs),
      };
      const message = `the quorum is lost: beginning the new cluster ${recovery.clusterID} with ${pod.name}`;
      const event = recoveryEvent("Warning", "Recovering", message);
      return {
        kind: "reserveRecovery",
        ...decided(facts, { recovery, ...abandonedByStart(observation, decision) }, [event]),
      };
    }
    case "recover":
      return { kind: "recover", ...callOfSurvivor(decision) };
    case "giveUp": {
      const message = `not recovered: ${decision.why}`;
      return {
        kind: "giveUpRecovery",
        ...callOfSurvivor(decision),
        ...decided(withoutRecovery(facts), {}, [
          recoveryEvent("Normal", "RecoveryGivenUp", message),
        ]),
      };
    }
    case "finish": {
      const { recovery, survivor } = decision;
      const { nextNodeID = "1", members = [] } = observation.cluster.status ?? {};
      const highest = Math.max(Number(nextNodeID) - 1, survivor.node.highestNodeId);
      const decisions = {
        ...retainedFor(observation.retained, recovery.abandonedClusterID),
        clusterID: recovery.clusterID,
        nextNodeID: String(highest + 1),
        members: members.filter(({ storeID }) => storeID === recovery.storeID),
        abandoned: abandonedBy(observation, decision),
      };
      const message = `${survivor.pod.name} is the first member of the new cluster`;
      return {
        kind: "endRecovery",
        stale: stalePods(observation, decision),
        ...decided(withoutRecovery(facts), decisions, [
          recoveryEvent("Normal", "Recovered", message),
        ]),
      };
    }
    default:
      return assertNever(decision);
  }
}

function recoveryEvent(
  type: ClusterEvent["type"],
  reason: EventReason,
  message: string,
): ClusterEvent {
  return { type, reason, action: "Recover", message };
}

function withoutRecovery(facts: Facts): Facts {
  const { cluster } = facts.observation;
  const { recovery: _over, ...status } = cluster.status ?? {};
  return { ...facts, observation: { ...facts.observation, cluster: { ...cluster, status } } };
}

function wait(facts: Facts, reason: WaitReason): Wait {
  const { context, observation } = facts;
  const quiet: readonly WaitReason[] = [
    "Steady",
    "Paused",
    "Suspended",
    "IdentityMismatch",
    "VolumeLost",
  ];
  const { steadyRequeueMs, progressRequeueMs } = context.defaults;
  const isRestoring = reason !== "Paused" && activeRestore(observation.cluster) !== null;
  const isScaling =
    reason === "Scaling" || observation.cluster.status?.operation?.type === "Bootstrap";
  const busyMs = isScaling ? scalingPauseMs(facts, progressRequeueMs) : progressRequeueMs;
  const requeueAfterMs = quiet.includes(reason) && !isRestoring ? steadyRequeueMs : busyMs;
  return { kind: "wait", requeueAfterMs: reason === "NotOurs" ? null : requeueAfterMs, reason };
}

function ensureStep(facts: Facts): Step | null {
  const { image } = facts;
  const { ensured } = facts.context;
  const { workload } = facts.observation;
  const size = workloadSize(facts);
  const firstOrdinal = workloadFirstOrdinal(facts);
  const target = { size, firstOrdinal, image, minAvailable: minAvailable(facts, size) };
  const made =
    ensured?.size === size &&
    ensured.firstOrdinal === firstOrdinal &&
    ensured.image === image &&
    ensured.minAvailable === target.minAvailable;
  const asMade =
    workload !== null &&
    workload.upToDate &&
    !workload.needsRepair &&
    workload.size === size &&
    (workload.firstOrdinal ?? 0) === (firstOrdinal ?? 0) &&
    workload.image === image;
  return made && (asMade || ensured.inThisPass)
    ? null
    : {
        kind: "ensure",
        workload: target,
        observedSize: workload?.size ?? null,
        observedVersion: workload?.version ?? null,
      };
}

function decideIdentity(facts: Facts): Step {
  const { identity } = facts.assessment;
  switch (identity.kind) {
    case "undecided":
    case "bootstrapUnknown":
      return wait(facts, "Undecided");
    case "mismatch":
      return wait(facts, "IdentityMismatch");
    case "volumeLost":
      return wait(facts, "VolumeLost");
    case "allUnassigned":
      return decideEmpty(facts, identity.first);
    case "adoptable":
      return identity.leader === null ? wait(facts, "NoLeader") : adopt(facts, identity.clusterId);
    case "bootstrapDue":
      if (lacksFirstPolicy(facts.observation)) {
        return wait(facts, "NodeStarting");
      }
      return {
        kind: "bootstrap",
        ordinal: identity.pod.ordinal,
        podName: identity.pod.name,
        adminAddress: identity.pod.adminAddress,
        call: {
          clusterId: facts.observation.cluster.status?.clusterID ?? "",
          nodeId: identity.nodeId,
          storeId: identity.storeId,
          peerAddress: identity.pod.peerAddress,
          authMode: firstAuthMode(facts.observation),
        },
      };
    case "established":
      return lacksFirstMode(facts.observation) ? wait(facts, "NotReady") : decideMembers(facts);
    default:
      return assertNever(identity);
  }
}

/** Decides whether a new cluster is bootstrapped, once no volume is known to belong to one. */
function decideEmpty(facts: Facts, first: Parameters<typeof reserveBootstrap>[1]): Step {
  const { cluster } = facts.observation;
  if (activeRestore(cluster) !== null) {
    return wait(facts, "Undecided");
  }
  // A copy whose volumes were not restored keeps its cluster, which then reports them as lost. An
  // empty cluster would serve the old clients, and get another backup folder.
  const copied = copiedCluster(cluster);
  if (copied !== null) {
    return adopt(facts, copied.clusterID);
  }
  if ((findOldMembers(facts.observation) ?? whyLoginImpossible(facts.observation)) !== null) {
    return wait(facts, "Undecided");
  }
  // Bootstrapping waits while the API server refuses the StatefulSet and a person has to fix the
  // spec, because once the cluster exists, correcting its storage class means replacing every
  // member.
  return facts.context.failure?.step === "ensure" && facts.context.failure.needsPerson
    ? wait(facts, "StepFailed")
    : reserveBootstrap(facts, first);
}

function decideMembers(facts: Facts): Step {
  const { membership } = facts;
  switch (membership.kind) {
    case "act":
      return facts.context.budgetTooLoose === true && MEMBER_STEPS.has(membership.intent.kind)
        ? wait(facts, "StepFailed")
        : intentStep(facts, membership.intent);
    case "leaderUnknown":
      return wait(facts, "NoLeader");
    case "wait":
      return wait(facts, "Scaling");
    case "idle":
      return moveStep(facts) ?? wait(facts, isSettled(facts) ? "Steady" : "NotReady");
    case "blocked":
      return wait(facts, isSettled(facts) ? "Steady" : "NotReady");
    default:
      return assertNever(membership);
  }
}

function moveStep(facts: Facts): Step | null {
  const { assessment, view, context, move } = facts;
  if (move === null) {
    return null;
  }
  const { name: podName, uid, ordinal } = move.pod;
  switch (move.kind) {
    case "reserve": {
      const startedAt = rfc3339(facts.nowMs);
      const record = { podName, podUID: uid, machine: move.machine, startedAt };
      const requeueAfterMs = context.defaults.steadyRequeueMs;
      return { kind: "writeStatus", ...decided(facts, { move: record }, []), requeueAfterMs };
    }
    case "due": {
      const isLeader = assessment.leader?.pod.uid === uid;
      const handOver =
        isLeader && view !== null ? transferFrom(view, String(view.leader.nodeId)) : null;
      const { because } = move;
      return {
        kind: "deletePod",
        ordinal,
        uid,
        podName,
        reason: "MovingMember",
        because,
        evict: true,
        handOver,
      };
    }
    default:
      return assertNever(move.kind);
  }
}

/**
 * The operator's actions that change the number of voters or of pods without a vote. They have to
 * wait while the PodDisruptionBudget allows a drain to stop too many pods.
 */
const MEMBER_STEPS: ReadonlySet<MembershipIntent["kind"]> = new Set([
  "join",
  "addLearnerNode",
  "addNode",
  "removeNode",
]);

const RESERVE_STEPS = {
  AddMember: "reserveAddition",
  RemoveMember: "reserveRemoval",
  ReplaceMember: "reserveReplacement",
} as const;

function intentStep(facts: Facts, intent: MembershipIntent): Step {
  switch (intent.kind) {
    case "reserve": {
      const { operation, highestNodeId } = intent;
      return {
        kind: RESERVE_STEPS[operation.type],
        ...decided(facts, { operation, nextNodeID: String(highestNodeId + 1) }, [intent.event]),
      };
    }
    case "amend":
      return { kind: "amendOperation", ...decided(facts, { operation: intent.operation }, []) };
    case "end": {
      const joinTimeout =
        intent.joinTimeout === null ? null : joinTimeoutOf(facts, intent.joinTimeout);
      const ended = withoutJoinTimeout(facts);
      const { abandoned } = intent;
      const fields = { ...(joinTimeout && { joinTimeout }), ...(abandoned && { abandoned }) };
      return { kind: "endOperation", ...decided(ended, fields, [intent.event]) };
    }
    case "join":
    case "addLearnerNode":
    case "addNode":
    case "removeNode":
    case "transferLeadership":
    case "startScrub":
    case "discardVolume":
    case "deleteVolume":
      return intent;
    default:
      return assertNever(intent);
  }
}

function withoutJoinTimeout(facts: Facts): Facts {
  const { cluster } = facts.observation;
  const { joinTimeout: _past, ...status } = cluster.status ?? {};
  return { ...facts, observation: { ...facts.observation, cluster: { ...cluster, status } } };
}

function joinTimeoutOf({ observation, view, nowMs }: Facts, why: string): JoinTimeoutStatus {
  const { metadata, status } = observation.cluster;
  const before = status?.joinTimeout;
  const attempts = before?.generation === metadata.generation ? before.attempts + 1 : 1;
  const pauseMs = view?.lacksThirdVoter === true ? 0 : exponentialMs(JOIN_RETRY, attempts - 1);
  const retryAt = rfc3339(nowMs + pauseMs);
  return {
    generation: metadata.generation,
    attempts,
    retryAt,
    message: `${why}; the operator retries at ${retryAt}, or when the spec changes`,
  };
}

/**
 * Whether the cluster is ready, waits for other clusters, or is available and waiting for the user.
 * In these cases there is no reason to reconcile again soon.
 */
function isSettled({ conditions: { Ready, Stalled, Available } }: Facts): boolean {
  return (
    Ready.status === "True" ||
    Ready.reason === "RolloutQueued" ||
    (Stalled.status === "True" && Available.status === "True")
  );
}

function reserveBootstrap(
  facts: Facts,
  first: { readonly pod: PodObservation; readonly storeId: string },
): Step {
  const nodeId = Math.max(1, Number(facts.observation.cluster.status?.nextNodeID ?? 1));
  const decisions = {
    clusterID: facts.context.newClusterId,
    nextNodeID: String(nodeId + 1),
    compaction: compactionOfNewCluster(facts.observation.cluster.spec),
    ...newMetricsKey(facts.observation.adminToken, facts.context.newClusterId),
    operation: {
      type: "Bootstrap",
      nodeID: String(nodeId),
      ordinal: first.pod.ordinal,
      storeID: first.storeId,
      startedAt: rfc3339(facts.nowMs),
    },
  } as const;
  const event: ClusterEvent = {
    type: "Normal",
    reason: "Bootstrapping",
    action: "Bootstrap",
    message: `creating cluster ${facts.context.newClusterId} with node ${nodeId} on ${first.pod.name}`,
  };
  return { kind: "reserveBootstrap", ...decided(facts, decisions, [event]) };
}

function adopt(facts: Facts, clusterId: string): Step {
  const { cluster, pods } = facts.observation;
  const assigned = pods.flatMap(({ report }) =>
    report.kind === "answered" && report.status.state === "Assigned" ? [report.status] : [],
  );
  const highest = Math.max(
    Number(cluster.status?.nextNodeID ?? 1) - 1,
    ...assigned.flatMap(({ nodeId, highestNodeId }) => [nodeId, highestNodeId]),
  );
  // The operator is taking over a running cluster whose status was lost. The nodes still know how
  // much key history to keep, so these limits are recorded in the status again. That is skipped if
  // the spec sets limits, because a copy of them in the status would stay in force after the user
  // removes them from the spec. It is also skipped if a status was retained with the volumes,
  // because the nodes may still have the limits from the spec of a deleted resource.
  const isRetained = facts.observation.retained?.clusterIDs.includes(clusterId) === true;
  const compaction =
    isCompactionAsked(cluster.spec) || isRetained
      ? undefined
      : assigned.map(({ historyBounds }) => historyBounds).find(isBounded);
  const { abandoned, ...retained } = retainedFor(facts.observation.retained, clusterId);
  const recovered = {
    ...retained,
    ...(abandoned && { abandoned: withPresentVolumes(abandoned, facts) }),
    ...(compaction === undefined ? {} : { compaction }),
  };
  const status = { ...cluster.status, ...recovered };
  const isKept = !isBounded(historyBoundsOf({ spec: cluster.spec, status }));
  const event: ClusterEvent = {
    type: "Normal",
    reason: "Adopted",
    action: "Adopt",
    message: `took over cluster ${clusterId}, ${assigned.length > 0 ? "found on the volumes" : "which this copy of the resource names"}${isKept ? "; all of its history is kept unless spec.compaction is set" : ""}`,
  };
  const decisions = { clusterID: clusterId, nextNodeID: String(highest + 1), ...recovered };
  const events = [
    event,
    ...(cluster.spec.bootstrap?.restore === undefined ? [] : [NOT_RESTORED]),
    ...(facts.observation.usesSecrets === true && !isRetained ? [SECRETS_NOT_FOUND] : []),
  ];
  return { kind: "adopt", ...decided(facts, decisions, events) };
}

/**
 * Computes the resource's status with the fields in `decisions` set, and the events to emit with
 * it. The status's record of the bootstrap or membership change in progress (`operation`) is
 * removed unless `decisions` sets it.
 */
function decided(
  { observation, context, nowMs, mayMove, isSuspensionPostponed }: Facts,
  decisions: Pick<
    RaftClusterStatus,
    | "clusterID"
    | "nextNodeID"
    | "compaction"
    | "metricsKey"
    | "operation"
    | "joinTimeout"
    | "move"
    | "rollout"
    | "tls"
    | "nodeImages"
    | "members"
    | "recovery"
    | "restore"
    | "abandoned"
  >,
  events: readonly ClusterEvent[],
): { readonly status: RaftClusterStatus; readonly events: readonly ClusterEvent[] } {
  const { cluster } = observation;
  const { operation: _over, ...before } = cluster.status ?? {};
  const recorded = { ...cluster, status: { ...before, ...decisions } };
  const verdicts = judge(
    { ...observation, cluster: recorded },
    { nowMs, mayMove, isSuspensionPostponed },
  );
  const status = statusOf(factsOf(verdicts, context), null);
  return { status, events: [...events, ...statusEvents(cluster, status)] };
}
