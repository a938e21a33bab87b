import type { HistoryBounds } from "../../../../src/operator/crd/compaction.ts";
import { MemoryCertificates } from "../../../support/memory-certificates.ts";
import { AdminError } from "../../../../src/operator/admin/admin-client.ts";
import type {
  AddLearnerNodeCall,
  AddNodeCall,
  AdminApi,
  AdminTarget,
  AssignedNodeStatus,
  BootstrapCall,
  JoinCall,
  NodeStatus,
  RecoverCall,
  RemoveNodeCall,
  SetAuthModeCall,
  StatusCallOptions,
  TransferLeadershipCall,
} from "../../../../src/operator/admin/admin-client.ts";
import { toUserLimits, type UserLimits } from "../../../../src/operator/crd/user-limits.ts";
import type { NodeIntegrity } from "../../../../src/operator/admin/node-integrity.ts";
import type { NodeAuth } from "../../../../src/operator/admin/node-auth.ts";
import { FINALIZER, isSuspended } from "../../../../src/operator/crd/api-types.ts";
import type {
  RaftCluster,
  RaftClusterSpec,
  RaftClusterStatus,
  ClusterEvent,
} from "../../../../src/operator/crd/api-types.ts";
import { isWronglyAbandoned } from "../../../../src/operator/facts/abandoned-clusters.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import type {
  CompleteBackup,
  Host,
  HostObservation,
  PodObservation,
  PodRemoval,
  SharedFiles,
  VolumeObservation,
  WorkloadRequest,
} from "../../../../src/operator/facts/host.ts";
import type { ClusterKey } from "../../../../src/operator/crd/names.ts";
import {
  formatRecoverFrom,
  type RecoverFrom,
} from "../../../../src/operator/crd/recovery-request.ts";
import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import { FakeRaft, refused } from "./fake-raft.ts";
import type { FakeMember } from "./fake-raft.ts";
import {
  PLAIN_HOST,
  PLAIN_POD,
  PLAIN_VOLUME,
  PLAIN_WORKLOAD,
  PLAIN_MEMBER,
  PLAIN_NODE,
} from "../../../support/plain-observation.ts";

/** As of a pod of a StatefulSet: its ordinal can be read from it. */
export function peerAddressOf(ordinal: number): string {
  return `demo-${ordinal}.demo-peers:2380`;
}

export const KEY: ClusterKey = { namespace: "default", name: "demo" };

export function makeSpec(changes: Partial<RaftClusterSpec> = {}): RaftClusterSpec {
  return {
    replicas: 1,
    imagePullPolicy: "IfNotPresent",
    resources: {},
    storage: { size: "10Gi", retentionPolicy: { whenDeleted: "Retain", whenScaled: "Delete" } },
    raft: { tickMs: 100, electionTicks: 10, heartbeatTicks: 1 },
    membership: { promotionMaxLagEntries: 100, joinTimeoutSeconds: 600 },
    podDisruptionBudget: { enabled: true },
    terminationGracePeriodSeconds: 60,
    logLevel: "info",
    paused: false,
    ...changes,
  };
}

const SOUND: NodeIntegrity = {
  damage: null,
  repairedValues: 0,
  runningScrub: null,
  lastScrub: null,
  runningComparison: null,
  lastComparison: null,
};

export interface FakeIdentity {
  clusterId: string;
  nodeId: number;
}

export interface FakeVolume {
  uid: string;
  storeId: string;
  identity: FakeIdentity | null;
  /** False: it never becomes leader. */
  leads: boolean;
}

/**
 * A host and its nodes in memory, as simple as can be: a pod of each ordinal below the size, a
 * volume of each pod, one FakeRaft for each cluster that lives on the volumes. What a test wants to
 * go wrong it sets from outside.
 */
