import type { AbandonedStatus, RaftClusterStatus, RecoveryStatus } from "../crd/api-types.ts";
import { RECOVER_FROM } from "../crd/api-types.ts";
import { isWronglyAbandoned } from "../facts/abandoned-clusters.ts";
import type { PodRemoval } from "../facts/host.ts";
import { isStoppedByDamage } from "../members/damage.ts";
import { type AssignedPod, assignedPods, leaderOf } from "../members/identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { majorityOf, type PlanFacts } from "../members/membership-view.ts";
import type { SurvivorCall } from "./step.ts";

/**
 * What a permanent loss of quorum needs next. A person asks for the recovery, by an annotation that
 * names the survivor; no observation can tell lost members from late ones.
 */
export type RecoveryDecision =
  /** The request is invalid, or the cluster goes on without it. */
  | { readonly kind: "refuse"; readonly why: string }
  | { readonly kind: "reserve"; readonly survivor: AssignedPod }
  /** The old cluster has its quorum back before the survivor has left it. */
  | {
      readonly kind: "giveUp";
      readonly recovery: RecoveryStatus;
      readonly survivor: AssignedPod;
      readonly why: string;
    }
  | {
      readonly kind: "recover";
      readonly recovery: RecoveryStatus;
      readonly survivor: AssignedPod;
    }
  /** The survivor is the new cluster; the request still has to be removed. */
  | { readonly kind: "forgetRequest" }
  | { readonly kind: "finish"; readonly recovery: RecoveryStatus; readonly survivor: AssignedPod }
  | { readonly kind: "wait" };

/** Null if no recovery is asked for or in progress. Pure. */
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
  const [podName = "", storeId = "", ...rest] = request.split("/");
  if (podName === "" || storeId === "" || rest.length > 0) {
    return refusalOf(`${JSON.stringify(request)} is not POD/STOREID`);
  }
  const { cluster, pods } = observation;
  const seen = pods.find(({ pod }) => pod.name === podName);
  if (seen === undefined) {
    return refusalOf(`there is no pod ${podName}`);
  }
  const { report } = seen;
  if (report.kind === "unreachable") {
    return { kind: "wait" };
  }
  if (report.status.storeId !== storeId) {
    return refusalOf(`${podName} is on store ${report.status.storeId}, not on ${storeId}`);
  }
  // Also of a cluster that an earlier survivor has abandoned.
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
  const why = whyNot(observation, survivor.node.clusterId);
  return why === null ? { kind: "reserve", survivor } : refusalOf(why);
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
  // A survivor that stops or does not answer may have left. Then the old cluster must not go on.
  // The same holds for one that cannot open its database.
  const isUsable = survivor !== undefined && !isStoppedByDamage(survivor.node);
  if (isUsable && !survivor.node.stopping) {
    const why =
      whyNotLost(observation, recovery.abandonedClusterID) ??
      (survivor.node.givenUpClusterIds?.includes(recovery.clusterID) === true
        ? "the cluster had a quorum again meanwhile"
        : null);
    return why === null
      ? { kind: "recover", recovery, survivor }
      : { kind: "giveUp", recovery, survivor, why };
  }
  // The survivor may never come back, either, so a person can name another one.
  const isForAnother = request !== undefined && !request.endsWith(`/${recovery.storeID}`);
  const goesOnAnyway = isUsable ? whyNotLost : () => null;
  return isForAnother ? startRecovery(observation, request, goesOnAnyway) : { kind: "wait" };
}

/**
 * The id of the running cluster if it is listed as abandoned by mistake, and otherwise null. A
 * member of another cluster shows that the status may be an old copy, so the entry then stays.
 */
export function wronglyAbandonedId({ observation, assessment }: PlanFacts): string | null {
  const { cluster, abandonedClusterIds = [] } = observation;
  return assessment.identity.kind === "mismatch"
    ? null
    : (abandonedClusterIds.find((clusterId) => isWronglyAbandoned(cluster, clusterId)) ?? null);
}

/** Where to ask for a recovery or to give it up, and with which request. */
export function callOfSurvivor({
  recovery,
  survivor,
}: Extract<RecoveryDecision, { readonly kind: "recover" | "giveUp" }>): SurvivorCall {
  return {
    node: { podName: survivor.pod.name, adminAddress: survivor.pod.adminAddress },
    call: {
      clusterId: recovery.clusterID,
      abandonedClusterId: recovery.abandonedClusterID,
      storeId: recovery.storeID,
    },
  };
}

/** Why the cluster can go on by itself, as a sentence; null if it has lost its quorum. */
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
 * What is abandoned by a recovery that begins. If an earlier one did not end, its survivor may have
 * left the old cluster unseen. Then it must not begin another one beside this, and the old cluster
 * never goes on.
 */
export function abandonedByStart({
  cluster,
}: ClusterObservation): Pick<RaftClusterStatus, "abandoned"> {
  const { recovery: earlier, abandoned } = cluster.status ?? {};
  const { clusterIDs = [], volumes = [] } = abandoned ?? {};
  return earlier === undefined
    ? {}
    : {
        abandoned: {
          clusterIDs: [...new Set([...clusterIDs, earlier.abandonedClusterID, earlier.clusterID])],
          volumes,
        },
      };
}

/**
 * Everything that the recovered cluster leaves behind. A volume may be the only one with some
 * write, so nothing uses it again before a person has deleted its claim. Empty volumes are free.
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
        report.status.state === "Unassigned",
    );
  return {
    clusterIDs: [...new Set([...clusterIDs, recovery.abandonedClusterID])],
    volumes: volumes
      .filter(({ ordinal }) => ordinal !== survivor.pod.ordinal && !isEmpty(ordinal))
      .map(({ name, uid, ordinal }) => ({ name, uid, ordinal })),
  };
}

/**
 * Pods of the old cluster that nobody reaches. Once their Kubernetes nodes return, Kubernetes would
 * call them ready and send clients to them before they know that they are abandoned. Deleted ones
 * are never ready again, and start anew with the list of abandoned clusters.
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
