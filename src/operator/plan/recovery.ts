import type { AbandonedStatus, RaftClusterStatus, RecoveryStatus } from "../crd/api-types.ts";
import { RECOVER_FROM } from "../crd/api-types.ts";
import { parseRecoverFrom, RECOVER_FROM_FORM } from "../crd/recovery-request.ts";
import { isAbandoned, isWronglyAbandoned } from "../facts/abandoned-clusters.ts";
import type { RecoverCall } from "../admin/admin-client.ts";
import type { PodRemoval } from "../facts/host.ts";
import { isStoppedByDamage } from "../members/damage.ts";
import { type AssignedPod, assignedPods, leaderOf } from "../members/identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { highestRevision } from "../facts/passed-revision.ts";
import { majorityOf, type PlanFacts } from "../members/membership-view.ts";
import { abandonedOrdinals } from "../members/ordinals.ts";
import type { SurvivorCall } from "./step.ts";
import { whyTooOld } from "../facts/old-members.ts";

/**
 * The next step of recovering from a permanent loss of quorum. A user has to ask for the recovery
 * with an annotation that names the surviving member, because the operator cannot tell lost members
 * from members that are only late.
 */
export type RecoveryDecision =
  /**
   * The user's request to recover from quorum loss is invalid, or the cluster can continue without
   * a recovery.
   */
  | { readonly kind: "refuse"; readonly why: string }
  | { readonly kind: "reserve"; readonly survivor: AssignedPod }
  /**
   * The old cluster has regained its quorum before the member chosen to start a new cluster left
   * it, so the recovery is cancelled.
   */
  | {
      readonly kind: "giveUp";
      readonly recovery: RecoveryStatus;
      readonly survivor: AssignedPod;
      readonly why: string;
    }
  | {
      readonly kind: "recover";
      readonly raise: RecoverCall["raise"];
      readonly recovery: RecoveryStatus;
      readonly survivor: AssignedPod;
    }
  /**
   * The surviving member has started the new cluster, and the annotation that asked for the
   * recovery from quorum loss still has to be removed.
   */
  | { readonly kind: "forgetRequest" }
  | { readonly kind: "finish"; readonly recovery: RecoveryStatus; readonly survivor: AssignedPod }
  | { readonly kind: "wait" };

/**
 * Decides the next step of a recovery from a permanent loss of quorum. Returns null if no recovery
 * is requested or in progress.
 */
export function decideRecovery(observation: ClusterObservation): RecoveryDecision | null {
  const { status, metadata } = observation.cluster;
  const request = metadata.annotations?.[RECOVER_FROM];
  const recovery = status?.recovery;
  if (recovery !== undefined) {
    return continueRecovery(observation, recovery, request);
  }
  return request === undefined ? null : startRecovery(observation, request, whyNotLost);
}

function startRecovery(
  observation: ClusterObservation,
  request: string,
  whyNot: typeof whyNotLost,
): RecoveryDecision {
  const tooOld = whyTooOld(observation);
  if (tooOld !== null) {
    return refusalOf(tooOld);
  }
  const parsed = parseRecoverFrom(request);
  if (parsed === null) {
    return refusalOf(`${JSON.stringify(request)} is not ${RECOVER_FROM_FORM}`);
  }
  const { podName, storeId } = parsed;
  const { cluster, pods } = observation;
  const seen = pods.find(({ pod }) => pod.name === podName);
  if (seen === undefined) {
    return refusalOf(`there is no pod ${podName}`);
  }
  const { report } = seen;
  if (report.kind === "unreachable") {
    // A request that a restore has overtaken must not hold up the restored cluster.
    return abandonedOrdinals(observation).includes(seen.pod.ordinal)
      ? refusalOf(`${podName} has no data of this cluster`)
      : { kind: "wait" };
  }
  if (report.status.storeId !== storeId) {
    return refusalOf(`${podName} is on store ${report.status.storeId}, not on ${storeId}`);
  }
  // The member from which the user wants to start a new cluster is read directly from its pod's
  // response. The usual list of members would leave it out if it belongs to a cluster that an
  // earlier recovery from quorum loss has replaced.
  const survivor =
    report.status.state === "Assigned" ? { pod: seen.pod, node: report.status } : null;
  const clusterId = cluster.status?.clusterID ?? survivor?.node.clusterId;
  if (survivor === null || survivor.node.clusterId !== clusterId) {
    return refusalOf(`${podName} has no data of this cluster`);
  }
  if (isStoppedByDamage(survivor.node)) {
    return refusalOf(
      `${podName} has stopped because its volume is damaged: choose another survivor, or restore a backup`,
    );
  }
  const why = isLeftBehind(observation, survivor)
    ? whyReplaced(observation, survivor)
    : whyNot(observation, survivor.node.clusterId);
  return why === null ? { kind: "reserve", survivor } : refusalOf(why);
}

