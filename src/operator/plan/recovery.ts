import type { AbandonedStatus, RaftClusterStatus, RecoveryStatus } from "../crd/api-types.ts";
import { RECOVER_FROM } from "../crd/api-types.ts";
import { parseRecoverFrom, RECOVER_FROM_FORM, type RecoverFrom } from "../crd/recovery-request.ts";
import { activeRestore } from "../crd/restore.ts";
import { isAbandoned, isWronglyAbandoned } from "../facts/abandoned-clusters.ts";
import type { RecoverCall } from "../admin/admin-client.ts";
import type { PodRemoval } from "../facts/host.ts";
import { isStoppedByDamage } from "../members/damage.ts";
import { type AssignedPod, assignedPods, leaderOf } from "../members/identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { highestRevision } from "../facts/passed-revision.ts";
import { majorityOf, type PlanFacts } from "../members/membership-view.ts";
import { conditionOf } from "../verdicts/verdict.ts";
import { type Unaccounted, unaccountedPods, whyNotAbandoned } from "./abandonment.ts";
import type { SurvivorCall } from "./step.ts";
import { whyTooOld } from "../facts/old-members.ts";
import { workloadFirstOrdinal, workloadSize } from "./workload.ts";

/**
 * A request waits only during this first part of an outage, in which Kubernetes may not have
 * noticed a dead node yet. Without a limit, a forgotten request would take effect days later.
 */
const WAIT_MAX_MS = 600_000;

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
  | { readonly kind: "reserve"; readonly survivor: AssignedPod; readonly down: readonly string[] }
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
export function decideRecovery(facts: PlanFacts): RecoveryDecision | null {
  const { cluster } = facts.observation;
  const request = cluster.metadata.annotations?.[RECOVER_FROM];
  const recovery = cluster.status?.recovery;
  const isRestoring = activeRestore(cluster) !== null;
  if (recovery !== undefined) {
    return isRestoring ? null : continueRecovery(facts, recovery, request);
  }
  if (request === undefined) {
    return null;
  }
  return isRestoring
    ? refusalOf("a restore is in progress: finish it, or end it with kubectl raft restore --cancel")
    : startRecovery(facts, request, whyNotLost);
}

function startRecovery(
  facts: PlanFacts,
  text: string,
  whyNot: typeof whyNotLost,
): RecoveryDecision {
  const { observation } = facts;
  const { cluster, pods } = observation;
  const tooOld = whyTooOld(observation);
  if (tooOld !== null) {
    return refusalOf(tooOld);
  }
  const request = parseRecoverFrom(text);
  if (request === null) {
    return refusalOf(
      `${JSON.stringify(text)} is not ${RECOVER_FROM_FORM}: use kubectl raft recover from the operator's release, because 0.7.0 does not name the cluster's id`,
    );
  }
  const { clusterId, podName, storeId } = request;
  const present = cluster.status?.clusterID ?? clusterId;
  if (present !== clusterId) {
    return refusalOf(`the request is for cluster ${clusterId}, but this is cluster ${present}`);
  }
  const seen = pods.find(({ pod }) => pod.name === podName);
  if (seen === undefined) {
    return refusalOf(`there is no pod ${podName}`);
  }
  const { report } = seen;
  if (report.kind === "unreachable") {
    const why = whyNot(observation, clusterId);
    return why === null ? waitOrRefuse(facts, `${podName} does not respond`) : refusalOf(why);
  }
  if (report.status.storeId !== storeId) {
    return refusalOf(`${podName} is on store ${report.status.storeId}, not on ${storeId}`);
  }
  // The member from which the user wants to start a new cluster is read directly from its pod's
  // response. The usual list of members would leave it out if it belongs to a cluster that an
  // earlier recovery from quorum loss has replaced.
  const survivor =
    report.status.state === "Assigned" ? { pod: seen.pod, node: report.status } : null;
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
    : whyNot(observation, clusterId);
  return why === null ? reserve(facts, survivor, request) : refusalOf(why);
}

