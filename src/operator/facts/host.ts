import type { CertificateStore } from "../cluster-certificates/certificate-store.ts";
import type { Admission } from "../crd/admission.ts";
import type { ClaimTemplateFacts } from "../crd/claim-template.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { RetainedStatus } from "../crd/retention.ts";
import type { RaftCluster, RaftClusterStatus, ClusterEvent } from "../crd/api-types.ts";

/**
 * A process that has run for this long no longer counts as crash-looping. The kubelet uses the same
 * time.
 */
export const RAN_WELL_MS = 600_000;

export interface GrowthProblem {
  /** The error message from the volume's storage driver. */
  readonly message: string;
  /** True if the storage driver's retries cannot succeed until a person acts. */
  readonly needsPerson: boolean;
}

/** A volume claim (Kubernetes) or folder (local) of the cluster, used by a pod or not. */
export interface VolumeObservation {
  readonly ordinal: number;
  readonly name: string;
  readonly uid: string;
  readonly terminating: boolean;
  /**
   * The capacity of the volume's claim, which the operator sends to the Raft node as its storage
   * limit. It is null if it is not known yet, or if the platform that runs the pods tells the node
   * its limit directly.
   */
  readonly bytes: number | null;
  /**
   * The size that the volume's claim requests, or null if volumes have no size of their own, as
   * with the folders of a local cluster.
   */
  readonly requestedBytes: number | null;
  /**
   * Why the volume does not grow to the size that its claim requests, or null if no problem is
   * known.
   */
  readonly growthProblem: GrowthProblem | null;
  /**
   * True if the volume has grown but its file system has not. The file system grows when the next
   * pod mounts the volume.
   */
  readonly growsWithNextPod: boolean;
  /**
   * Why no pod can use the volume, as Kubernetes or the local runner explains it, or null if no
   * problem is known.
   */
  readonly problem: string | null;
  /** Facts about the volume's claim. A folder of a local cluster has none. */
  readonly claim?: {
    readonly storageClassName: string | null;
    /** True if the claim is still waiting for a new, empty volume. */
    readonly isUnused: boolean;
    /**
     * True if the claim was created after the present StatefulSet. If it differs from the claim
     * template, admission has changed it, and would change the next claim too.
     */
    readonly isFromTemplate?: boolean;
    /** True if the claim's volume was filled from a storage snapshot or from another volume. */
    readonly hasDataSource?: boolean;
    /** True if the claim lacks the cluster's label, so the StatefulSet has not created it. */
    readonly isUnlabelled?: boolean;
  };
}

/** State of a pod that is being deleted. */
export interface PodTermination {
  /** When the pod's grace period ends, in RFC 3339. */
  readonly dueAt: string;
  /**
   * Advice for the user in case the pod still exists after its grace period. The text depends on
   * the platform that runs the pod.
   */
  readonly ifOverdue: string;
  /** True if the pod has no grace period left, so that deleting it by force would not help. */
  readonly isForced: boolean;
}

/** A pod (Kubernetes) or a child process (local). */
export interface AwaitedUser {
  readonly name: string;
  /** Why the user gets no Secret until its owner acts, or null if it is only a matter of time. */
  readonly problem: string | null;
}