export class FakeWorld implements Host, AdminApi {
  /** By store. */
  readonly #givenUp = new Map<string, readonly string[]>();
  readonly certificates: MemoryCertificates = new MemoryCertificates();
  cluster: RaftCluster | null;
  workload: { size: number; image: string; upToDate: boolean; minAvailable: number } | null = null;
  /** The lowest ordinal that gets a pod; null unless the operator has asked for one. */
  firstOrdinal: number | null = null;
  /** False for a host whose pods always begin at ordinal 0, such as the local one. */
  supportsFirstOrdinal = true;
  readonly rafts: Map<string, FakeRaft> = new Map();
  readonly volumes: Map<number, FakeVolume> = new Map();
  readonly pods: Map<
    number,
    { uid: string; terminating: boolean; upToDate: boolean; image?: string | undefined }
  > = new Map();
  /** Ordinals whose pods do not answer. */
  readonly silent: Set<number> = new Set();
  /** Ordinals whose machines are cut off, while their pods still count as ready. */
  readonly cutOff: Set<number> = new Set();
  /** Ordinals whose pods do not count as ready, whatever their nodes do. */
  readonly unready: Set<number> = new Set();
  /** The reasons that nodes give for not being ready, by node id. */
  readonly notReadyReasons: Map<number, string> = new Map();
  areVolumesFull = false;
  /** By store: the size of its files. */
  readonly diskBytes: Map<string, number> = new Map();
  /** Ordinals whose memory limit has changed since their process started. */
  readonly resized: Set<number> = new Set();
  /** By uid, how often pods have restarted, and since when their process runs. */
  readonly restarts: Map<string, { readonly count: number; readonly runsSince?: string }> =
    new Map();
  /** Machines that take new pods. None: this host does not say where its pods run. */
  machines: readonly string[] = [];
  /** By ordinal, where the last pod ran. */
  readonly places: Map<number, string> = new Map();
  /** Machines that have no memory left for a pod, which nobody knows before it is tried. */
  readonly fullMachines: Set<string> = new Set();
  /** No volume can be attached to another machine. */
  areVolumesLocal = false;
  makesBackups = true;
  /** The resource is deleted with `--cascade=orphan`. */
  orphaned = false;
  /** Ordinals whose nodes have committed other entries than the majority. */
  readonly diverged: Set<number> = new Set();
  /** By store: what its node reports of its data, where that differs from a sound volume. */
  readonly integrity: Map<string, Partial<NodeIntegrity>> = new Map();
  scrubsPass = true;
  /** While this is false, a scrub that begins runs until the test ends it. */
  scrubsEnd = true;
  /** Whether the other members refuse the node of this ordinal, which then has no leader. */
  isRefused: (ordinal: number) => boolean = () => false;
  /** Changes what the node of an ordinal reports. */
  amendStatus: (status: AssignedNodeStatus, ordinal: number) => AssignedNodeStatus = (status) =>
    status;
  backup: CompleteBackup | null = null;
  /** Ordinals whose pods have not started. */
  readonly starting: Set<number> = new Set();
  /** Why the pods of these ordinals have not started, in the host's words. */
  readonly problems: Map<number, string> = new Map();
  /** Why the volumes of these ordinals cannot be used, in the host's words. */
  readonly volumeProblems: Map<number, string> = new Map();
  /** By ordinal, the sizes of volumes that have one. */
  readonly volumeSizes: Map<
    number,
    { readonly bytes: number; readonly requestedBytes: number } & Partial<
      Pick<VolumeObservation, "growthProblem" | "growsWithNextPod">
    >
  > = new Map();
  /** What the nodes say of users; null: they have none. */
  auth: (Pick<NodeAuth, "mode" | "isManaged"> & Partial<NodeAuth>) | null = null;
  /** Why the nodes refuse another mode. */
  authProblem: string | null = null;
  failResize: HostError | null = null;
  /** Ordinals of which no pod is made, as by a quota. */
  readonly unmade: Set<number> = new Set();
  /** Where this host says to look for why. */
  whereToAsk: string | null = null;
  whyPodIsMissing: string | null = null;
  changedByHand: string | null = null;
  /** When every pod was made, in milliseconds. */
  podsMadeMs: number | null = null;
  /** When pods that are being deleted should be gone; null: this host does not say. */
  terminationDueAt: string | null = null;
  /** Called after the disruption budget was written and before a pod is made or stopped. */
  budgetWritten: () => void = () => undefined;
  readonly bootstraps: BootstrapCall[] = [];
  /** What the operator must never do, found as it happens. */
  readonly violations: string[] = [];
  /** Store by node id: an id is one store's for ever. */
  readonly #joined = new Map<string, string>();
  /** Clusters whose members serve nobody. */
  readonly abandoned: Set<string> = new Set();
  /** False while the members have not read the list of abandoned clusters. */
  hasListArrived = true;
  readonly events: ClusterEvent[] = [];
  readonly writes: string[] = [];
  /** Pods vanish at once; false: they stay terminating until `finishTermination`. */
  terminatesAtOnce = true;
  /** Called after a bootstrap was executed and before it is answered. */
  bootstrapAnswer: () => void = () => undefined;
  /** Called after a change of members was executed and before it is answered. */
  leaderAnswer: (method: string) => void = () => undefined;
  outdatedBy: "spec" | "operatorDefaults" = "spec";
  failEnsure: HostError | null = null;
  /** What evictions are refused with, as while a drain has used up the disruption budget. */
  failEvictions: HostError | null = null;
  /** Pods that were taken, and how. */
  readonly removals: { readonly ordinal: number; readonly evict: boolean }[] = [];
  /** What the nodes were last told. */
  #historyBounds: StatusCallOptions["historyBounds"];
  /** The uids of the volumes that are deleted as soon as their pods are gone. */
  readonly #deletedClaims = new Set<string | undefined>();
  /** Pods that came to their end. */
  #terminated = 0;
  #uids = 0;
  /** How often the workload's size was changed. */
  #resizes = 0;

  constructor(spec: RaftClusterSpec = makeSpec()) {
    this.cluster = this.newCluster(spec);
  }

