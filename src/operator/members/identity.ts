import { MEMBERS_MAX } from "../crd/api-types.ts";
import type { BootstrapOperation, RaftClusterStatus } from "../crd/api-types.ts";
import { activeRestore } from "../crd/restore.ts";
import { isAbandoned } from "../facts/abandoned-clusters.ts";
import type { AssignedNodeStatus } from "../admin/admin-client.ts";
import type { PodObservation } from "../facts/host.ts";
import type { ClusterObservation, ObservedPod } from "../facts/ask.ts";

/**
 * The operator only inspects volumes with a lower pod ordinal than this. Each recovery from quorum
 * loss leaves old volumes whose ordinals are skipped, but even the largest cluster stays below this
 * limit after three recoveries. A volume with a higher number is a copy that somebody keeps, such
 * as `data-demo-20260131`.
 */
export const DISCOVERED_ORDINALS_MAX: number = 4 * MEMBERS_MAX;

export interface AssignedPod {
  readonly pod: PodObservation;
  readonly node: AssignedNodeStatus;
}

/**
 * The operator's conclusion about which Raft cluster the volumes belong to. This alone decides what
 * may be done to the nodes.
 */
export type Identity =
  /**
   * The status has no cluster id yet, and at least one pod has not reported what is on its volume.
   */
  | { readonly kind: "undecided"; readonly message: string }
  | {
      readonly kind: "allUnassigned";
      readonly first: { readonly pod: PodObservation; readonly storeId: string };
    }
  /** A cluster exists on the volumes, but the status does not record it. */
  | { readonly kind: "adoptable"; readonly leader: AssignedPod | null; readonly clusterId: string }
  /** `abandonedId` is set if the volumes belong to one cluster, which may never serve again. */
  | { readonly kind: "mismatch"; readonly message: string; readonly abandonedId?: string }
  /**
   * The operator has recorded the cluster id and first node id of a new cluster in the resource's
   * status, but has not yet bootstrapped the first pod's node with them.
   */
  | {
      readonly kind: "bootstrapDue";
      readonly pod: PodObservation;
      readonly storeId: string;
      readonly nodeId: number;
    }
  | { readonly kind: "bootstrapUnknown"; readonly message: string }
  /**
   * The resource's status records a cluster, but the volumes with that cluster's data are gone. The
   * operator never creates an empty cluster in its place.
   */
  | { readonly kind: "volumeLost"; readonly message: string }
  | { readonly kind: "established" };

/**
 * Determines which Raft cluster the volumes belong to, from the status and the nodes' responses.
 */
export function identify(observation: ClusterObservation): Identity {
  const status = observation.cluster.status ?? {};
  return status.clusterID === undefined
    ? identifyNew(observation)
    : identifyKnown(observation, status, status.clusterID);
}

/** Returns the id of the cluster on the volumes if the operator cannot adopt it. */
export function unadoptedClusterId(identity: Identity): string | undefined {
  if (identity.kind === "adoptable") {
    return identity.leader === null ? identity.clusterId : undefined;
  }
  return identity.kind === "mismatch" ? identity.abandonedId : undefined;
}

/**
 * Returns how many pods must run before the operator creates a cluster or takes over one that it
 * finds on existing volumes. The operator can only learn what is on a volume from the node that
 * runs on it, so every existing volume needs a pod.
 */
export function discoverySize({ workload, volumes }: ClusterObservation): number {
  const sizes = volumes
    .map(({ ordinal }) => ordinal + 1)
    .filter((size) => size <= DISCOVERED_ORDINALS_MAX);
  return Math.max(1, workload?.size ?? 0, ...sizes);
}

/**
 * Returns the pods whose nodes have responded and have a cluster id and node id. Members of earlier
 * clusters that were replaced after losing their quorum are left out.
 */
export function assignedPods(observation: ClusterObservation): readonly AssignedPod[] {
  const { clusterIDs: abandoned = [] } = observation.cluster.status?.abandoned ?? {};
  return observation.pods.flatMap(({ pod, report }) =>
    report.kind === "answered" &&
    report.status.state === "Assigned" &&
    !abandoned.includes(report.status.clusterId)
      ? [{ pod, node: report.status }]
      : [],
  );
}

/** The node that reports itself as leader in the highest term and is not being stopped. */
export function leaderOf(own: readonly AssignedPod[]): AssignedPod | null {
  return own
    .filter(({ node }) => node.leading && !node.stopping)
    .reduce<AssignedPod | null>(
      (best, candidate) =>
        best === null || candidate.node.term > best.node.term ? candidate : best,
      null,
    );
}

/**
 * Leaves out the volumes that a deleted RaftCluster had already abandoned, unless no other volume
 * has data.
 */