export interface PodObservation {
  readonly ordinal: number;
  readonly name: string;
  readonly uid: string;
  /**
   * True if the pod's process has started and the pod is not being deleted, so that its node may
   * respond to calls.
   */
  readonly running: boolean;
  readonly terminating: boolean;
  /** When the pod was created, in RFC 3339, or null if the host does not report it. */
  readonly createdAt: string | null;
  /**
   * The state of the pod's deletion. It is null if the pod is not being deleted, and in a local
   * cluster (without Kubernetes), where the operator itself makes sure that the process ends.
   */
  readonly termination: PodTermination | null;
  /** True if the pod passes its readiness probe. */
  readonly ready: boolean;
  /** When `ready` last changed, in RFC 3339. It is absent if that is not known. */
  readonly readyChangedAt?: string;
  /** The hash of the settings that the pod was created from. A local cluster's pod has none. */
  readonly inputHash?: string;
  /** How often the pod's process has restarted since it last ran for a long time. */
  readonly restarts: number;
  /** How the pod's process last exited by itself. It is absent if that is not known. */
  readonly lastExit?: { readonly code: number; readonly reason: string };
  /**
   * When the pod's process was started, in RFC 3339, or null if it is not running. The operator
   * uses it to tell that a crash loop has ended, and that a scrub is from before a restart. For a
   * process that a local operator has adopted, it is the time of the adoption.
   */
  readonly runsSince: string | null;
  /**
   * Why the pod is not running or not ready, such as ImagePullBackOff, Unschedulable or an exit
   * code. It is null if no reason is known.
   */
  readonly problem: string | null;
  /**
   * The Kubernetes node that the pod runs on. It is null if that is not known yet, and in a local
   * cluster.
   */
  readonly machine: string | null;
  /**
   * Whether another Kubernetes node with fewer pods of this cluster could run this pod with its
   * volume. It is null if the host did not search for one.
   */
  readonly hasBetterMachine: boolean | null;
  /**
   * Whether the scheduler counts this pod when it spreads new ones over zones. It is absent in a
   * local cluster, which has no scheduler.
   */
  readonly isCounted?: boolean;
  /**
   * Why this pod's successor could not be scheduled where its volume is, and what helps. It is only
   * determined for a pod that a change of the spec has made outdated.
   */
  readonly whyStrandedByRestart?: string;
  /** The `host:port` at which the operator reaches the pod's admin port. */
  readonly adminAddress: string;
  /** The `host:port` at which the other members reach the pod's peer port. */
  readonly peerAddress: string;
  /**
   * The `ip:port` of the pod's peer port. Other members use it while the pod's DNS name still
   * resolves to an earlier pod. It is null if the pod has no IP address yet, and in a local cluster
   * (without Kubernetes), where addresses are never stale.
   */
  readonly peerFoundAt: string | null;
  /** True if the pod was created from the template that the current spec asks for. */
  readonly upToDate: boolean;
  /**
   * Why the pod was not created from the current pod template, or null if it was.
   * - "spec": a field of the RaftCluster's spec, or the image, has changed since the pod was
   *   created. On Kubernetes, a hash of both in an annotation shows this.
   * - "operatorDefaults": the template only differs because a newer operator has other defaults.
   *
   * The operator only replaces pods for "spec", so upgrading the operator restarts nothing.
   */
  readonly outdatedBy: "spec" | "operatorDefaults" | null;
  /**
   * Shell commands that messages suggest to the user if this member's data is damaged or differs
   * from the majority's.
   */
  readonly rescue: {
    /** A shell command that prints the data of this one member, with `raftctl member read`. */
    readonly read: string;
    /** A shell command that replaces the member, with `raftctl member replace`. */
    readonly replace: string;
  };
}