  newCluster(spec: RaftClusterSpec): RaftCluster {
    return {
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind: "RaftCluster",
      metadata: {
        ...KEY,
        uid: this.#uid("cluster"),
        resourceVersion: "1",
        generation: 1,
      },
      spec,
    };
  }

  /** Grows with everything that anybody did. */
  get changes(): number {
    const rafts = [...this.rafts.values()].map(({ configurationIndex }) => configurationIndex);
    return (
      this.writes.length +
      this.bootstraps.length +
      this.#terminated +
      this.#joined.size +
      rafts.reduce((sum, index) => sum + index, 0)
    );
  }

  addVolume(ordinal: number, identity: FakeIdentity | null = null): FakeVolume {
    const volume: FakeVolume = {
      uid: this.#uid("volume"),
      storeId: this.#uid("store"),
      identity,
      leads: true,
    };
    this.volumes.set(ordinal, volume);
    if (identity !== null) {
      const { storeId } = volume;
      this.raft(identity.clusterId).seed({
        nodeId: identity.nodeId,
        storeId,
        address: peerAddressOf(ordinal),
      });
    }
    return volume;
  }

  raft(clusterId: string): FakeRaft {
    const existing = this.rafts.get(clusterId);
    const raft =
      existing ??
      new FakeRaft(clusterId, {
        isUp: (member) =>
          !(this.hasListArrived && this.abandoned.has(clusterId)) &&
          this.#upOrdinal(member) !== null,
      });
    this.rafts.set(clusterId, raft);
    return raft;
  }

  /** The cluster that status names. */
  theRaft(): FakeRaft {
    return this.raft(this.current().status?.clusterID ?? "none");
  }

  /** Deletes claims whose pods exist, as `kubectl delete pvc --wait=false` does. */
  deleteClaims(ordinals: readonly number[]): void {
    for (const ordinal of ordinals) {
      this.#deletedClaims.add(this.volumes.get(ordinal)?.uid);
    }
  }

  /** Deletes pod and volume together, as a person does who loses a machine's disk. */
  loseVolume(ordinal: number): void {
    this.#forgetVolume(ordinal);
    this.pods.delete(ordinal);
    this.#startMissing();
  }

