import type { CertificateStore } from "../cluster-certificates/certificate-store.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { RaftCluster, RaftClusterStatus, ClusterEvent } from "../crd/api-types.ts";

/** A process that has run for this long is no longer in a crash loop, as for the kubelet. */
export const RAN_WELL_MS = 600_000;

export interface GrowthProblem {
  /** In the words of the volume's driver. */
  readonly message: string;
  /** Its driver tries again, but that cannot help before a person acts. */
  readonly needsPerson: boolean;
}

/** A volume claim (Kubernetes) or folder (local) of the cluster, used by a pod or not. */
export interface VolumeObservation {
  readonly ordinal: number;
  readonly name: string;
  readonly uid: string;
  readonly terminating: boolean;
  /**
   * The capacity of its claim; null if the host limits the node itself, or if it is not known yet.
   */
  readonly bytes: number | null;
  /** The size that its claim asks for; null if volumes have no size of their own. */
  readonly requestedBytes: number | null;
  /** Why it stays smaller than its claim; null if no problem is known. */
  readonly growthProblem: GrowthProblem | null;
  /** It has grown, except for its file system, which grows when the next pod uses it. */
  readonly growsWithNextPod: boolean;
  /** Why no pod can use it, in the host's words; null if no problem is known. */
  readonly problem: string | null;
}

/** State of a pod that is being deleted. */
export interface PodTermination {
  /** When its grace period ends, RFC 3339. */
  readonly dueAt: string;
  /** What the user can do if the pod still exists after that, in the host's words. */
  readonly ifOverdue: string;
}

/** A pod (Kubernetes) or a child process (local). */
export interface PodObservation {
  readonly ordinal: number;
  readonly name: string;
  readonly uid: string;
  /** Its process has started and it is not being deleted, so it may answer calls. */
  readonly running: boolean;
  readonly terminating: boolean;
  /** RFC 3339; null if the host does not say. */
  readonly createdAt: string | null;
  /**
   * Null if the pod is not being deleted, or if the host itself makes sure that it ends (local).
   */
  readonly termination: PodTermination | null;
  /** True if it passes its readiness probe. */
  readonly ready: boolean;
  /** Restarts of its process since its last long run. */
  readonly restarts: number;
  /**
   * When its process was started, RFC 3339; null if it does not run, or if the host itself resets
   * `restarts` during a long run (local).
   */
  readonly runsSince: string | null;
  /**
   * Why it does not run, or runs and is not ready, in the host's words (ImagePullBackOff,
   * Unschedulable, exit code); null if no reason is known.
   */
  readonly problem: string | null;
  /** Where it runs; null if that is not known yet, or is always the same (local). */
  readonly machine: string | null;
  /**
   * Whether another Kubernetes node with fewer pods of this cluster could run it with its volume.
   * Null if no Kubernetes node was looked for.
   */
  readonly hasBetterMachine: boolean | null;
  /** `host:port` of its admin port, reachable from the operator. */
  readonly adminAddress: string;
  /** `host:port` of its peer port, as the other members use it. */
  readonly peerAddress: string;
  /**
   * The same port by IP address; null if it has none yet, or if `peerAddress` can never lead to
   * an earlier pod (local).
   */
  readonly peerFoundAt: string | null;
  /** True if it runs the template that the current spec asks for. */
  readonly upToDate: boolean;
  /**
   * Why `upToDate` is false, else null. "spec": a field of the spec, or the image, has changed
   * since the pod was created. "operatorDefaults": only a newer operator's defaults differ. Pods
   * are replaced only for "spec", so an upgrade of the operator restarts nothing. (Kubernetes
   * compares a hash of spec and image in an annotation.)
   */
  readonly outdatedBy: "spec" | "operatorDefaults" | null;
  /** Commands for the user of a member that has diverged. */
  readonly rescue: {
    /** Prints the member's data. */
    readonly read: string;
    /** Deletes the member's volume and has the member replaced. */
    readonly replace: string;
  };
}

export interface WorkloadObservation {
  /** The highest ordinal that gets a pod, plus one. It is 0 if there are to be no pods. */
  readonly size: number;
  /**
   * The lowest ordinal that gets a pod. Null if the pods begin at 0 because the host was not asked
   * for a first ordinal, or does not support one.
   */
  readonly firstOrdinal: number | null;
  /**
   * Changes with every change of the size, so that a size which was changed and restored is
   * noticed. Null if only one operator can use the host at a time.
   */
  readonly version: number | null;
  /** True if its pods have a folder with certificates. */
  readonly hasCertificates: boolean;
  /** `status.nodeImages` as it was when the template was written; null if it had none. */
  readonly nodeImages: NonNullable<RaftClusterStatus["nodeImages"]> | null;
  /** True if it is being deleted, and something such as a finalizer still keeps it. */
  readonly terminating: boolean;
  /** The image of its template. */
  readonly image: string;
  /** True if `ensure` would write the same template for this spec and image. */
  readonly upToDate: boolean;
  /** The command that shows why a pod is not created; null if there is none. */
  readonly whereToAsk: string | null;
  /** Why the first missing pod is not created, in the host's words; null if it is not known. */
  readonly whyPodIsMissing: string | null;
  /** True if somebody has changed other fields of it, which `ensure` restores. */
  readonly needsRepair: boolean;
  /** What somebody has changed in its pod template, and how to undo that; null: nothing. */
  readonly changedByHand: string | null;
}