export interface WorkloadObservation {
  /**
   * The highest ordinal that gets a pod, plus one. It is 0 if the StatefulSet should have no pods.
   */
  readonly size: number;
  /**
   * The lowest ordinal that gets a pod. Null if the pods begin at 0 because no other first ordinal
   * was requested, or the platform does not support one.
   */
  readonly firstOrdinal: number | null;
  /**
   * A number that changes whenever the StatefulSet's size does, so that a size which was changed
   * and then restored is noticed. It is null where only one operator can run at a time.
   */
  readonly version: number | null;
  /** True if the cluster's pods have a folder with TLS certificates. */
  readonly hasCertificates: boolean;
  /**
   * The node image's repository and CPU architectures, as they were copied from the resource's
   * status to the StatefulSet when its pod template was written. It is null if the status had none.
   */
  readonly nodeImages: NonNullable<RaftClusterStatus["nodeImages"]> | null;
  /** True if the StatefulSet is being deleted, but something such as a finalizer still keeps it. */
  readonly terminating: boolean;
  /** The image that the operator has requested for the pods, before admission has changed it. */
  readonly image: string;
  /**
   * True if the StatefulSet has the pod template that the operator would write for the current spec
   * and image.
   */
  readonly upToDate: boolean;
  /**
   * A command with which the user can find out why a pod is not created, or null if the platform
   * has no such command.
   */
  readonly whereToAsk: string | null;
  /**
   * Why a pod that the StatefulSet should have does not exist, as Kubernetes or the local runner
   * explains it. If several pods are missing, it is about the first. Null if no reason is known.
   */
  readonly whyPodIsMissing: string | null;
  /**
   * True if somebody has changed fields of the StatefulSet outside its pod template, so that the
   * operator has to restore them.
   */
  readonly needsRepair: boolean;
  /**
   * Describes what somebody has changed by hand in the StatefulSet's pod template, and how to undo
   * it. It is null if nothing was changed.
   */
  readonly changedByHand: string | null;
  /** The claims that the StatefulSet creates for new pods. A local cluster has none. */
  readonly claimTemplate?: ClaimTemplateFacts;
}

/**
 * What the host (Kubernetes or this computer) currently knows about a cluster. A reconcile decides
 * from these facts and from what the nodes report.
 */
export interface HostObservation {
  readonly cluster: RaftCluster;
  /**
   * The workload that runs the pods (a StatefulSet on Kubernetes), or null until `Host.ensure` has
   * created it.
   */
  readonly workload: WorkloadObservation | null;
  readonly pods: readonly PodObservation[];
  readonly volumes: readonly VolumeObservation[];
  /**
   * The shell command with which a user changes the number of members, to be suggested in messages.
   */
  readonly scaleCommand: string;
  /** The command with which a user changes the cluster's authentication mode. */
  readonly authCommand: string;
  /**
   * True if the resource is being deleted but its pods and volumes must be left running, as with
   * `kubectl delete --cascade=orphan`.
   */
  readonly orphaned: boolean;
  /** Names the Secrets and volumes that a copy of the resource waits for, if there are any. */
  readonly copyWaits?: string | null;
  /** The zones of the pods. It is absent on a local machine, and where they are unknown. */
  readonly zones?: Zones | undefined;
  /** The pods that wait for a place at their volumes. It is absent on a local machine. */
  readonly unplacedPods?: readonly UnplacedPod[];
  /** The Kubernetes nodes of unready pods that are known not to be ready themselves. */
  readonly silentMachines?: ReadonlySet<string>;
  /** Whether new clusters get certificates, and require a login and TLS unless they opt out. */
  readonly securesByDefault: boolean;
  /** The cluster's user for applications, while it has never had a Secret. */
  readonly awaitedUser?: AwaitedUser | null;
  /**
   * Whether this platform (Kubernetes or the local machine) supports the scheduled backups of
   * `spec.backup`.
   */
  readonly makesBackups: boolean;
  /**
   * Whether the platform can rename a volume whose data must be kept, so that the next pod with
   * that ordinal starts on an empty volume. This only works in a local cluster, where volumes are
   * folders, and not on Kubernetes.
   */
  readonly setsVolumesAside: boolean;
  /**
   * True where the credentials are objects that can be deleted apart from the volumes. A local
   * cluster has both in one folder.
   */
  readonly usesSecrets?: true;
  /**
   * Checks whether the parts of this observation that no Kubernetes watch covers are still as they
   * were read. It is null if watches cover the whole observation.
   */
  readonly isCurrent: ((signal: AbortSignal) => Promise<boolean>) | null;
}

export interface Zones {
  /** The zone of each Kubernetes node that runs a pod of the cluster. */
  readonly ofMachine: ReadonlyMap<string, string>;
  /**
   * The zones that run a pod of the cluster, or would accept one apart from cordons and outages.
   */
  readonly usable: ReadonlySet<string>;
  /**
   * The zones with a Kubernetes node that would accept a new pod. They are only determined while
   * the members change, and if the operator could list all Kubernetes nodes.
   */
  readonly open?: ReadonlySet<string>;
}

