import type {
  AbandonedStatus,
  JoinTimeoutStatus,
  MemberStatus,
  MembershipOperation,
  OperationPhase,
  RaftClusterSpec,
  ReplacementsStatus,
  ClusterEvent,
  UpcomingPod,
} from "../crd/api-types.ts";
import { MEMBERS_MAX } from "../crd/api-types.ts";
import type { AssignedNodeStatus, NodeMember, NodeStatus } from "../admin/admin-client.ts";
import { assess, isHealthy, isSelf } from "./assess.ts";
import type { Assessment } from "./assess.ts";
import type { PodObservation, VolumeObservation, Zones } from "../facts/host.ts";
import { assignedPods } from "./identity.ts";
import type { AssignedPod } from "./identity.ts";
import type { ClusterObservation, ObservedPod } from "../facts/ask.ts";
import { overduePodSentence } from "../facts/overdue-pod.ts";
import { podName } from "../crd/names.ts";
import type { NodeDamage } from "../admin/node-integrity.ts";
import type { EventReason } from "../crd/reasons.ts";
import { type ReplaceRequest, replaceRequestOf } from "../crd/replace-request.ts";
import { currentRollout } from "../crd/rollout.ts";
import { differenceSentence, writeDifferenceSentence } from "./damage.ts";
import { blockedBy, waitIn } from "./decision.ts";
import type { MembershipDecision } from "./decision.ts";
import { extraOrdinal, lowestNeededOrdinal, ordinalsToRead, wantedOrdinals } from "./ordinals.ts";
import type { NodeTarget } from "./intent.ts";
import { type VolumeChange, volumeChangeOf } from "./volume-change.ts";
import { hasIntactMajority } from "./deleted-claims.ts";
import { whyTooOld } from "../facts/old-members.ts";

export interface ViewMember extends MemberStatus {
  readonly node: NodeMember;
  readonly isHealthy: boolean;
}

/**
 * The status of a leader, which always has a Raft configuration. Every membership change carries
 * that configuration's index, so that the leader can refuse outdated changes.
 */
export type LeadingNodeStatus = AssignedNodeStatus & { readonly configurationIndex: number };

interface ViewFacts {
  readonly observation: ClusterObservation;
  readonly assessment: Assessment;
  readonly nowMs: number;
}

/** What the operator has observed and concluded about a cluster, to plan its next action from. */
export interface PlanFacts extends ViewFacts {
  /**
   * The leader's configuration, the pods and the membership change in progress, or null if no
   * membership change can be planned now.
   */
  readonly view: MembershipView | null;
}

/**
 * Derives the cluster's leader, members and quorum from an observation, as the input for planning
 * the next action. Call it once for each observation.
 */
export function planFacts(observation: ClusterObservation, nowMs: number): PlanFacts {
  const facts = { observation, assessment: assess(observation), nowMs };
  return { ...facts, view: MembershipView.of(facts) };
}

/**
 * The facts for planning membership changes: the leader's committed configuration, the pods, and
 * the change in progress.
 */
export class MembershipView {
  readonly nowMs: number;
  readonly spec: RaftClusterSpec;
  readonly generation: number;
  readonly resourceVersion: string;
  /**
   * Whether the operator may get rid of a member's volume. It is false if the spec retains volumes
   * and the platform cannot rename a volume to make room for an empty one.
   */
  readonly mayDiscardVolumes: boolean;
  /**
   * Describes an unresolved difference between the members' states that a comparison of their
   * hashes or writes has found, or is null if there is none.
   */
  readonly difference: string | null;
  /** Why the members must be upgraded before any of them is changed, or null. */
  readonly tooOld: string | null;
  readonly operation: MembershipOperation | null;
  readonly joinTimeout: JoinTimeoutStatus | null;
  readonly upcomingPods: readonly UpcomingPod[];
  readonly replaceRequest: ReplaceRequest | null;
  readonly replacements: ReplacementsStatus;
  readonly volumeChange: VolumeChange | null;
  readonly leader: LeadingNodeStatus;
  readonly leaderTarget: NodeTarget;
  readonly members: readonly ViewMember[];
  readonly voters: readonly ViewMember[];
  readonly learners: readonly ViewMember[];
  readonly volumes: readonly VolumeObservation[];
  readonly zones: Zones | undefined;
  /** The ordinals that the members should have, in ascending order. */
  readonly wantedOrdinals: readonly number[];
  readonly abandoned: AbandonedStatus | undefined;
  readonly #lowestNeededOrdinal: number;
  readonly #ordinalsToRead: readonly number[];
  readonly #clusterName: string;
  readonly #observation: ClusterObservation;
  readonly #assigned: readonly AssignedPod[];
  readonly #reservedNodeId: number;
  readonly #whereToAsk: string | null;
  readonly #whyPodIsMissing: string | null;