/**
 * Whether the member's cluster was abandoned before this resource had a cluster, as happens if a
 * RaftCluster is deleted during a restore. Its members never serve again, however many respond.
 */
function isLeftBehind({ cluster: { status } }: ClusterObservation, { node }: AssignedPod): boolean {
  return status?.clusterID === undefined && status?.recovery === undefined && isAbandoned(node);
}

function whyReplaced(observation: ClusterObservation, { pod, node }: AssignedPod): string | null {
  const successor = assignedPods(observation).find(
    (other) => other.node.clusterId !== node.clusterId && !isAbandoned(other.node),
  );
  return successor === undefined
    ? null
    : `the cluster of ${pod.name} was replaced by that of ${successor.pod.name}`;
}

function refusalOf(why: string): RecoveryDecision {
  return { kind: "refuse", why };
}

function continueRecovery(
  observation: ClusterObservation,
  recovery: RecoveryStatus,
  request: string | undefined,
): RecoveryDecision {
  const survivor = observation.pods.flatMap(({ pod, report }) =>
    report.kind === "answered" &&
    report.status.state === "Assigned" &&
    report.status.storeId === recovery.storeID
      ? [{ pod, node: report.status }]
      : [],
  )[0];
  if (survivor?.node.clusterId === recovery.clusterID) {
    return request === undefined
      ? { kind: "finish", recovery, survivor }
      : { kind: "forgetRequest" };
  }
  // A recovery from quorum loss starts a new cluster from one surviving member, and is cancelled if
  // the old cluster regains its quorum first. If that member is stopping, does not respond or
  // cannot open its database, it may already have left the old cluster. The old cluster must then
  // not continue, so the recovery is not cancelled.
  const isUsable = survivor !== undefined && !isStoppedByDamage(survivor.node);
  if (isUsable && !survivor.node.stopping) {
    const why =
      whyNotLost(observation, recovery.abandonedClusterID) ??
      (survivor.node.givenUpClusterIds?.includes(recovery.clusterID) === true
        ? "the cluster had a quorum again meanwhile"
        : null);
    return why === null
      ? { kind: "recover", recovery, survivor, raise: raiseFor(observation, request) }
      : { kind: "giveUp", recovery, survivor, why };
  }
  // A recovery from quorum loss is waiting for the surviving member that was chosen to start the
  // new cluster. That member may never come back either, so the user can name another one.
  const isForAnother =
    request !== undefined && parseRecoverFrom(request)?.storeId !== recovery.storeID;
  const goesOnAnyway = isUsable ? whyNotLost : () => null;
  return isForAnother ? startRecovery(observation, request, goesOnAnyway) : { kind: "wait" };
}

/** Returns how a recovery raises the revision, or undefined if the user wants to keep it. */
function raiseFor(observation: ClusterObservation, request = ""): RecoverCall["raise"] {
  return parseRecoverFrom(request)?.keepsRevision === true
    ? undefined
    : { highestKnown: highestRevision(observation) };
}

/**
 * Returns the id of the running cluster if it is listed by mistake as abandoned (replaced after
 * losing its quorum), and otherwise null. The mistake is detected by comparing the list with the
 * resource's status. If a volume belongs to another cluster than the status names, the status may
 * be an old copy, so the list is trusted and the result is null.
 */
export function wronglyAbandonedId({ observation, assessment }: PlanFacts): string | null {
  const { cluster, abandonedClusterIds = [] } = observation;
  return assessment.identity.kind === "mismatch"
    ? null
    : (abandonedClusterIds.find((clusterId) => isWronglyAbandoned(cluster, clusterId)) ?? null);
}

/**
 * Returns the surviving member's address and the request for the call that starts or cancels a
 * recovery from quorum loss.
 */
export function callOfSurvivor(
  decision: Extract<RecoveryDecision, { readonly kind: "recover" | "giveUp" }>,
): SurvivorCall {
  const { recovery, survivor } = decision;
  const raise = decision.kind === "recover" ? decision.raise : undefined;
  return {
    node: { podName: survivor.pod.name, adminAddress: survivor.pod.adminAddress },
    call: {
      clusterId: recovery.clusterID,
      abandonedClusterId: recovery.abandonedClusterID,
      storeId: recovery.storeID,
      ...(raise === undefined ? {} : { raise }),
    },
  };
}

