import type { SpecFields } from "../../gen/raftcluster.js";
import type { TlsPolicy } from "../../tls/policy.ts";
import type { RolloutStatus } from "./rollout-status.ts";
import type { ClusterReasons, CopiedReason, EventReason } from "./reasons.ts";

/**
 * The resource `RaftCluster`, raft.crabmq.io/v1alpha1, as JSON. Ids and indexes are strings,
 * because JSON numbers lose the precision of 64-bit values.
 */
export { API_GROUP, API_VERSION, KIND, PLURAL } from "../../gen/raftcluster.js";
export const FINALIZER = "raft.crabmq.io/cleanup";
/**
 * The annotation with which a user asks to recover from a permanent loss of quorum. Its value
 * names the surviving member from which a new cluster is started: see recovery-request.ts.
 */
export const RECOVER_FROM = "raft.crabmq.io/recover-from";
/** The annotation with which a user asks for a trial restore. Each new value starts one. */
export const TRIAL_REQUEST = "raft.crabmq.io/trial-restore";
/**
 * The annotation with a time up to which backups do not keep a new cluster from starting. If that
 * time is not before the creation of the resource, the destination is not even listed.
 */
export const IGNORE_BACKUPS_UNTIL = "raft.crabmq.io/ignore-backups-until";

/** The maximum number of members of a cluster. The CRD allows no more replicas. */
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

/** The spec of a RaftCluster, with the CRD's defaults filled in. */
export type RaftClusterSpec = SpecFields;

export type AuthMode = NonNullable<NonNullable<RaftClusterSpec["auth"]>["mode"]>;

/** The modes are ordered from the most open to the strictest. */
export const AUTH_MODES: readonly AuthMode[] = ["Off", "Allow", "Require"];

export type ConditionType = keyof ClusterReasons;

export interface Condition {
  readonly type: ConditionType;
  readonly status: "True" | "False" | "Unknown";
  /**
   * The cause of this status condition as one CamelCase word. It must stay stable, because programs
   * compare it.
   */
  readonly reason: string;
  /** A sentence that explains this status condition to the user. */
  readonly message: string;
  readonly observedGeneration: number;
  readonly lastTransitionTime: string;
}

export interface MemberStatus {
  readonly nodeID: string;
  readonly podName: string;
  /**
   * The StatefulSet ordinal of the member's pod, such as 2 for `demo-2`. It is -1 if it can be
   * derived neither from a pod nor from the member's address.
   */
  readonly ordinal: number;
  readonly address: string;
  readonly role: "Voter" | "Learner";
  readonly ready: boolean;
  readonly storeID: string;
  /**
   * The Kubernetes node that the member's pod runs on. It is absent if unknown, and in a local
   * cluster.
   */
  readonly machine?: string;
  /**
   * Why the member is not ready, according to its node or to the leader. The operator does not
   * write the status just because this text has changed.
   */
  readonly notReadyReason?: string;
  /**
   * How many log entries a learner or an unready member is behind the leader. The number is rounded
   * up to a power of two, so that it does not change with every write.
   */
  readonly lagEntries?: number;
  /** The operator does not write the status just because these figures have changed. */
  readonly volume?: { readonly usedBytes: number; readonly capacityBytes: number };
  /**
   * When the member's last scrub (a check of all its data) ended. The operator does not write the
   * status just because this time has changed.
   */
  readonly lastScrubTime?: string;
  /**
   * The number of damaged values that were repaired on the member's volume. It is absent if there
   * were none.
   */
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
  /**
   * The id of the data store on the new member's volume. It is recorded before the operator tells
   * the node to join the cluster, so that one node id is never given to two stores.
   */
  readonly storeID?: string;
  /**
   * The uid of the volume that already existed at the new member's pod ordinal when the operator
   * began to add the member. That volume may hold a user's data, so it is only deleted if the node
   * has reported it as empty and the addition has to begin again.
   */
  readonly volumeUID?: string;
  /**
   * The uid of a volume that a removed member left behind at the new member's pod ordinal. It has
   * to be deleted before the new member can start.
   */
  readonly staleVolumeUID?: string;
  /** Why adding the member is being undone. It is set if the new member did not join in time. */
  readonly abandonedBecause?: string;
  readonly startedAt: string;
}

/**
 * A request for the scrub (a check of all stored data) that the other voters must pass before a
 * member is replaced.
 */
export interface ScrubRequest {
  readonly id: string;
  /**
   * The generation of the spec when the scrub (a full check of the stored data) was requested. The
   * scrub's results only count while neither the spec nor the Raft configuration has changed since
   * the request.
   */
  readonly generation: number;
  readonly configurationIndex: string;
  readonly requestedAt: string;
}