function adoptablePods(observation: ClusterObservation): readonly AssignedPod[] {
  const assigned = assignedPods(observation);
  const { clusterIDs: abandoned = [] } = observation.retained?.abandoned ?? {};
  const current = assigned.filter(({ node }) => !abandoned.includes(node.clusterId));
  return current.length === 0 ? assigned : current;
}

function identifyNew(observation: ClusterObservation): Identity {
  if (typeof observation.copyWaits === "string") {
    return { kind: "undecided", message: observation.copyWaits };
  }
  const assigned = adoptablePods(observation);
  const clusterIds = [...new Set(assigned.map(({ node }) => node.clusterId))].sort();
  const [clusterId] = clusterIds;
  if (clusterId !== undefined) {
    if (clusterIds.length > 1) {
      const whose = assigned.map(({ pod, node }) => `${pod.name} of ${node.clusterId}`).join(", ");
      return {
        kind: "mismatch",
        message: `the volumes belong to different clusters (${whose}), so the operator changes no node: move the volumes that do not belong here away, and keep them until you know that their data is not needed`,
      };
    }
    // The resource's status has no cluster id, so the operator would take over the cluster that it
    // has found on the volumes. It must not do that if this cluster is listed as abandoned
    // (replaced after losing its quorum): once its id is in the status, the entry would look like a
    // mistake and be removed. Such a cluster can still have a leader if its members have not seen
    // the list yet.
    const isListed = observation.abandonedClusterIds?.includes(clusterId) === true;
    if (isListed || assigned.some(({ node }) => isAbandoned(node))) {
      const whose = assigned.map(({ pod }) => pod.name).join(", ");
      return {
        kind: "mismatch",
        abandonedId: clusterId,
        message: `the volumes of ${whose} belong to cluster ${clusterId}, which is listed as abandoned and is therefore not adopted: bring back the members of the cluster that replaced it, or begin a new one with kubectl raft recover or kubectl raft restore`,
      };
    }
    const leader = leaderOf(assigned);
    const stranger = leader === null ? copyAmong(assigned) : strangerTo(leader, assigned);
    return stranger === null
      ? { kind: "adoptable", leader, clusterId }
      : { kind: "mismatch", message: stranger };
  }
  const silent = silentPods(observation);
  if (silent.length > 0) {
    return { kind: "undecided", message: untilKnown(silent) };
  }
  const [first] = observation.pods;
  if (
    first === undefined ||
    first.pod.ordinal !== 0 ||
    first.report.kind !== "answered" ||
    first.report.status.state !== "Unassigned"
  ) {
    return { kind: "undecided", message: "waiting for the pod of ordinal 0" };
  }
  return {
    kind: "allUnassigned",
    first: { pod: first.pod, storeId: first.report.status.storeId },
  };
}

/**
 * Returns an explanation if a node uses a member's id on a different volume (store id) than the
 * leader's configuration records for that member. Returns null if all nodes match.
 */
function strangerTo(leader: AssignedPod, assigned: readonly AssignedPod[]): string | null {
  const book = new Map(leader.node.members.map((member) => [member.nodeId, member]));
  const stranger = assigned.find(({ node }) => {
    const member = book.get(node.nodeId);
    return member !== undefined && member.storeId !== node.storeId;
  });
  return stranger === undefined
    ? null
    : `${stranger.pod.name} says that it is node ${stranger.node.nodeId} on store ${stranger.node.storeId}, but the leader's configuration has that node on another store`;
}

/**
 * Returns an explanation if a volume was created for a cluster with a different name, so that its
 * node does not start. Returns null if there is no such volume.
 */
function copyAmong(assigned: readonly AssignedPod[]): string | null {
  const copy = assigned.find(({ pod, node }) => {
    const own = node.members.find(({ nodeId }) => nodeId === node.nodeId);
    return (
      !node.ready && node.members.length > 1 && own !== undefined && own.address !== pod.peerAddress
    );
  });
  return copy === undefined ? null : `${copy.pod.name}: ${copy.node.notReadyReason}`;
}

function untilKnown(silent: readonly string[]): string {
  return `waiting for ${silent.join(", ")}: the contents of all volumes must be known before a cluster is created`;
}

/**
 * Lists the pods that must report their state before a cluster is created but have not done so,
 * each with the reason.
 */
