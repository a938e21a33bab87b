import type { SpecFields } from "../../gen/raftcluster.js";
import type { TlsPolicy } from "../../tls/policy.ts";

/**
 * The resource `RaftCluster`, raft.crabmq.io/v1alpha1, as JSON. Ids and indexes are strings,
 * because JSON numbers lose the precision of 64-bit values.
 */
export { API_GROUP, API_VERSION, KIND, PLURAL } from "../../gen/raftcluster.js";
export const FINALIZER = "raft.crabmq.io/cleanup";
/**
 * Annotation by which a person asks for a new cluster from one survivor, after a permanent loss of
 * quorum: `POD/STOREID`.
 */
export const RECOVER_FROM = "raft.crabmq.io/recover-from";

/** The largest cluster; the CRD allows no more replicas. */
export const MEMBERS_MAX = 9;

export interface ObjectMeta {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly generation: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly finalizers?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The spec after defaulting. */
export type RaftClusterSpec = SpecFields;

export type AuthMode = NonNullable<NonNullable<RaftClusterSpec["auth"]>["mode"]>;

export type ConditionType =
  | "Ready"
  | "Available"
  | "Initialized"
  | "Progressing"
  | "Degraded"
  | "ScaleBlocked"
  | "EvenSize"
  | "UpToDate"
  | "Paused"
  | "Reconciling"
  | "Stalled"
  | "DataIntact"
  | "Encrypted"
  | "Authenticated"
  | "UsersDeclared"
  | "BackupsScheduled";

export interface Condition {
  readonly type: ConditionType;
  readonly status: "True" | "False" | "Unknown";
  /** CamelCase and stable, because programs compare it. */
  readonly reason: string;
  /** A sentence for the user. */
  readonly message: string;
  readonly observedGeneration: number;
  readonly lastTransitionTime: string;
}

export interface MemberStatus {
  readonly nodeID: string;
  readonly podName: string;
  /** -1 if neither a pod nor the address tells the ordinal. */
  readonly ordinal: number;
  readonly address: string;
  readonly role: "Voter" | "Learner";
  readonly ready: boolean;
  readonly storeID: string;
  /** Where its pod runs; absent if that is not known, or is always the same. */
  readonly machine?: string;
  /**
   * How far a learner or unready member is behind. Rounded up to a power of two, so that it does
   * not change with every write.
   */
  readonly lagEntries?: number;
  /** When its last scrub ended. A change of this alone does not cause a write of the status. */
  readonly lastScrubTime?: string;
  /** The number of damaged values that were repaired on its volume. Absent if there were none. */
  readonly repairedValues?: number;
}

export interface BootstrapOperation {
  readonly type: "Bootstrap";
  readonly nodeID: string;
  readonly ordinal: number;
  readonly storeID: string;
  readonly startedAt: string;
}

/** The progress of a membership change. Computed in every reconcile, only to inform the user. */
export type OperationPhase =
  | "WaitingForPod"
  | "ReplacingStaleVolume"
  | "Joining"
  | "AddingLearner"
  | "CatchingUp"
  | "Promoting"
  | "RollingBack"
  | "Scrubbing"
  | "MovingLeadership"
  | "Removing"
  | "StoppingPod"
  | "DeletingVolume"
  | "Finishing";

export interface AddMemberOperation {
  readonly type: "AddMember";
  readonly phase?: OperationPhase;
  readonly nodeID: string;
  readonly ordinal: number;
  /** Written before Join is sent, so that an id is never given to two stores. */
  readonly storeID?: string;
  /** The volume that was at this ordinal before. It is not deleted if it may hold a user's data. */
  readonly volumeUID?: string;
  /** A volume at this ordinal whose node was removed earlier: it has to be deleted first. */
  readonly staleVolumeUID?: string;
  /** Why the operation is given up; set if the member did not join in time. */
  readonly abandonedBecause?: string;
  readonly startedAt: string;
}

/** The scrub that the other voters must pass before a damaged member is removed. */
export interface ScrubRequest {
  readonly id: string;
  /** The results only count for this generation of the spec and this configuration. */
  readonly generation: number;
  readonly configurationIndex: string;
  readonly requestedAt: string;
}

export interface RemoveMemberOperation {
  readonly type: "RemoveMember";
  readonly phase?: OperationPhase;
  readonly nodeID: string;
  readonly ordinal: number;
  readonly storeID: string;
  /** The member's volume when the removal was decided; only this volume may be deleted. */
  readonly volumeUID?: string;
  /** Present if the member is removed because its volume is damaged. */
  readonly scrub?: ScrubRequest;
  readonly startedAt: string;
}

export interface ReplaceMemberOperation {
  readonly type: "ReplaceMember";
  readonly phase?: OperationPhase;
  readonly nodeID: string;
  readonly ordinal: number;
  readonly storeID: string;
  readonly replacesNodeID: string;
  readonly startedAt: string;
}

export type MembershipOperation =
  | AddMemberOperation
  | RemoveMemberOperation
  | ReplaceMemberOperation;

/**
 * The single change in progress. It is written before it is executed, so that another operator can
 * continue it.
 */
export type OperationStatus = BootstrapOperation | MembershipOperation;

/**
 * A new member that did not join in time. It is tried again after a pause or when the spec changes.
 */
export interface JoinTimeoutStatus {
  readonly generation: number;
  readonly attempts: number;
  readonly retryAt: string;
  readonly message: string;
}

/** Written before the pod is deleted, so that the pod is not deleted again after it came back. */
export interface MoveStatus {
  readonly podName: string;
  readonly podUID: string;
  readonly machine: string;
  readonly startedAt: string;
}

/** Written before the survivor is told, so that another operator uses the same id. */
export interface RecoveryStatus {
  readonly podName: string;
  readonly storeID: string;
  /** Of the new cluster. */
  readonly clusterID: string;
  readonly abandonedClusterID: string;
  readonly startedAt: string;
}

/** What earlier clusters of this resource have left, which lost their quorum for good. */
export interface AbandonedStatus {
  readonly clusterIDs: readonly string[];
  /** Not used again while they exist. */
  readonly volumes: readonly {
    readonly name: string;
    readonly uid: string;
    readonly ordinal: number;
  }[];
}

export interface TlsRecord {
  /** What the nodes are told; absent until one has answered. */
  readonly policy?: TlsPolicy;
  /**
   * Whether members require certificates of each other while the spec does not say. Recorded when
   * the cluster is new, because older clusters must not change with the operator.
   */
  readonly peersByDefault?: boolean;
}

export interface AuthStatus {
  /** The mode in force. */
  readonly mode: AuthMode;
  /** Not brought up to date with each call. */
  readonly lastAnonymousCall?: {
    readonly time: string;
    readonly method: string;
    readonly address: string;
  };
}

export interface BackupScheduleStatus {
  /** What `nextTime` was computed from. */
  readonly schedule?: string;
  readonly nextTime?: string;
  readonly lastSuccessTime?: string;
  readonly lastFailureTime?: string;
  readonly message?: string;
}

/** A part of an archive that can be restored. */
export interface ArchivePeriod {
  readonly from: string;
  readonly until: string;
  readonly fromRevision: number;
  readonly untilRevision: number;
  /** Absent for a single snapshot, and if the archiver is of release 0.3.0. */
  readonly timeline?: string;
}

/** The continuous backup, if it has a `folder`, and the trial restores. */
export interface ArchiveStatus {
  readonly folder?: string;
  readonly recoverableFrom?: string;
  readonly recoverableUntil?: string;
  /** Why the archive reaches no further. */
  readonly reason?: string;
  readonly message?: string;
  readonly periods?: readonly ArchivePeriod[];
  /** The archiver caught up with these revisions after an outage, so their times are unknown. */
  readonly byRevisionOnly?: readonly ArchivePeriod[];
  /** A gap without `until` has not ended. */
  readonly gaps?: readonly { readonly from: string; readonly until?: string }[];
  /** Resources of backups before it are deleted. */
  readonly oldestKept?: string;
  /** During a suspension, the revision that the archive has to reach before the members stop. */
  readonly targetRevision?: number;
  readonly trialRestore?: {
    /** What `nextTime` was computed from. */
    readonly schedule: string;
    readonly nextTime: string;
    /** Of the one that runs. */
    readonly jobName?: string;
  };
  readonly lastTrialRestore?: {
    readonly time: string;
    readonly succeeded: boolean;
    readonly message: string;
  };
}

/** A folder that the continuous backup no longer writes to. */
export interface EarlierArchive {
  readonly folder: string;
  readonly recoverableFrom?: string;
  readonly recoverableUntil?: string;
}

export interface RaftClusterStatus {
  readonly observedGeneration?: number;
  /** For users and the printer column; the operator never reads it. */
  readonly phase?:
    | "Pending"
    | "Bootstrapping"
    | "Running"
    | "Scaling"
    | "Degraded"
    | "Suspending"
    | "Suspended"
    | "Deleting";
  readonly replicas?: number;
  readonly readyReplicas?: number;
  readonly selector?: string;
  /** The node image, chosen once. */
  readonly image?: string;
  /** What Kubernetes nodes the images of one repository run on. Written once, for a new cluster. */
  readonly nodeImages?: { readonly repository: string; readonly architectures: readonly string[] };
  /**
   * Written before the bootstrap that uses it. Once it is set, the cluster is never bootstrapped
   * again.
   */
  readonly clusterID?: string;
  /** The lowest id that is not reserved. It is increased before the reserved id is used. */
  readonly nextNodeID?: string;
  /** The limits of history of a new cluster. They apply while the spec has none. */
  readonly compaction?: { readonly maxAgeSeconds: number; readonly maxRevisions: number };
  /** Present if the nodes have certificates. */
  readonly tls?: TlsRecord;
  /** Present if `spec.auth` is, once a node has reported it. */
  readonly auth?: AuthStatus;
  /** Written by the schedule of backups, and by nothing else. */
  readonly backup?: BackupScheduleStatus;
  /** Written by the reconciler of archives, and by nothing else. */
  readonly archive?: ArchiveStatus;
  /** Written by the reconciler of archives, too. The newest folder comes last. */
  readonly earlierArchives?: readonly EarlierArchive[];
  readonly leader?: { readonly nodeID: string; readonly podName: string; readonly term: string };
  readonly members?: readonly MemberStatus[];
  readonly quorum?: {
    readonly voters: number;
    readonly healthyVoters: number;
    readonly required: number;
    readonly faultTolerance: number;
    /** Absent if the Kubernetes nodes are not known. */
    readonly machineFaultTolerance?: number;
  };
  readonly operation?: OperationStatus;
  /** The operator that works on the resource, and when it last did. */
  readonly operator?: { readonly name: string; readonly seenAt: string };
  readonly joinTimeout?: JoinTimeoutStatus;
  readonly move?: MoveStatus;
  readonly recovery?: RecoveryStatus;
  readonly abandoned?: AbandonedStatus;
  readonly conditions?: readonly Condition[];
}

export interface RaftCluster {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  readonly spec: RaftClusterSpec;
  readonly status?: RaftClusterStatus;
}

export interface ClusterEvent {
  readonly type: "Normal" | "Warning";
  /** CamelCase. */
  readonly reason: string;
  /** What the operator was doing, CamelCase (events.k8s.io `action`). */
  readonly action: string;
  readonly message: string;
}

export function isSuspended({ suspend, replicas }: RaftClusterSpec): boolean {
  return suspend === true || replicas === 0;
}

export function hasCertificates({ status }: Pick<RaftCluster, "status">): boolean {
  return status?.tls !== undefined;
}
