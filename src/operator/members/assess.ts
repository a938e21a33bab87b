import type { MemberStatus } from "../crd/api-types.ts";
import type { NodeMember } from "../admin/admin-client.ts";
import { isFitToServe } from "../facts/admission-host.ts";
import type { PodObservation } from "../facts/host.ts";
import { assignedPods, identify, leaderOf } from "./identity.ts";
import type { AssignedPod, Identity } from "./identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import {
  isUnschedulable,
  machineFaultTolerance,
  silentMachineSentence,
} from "../facts/placement.ts";
import type { NodeIntegrity } from "../admin/node-integrity.ts";
import { whyNotKeepingUp } from "../admin/shortfall.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { podName } from "../crd/names.ts";
import { volumeUseOf } from "./volume-use.ts";

export interface Quorum {
  readonly voters: number;
  readonly healthyVoters: number;
  readonly required: number;
  readonly faultTolerance: number;
  readonly machineFaultTolerance?: number;
}

export interface Assessment {
  readonly identity: Identity;
  /** The node of this cluster that reports itself as leader in the highest term. */
  readonly leader: AssignedPod | null;
  /**
   * The members in the leader's committed configuration or, if there is no leader, the members that
   * the status last recorded.
   */
  readonly members: readonly MemberStatus[];
  readonly quorum: Quorum;
  /**
   * The pod names of the voters whose node does not respond, reports itself unhealthy, or does not
   * keep up with the leader. This does not include a pod whose node is healthy but that has not
   * passed its readiness probe yet, a node that has only just lost its leader, or one that only
   * waits for its clients to be admitted.
   */
  readonly unhealthy: readonly string[];
  /**
   * The number of voters that do not respond, but may still serve clients: their pod has started,
   * is being deleted, or is on a Kubernetes node that reports nothing.
   */
  readonly silentVoters: number;
}

export function assess(observation: ClusterObservation): Assessment {
  const status = observation.cluster.status ?? {};
  const identity = identify(observation);
  const clusterId =
    status.clusterID ?? (identity.kind === "adoptable" ? identity.clusterId : undefined);
  const own = assignedPods(observation).filter(({ node }) => node.clusterId === clusterId);
  const leader = leaderOf(own);
  const members = membersOf({ observation, leader, own });
  const voters = members.filter((member) => member.role === "Voter");
  const healthy = voters.filter((member) => isHealthy(member, leader, own));
  const healthyVoters = healthy.length;
  const required = voters.length === 0 ? 0 : Math.floor(voters.length / 2) + 1;
  const machines = machineFaultTolerance(
    healthy.map(({ machine }) => machine),
    required,
  );
  return {
    identity,
    leader,
    members,
    quorum: {
      voters: voters.length,
      healthyVoters,
      required,
      faultTolerance: Math.max(0, healthyVoters - required),
      ...(machines === undefined ? {} : { machineFaultTolerance: machines }),
    },
    unhealthy: voters
      .filter(
        (member) =>
          fallsShort(member, leader) ||
          !own.some(({ node }) => isSelf(node, member) && isFitToServe(node) && !node.stopping),
      )
      .map((member) => member.podName),
    silentVoters: voters.filter((member) =>
      observation.pods.some(
        ({ pod, report }) =>
          pod.ordinal === member.ordinal &&
          report.kind === "unreachable" &&
          (pod.running ||
            pod.terminating ||
            silentMachineSentence(observation, pod.machine) !== null),
      ),
    ).length,
  };
}

function membersOf(facts: {
  readonly observation: ClusterObservation;
  readonly leader: AssignedPod | null;
  readonly own: readonly AssignedPod[];
}): readonly MemberStatus[] {
  const { observation, leader, own } = facts;
  const recorded = observation.cluster.status?.members ?? [];
  if (leader === null) {
    return recorded.map(({ notReadyReason: _outdated, ...member }) => {
      const reason =
        whyUnscheduled(observation, member.ordinal) ??
        silentMachineSentence(observation, member.machine ?? null) ??
        nodeOf(member, own)?.notReadyReason ??
        "";
      return { ...member, ready: false, ...(reason === "" ? {} : { notReadyReason: reason }) };
    });
  }
  return leader.node.members
    .map((member): MemberStatus => {
      const pod = podOf({ member, own, observation });
      const previous = recorded.find(({ nodeID }) => nodeID === String(member.nodeId));
      const ordinal = pod?.ordinal ?? previous?.ordinal ?? ordinalFrom(member.address);
      const { name } = observation.cluster.metadata;
      const machine = pod?.machine ?? null;
      const entry = {
        nodeID: String(member.nodeId),
        podName: pod?.name ?? previous?.podName ?? (ordinal < 0 ? "" : podName(name, ordinal)),
        ordinal,
        address: member.address,
        role: member.role,
        storeID: member.storeId,
        ...(machine === null ? {} : { machine }),
      };
      const ready = pod?.ready === true && isHealthy(entry, leader, own);
      const lags = (!ready || member.role === "Learner") && member.matchIndex > 0;
      const lagEntries = lags ? roundedLag(leader.node.commitIndex - member.matchIndex) : null;
      const node = nodeOf(entry, own);
      const notReadyReason =
        whyUnscheduled(observation, ordinal) ??
        (ready ? null : silentMachineSentence(observation, machine)) ??
        (node?.ready === false ? node.notReadyReason : whyNotKeepingUp(member));
      const running = own.find((one) => one.node === node);
      const volume = running === undefined ? previous?.volume : volumeUseOf(observation, running);
      return {
        ...entry,
        ready,
        ...(volume && { volume }),
        ...(notReadyReason === null ? {} : { notReadyReason }),
        ...(lagEntries === null ? {} : { lagEntries }),
        ...checksOf(node?.integrity, previous),
      };
    })
    .sort((left, right) => Number(left.nodeID) - Number(right.nodeID));
}