function silentPods(observation: ClusterObservation): readonly string[] {
  const silent: string[] = [];
  const size = discoverySize(observation);
  for (let ordinal = 0; ordinal < size; ordinal += 1) {
    const seen = observation.pods.find(({ pod }) => pod.ordinal === ordinal);
    if (seen === undefined) {
      const why = observation.workload?.whyPodIsMissing ?? "it does not exist yet";
      silent.push(`${observation.cluster.metadata.name}-${ordinal} (${why})`);
    } else if (seen.report.kind === "unreachable") {
      silent.push(`${seen.pod.name} (${seen.report.reason})`);
    }
  }
  return silent;
}

function identifyKnown(
  observation: ClusterObservation,
  status: RaftClusterStatus,
  clusterId: string,
): Identity {
  const foreign = assignedPods(observation).find(({ node }) => node.clusterId !== clusterId);
  if (foreign !== undefined) {
    return {
      kind: "mismatch",
      message: `the volume of ${foreign.pod.name} belongs to cluster ${foreign.node.clusterId}, status.clusterID is ${clusterId}: restore the volume that belongs to this cluster`,
    };
  }
  if (status.operation?.type === "Bootstrap") {
    return identifyReserved(observation, status.operation);
  }
  const leader = leaderOf(assignedPods(observation));
  if (leader !== null) {
    const stranger = strangerTo(leader, assignedPods(observation));
    return stranger === null ? { kind: "established" } : { kind: "mismatch", message: stranger };
  }
  return identifyLeaderless(observation, status, clusterId);
}

/**
 * Checks the volumes of a cluster that is recorded in the status but has no leader. The result is
 * `volumeLost` if so many volumes are empty that no leader can ever be elected again.
 */
function identifyLeaderless(
  observation: ClusterObservation,
  status: RaftClusterStatus,
  clusterId: string,
): Identity {
  const recorded = status.members ?? [];
  if (recorded.length === 0 && observation.pods.length > 0 && observation.pods.every(isEmpty)) {
    return {
      kind: "volumeLost",
      message: `status.clusterID is ${clusterId}, but every volume is empty: bring a volume back, or restore a backup with kubectl raft restore; for an empty cluster, create this resource again from its manifest`,
    };
  }
  const voters = recorded.filter(({ role }) => role === "Voter");
  const lost = voters.filter(({ ordinal }) =>
    observation.pods.some((seen) => seen.pod.ordinal === ordinal && isEmpty(seen)),
  );
  const [first] = lost;
  if (first === undefined || voters.length - lost.length > voters.length / 2) {
    return { kind: "established" };
  }
  const whose = lost
    .map(({ podName, nodeID, storeID }) => `${podName} (node ${nodeID} on store ${storeID})`)
    .join(", ");
  return {
    kind: "volumeLost",
    message: `the volumes of ${lost.length} of ${voters.length} voters are empty, and without a majority they are never replaced: ${whose}; bring those volumes back, begin a new cluster with a survivor (kubectl raft recover), or restore a backup (kubectl raft restore)`,
  };
}

function isEmpty({ report }: ObservedPod): boolean {
  return report.kind === "answered" && report.status.state === "Unassigned";
}

function identifyReserved(
  observation: ClusterObservation,
  operation: BootstrapOperation,
): Identity {
  const seen = observation.pods.find(({ pod }) => pod.ordinal === operation.ordinal);
  if (seen === undefined || seen.report.kind === "unreachable") {
    const why = seen?.report.kind === "unreachable" ? seen.report.reason : "it does not exist yet";
    const name = seen?.pod.name ?? `${observation.cluster.metadata.name}-${operation.ordinal}`;
    return { kind: "bootstrapUnknown", message: `waiting for ${name} (${why})` };
  }
  const node = seen.report.status;
  if (node.storeId !== operation.storeID) {
    return {
      kind: "volumeLost",
      message: `the cluster was to be created on store ${operation.storeID}, but ${seen.pod.name} is on store ${node.storeId}: bring that volume back, restore a backup with kubectl raft restore, or create this resource again for an empty cluster`,
    };
  }
  if (node.state === "Unassigned") {
    // Before it bootstraps a new cluster, the operator again needs every pod to report what is on
    // its volume, because somebody may have added a volume with data since the planned bootstrap
    // was recorded in the status. A restore in place has already dealt with the other volumes.
    const silent = activeRestore(observation.cluster) === null ? silentPods(observation) : [];
    if (silent.length > 0) {
      return { kind: "bootstrapUnknown", message: untilKnown(silent) };
    }
    return {
      kind: "bootstrapDue",
      pod: seen.pod,
      storeId: node.storeId,
      nodeId: Number(operation.nodeID),
    };
  }
  return String(node.nodeId) === operation.nodeID
    ? { kind: "established" }
    : {
        kind: "mismatch",
        message: `${seen.pod.name} is node ${node.nodeId}, status.operation reserved node ${operation.nodeID} for it`,
      };
}