/**
 * Returns a sentence that explains why the cluster can continue without a recovery, or null if it
 * has lost its quorum.
 */
function whyNotLost(observation: ClusterObservation, clusterId: string): string | null {
  const own = assignedPods(observation).filter(({ node }) => node.clusterId === clusterId);
  const leader = leaderOf(own);
  if (leader !== null) {
    return `the cluster has a leader, ${leader.pod.name}`;
  }
  const voters = new Set(
    own
      .toSorted(
        (one, other) => (other.node.configurationIndex ?? 0) - (one.node.configurationIndex ?? 0),
      )
      .at(0)
      ?.node.members.filter(({ role }) => role === "Voter")
      .map(({ nodeId }) => nodeId),
  );
  const present = own.filter(
    ({ node }) =>
      voters.has(node.nodeId) &&
      !node.stopping &&
      node.divergence === undefined &&
      !isStoppedByDamage(node),
  );
  return voters.size > 0 && present.length >= majorityOf(voters.size)
    ? `${present.length} of ${voters.size} voters are running, which is a quorum: ${present.map(({ pod }) => pod.name).join(", ")}`
    : null;
}

/**
 * Returns the clusters to list as abandoned (never to serve clients again) when a recovery from
 * quorum loss begins while an earlier one has not ended. The member chosen for the earlier recovery
 * may have left the old cluster unnoticed. So both the old cluster and the cluster of the earlier
 * recovery are abandoned, and neither can ever run beside the new one. A cluster that was abandoned
 * before is listed too, so that its members never count as a quorum.
 */
export function abandonedByStart(
  observation: ClusterObservation,
  { survivor }: Extract<RecoveryDecision, { readonly kind: "reserve" }>,
): Pick<RaftClusterStatus, "abandoned"> {
  const { recovery: earlier, abandoned } = observation.cluster.status ?? {};
  const { clusterIDs = [], volumes = [] } = abandoned ?? {};
  const more = [
    ...(earlier === undefined ? [] : [earlier.abandonedClusterID, earlier.clusterID]),
    ...(isLeftBehind(observation, survivor) ? [survivor.node.clusterId] : []),
  ];
  return more.length === 0
    ? {}
    : { abandoned: { clusterIDs: [...new Set([...clusterIDs, ...more])], volumes } };
}

/**
 * Returns the cluster ids and volumes that a finished recovery from quorum loss leaves behind. An
 * old volume may hold the only copy of some write, so it is not reused until a person has deleted
 * its claim. Empty volumes are not listed, but the volume of an unfinished restore is.
 */
export function abandonedBy(
  { cluster, pods, volumes }: ClusterObservation,
  { recovery, survivor }: Extract<RecoveryDecision, { readonly kind: "finish" }>,
): AbandonedStatus {
  const { clusterIDs = [] } = cluster.status?.abandoned ?? {};
  const isEmpty = (ordinal: number): boolean =>
    pods.some(
      ({ pod, report }) =>
        pod.ordinal === ordinal &&
        report.kind === "answered" &&
        report.status.state === "Unassigned" &&
        report.status.holdsClients !== true,
    );
  const survivorUID = volumes.find(({ ordinal }) => ordinal === survivor.pod.ordinal)?.uid;
  const kept = volumes
    .filter(({ ordinal }) => ordinal !== survivor.pod.ordinal && !isEmpty(ordinal))
    .map(({ name, uid, ordinal }) => ({ name, uid, ordinal }));
  return {
    clusterIDs: [...new Set([...clusterIDs, recovery.abandonedClusterID])],
    ...(survivorUID !== undefined && kept.length > 0 && { survivorUID }),
    volumes: kept,
  };
}

/**
 * Returns the unreachable pods of the old cluster, which a recovery from quorum loss must delete.
 * Otherwise, once their Kubernetes nodes return, Kubernetes would report them ready and send
 * clients to them before they know that their cluster was replaced. A deleted pod never becomes
 * ready again, and its successor starts with the list of replaced clusters.
 */
export function stalePods(
  { pods }: ClusterObservation,
  { survivor }: Extract<RecoveryDecision, { readonly kind: "finish" }>,
): readonly PodRemoval[] {
  return pods
    .filter(
      ({ pod, report }) =>
        pod.uid !== survivor.pod.uid && !pod.terminating && report.kind === "unreachable",
    )
    .map(({ pod: { ordinal, uid } }) => ({ ordinal, uid, evict: false }));
}