/** Why the operator removes a member and its volume, and then adds a new one at its ordinal. */
export type ReplacementCause =
  "Requested" | "Damaged" | "FailingDisk" | "Unreachable" | "VolumeChange";

export interface RemoveMemberOperation {
  readonly type: "RemoveMember";
  readonly phase?: OperationPhase;
  readonly nodeID: string;
  readonly ordinal: number;
  readonly storeID: string;
  /**
   * The uid of the volume that the member had when the operator decided to remove the member. Only
   * this volume may be deleted afterwards.
   */
  readonly volumeUID?: string;
  /**
   * The scrub (a full check of their stored data) that the other voters must pass before this
   * member is removed. It is only present if the member is removed in order to be replaced.
   */
  readonly scrub?: ScrubRequest;
  /** Why the member is replaced. Older operators, which record none, only replace damaged ones. */
  readonly cause?: ReplacementCause;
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
  AddMemberOperation | RemoveMemberOperation | ReplaceMemberOperation;

/**
 * The one bootstrap or membership change that is in progress. It is recorded in the status before
 * it is executed, so that another operator can continue it.
 */
export type OperationStatus = BootstrapOperation | MembershipOperation;

/**
 * Records that a new member did not join in time. The addition is tried again after a pause, or
 * when the spec changes.
 */
export interface JoinTimeoutStatus {
  readonly generation: number;
  readonly attempts: number;
  readonly retryAt: string;
  readonly message: string;
}

/** A pod that a scale-up starts before it begins to add the pod's member. */
export interface UpcomingPod {
  readonly ordinal: number;
  /** The uid of the volume that was created for the pod. No other volume is deleted with it. */
  readonly volumeUID?: string;
  /** True once the pod and its volume have to go. */
  readonly cancelled?: boolean;
}

/** The volumes that the members are being moved to. A field is absent if any value will do. */
export interface VolumeChangeStatus {
  readonly storageClassName?: string;
  readonly size?: string;
  /** The lowest node id of the members whose claims must have been created for this change. */
  readonly firstNodeID: string;
}

/** What the operator has to remember in order to decide which members it replaces. */
export interface ReplacementsStatus {
  /** Since when each unreachable voter has been unreachable, if the spec sets a limit for that. */
  readonly unreachable?: readonly { readonly nodeID: string; readonly time: string }[];
  /** When a failing disk was last replaced, and the lowest node id of the members added since. */
  readonly failedDisk?: { readonly firstNodeID: string; readonly time: string };
  readonly volumeChange?: VolumeChangeStatus;
}

/**
 * Records that the operator is moving a member to another Kubernetes node by deleting its pod. The
 * record is written before the deletion, so that the operator does not delete the replacement pod
 * too.
 */
export interface MoveStatus {
  readonly podName: string;
  readonly podUID: string;
  readonly machine: string;
  readonly startedAt: string;
}

/**
 * Records a recovery from a permanent loss of quorum. It is written before the surviving member is
 * told to start the new cluster, so that another operator continues with the same cluster id.
 */
export interface RecoveryStatus {
  readonly podName: string;
  readonly storeID: string;
  /** The id of the new cluster that is started to recover from a permanent loss of quorum. */
  readonly clusterID: string;
  readonly abandonedClusterID: string;
  /** The silent pods that the owner has confirmed to be down. */
  readonly down?: readonly string[];
  readonly startedAt: string;
}

/**
 * The ids and volumes of this resource's earlier clusters, which permanently lost their quorum and
 * were replaced by a recovery.
 */
export interface AbandonedStatus {
  readonly clusterIDs: readonly string[];
  /** The volume from which the last recovery began. It is kept if its member has to move away. */
  readonly survivorUID?: string;
  /**
   * The volumes of earlier clusters that lost their quorum and were replaced. Their pod ordinals
   * are not reused while the volumes exist.
   */
  readonly volumes: readonly {
    readonly name: string;
    readonly uid: string;
    readonly ordinal: number;
  }[];
}

export type RestorePhase =
  | "Restoring"
  | "Starting"
  | "Prepared"
  | "Archiving"
  | "Stopping"
  | "Bootstrapping"
  | "Opening"
  | "Complete"
  | "Undoing"
  | "Cancelled"
  | "Failed";

/** What a restore in place has found in the backup. A long list ends with "and N more". */
export interface RestoreReport {
  readonly backupRevision: number;
  /** The revision at which the new cluster continues. */
  readonly revision: number;
  /** Where the backup comes from, such as "cluster ID". */
  readonly origin?: string;
  /** When the cluster had the state of the backup. Only the names of backups tell that. */
  readonly savedAt?: string;
  /** When the file was last written, if `savedAt` is not known. */
  readonly fileTime?: string;
  readonly bytes?: number;
  /** The authentication mode on the new volume. */
  readonly authMode?: AuthMode;
  /** Describes the custom state machine of the backup. The two revisions are then log indexes. */
  readonly stateMachine?: string;
  /** The managed users in the backup that have no RaftUser. */
  readonly disabledUsers: readonly string[];
  /** The key prefixes of the present tenants that the backup lacks. */
  readonly missingTenants: readonly string[];
  readonly warnings: readonly string[];
  /** This many of the first warnings apply only if the present users are not carried over. */
  readonly accessWarnings?: number;
}

/** How a restore in place keeps the present users, roles and fences. */
export interface RestoreAccessStatus {
  /** They are `NotRead` while no old member responds, and `NotSupported` in a status of 0.7.0. */
  readonly state: "Carried" | "NotRead" | "NotSupported";
  /** The pod from which they were read last, and when. */
  readonly podName?: string;
  readonly readAt?: string;
  readonly version?: string;
  /** False if that pod may have missed changes. */
  readonly isCurrent?: boolean;
  readonly differences?: readonly string[];
  /** The time since which the last check before the switch waits for that pod. */
  readonly silentSince?: string;
  /** True once the old members have stopped, and have been checked for the last time. */
  readonly isFinal?: boolean;
}

/** The latest restore in place, which may still be in progress. */
export interface RestoreStatus {
  /** The id of the request. */
  readonly id: string;
  readonly phase: RestorePhase;
  /** The time at which the restore entered its current phase. */
  readonly since: string;
  readonly message: string;
  /** The id of the new cluster. */
  readonly clusterID: string;
  readonly replacedClusterID: string;
  /** The highest known revision of the old cluster when the restore was prepared. */
  readonly replacedRevision?: number;
  /** The ordinal of the new volume. */
  readonly ordinal: number;
  /** The old cluster has pods for the ordinals from `firstOrdinal` to `size` - 1. */
  readonly firstOrdinal: number;
  readonly size: number;
  readonly volumeUID?: string;
  readonly storeID?: string;
  readonly report?: RestoreReport;
  /** It is absent for a custom state machine, which has no users. */
  readonly access?: RestoreAccessStatus;
  /** The revision that the continuous backup has to reach before the old cluster is abandoned. */
  readonly targetRevision?: number;
  /** The old pods that do not respond, and that the owner has not confirmed to be down. */
  readonly unreachable?: readonly string[];
  /** Why the restore is being undone. It is absent if the restore was cancelled. */
  readonly failure?: string;
}

/** A credential of a whole cluster that the operator can rotate. */
export type Credential = "admin-token" | "members-ca" | "users-ca";

export type RotationPhase = Exclude<
  ClusterReasons["CredentialsRotated"]["True" | "False"],
  "EarlierRotationUnfinished" | "CaReplaced"
>;

/** The latest rotation of credentials, which may still be in progress. */
export interface RotationStatus {
  readonly id: string;
  readonly credentials: readonly Credential[];
  /** The other credentials whose last rotation was cancelled or has failed. */
  readonly unfinished?: readonly Credential[];
  readonly phase: RotationPhase;
  /** The time at which the rotation entered its current phase. */
  readonly since: string;
  readonly message: string;
  /** What has happened to a CA, if that makes this rotation necessary. */
  readonly cause?: string;
  /** When the rotation stops waiting for its owner, because the old CA cannot sign any more. */
  readonly continuesAt?: string;
}

export interface TlsRecord {
  /**
   * The TLS policy that the operator sends to the nodes. It is absent until a node has responded.
   */
  readonly policy?: TlsPolicy;
  /**
   * Whether members use mutual TLS with each other while `spec.tls.peers.enabled` is unset. It is
   * recorded when the cluster is created, so that upgrading the operator does not change older
   * clusters.
   */
  readonly peersByDefault?: boolean;
}

export interface AuthStatus {
  /** The authentication mode that the nodes currently enforce. */
  readonly mode: AuthMode;
  /**
   * The last call from an unauthenticated client. It is updated periodically, not after each call.
   */
  readonly lastAnonymousCall?: {
    readonly time: string;
    readonly method: string;
    readonly address: string;
  };
}

export interface BackupScheduleStatus {
  /** The time up to which the present cluster can be restored. See `withRecoverableTime`. */
  readonly recoverableUntil?: string;
  /** The present cluster's folder. It is absent until the first backup there has been started. */
  readonly folder?: string;
  readonly lastSnapshotTime?: string;
  /** The cron schedule from which the time of the next backup was computed. */
  readonly schedule?: string;
  readonly nextTime?: string;
  readonly retryTime?: string;
  readonly lastSuccessTime?: string;
  readonly lastFailureTime?: string;
  readonly message?: string;
}

/** A period of the continuous backup from which a state can be restored. */
export interface ArchivePeriod {
  readonly from: string;
  readonly until: string;
  readonly fromRevision: number;
  readonly untilRevision: number;
  /**
   * The timeline (one unbroken history of revisions in the backup) that the period belongs to. It
   * is absent for a single snapshot, and if the continuous backup's pod runs release 0.3.0.
   */
  readonly timeline?: string;
}

/**
 * The status of the continuous backup and of the scheduled trial restores, which test the backups.
 * Without a continuous backup, `folder` is absent.
 */
export interface ArchiveStatus {
  readonly folder?: string;
  readonly recoverableFrom?: string;
  readonly recoverableUntil?: string;
  /**
   * The state of the continuous backup, as one word that programs can compare, such as `Archiving`
   * or `Suspended`. It explains why nothing after `recoverableUntil` can be restored.
   */
  readonly reason?: string;
  readonly message?: string;
  readonly periods?: readonly ArchivePeriod[];
  /**
   * Periods that can be restored by revision but not by time. The continuous backup copied them
   * late, after an outage, so the times of their revisions are unknown.
   */
  readonly byRevisionOnly?: readonly ArchivePeriod[];
  /** Periods that cannot be restored. A gap without `until` has not ended yet. */
  readonly gaps?: readonly { readonly from: string; readonly until?: string }[];
  /**
   * The oldest snapshot that the continuous backup keeps. The RaftBackup resources of older backups
   * are deleted.
   */
  readonly oldestKept?: string;
  /**
   * While the cluster is being suspended (scaled to zero), the revision that the continuous backup
   * has to reach before the members stop.
   */
  readonly targetRevision?: number;
  readonly trialRestore?: {
    /**
     * The cron schedule from which the time of the next trial restore (a test of the backups) was
     * computed.
     */
    readonly schedule: string;
    readonly nextTime: string;
    /** The name of the Job that is currently testing a backup by restoring it, if any. */
    readonly jobName?: string;
  };
  /** The last request for a trial restore that was accepted, with its Job until that has ended. */
  readonly requestedTrial?: { readonly id: string; readonly jobName?: string };
  readonly lastTrialRestore?: {
    readonly time: string;
    readonly succeeded: boolean;
    readonly message: string;
    readonly snapshot?: string;
    readonly revision?: number;
  };
}

/** A folder that the continuous backup no longer writes to. */
export interface EarlierArchive {
  readonly folder: string;
  readonly recoverableFrom?: string;
  readonly recoverableUntil?: string;
}

/** The newest backup in the folder of an earlier cluster with the same namespace and name. */
export interface FoundBackups {
  readonly clusterID: string;
  readonly time: string;
  readonly revision: number;
  /** When the operator first saw this backup as the folder's newest. */
  readonly unchangedSince: string;
  /** True if the listing before had another backup as the folder's newest. */
  readonly grows?: boolean;
}

/** The last listing of a new cluster's backup destination. It has either `found` or `problem`. */
export interface BootstrapStatus {
  readonly destinationHash: string;
  /** The time at which the Job of this listing was created. */
  readonly listedAt: string;
  /** The newest folder comes first. */
  readonly found?: readonly FoundBackups[];
  readonly problem?: string;
  /** True if the problem lasts until a setting or a permission has changed. */
  readonly isRefused?: boolean;
}

export interface RaftClusterStatus {
  readonly observedGeneration?: number;
  /**
   * A one-word summary for users and for the column in `kubectl get`. The operator never reads it.
   */
  readonly phase?:
    | "Pending"
    | "Bootstrapping"
    | "Running"
    | "Closed"
    | "Scaling"
    | "Degraded"
    | "Suspending"
    | "Suspended"
    | "Deleting";
  readonly replicas?: number;
  readonly readyReplicas?: number;
  readonly selector?: string;
  /**
   * The proven image. The nodes use it while `spec.image` is unset, so that upgrading the operator
   * does not change their image.
   */
  readonly image?: string;
  /**
   * The repository of the Raft nodes' container image, and the CPU architectures that its images
   * can run on. This is written once, when the cluster is created.
   */
  readonly nodeImages?: { readonly repository: string; readonly architectures: readonly string[] };
  /**
   * The id of the Raft cluster. The operator records it here before it bootstraps the first node
   * with it. Once it is set, the operator never creates another empty cluster for this resource.
   */
  readonly clusterID?: string;
  /** It is dropped once the cluster has an id. */
  readonly bootstrap?: BootstrapStatus;
  /** A revision that this cluster, or one that it has replaced, is known to have reached. */
  readonly passedRevision?: number;
  /** The disk format that the cluster uses, according to its leader. */
  readonly formatVersion?: number;
  /**
   * The next Raft node id to give to a new member. The operator stores the increased value before
   * it uses an id, so that no id is given out twice.
   */
  readonly nextNodeID?: string;
  /**
   * The limits on key history that the cluster got when it was created. They apply while
   * `spec.compaction` sets none.
   */
  readonly compaction?: { readonly maxAgeSeconds: number; readonly maxRevisions: number };
  /** The secret from which the members compute the ids of users in their metrics. */
  readonly metricsKey?: string;
  /** The cluster's TLS state. It is only present if the nodes have certificates. */
  readonly tls?: TlsRecord;
  /**
   * The cluster's authentication state. It is present if `spec.auth` is set and a node has reported
   * its mode.
   */
  readonly auth?: AuthStatus;
  readonly storage?: { readonly fullest?: string; readonly grownTo?: string };
  /**
   * The state of the scheduled backups. Apart from its `recoverableUntil`, only the reconciler of
   * backup schedules writes this field.
   */
  readonly backup?: BackupScheduleStatus;
  /** The state of the continuous backup. Only the archive reconciler writes this field. */
  readonly archive?: ArchiveStatus;
  /**
   * The folders that the continuous backup used earlier, with the newest last. Only the archive
   * reconciler writes this field.
   */
  readonly earlierArchives?: readonly EarlierArchive[];
  readonly leader?: { readonly nodeID: string; readonly podName: string; readonly term: string };
  readonly members?: readonly MemberStatus[];
  readonly quorum?: {
    readonly voters: number;
    readonly healthyVoters: number;
    readonly required: number;
    readonly faultTolerance: number;
    /**
     * How many Kubernetes nodes may fail without losing the quorum. It is absent if it is not known
     * where the voters run.
     */
    readonly machineFaultTolerance?: number;
  };
  readonly operation?: OperationStatus;
  /** The operator that manages this resource, and when it last reported that it is running. */
  readonly operator?: { readonly name: string; readonly seenAt: string };
  readonly joinTimeout?: JoinTimeoutStatus;
  readonly upcomingPods?: readonly UpcomingPod[];
  readonly replacements?: ReplacementsStatus;
  readonly move?: MoveStatus;
  readonly rollout?: RolloutStatus;
  readonly recovery?: RecoveryStatus;
  readonly restore?: RestoreStatus;
  readonly rotation?: RotationStatus;
  /** True once the members have had a certificate. From then on, only a rotation replaces a CA. */
  readonly certificatesIssued?: true;
  /** The Secrets with a CA or the admin token that the operator is waiting for. */
  readonly missingSecrets?: readonly string[];
  readonly abandoned?: AbandonedStatus;
  /**
   * True once a StatefulSet has shown that the platform lets its pods begin above ordinal 0. It is
   * recorded for the time in which there is no StatefulSet to show that.
   */
  readonly supportsStartOrdinal?: true;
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
  /** The cause of the event, as one CamelCase word. */
  readonly reason: EventReason | CopiedReason;
  /** What the operator was doing, CamelCase (events.k8s.io `action`). */
  readonly action: string;
  readonly message: string;
}

export function isSuspended({ suspend, replicas }: RaftClusterSpec): boolean {
  return suspend === true || replicas === 0;
}

/**
 * Whether the cluster is suspended, and the operator has not postponed that because of deleted
 * claims. The status shows a postponement as Degraded, which a suspended cluster never is.
 */
export function isSuspensionInEffect({ metadata, spec, status }: RaftCluster): boolean {
  const degraded = status?.conditions?.find(({ type }) => type === "Degraded");
  const isPostponed =
    degraded?.status === "True" && degraded.observedGeneration === metadata.generation;
  return isSuspended(spec) && !isPostponed;
}

export function hasCertificates({ status }: Pick<RaftCluster, "status">): boolean {
  return status?.tls !== undefined;
}