/**
 * A pod that the scheduler has refused although its volume exists. It has strict spread
 * constraints, which leave out the pods that the operator marks as uncounted.
 */
export interface UnplacedPod {
  readonly ordinal: number;
  /** Whether the scheduler names a spread constraint among its reasons. */
  readonly isRefusedForSpread: boolean;
  /** When the operator last marked the pod as uncounted, or null if that is not recorded. */
  readonly uncountedAtMs: number | null;
  /** The strict constraints. The list is empty if the Kubernetes nodes are unknown. */
  readonly limits: readonly SpreadLimit[];
}

/** A strict spread constraint, with the placed pods that it selects unless they are uncounted. */
export interface SpreadLimit {
  readonly maxSkew: number;
  /** The ordinals of the pods in each domain, such as a zone. */
  readonly domains: readonly (readonly number[])[];
  /** The domains in which the waiting pod could use its volume. */
  readonly reachable: readonly (readonly number[])[];
}

/** Says whether the scheduler should count a pod when it spreads new ones. */
export interface PodCounting {
  readonly ordinal: number;
  readonly isCounted: boolean;
}

export interface WorkloadRequest {
  readonly size: number;
  /**
   * The lowest ordinal that gets a pod. Not every Kubernetes version lets a StatefulSet start above
   * 0, so request more than 0 only after the observed StatefulSet has reported a first ordinal.
   */
  readonly firstOrdinal?: number | undefined;
  readonly image: string;
  /** How many pods must stay available while Kubernetes nodes are drained. */
  readonly minAvailable: number;
  /**
   * The size that the StatefulSet had when this request was planned, or null if it did not exist.
   */
  readonly observedSize: number | null;
  /**
   * The version of the StatefulSet (a number that changes whenever its size does) that the operator
   * saw when it planned this request. The request may only shrink the StatefulSet if it still has
   * this version.
   */
  readonly observedVersion: number | null;
  /** It is awaited before the workload is created, once the files of `SharedFiles` exist. */
  readonly beforeCreation?: () => Promise<void>;
}

/** The files that every node of a cluster is given. In Kubernetes, they are in one Secret. */
export interface SharedFiles {
  /** The token for the nodes' admin ports, or null until the operator has created it. */
  readonly adminToken: string | null;
  /**
   * The ids of the clusters that were replaced after losing their quorum. Their members must not
   * serve clients.
   */
  readonly abandonedClusterIds: readonly string[];
  /** What was kept of the status of the last cluster with this name, if anything. */
  readonly retained?: RetainedStatus;
  /** The record of the latest admission of clients, if there is one. */
  readonly admission?: Admission;
}

/** A backup of a cluster that was saved successfully. */
export interface CompleteBackup {
  readonly name: string;
  readonly revision: number;
}

export interface PodRemoval {
  readonly ordinal: number;
  readonly uid: string;
  /**
   * True to evict the pod, as a drain does, instead of deleting it. This is for a pod that the
   * cluster can only spare while all others keep running. An eviction respects the disruption
   * budget, so this removal and a concurrent drain cannot together stop too many pods.
   */
  readonly evict: boolean;
}

/**
 * Runs a cluster's pods and volumes. Kubernetes and the local machine implement it, and one
 * compliance suite tests both. No method decides anything about membership, and all are idempotent,
 * so a new operator can take over after any of them.
 */