  /** If its node never was a member, nobody else has to know that the id was given. */
  #forgetVolume(ordinal: number): void {
    const identity = this.volumes.get(ordinal)?.identity ?? null;
    if (identity !== null && identity.nodeId > this.raft(identity.clusterId).highestNodeId) {
      this.#joined.delete(`${identity.clusterId}/${identity.nodeId}`);
    }
    this.volumes.delete(ordinal);
  }

  #upOrdinal(member: { readonly nodeId: number; readonly storeId: string }): number | null {
    for (const [ordinal, { storeId, identity }] of this.volumes) {
      const pod = this.pods.get(ordinal);
      if (storeId === member.storeId && identity?.nodeId === member.nodeId) {
        const isStopped = this.integrity.get(storeId)?.damage?.stopped === true;
        const isCut =
          this.starting.has(ordinal) ||
          this.cutOff.has(ordinal) ||
          isStopped ||
          this.isRefused(ordinal);
        return pod?.terminating === false && !isCut ? ordinal : null;
      }
    }
    return null;
  }

  /** Whatever the operator does to pods and members, a quorum that was there stays. */
  #guardQuorum(what: string, change: () => void): void {
    const before = [...this.rafts.values()].filter(({ hasQuorum }) => hasQuorum);
    change();
    for (const raft of before) {
      // A single member's restart is an outage by nature.
      if (!raft.hasQuorum && raft.voters.length > 1) {
        this.violations.push(`${what} cost the quorum of ${raft.clusterId}`);
      }
    }
  }

  current(): RaftCluster {
    if (this.cluster === null) {
      throw new Error("the test deleted the cluster");
    }
    return this.cluster;
  }

  changeSpec(changes: Partial<RaftClusterSpec>): void {
    const cluster = this.current();
    this.#store({
      ...cluster,
      metadata: { ...cluster.metadata, generation: cluster.metadata.generation + 1 },
      spec: { ...cluster.spec, ...changes },
    });
    for (const pod of this.pods.values()) {
      pod.upToDate = false;
    }
    if (this.workload !== null) {
      this.workload.upToDate = false;
    }
  }

  /** As `kubectl scale` does: the pods' template stays what it was. */
  setReplicas(replicas: number): void {
    this.setField({ replicas });
  }

  setStorage(storage: RaftClusterSpec["storage"]): void {
    this.setField({ storage });
  }

  /** Changes a field that the pods' template does not contain. */
  setField(changes: Partial<RaftClusterSpec>): void {
    const cluster = this.current();
    this.#store({
      ...cluster,
      metadata: { ...cluster.metadata, generation: cluster.metadata.generation + 1 },
      spec: { ...cluster.spec, ...changes },
    });
  }

  /** As `kubectl scale statefulset` does. */
  scaleByHand(size: number): void {
    if (this.workload !== null) {
      this.#resizes += 1;
      this.workload.size = size;
      this.#stop([...this.pods.keys()].filter((ordinal) => ordinal >= size));
      this.#startMissing();
    }
  }

  isUp(member: FakeMember): boolean {
    return this.#upOrdinal(member) !== null;
  }

  noAnswer(): AdminError {
    return unreachable("the test");
  }

  wipeStatus(): void {
    const { status: _gone, ...rest } = this.current();
    this.#store(rest);
  }

  setStatus(status: RaftClusterStatus): void {
    this.#store({ ...this.current(), status });
  }

  delete(): void {
    const cluster = this.current();
    this.#store({
      ...cluster,
      metadata: { ...cluster.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" },
    });
  }

  finishTermination(): void {
    for (const [ordinal, pod] of this.pods) {
      if (pod.terminating) {
        this.pods.delete(ordinal);
        if (this.#deletedClaims.has(this.volumes.get(ordinal)?.uid)) {
          this.#forgetVolume(ordinal);
        }
        this.#terminated += 1;
        this.#startMissing();
      }
    }
  }

  observe(): Promise<HostObservation | null> {
    if (this.cluster === null) {
      return Promise.resolve(null);
    }
    return Promise.resolve({
      ...PLAIN_HOST,
      cluster: this.cluster,
      orphaned: this.orphaned,
      makesBackups: this.makesBackups,
      workload:
        this.workload === null
          ? null
          : {
              ...PLAIN_WORKLOAD,
              ...this.workload,
              firstOrdinal: this.firstOrdinal,
              version: this.#resizes,
              whereToAsk: this.whereToAsk,
              changedByHand: this.changedByHand,
              whyPodIsMissing: this.whyPodIsMissing,
            },
      pods: [...this.pods].map(([ordinal, pod]) => this.#observePod(ordinal, pod)),
      volumes: [...this.volumes].map(([ordinal, { uid }]) => ({
        ...PLAIN_VOLUME,
        ordinal,
        name: `data-demo-${ordinal}`,
        uid,
        terminating: this.#deletedClaims.has(uid),
        ...this.volumeSizes.get(ordinal),
        problem: this.volumeProblems.get(ordinal) ?? null,
      })),
    });
  }

  ensure(
    _cluster: RaftCluster,
    { size, firstOrdinal, image, minAvailable, observedSize, observedVersion }: WorkloadRequest,
  ): Promise<void> {
    if (this.failEnsure !== null) {
      return Promise.reject(this.failEnsure);
    }
    const before = this.workload?.size ?? null;
    if (before !== observedSize && before !== size) {
      return Promise.reject(new HostError("it was scaled meanwhile", { code: "CONFLICT" }));
    }
    if (size < (before ?? 0) && observedVersion !== this.#resizes) {
      return Promise.reject(new HostError("it was changed meanwhile", { code: "CONFLICT" }));
    }
    this.#resizes += size === before ? 0 : 1;
    this.writes.push("ensure");
    this.workload = { size, image, minAvailable, upToDate: true };
    this.firstOrdinal = this.supportsFirstOrdinal ? (firstOrdinal ?? null) : null;
    this.budgetWritten();
    const first = this.firstOrdinal ?? 0;
    const change = (): void => {
      this.#stop([...this.pods.keys()].filter((ordinal) => ordinal >= size || ordinal < first));
      this.#startMissing();
    };
    if (isSuspended(this.current().spec)) {
      change();
    } else {
      this.#guardQuorum(`ensure of ${size}`, change);
    }
    return Promise.resolve();
  }

  addFinalizer(cluster: RaftCluster): Promise<void> {
    return this.#write("addFinalizer", cluster, () => ({
      ...cluster,
      metadata: { ...cluster.metadata, finalizers: [FINALIZER] },
    }));
  }

  removeFinalizer(cluster: RaftCluster): Promise<void> {
    return this.#write("removeFinalizer", cluster, () => null);
  }

  deleteWorkload(): Promise<void> {
    this.writes.push("deleteWorkload");
    this.workload = null;
    this.#stop([...this.pods.keys()]);
    return Promise.resolve();
  }

  deleteVolume(_cluster: RaftCluster, volume: { ordinal: number; uid: string }): Promise<void> {
    this.writes.push("deleteVolume");
    const found = this.volumes.get(volume.ordinal);
    if (found?.uid === volume.uid) {
      const { identity } = found;
      const raft = identity === null ? undefined : this.rafts.get(identity.clusterId);
      const isMember = raft?.members.get(identity?.nodeId ?? 0)?.storeId === found.storeId;
      if (isMember && this.current().metadata.deletionTimestamp === undefined) {
        this.violations.push(`deleted the volume of member ${identity?.nodeId ?? 0}`);
      }
      if (this.pods.has(volume.ordinal)) {
        this.violations.push(`deleted the volume of pod ${volume.ordinal}, which exists`);
      }
      this.#forgetVolume(volume.ordinal);
    }
    return Promise.resolve();
  }

  discardVolume(cluster: RaftCluster, volume: { ordinal: number; uid: string }): Promise<void> {
    if (this.volumes.get(volume.ordinal)?.uid !== volume.uid) {
      return Promise.resolve();
    }
    this.pods.delete(volume.ordinal);
    return this.deleteVolume(cluster, volume).then(() => this.#startMissing());
  }

  latestBackup(): Promise<CompleteBackup | null> {
    return Promise.resolve(this.backup);
  }

  startScrub(target: AdminTarget, id: string): Promise<void> {
    this.writes.push(`startScrub ${target.address}`);
    const scrub = { ids: [id], startedAtSeconds: 0, bytesExpected: 1, damagedValues: 0 };
    const runningScrub = { ...scrub, finishedAtSeconds: 0, bytesRead: 0, passed: false };
    const lastScrub = { ...scrub, finishedAtSeconds: 1, bytesRead: 1, passed: this.scrubsPass };
    this.changeIntegrity(Number(target.address), this.scrubsEnd ? { lastScrub } : { runningScrub });
    return Promise.resolve();
  }

  changeIntegrity(ordinal: number, change: Partial<NodeIntegrity>): void {
    const storeId = this.volumes.get(ordinal)?.storeId ?? "";
    this.integrity.set(storeId, { ...this.integrity.get(storeId), ...change });
  }

  resizeVolume(
    _cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string; readonly size: string },
  ): Promise<void> {
    if (this.failResize !== null) {
      return Promise.reject(this.failResize);
    }
    this.writes.push(`resizeVolume ${volume.ordinal} ${volume.size}`);
    const sizes = this.volumeSizes.get(volume.ordinal);
    if (sizes !== undefined && this.volumes.get(volume.ordinal)?.uid === volume.uid) {
      this.volumeSizes.set(volume.ordinal, {
        ...sizes,
        requestedBytes: quantityValue(volume.size) ?? Number.NaN,
      });
    }
    return Promise.resolve();
  }

  deletePod(_cluster: RaftCluster, pod: PodRemoval): Promise<void> {
    const { ordinal, evict } = pod;
    if (evict && this.failEvictions !== null) {
      return Promise.reject(this.failEvictions);
    }
    this.writes.push("deletePod");
    this.removals.push({ ordinal, evict });
    if (this.pods.get(pod.ordinal)?.uid === pod.uid) {
      this.#guardQuorum(`deleting pod ${pod.ordinal}`, () => this.#stop([pod.ordinal]));
    }
    return Promise.resolve();
  }

  async writeStatus(cluster: RaftCluster, status: RaftClusterStatus): Promise<RaftCluster> {
    await this.#write("writeStatus", cluster, () => ({ ...this.current(), status }));
    return this.current();
  }

  recordEvent(_cluster: RaftCluster, event: ClusterEvent): void {
    this.events.push(event);
  }

  sharedFiles(): Promise<SharedFiles> {
    const adminToken = this.workload === null ? null : "token";
    return Promise.resolve({ adminToken, abandonedClusterIds: [...this.abandoned] });
  }

  clearWrongAbandonment(_cluster: RaftCluster, clusterId: string): Promise<boolean> {
    this.writes.push("clearWrongAbandonment");
    return Promise.resolve(
      isWronglyAbandoned(this.current(), clusterId) && this.abandoned.delete(clusterId),
    );
  }

  status(target: AdminTarget, told?: Partial<StatusCallOptions>): Promise<NodeStatus> {
    this.#historyBounds = told?.historyBounds ?? this.#historyBounds;
    const ordinal = Number(target.address);
    const volume = this.volumes.get(ordinal);
    const isSilent = this.silent.has(ordinal) || this.cutOff.has(ordinal);
    if (isSilent || volume === undefined || !this.pods.has(ordinal)) {
      return Promise.reject(unreachable(target.address));
    }
    const status = this.#statusOf(volume);
    if (status.state === "Unassigned") {
      return Promise.resolve(status);
    }
    return Promise.resolve({
      ...this.amendStatus(status, ordinal),
      ...(this.resized.has(ordinal) ? { restartReason: "its memory limit has changed" } : {}),
      givenUpClusterIds: this.#givenUp.get(volume.storeId) ?? [],
      ...(this.diverged.has(ordinal)
        ? { ready: false, divergence: { index: 8, committedIndex: 11 } }
        : {}),
    });
  }

  setAbandoned(
    _cluster: RaftCluster,
    { clusterId, isOver = false }: { readonly clusterId: string; readonly isOver?: boolean },
  ): Promise<void> {
    this.writes.push("setAbandoned");
    if (isOver) {
      this.abandoned.delete(clusterId);
    } else {
      this.abandoned.add(clusterId);
    }
    return Promise.resolve();
  }

  forgetRecoveryRequest(cluster: RaftCluster): Promise<void> {
    return this.#write("forgetRecoveryRequest", cluster, () => ({
      ...cluster,
      metadata: { ...cluster.metadata, annotations: {} },
    }));
  }

  /** Does what `kubectl raft recover` does if all pods that do not respond are named as down. */
  askForRecovery(ordinal: number, changes: Partial<RecoverFrom> = {}): void {
    const { storeId = "", identity } = this.volumes.get(ordinal) ?? {};
    const request = {
      clusterId: identity?.clusterId ?? "",
      podName: `demo-${ordinal}`,
      storeId,
      keepsRevision: false,
      down: [...this.starting, ...this.cutOff, ...this.silent].map((at) => `demo-${at}`),
    };
    this.annotateRecovery(formatRecoverFrom({ ...request, ...changes }));
  }

  annotateRecovery(request: string): void {
    const cluster = this.current();
    const annotations = { "raft.crabmq.io/recover-from": request };
    this.#store({ ...cluster, metadata: { ...cluster.metadata, annotations } });
  }

  recover(target: AdminTarget, call: RecoverCall): Promise<void> {
    const ordinal = Number(target.address);
    const volume = this.volumes.get(ordinal);
    if (volume === undefined || this.silent.has(ordinal) || !this.pods.has(ordinal)) {
      return Promise.reject(unreachable(target.address));
    }
    const { identity, storeId } = volume;
    if (identity?.clusterId === call.clusterId) {
      return Promise.resolve();
    }
    if (
      identity === null ||
      storeId !== call.storeId ||
      identity.clusterId !== call.abandonedClusterId
    ) {
      return Promise.reject(refused("the volume has another identity"));
    }
    if (this.#givenUp.get(storeId)?.includes(call.clusterId) === true) {
      return Promise.reject(refused("the recovery was given up"));
    }
    if (!this.abandoned.has(call.abandonedClusterId)) {
      this.violations.push("the old cluster could still serve when the new one began");
    }
    const { nodeId } = identity;
    const { highestNodeId } = this.raft(identity.clusterId);
    const address = peerAddressOf(ordinal);
    this.raft(call.clusterId).begin({ nodeId, storeId, address }, highestNodeId);
    volume.identity = { clusterId: call.clusterId, nodeId };
    this.writes.push("recover");
    this.leaderAnswer("recover");
    return Promise.resolve();
  }

  giveUpRecovery(target: AdminTarget, { clusterId, storeId }: RecoverCall): Promise<void> {
    if (this.volumes.get(Number(target.address))?.identity?.clusterId === clusterId) {
      return Promise.reject(refused("the new cluster has begun"));
    }
    this.#givenUp.set(storeId, [...(this.#givenUp.get(storeId) ?? []), clusterId]);
    return Promise.resolve();
  }

  /** These nodes have no users. A test of the restore in place replaces both methods. */
  readAccess: AdminApi["readAccess"] = () => Promise.reject(refused("there are no users"));
  carryAccess: AdminApi["carryAccess"] = () => Promise.reject(refused("there are no users"));

  /** In its container: the pod stays, and does not answer until `silent` says otherwise. */
  restart(target: AdminTarget): Promise<void> {
    const ordinal = Number(target.address);
    if (this.silent.has(ordinal) || !this.pods.has(ordinal)) {
      return Promise.reject(unreachable(target.address));
    }
    this.writes.push("restart");
    if (this.resized.delete(ordinal)) {
      this.#guardQuorum(`restarting node ${ordinal}`, () => this.silent.add(ordinal));
    }
    return Promise.resolve();
  }

  bootstrap(target: AdminTarget, call: BootstrapCall): Promise<void> {
    const volume = this.volumes.get(Number(target.address));
    if (volume === undefined || this.silent.has(Number(target.address))) {
      return Promise.reject(unreachable(target.address));
    }
    this.bootstraps.push(call);
    const { identity } = volume;
    const isSame = identity?.clusterId === call.clusterId && identity.nodeId === call.nodeId;
    if (volume.storeId !== call.storeId || (identity !== null && !isSame)) {
      const detail = { code: "REFUSED", address: target.address, grpcCode: 9 } as const;
      return Promise.reject(new AdminError("the volume has another identity", detail));
    }
    volume.identity = { clusterId: call.clusterId, nodeId: call.nodeId };
    const raft = this.raft(call.clusterId);
    if (raft.members.size === 0) {
      raft.seed({ nodeId: call.nodeId, storeId: call.storeId, address: call.peerAddress });
    }
    this.bootstrapAnswer();
    return Promise.resolve();
  }

  join(target: AdminTarget, call: JoinCall): Promise<void> {
    const ordinal = Number(target.address);
    const volume = this.volumes.get(ordinal);
    if (volume === undefined || this.silent.has(ordinal) || this.starting.has(ordinal)) {
      return Promise.reject(unreachable(target.address));
    }
    const { identity } = volume;
    const isSame = identity?.clusterId === call.clusterId && identity.nodeId === call.nodeId;
    if (volume.storeId !== call.storeId || (identity !== null && !isSame)) {
      return Promise.reject(refused("the volume has another identity"));
    }
    const key = `${call.clusterId}/${call.nodeId}`;
    const other = this.#joined.get(key);
    if (other !== undefined && other !== call.storeId) {
      this.violations.push(`node ${call.nodeId} was joined on ${other} and on ${call.storeId}`);
    }
    this.#joined.set(key, call.storeId);
    volume.identity = { clusterId: call.clusterId, nodeId: call.nodeId };
    this.leaderAnswer("join");
    return Promise.resolve();
  }

  addLearnerNode(target: AdminTarget, call: AddLearnerNodeCall): Promise<void> {
    return this.#callLeader(target, "addLearnerNode", (raft) => raft.addLearnerNode(call));
  }

  addNode(target: AdminTarget, call: AddNodeCall): Promise<void> {
    return this.#callLeader(target, "addNode", (raft) => raft.addNode(call));
  }

  removeNode(target: AdminTarget, call: RemoveNodeCall): Promise<void> {
    return this.#callLeader(target, "removeNode", (raft) => raft.removeNode(call));
  }

  transferLeadership(target: AdminTarget, call: TransferLeadershipCall): Promise<void> {
    return this.#callLeader(target, "transferLeadership", (raft) => raft.transferLeadership(call));
  }

  async #callLeader(
    target: AdminTarget,
    method: string,
    call: (raft: FakeRaft) => void,
  ): Promise<void> {
    const ordinal = Number(target.address);
    const identity = this.volumes.get(ordinal)?.identity;
    const pod = this.pods.get(ordinal);
    if (
      pod === undefined ||
      pod.terminating ||
      this.silent.has(ordinal) ||
      identity === null ||
      identity === undefined
    ) {
      await Promise.reject(unreachable(target.address));
      return;
    }
    const raft = this.raft(identity.clusterId);
    this.#settle(raft);
    if (raft.leaderId !== identity.nodeId) {
      throw refused(`node ${identity.nodeId} does not lead`);
    }
    this.#guardQuorum(method, () => call(raft));
    this.leaderAnswer(method);
  }

  #settle(raft: FakeRaft): void {
    raft.settle((member: FakeMember) => {
      const ordinal = this.#upOrdinal(member);
      return ordinal !== null && this.volumes.get(ordinal)?.leads === true;
    });
  }

  /** Clusters that live on the volumes. */
  clusterIds(): string[] {
    const ids = [...this.volumes.values()].flatMap(({ identity }) =>
      identity === null ? [] : [identity.clusterId],
    );
    return [...new Set(ids)];
  }

  condition(type: string): string {
    const found = this.current().status?.conditions?.find((condition) => condition.type === type);
    return found === undefined ? "absent" : `${found.status}/${found.reason}`;
  }

  message(type: string): string {
    const { conditions = [] } = this.current().status ?? {};
    return conditions.find((condition) => condition.type === type)?.message ?? "absent";
  }

  setAuthMode(_target: AdminTarget, { mode }: SetAuthModeCall): Promise<void> {
    if (this.authProblem !== null) {
      return Promise.reject(refused(this.authProblem));
    }
    this.writes.push(`setAuthMode ${mode}`);
    this.auth = { mode: "Off", ...this.auth, ...(mode && { mode }), isManaged: mode !== null };
    return Promise.resolve();
  }

  setDefaultLimits(_target: AdminTarget, defaultLimits: UserLimits): Promise<void> {
    if (this.authProblem !== null || this.auth === null) {
      return Promise.reject(refused(this.authProblem ?? "no users"));
    }
    this.writes.push("setDefaultLimits");
    this.auth = { ...this.auth, defaultLimits };
    return Promise.resolve();
  }

  #statusOf({ storeId, identity }: FakeVolume): NodeStatus {
    if (identity === null) {
      return { state: "Unassigned", storeId, ...PLAIN_NODE };
    }
    const raft = this.raft(identity.clusterId);
    this.#settle(raft);
    const integrity = { ...SOUND, ...this.integrity.get(storeId) };
    // A node that has stopped because it cannot open its database knows only its ids.
    const isMember =
      raft.members.get(identity.nodeId)?.storeId === storeId && integrity.damage?.stopped !== true;
    const leads = isMember && raft.leaderId === identity.nodeId;
    const reason = this.notReadyReasons.get(identity.nodeId);
    const isRefused = [...this.volumes].some(
      ([at, volume]) => volume.storeId === storeId && this.isRefused(at),
    );
    const leaderId = isMember && !isRefused ? raft.leaderId : null;
    const ready =
      reason === undefined && leaderId !== null && integrity.damage?.kind !== "Permanent";
    return {
      ...PLAIN_MEMBER,
      state: "Assigned",
      stopping: false,
      storeId,
      ...identity,
      leading: leads,
      leaderId,
      term: isMember ? (raft.termOf?.(identity.nodeId) ?? raft.term) : 0,
      commitIndex: isMember ? raft.commitIndex : 0,
      appliedIndex: isMember ? raft.commitIndex : 0,
      members: isMember ? raft.describe() : [],
      configurationIndex: isMember ? raft.configurationIndex : null,
      highestNodeId: isMember ? raft.highestNodeId : 0,
      joint: false,
      changePending: leads && raft.isChangePending,
      leadTransfereeId: null,
      ready,
      notReadyReason: ready ? "" : (reason ?? "no leader"),
      spaceShortage: this.areVolumesFull ? "writes are refused" : "",
      ...(this.diskBytes.has(storeId) && { diskBytes: this.diskBytes.get(storeId) ?? 0 }),
      ...(this.#historyBounds === undefined
        ? {}
        : { historyBounds: this.#historyBounds as HistoryBounds }),
      integrity,
      ...(this.auth === null
        ? {}
        : {
            auth: { lastAnonymousCall: null, defaultLimits: toUserLimits(undefined), ...this.auth },
          }),
    };
  }

  #observePod(
    ordinal: number,
    pod: { uid: string; terminating: boolean; upToDate: boolean },
  ): PodObservation {
    const running = !this.starting.has(ordinal) && !pod.terminating;
    const volume = this.volumes.get(ordinal);
    return {
      ...PLAIN_POD,
      ordinal,
      name: `demo-${ordinal}`,
      uid: pod.uid,
      running,
      terminating: pod.terminating,
      createdAt: this.podsMadeMs === null ? null : new Date(this.podsMadeMs).toISOString(),
      ready:
        !this.unready.has(ordinal) &&
        (this.cutOff.has(ordinal) || (running && volume !== undefined && this.#isReady(volume))),
      restarts: this.restarts.get(pod.uid)?.count ?? 0,
      runsSince: this.restarts.get(pod.uid)?.runsSince ?? null,
      problem: running ? null : (this.problems.get(ordinal) ?? "ContainerCreating"),
      termination:
        pod.terminating && this.terminationDueAt !== null
          ? { dueAt: this.terminationDueAt, ifOverdue: "do something", isForced: false }
          : null,
      ...this.#placeOf(ordinal),
      adminAddress: String(ordinal),
      peerAddress: peerAddressOf(ordinal),
      upToDate: pod.upToDate,
      outdatedBy: pod.upToDate ? null : this.outdatedBy,
    };
  }

  /** As a scheduler that prefers machines with fewer pods of the cluster. */
  #place(ordinal: number): void {
    const [best] = this.machines
      .filter((machine) => !this.fullMachines.has(machine))
      .toSorted((one, other) => this.#podsOn(one, ordinal) - this.#podsOn(other, ordinal));
    if (best !== undefined) {
      this.places.set(ordinal, best);
    }
  }

  #podsOn(machine: string, except = -1): number {
    return [...this.pods.keys()].filter(
      (ordinal) => ordinal !== except && this.places.get(ordinal) === machine,
    ).length;
  }

  #placeOf(ordinal: number): Pick<PodObservation, "machine" | "hasBetterMachine"> {
    const machine = this.places.get(ordinal);
    if (machine === undefined) {
      return { machine: null, hasBetterMachine: null };
    }
    const hasBetterMachine =
      !this.areVolumesLocal &&
      this.machines.some((other) => this.#podsOn(other) + 1 < this.#podsOn(machine));
    return { machine, hasBetterMachine };
  }

  #isReady(volume: FakeVolume): boolean {
    const status = this.#statusOf(volume);
    return status.state === "Assigned" && status.ready;
  }

  #startMissing(): void {
    for (let ordinal = this.firstOrdinal ?? 0; ordinal < (this.workload?.size ?? 0); ordinal += 1) {
      if (!this.volumes.has(ordinal)) {
        this.addVolume(ordinal);
      }
      if (!this.pods.has(ordinal) && !this.unmade.has(ordinal)) {
        this.pods.set(ordinal, {
          uid: this.#uid("pod"),
          terminating: false,
          upToDate: true,
          image: this.workload?.image,
        });
        this.#place(ordinal);
      }
    }
  }

  #stop(ordinals: readonly number[]): void {
    for (const ordinal of ordinals) {
      const pod = this.pods.get(ordinal);
      if (pod !== undefined) {
        pod.terminating = true;
      }
    }
    if (this.terminatesAtOnce) {
      this.finishTermination();
    }
  }

  #write(name: string, seen: RaftCluster, next: () => RaftCluster | null): Promise<void> {
    if (this.cluster?.metadata.resourceVersion !== seen.metadata.resourceVersion) {
      return Promise.reject(
        new HostError("the resource was changed meanwhile", { code: "CONFLICT" }),
      );
    }
    this.writes.push(name);
    this.#store(next());
    return Promise.resolve();
  }

  #store(next: RaftCluster | null): void {
    const version = Number(this.cluster?.metadata.resourceVersion ?? 0) + 1;
    this.cluster =
      next === null
        ? null
        : { ...next, metadata: { ...next.metadata, resourceVersion: String(version) } };
  }

  #uid(what: string): string {
    this.#uids += 1;
    return `${what}-${this.#uids}`;
  }
}

function unreachable(address: string): AdminError {
  return new AdminError(`no answer from ${address}`, { code: "UNREACHABLE", address });
}