/** The current facts that a reconcile decides from, except those that only the nodes know. */
export interface HostObservation {
  readonly cluster: RaftCluster;
  /** Null before the first `ensure`. */
  readonly workload: WorkloadObservation | null;
  readonly pods: readonly PodObservation[];
  readonly volumes: readonly VolumeObservation[];
  /** The command that changes the number of members. */
  readonly scaleCommand: string;
  /** The command that changes whether clients must be users. */
  readonly authCommand: string;
  /** True if the resource is being deleted, and its pods and volumes shall stay and run. */
  readonly orphaned: boolean;
  /** Whether new clusters get certificates without being asked. */
  readonly encryptsByDefault: boolean;
  /** Whether `spec.backup` has an effect. */
  readonly makesBackups: boolean;
  /** Whether a retained volume can be renamed, so that its ordinal gets an empty one (local). */
  readonly setsVolumesAside: boolean;
  /**
   * Whether the facts that are not watched are still as they were read; null if there are none.
   */
  readonly isCurrent: ((signal: AbortSignal) => Promise<boolean>) | null;
}

export interface WorkloadRequest {
  readonly size: number;
  /** Ordinals below this one get no pod. Ask for more than 0 only after 0 was observed. */
  readonly firstOrdinal?: number | undefined;
  readonly image: string;
  /** How many pods must stay available while Kubernetes nodes are drained. */
  readonly minAvailable: number;
  /** The observed size that this decision was based on; null if there was no workload. */
  readonly observedSize: number | null;
  /** The observed version. */
  readonly observedVersion: number | null;
}

/** The files that every node of a cluster is given. In Kubernetes, they are in one Secret. */
export interface SharedFiles {
  /** The token for the cluster's admin ports; null before the first `ensure`. */
  readonly adminToken: string | null;
  /** The members of these clusters serve nobody. */
  readonly abandonedClusterIds: readonly string[];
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
   * The cluster can do without this pod only while all others stay. So the pod is evicted, as
   * drains do: together they stop no more pods than the disruption budget allows.
   */
  readonly evict: boolean;
}

/**
 * Runs a cluster's pods and volumes. Kubernetes and the local machine implement it, and one
 * compliance suite tests both. No method decides anything about membership, and all are idempotent,
 * so a new operator can take over after any of them.
 */
export interface Host {
  /** Null if the resource does not exist. */
  observe(key: ClusterKey, signal: AbortSignal): Promise<HostObservation | null>;
  /**
   * Creates or updates everything that the cluster runs on, with a pod of `image` for each ordinal
   * from `firstOrdinal` to `size` - 1. Never deletes a volume, nor one of these pods. Where a
   * workload exists, one refused part does not stop the others.
   * @throws HostError CONFLICT if the workload has neither the observed nor the requested size:
   * somebody else is scaling it, so its size is left alone. Also if it would shrink, and its
   * version is not the observed one.
   */
  ensure(cluster: RaftCluster, workload: WorkloadRequest, signal: AbortSignal): Promise<void>;
  addFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** The resource disappears after this. */
  removeFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Deletes the workload and its pods without waiting for them; volumes stay. */
  deleteWorkload(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Deletes the volume only if it still has this uid. */
  deleteVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Deletes a volume that is in use, and the pod with this uid, so that the workload starts another
   * pod on an empty volume. A host that sets volumes aside does that instead, if the spec retains
   * them. Objects with other uids stay. Does not wait for the pod to end.
   */
  discardVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string; readonly podUid: string | null },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Asks for another size of a volume that reports `requestedBytes`. `size` is a quantity.
   * @throws HostError INVALID if the volume cannot have that size.
   */
  resizeVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string; readonly size: string },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Stops a pod so that the workload creates it again from its current template, on the same
   * volume. Does nothing if the pod is gone or has another uid. Does not wait for the pod to end.
   * @throws HostError EVICTION_REFUSED if others have taken all pods that the cluster can spare.
   */
  deletePod(cluster: RaftCluster, pod: PodRemoval, signal: AbortSignal): Promise<void>;
  /**
   * Replaces the status of exactly this version of the resource and returns the stored resource.
   * @throws HostError CONFLICT if the resource has changed since: nothing is written, and the
   * reconcile starts again.
   */
  writeStatus(
    cluster: RaftCluster,
    status: RaftClusterStatus,
    signal: AbortSignal,
  ): Promise<RaftCluster>;
  recordEvent(cluster: RaftCluster, event: ClusterEvent): void;
  /**
   * Tells all nodes, also those that start later, that the cluster with this id was replaced, or
   * with `isOver` that it goes on. Its members serve nobody then.
   */
  setAbandoned(
    cluster: RaftCluster,
    abandoned: { readonly clusterId: string; readonly isOver: boolean },
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Takes the cluster with this id off the list of abandoned clusters, if `isWronglyAbandoned`
   * holds for a resource that is read after the list. Returns whether it was taken off.
   * @throws HostError CONFLICT if the list was written after it was read.
   */
  clearWrongAbandonment(
    cluster: RaftCluster,
    clusterId: string,
    signal: AbortSignal,
  ): Promise<boolean>;
  /** Removes the annotation `RECOVER_FROM`. */
  forgetRecoveryRequest(cluster: RaftCluster, signal: AbortSignal): Promise<void>;
  /** Reads the files that every node of the cluster is given. */
  sharedFiles(cluster: RaftCluster, signal: AbortSignal): Promise<SharedFiles>;
  /** The complete backup of this cluster with the highest revision; null if none is known. */
  latestBackup(cluster: RaftCluster, signal: AbortSignal): Promise<CompleteBackup | null>;
  readonly certificates: CertificateStore;
}