export interface Host {
  /**
   * Reads the RaftCluster with its StatefulSet, pods and volumes. Returns null if the resource does
   * not exist.
   */
  observe(key: ClusterKey, signal: AbortSignal): Promise<HostObservation | null>;
  /**
   * Creates or updates everything that the cluster runs on, with a pod of `image` for each ordinal
   * from `firstOrdinal` to `size` - 1. Never deletes a volume, nor one of these pods. Once the
   * workload (the StatefulSet) exists, one refused object does not stop the others from being
   * written.
   * @throws HostError CONFLICT if the workload has neither the observed nor the requested size:
   * somebody else is scaling it, so its size is left alone. Also if it would shrink, and its
   * version is not the observed one.
   */
  ensure(cluster: RaftCluster, workload: WorkloadRequest, signal: AbortSignal): Promise<void>;
  addFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Removes the operator's finalizer, after which a deleted resource disappears. */
  removeFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Deletes the StatefulSet and its pods without waiting for them; volumes stay. */
  deleteWorkload(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Deletes the volume only if it still has this uid. */
  deleteVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Deletes a volume that is in use together with its pod, so that another pod starts on an empty
   * volume. If the spec retains volumes and the platform can rename them, the volume is renamed
   * instead. A volume or pod with a different uid is left alone. The call does not wait for the pod
   * to end. With `force`, the pod is removed even if its machine does not respond.
   */
  discardVolume(
    cluster: RaftCluster,
    volume: {
      readonly ordinal: number;
      readonly uid: string;
      readonly podUid: string | null;
      readonly force?: boolean;
    },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Requests a new size for a volume. This only applies to volumes that have a size of their own,
   * unlike the folders of a local cluster. `size` is a Kubernetes quantity, such as 10Gi.
   * @throws HostError INVALID if the volume cannot have that size.
   */
  resizeVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string; readonly size: string },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Stops a pod so that the StatefulSet creates it again from its current template, on the same
   * volume. Does nothing if the pod is gone or has another uid. Does not wait for the pod to end.
   * @throws HostError EVICTION_REFUSED if the disruption budget allows no further eviction.
   */
  deletePod(cluster: RaftCluster, pod: PodRemoval, signal: AbortSignal): Promise<void>;
  /**
   * Changes a pod's `isCounted`, without restarting it. Only a host that reports that field has
   * this method. If the change hits the pod's successor, the next round corrects that.
   */
  setCounted?(cluster: RaftCluster, pod: PodCounting, signal: AbortSignal): Promise<void>;
  /**
   * Replaces the status of exactly this version of the resource and returns the stored resource.
   * @throws HostError CONFLICT if the resource has changed since it was read. Nothing is written
   * then, and the reconcile starts again.
   */
  writeStatus(
    cluster: RaftCluster,
    status: RaftClusterStatus,
    signal: AbortSignal,
  ): Promise<RaftCluster>;
  recordEvent(cluster: RaftCluster, event: ClusterEvent): void;
  /**
   * Adds a cluster id to the list of abandoned clusters (those replaced after losing their quorum),
   * or removes it if `isOver` is true. All nodes read that list, including those that start later,
   * and the members of a listed cluster do not serve clients.
   */
  setAbandoned(
    cluster: RaftCluster,
    abandoned: { readonly clusterId: string; readonly isOver: boolean },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Takes this cluster id off the list of abandoned clusters (those replaced after losing their
   * quorum) if it is there by mistake, as after a cancelled recovery. To be sure of that, it reads
   * the list first and then the resource, whose status must show that this cluster is still the
   * current one and is not being recovered. Returns whether the id was taken off.
   * @throws HostError CONFLICT if the list was written after it was read.
   */
  clearWrongAbandonment(
    cluster: RaftCluster,
    clusterId: string,
    signal: AbortSignal,
  ): Promise<boolean>;
  /**
   * Removes the annotation `RECOVER_FROM`, with which a user asks to recover from a loss of quorum.
   */
  forgetRecoveryRequest(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Reads the files that every node of the cluster is given. */
  sharedFiles(cluster: RaftCluster, signal: AbortSignal): Promise<SharedFiles>;
  /** The complete backup of this cluster with the highest revision; null if none is known. */
  latestBackup(cluster: RaftCluster, signal: AbortSignal): Promise<CompleteBackup | null>;
  /** Creates the user for applications, unless it exists. A host that secures by default has it. */
  createAppUser?(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  readonly certificates: CertificateStore;
}