function whyUnscheduled({ pods }: ClusterObservation, ordinal: number): string | null {
  return (
    pods.find(({ pod }) => pod.ordinal === ordinal && isUnschedulable(pod))?.pod.problem ?? null
  );
}

/**
 * Returns, for the status, when a member last finished a scrub (a full check of its stored data)
 * and how many damaged values it has repaired. A member that does not respond keeps the values that
 * it reported last.
 */
function checksOf(
  integrity: NodeIntegrity | undefined,
  previous: MemberStatus | undefined,
): Pick<MemberStatus, "lastScrubTime" | "repairedValues"> {
  const scrub = integrity?.lastScrub ?? null;
  const lastScrubTime =
    scrub === null ? previous?.lastScrubTime : rfc3339(scrub.finishedAtSeconds * 1000);
  const repairedValues = Math.max(integrity?.repairedValues ?? 0, previous?.repairedValues ?? 0);
  return {
    ...(lastScrubTime === undefined ? {} : { lastScrubTime }),
    ...(repairedValues === 0 ? {} : { repairedValues }),
  };
}

/**
 * Rounds a member's lag up to a power of two. An exact number would change the status in every
 * reconcile.
 */
function roundedLag(entries: number): number {
  return entries <= 0 ? 0 : 2 ** Math.ceil(Math.log2(entries));
}

/**
 * Returns the pod ordinal in a member's address of the form `<name>-<ordinal>.<service>...`, or -1
 * if the address has another form. In that case, the member's pod can only be found by comparing
 * addresses.
 */
function ordinalFrom(address: string): number {
  return Number(/^[^.]*-(\d+)\./.exec(address)?.[1] ?? -1);
}

function podOf(facts: {
  readonly member: NodeMember;
  readonly own: readonly AssignedPod[];
  readonly observation: ClusterObservation;
}): PodObservation | null {
  const { member, own, observation } = facts;
  const answered = own.find(
    ({ node }) => node.nodeId === member.nodeId && node.storeId === member.storeId,
  );
  const sameAddress = observation.pods.find(({ pod }) => pod.peerAddress === member.address);
  return answered?.pod ?? sameAddress?.pod ?? null;
}

type MemberIds = Pick<MemberStatus, "nodeID" | "storeID">;

/**
 * Whether a member is healthy: its node has responded, has the store id (the id of its volume's
 * data) that the cluster's member list records for it, is in the leader's term, reports itself
 * ready, and keeps up with the leader.
 */
export function isHealthy(
  member: MemberIds,
  leader: AssignedPod | null,
  own: readonly AssignedPod[],
): boolean {
  return (
    !fallsShort(member, leader) &&
    own.some(({ node }) => node.term === leader?.node.term && isWell(node, member))
  );
}

/**
 * Whether the leader reports that this member does not keep up. It is false if there is no leader.
 */
export function fallsShort({ nodeID }: MemberIds, leader: AssignedPod | null): boolean {
  const known = leader?.node.members.find(({ nodeId }) => String(nodeId) === nodeID);
  return known?.shortfall !== undefined;
}

/** Whether the node is this member, and reports itself ready for clients. */
function isWell(node: AssignedPod["node"], member: MemberIds): boolean {
  return isSelf(node, member) && node.ready && !node.stopping;
}

function nodeOf(member: MemberIds, own: readonly AssignedPod[]): AssignedPod["node"] | undefined {
  return own.find(({ node }) => isSelf(node, member))?.node;
}

/** Whether the node has this member's node id and store id (the id of its volume's data). */
export function isSelf(node: AssignedPod["node"], member: MemberIds): boolean {
  return String(node.nodeId) === member.nodeID && node.storeId === member.storeID;
}