  private constructor(
    facts: ViewFacts,
    leader: AssignedPod & { readonly node: LeadingNodeStatus },
  ) {
    const { cluster, volumes } = facts.observation;
    const { status = {} } = cluster;
    this.nowMs = facts.nowMs;
    this.spec = cluster.spec;
    this.generation = cluster.metadata.generation;
    this.resourceVersion = cluster.metadata.resourceVersion;
    this.mayDiscardVolumes =
      cluster.spec.storage.retentionPolicy.whenScaled === "Delete" ||
      facts.observation.setsVolumesAside;
    this.difference =
      differenceSentence(facts.observation, facts.assessment.members) ??
      writeDifferenceSentence(facts.observation, facts.assessment.members);
    this.tooOld = whyTooOld(facts.observation);
    this.operation =
      status.operation === undefined || status.operation.type === "Bootstrap"
        ? null
        : status.operation;
    this.joinTimeout = status.joinTimeout ?? null;
    this.upcomingPods = status.upcomingPods ?? [];
    this.replaceRequest = replaceRequestOf(cluster);
    this.replacements = status.replacements ?? {};
    this.volumeChange = volumeChangeOf(facts);
    this.leader = leader.node;
    this.leaderTarget = { podName: leader.pod.name, adminAddress: leader.pod.adminAddress };
    this.volumes = volumes;
    this.zones = facts.observation.zones;
    const extra = this.volumeChange?.needsExtraMember === true ? [extraOrdinal(facts)] : [];
    this.wantedOrdinals = [...wantedOrdinals(facts), ...extra];
    this.#lowestNeededOrdinal = lowestNeededOrdinal(facts);
    this.#ordinalsToRead = ordinalsToRead(facts.observation);
    this.abandoned = status.abandoned;
    this.#clusterName = cluster.metadata.name;
    this.#whereToAsk = facts.observation.workload?.whereToAsk ?? null;
    this.#whyPodIsMissing = facts.observation.workload?.whyPodIsMissing ?? null;
    this.#observation = facts.observation;
    this.#assigned = assignedPods(facts.observation);
    this.#reservedNodeId = Number(status.nextNodeID ?? 1) - 1;
    this.members = facts.assessment.members.flatMap((member): readonly ViewMember[] => {
      const node = leader.node.members.find(({ nodeId }) => String(nodeId) === member.nodeID);
      return node === undefined
        ? []
        : [{ ...member, node, isHealthy: isHealthy(member, leader, this.#assigned) }];
    });
    this.voters = this.members.filter(({ role }) => role === "Voter");
    this.learners = this.members.filter(({ role }) => role === "Learner");
  }

  /**
   * Collects the input for planning membership changes. Returns null if none can be planned: there
   * is no cluster yet, a volume is lost or belongs elsewhere, or no leader has a configuration.
   */
  static of(facts: ViewFacts): MembershipView | null {
    const { identity, leader } = facts.assessment;
    const { status } = facts.observation.cluster;
    if (
      identity.kind !== "established" ||
      leader === null ||
      status?.clusterID === undefined ||
      status.operation?.type === "Bootstrap"
    ) {
      return null;
    }
    const { configurationIndex } = leader.node;
    return configurationIndex === null
      ? null
      : new MembershipView(facts, { ...leader, node: { ...leader.node, configurationIndex } });
  }

  /**
   * The number of voters that the operator should scale to next, which is normally `spec.replicas`.
   * It differs while a member has to be moved to another pod ordinal. For that, the cluster first
   * grows by one member and then shrinks again. A cluster of the maximum size shrinks first. A
   * cluster also has one more member while its volumes are replaced.
   */
  get target(): number {
    const { replicas } = this.spec;
    if (!this.#changesOrdinal && this.volumeChange?.needsExtraMember !== true) {
      return replicas;
    }
    return replicas < MEMBERS_MAX ? replicas + 1 : replicas - 1;
  }

  /**
   * Whether a member has to be moved to another pod ordinal now. After a recovery from quorum loss,
   * old volumes that are kept occupy some ordinals, and the members move to a consecutive range
   * without such volumes. A move only begins while all voters are healthy. A change of the volumes
   * ends in the same way, when the extra member gives way to the last replacement. So does scaling
   * in during a replacement, which can leave an ordinal without a member below the others.
   */
  get #changesOrdinal(): boolean {
    return (
      this.voters.length === this.spec.replicas &&
      this.voters.every(({ ordinal }) => ordinal >= 0) &&
      this.voters.some(({ ordinal }) => !this.wantedOrdinals.includes(ordinal)) &&
      (this.unhealthyVoters.length === 0 || this.operation?.type === "AddMember")
    );
  }

  /** Whether a voter runs a pod template that is still being tested, or that has failed. */
  get hasCanary(): boolean {
    const phase = currentRollout(this.#observation.cluster)?.phase;
    return (
      (phase === "Canary" || phase === "Held") &&
      this.#observation.pods.some(
        ({ pod }) =>
          pod.outdatedBy !== "spec" && this.voters.some(({ podName: name }) => name === pod.name),
      )
    );
  }

  /** Whether the cluster tolerates no failure for lack of voters, although its spec would. */
  get lacksThirdVoter(): boolean {
    return this.voters.length < 3 && this.spec.replicas >= 3;
  }

  /** Whether a majority of these voters runs on claims that are not being deleted. */
  hasIntactMajority(voters: readonly ViewMember[]): boolean {
    return hasIntactMajority(this.#observation, voters);
  }

  get unhealthyVoters(): readonly ViewMember[] {
    return this.voters.filter((voter) => !voter.isHealthy);
  }

  /** The highest node id that any node has seen or that the status has reserved. */
  get highestNodeId(): number {
    const reported = this.#assigned.flatMap(({ node }) => [node.nodeId, node.highestNodeId]);
    return Math.max(this.#reservedNodeId, this.leader.highestNodeId, ...reported);
  }

  /**
   * Whether the pod with this ordinal can be removed without stopping any pod that is still needed.
   * A StatefulSet can only remove pods at the ends of its range of ordinals.
   */
  canRemovePodAt(ordinal: number): boolean {
    const needed = [...this.members.map((member) => member.ordinal), ...this.#ordinalsToRead];
    return (
      ordinal > Math.max(-1, ...needed) || (ordinal >= 0 && ordinal < this.#lowestNeededOrdinal)
    );
  }

  memberOf(nodeID: string): ViewMember | null {
    return this.members.find((member) => member.nodeID === nodeID) ?? null;
  }

  podAt(ordinal: number): ObservedPod | null {
    return this.#observation.pods.find(({ pod }) => pod.ordinal === ordinal) ?? null;
  }

  get isSettled(): boolean {
    return knowsMembers(this.leader);
  }

  /** Returns the pod whose node has responded as this member, or null if there is none. */
  podOf(member: ViewMember): PodObservation | null {
    return this.#assigned.find(({ node }) => isSelf(node, member))?.pod ?? null;
  }

  /** Returns the status that the member itself reports, or null if it does not respond. */
  nodeOf(member: ViewMember): AssignedNodeStatus | null {
    return this.#assigned.find(({ node }) => isSelf(node, member))?.node ?? null;
  }

  damageOf(member: ViewMember): NodeDamage | null {
    return this.nodeOf(member)?.integrity?.damage ?? null;
  }

  get permanentlyDamagedVoters(): readonly ViewMember[] {
    return this.voters.filter((voter) => this.damageOf(voter)?.kind === "Permanent");
  }

  podNameAt(ordinal: number): string {
    return podName(this.#clusterName, ordinal);
  }

  volumeAt(ordinal: number): VolumeObservation | null {
    return this.volumes.find((volume) => volume.ordinal === ordinal) ?? null;
  }

  /** The status of the node at this ordinal; null if it does not answer. */
  nodeAt(ordinal: number): NodeStatus | null {
    const seen = this.podAt(ordinal);
    return seen?.report.kind === "answered" && !seen.pod.terminating ? seen.report.status : null;
  }

  silenceAt(ordinal: number): string {
    return `waiting for ${this.podNameAt(ordinal)} (${this.whySilentAt(ordinal)})`;
  }

  /**
   * Explains why the node at this pod ordinal does not answer, as far as the state of its pod and
   * volume shows.
   */
  whySilentAt(ordinal: number): string {
    const seen = this.podAt(ordinal);
    const problem = this.volumeAt(ordinal)?.problem ?? null;
    if (seen === null) {
      return this.#whyPodIsMissing ?? problem ?? "it does not exist yet";
    }
    const { pod, report } = seen;
    if (report.kind === "answered") {
      return "it runs, but has no contact with the leader";
    }
    const reason = overduePodSentence(pod, this.nowMs) ?? report.reason;
    return problem === null || pod.running ? reason : `${reason}; ${problem}`;
  }

  /**
   * Explains why the pod at this ordinal did not come up in time. If the pod was never created, the
   * text names the command that shows why.
   */
  whyMissingAt(ordinal: number): string {
    const isMade = this.podAt(ordinal) !== null;
    return isMade || this.#whereToAsk === null || this.#whyPodIsMissing !== null
      ? this.whySilentAt(ordinal)
      : `the pod was never created; ${this.#whereToAsk} shows why`;
  }

  /**
   * Returns the decision to wait until the pod at this ordinal is gone. Call it only while that pod
   * exists. Until the pod is really gone, not just terminating, its volume and its ordinal must not
   * be used for anything else.
   */
  waitUntilGone(
    ordinal: number,
    waiting: { readonly phase: OperationPhase | null; readonly message: string },
  ): MembershipDecision {
    const { phase, message } = waiting;
    const pod = this.podAt(ordinal)?.pod;
    const overdue = pod === undefined ? null : overduePodSentence(pod, this.nowMs);
    return overdue === null
      ? waitIn(phase, message)
      : blockedBy("PodStuckTerminating", `${message}; ${overdue}`, phase);
  }

  /** True if the member is in contact with the leader, according to either of them. */
  isHeardFrom(member: ViewMember): boolean {
    const { recentlyActive, receivingSnapshot } = member.node;
    return (
      recentlyActive ||
      receivingSnapshot ||
      this.#assigned.some(
        ({ node }) => isSelf(node, member) && node.leaderId === this.leader.nodeId,
      )
    );
  }

  hasCaughtUp({ node }: ViewMember): boolean {
    return (
      node.matchIndex > 0 &&
      !node.receivingSnapshot &&
      node.shortfall === undefined &&
      this.leader.commitIndex - node.matchIndex <= this.spec.membership.promotionMaxLagEntries
    );
  }

  /**
   * True if the pod at the member's ordinal is known to run on a different volume than the member's
   * own.
   */
  hasLostVolume(member: ViewMember): boolean {
    const found = this.nodeAt(member.ordinal);
    if (found === null || this.podOf(member) !== null) {
      return false;
    }
    if (found.storeId === member.storeID) {
      // The pod runs on the member's own volume, so nothing is lost, although its node has not
      // reported the member's node id. That is a race with a second operator process: this operator
      // read the node's status just before the other one assigned the node id, and read the
      // leader's member list afterwards.
      return false;
    }
    const sitsThere = found.state === "Assigned" ? this.memberOf(String(found.nodeId)) : null;
    // The member's pod runs on a volume that is not the member's own. If that volume belongs to
    // another voter, the volumes were only mixed up. Otherwise the member's volume counts as lost.
    return sitsThere === null || sitsThere.role === "Learner";
  }

  hasDiverged(member: ViewMember): boolean {
    return this.#assigned.some(({ node }) => isSelf(node, member) && node.divergence !== undefined);
  }

  hasPassedSince(startedAt: string, timeoutMs: number): boolean {
    return this.nowMs - Date.parse(startedAt) >= timeoutMs;
  }
}

/**
 * True if the member list that the leader reports is certain to be current. It is not while a
 * membership change is in progress, or while the leader is so new that its log may hold a change
 * that it has not applied yet.
 */
export function knowsMembers({
  joint,
  changePending,
}: Pick<AssignedNodeStatus, "joint" | "changePending">): boolean {
  return !joint && !changePending;
}

export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

export function namesOf(members: readonly ViewMember[]): string {
  return members.map(({ podName: name, nodeID }) => `${name} (node ${nodeID})`).join(", ");
}

export function normalEvent(reason: EventReason, message: string): ClusterEvent {
  return { type: "Normal", reason, action: "Scale", message };
}