function reserve(facts: PlanFacts, survivor: AssignedPod, request: RecoverFrom): RecoveryDecision {
  const { down, podName, keepsRevision } = request;
  const pods = unaccountedIn(facts, down);
  const why = whyNotAbandoned(pods);
  if (why === null) {
    return { kind: "reserve", survivor, down };
  }
  if (pods.unnamed.length === 0) {
    return waitOrRefuse(facts, why);
  }
  const { name, namespace } = facts.observation.cluster.metadata;
  const program = facts.observation.setsVolumesAside ? "raftctl" : "kubectl raft";
  return refusalOf(
    `${why}: once you are certain that they are down, run ${program} recover ${name} --namespace ${namespace} --from ${podName}${keepsRevision ? " --keep-revision" : ""} --down ${[...down, ...pods.unnamed].join(",")}`,
  );
}

function unaccountedIn(facts: PlanFacts, down: readonly string[]): Unaccounted {
  const range = { firstOrdinal: workloadFirstOrdinal(facts) ?? 0, size: workloadSize(facts) };
  return unaccountedPods(facts.observation, range, down);
}

function waitOrRefuse({ observation, nowMs }: PlanFacts, why: string): RecoveryDecision {
  const available = conditionOf(observation.cluster, "Available");
  const isLate =
    available !== undefined &&
    available.status !== "True" &&
    nowMs - Date.parse(available.lastTransitionTime) >= WAIT_MAX_MS;
  return isLate ? refusalOf(`${why}: ask again once that has changed`) : { kind: "wait" };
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
  facts: PlanFacts,
  recovery: RecoveryStatus,
  request: string | undefined,
): RecoveryDecision {
  const { observation } = facts;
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
  const own = ownRequest(recovery, request);
  // A recovery from quorum loss starts a new cluster from one surviving member, and is cancelled if
  // the old cluster regains its quorum first. If that member is stopping, does not respond or
  // cannot open its database, it may already have left the old cluster. The old cluster must then
  // not continue, so the recovery is not cancelled.
  const isUsable = survivor !== undefined && !isStoppedByDamage(survivor.node);
  if (isUsable && !survivor.node.stopping) {
    const why =
      whyGivenUp(facts, recovery, own) ??
      (survivor.node.givenUpClusterIds?.includes(recovery.clusterID) === true
        ? "the survivor had already been told that the recovery is cancelled"
        : null);
    return why === null
      ? { kind: "recover", recovery, survivor, raise: raiseFor(observation, own) }
      : { kind: "giveUp", recovery, survivor, why };
  }
  // A recovery from quorum loss is waiting for the surviving member that was chosen to start the
  // new cluster. That member may never come back either, so the user can name another one.
  const goesOnAnyway = isUsable ? whyNotLost : () => null;
  return request !== undefined && own === null
    ? startRecovery(facts, request, goesOnAnyway)
    : { kind: "wait" };
}

/**
 * Returns the request if it names the survivor of this recovery, or else null. A recovery that
 * operator 0.7.0 has begun has a request without the cluster's id.
 */
function ownRequest(recovery: RecoveryStatus, text = ""): RecoverFrom | null {
  const request =
    parseRecoverFrom(text) ?? parseRecoverFrom(`${recovery.abandonedClusterID}/${text}`);
  return request?.storeId === recovery.storeID ? request : null;
}

/**
 * Makes the checks of a recovery's start again, before its survivor is called. A cluster that was
 * abandoned for good when the recovery began can never continue, so nothing is checked for it.
 */
function whyGivenUp(
  facts: PlanFacts,
  { abandonedClusterID, down = [] }: RecoveryStatus,
  request: RecoverFrom | null,
): string | null {
  const { observation } = facts;
  if (observation.cluster.status?.abandoned?.clusterIDs.includes(abandonedClusterID) === true) {
    return null;
  }
  // The request counts too, because an older CRD drops `down` from the status.
  const named = [...down, ...(request?.down ?? [])];
  return (
    whyNotLost(observation, abandonedClusterID) ?? whyNotAbandoned(unaccountedIn(facts, named))
  );
}

/** Returns how a recovery raises the revision, or undefined if the user wants to keep it. */
function raiseFor(
  observation: ClusterObservation,
  request: RecoverFrom | null,
): RecoverCall["raise"] {
  return request?.keepsRevision === true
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
 * Returns a sentence that explains why the members that respond can continue without a recovery,
 * or null if they are not a quorum.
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
