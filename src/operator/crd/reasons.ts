// The reasons that the operator writes into status conditions and events. Programs compare them, so
// they must stay stable. The compiler demands a text for each of them in scripts/reference/, from
// which docs/reference/conditions.md is written.

declare const COPIED: unique symbol;

/** A reason that was chosen elsewhere: in a stored condition, by a pod or by Kubernetes. */
export type CopiedReason = string & { readonly [COPIED]: true };

/** Passes a reason on unchecked, because its author may be another program or release. */
export function copied(reason: string): CopiedReason {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- The brand exists only in types.
  return reason as CopiedReason;
}

/** The reasons of the status condition Degraded, with the most serious first. */
export const DEGRADED_REASONS = [
  "SecretMissing",
  "IdentityMismatch",
  "VolumeLost",
  "BackupsExist",
  "MemberDiverged",
  "MemberDamaged",
  "NoGoodCopy",
  "StepFailed",
  "MemberCrashLooping",
  "VolumesFull",
  "MembersUnhealthy",
  "ClaimDeleted",
  "AuthNotEnforced",
  "MembersTooOld",
] as const;
export type DegradedReason = (typeof DEGRADED_REASONS)[number];

/** The obstacles to scaling that last until the user acts. */
export const LASTING_BLOCK_REASONS = [
  "JoinTimeout",
  "StaleVolume",
  "MemberDamaged",
  "ReplacementRefused",
  "MajorityInOneZone",
  "PodStuckTerminating",
] as const;
export type LastingBlockReason = (typeof LASTING_BLOCK_REASONS)[number];

export type ScaleBlockReason =
  | LastingBlockReason
  | "WouldLoseQuorum"
  | "ClaimDeleted"
  | "MembersNotHealthy"
  | "MembersTooOld"
  | "MemberDiverged";

export type MemberChangeReason =
  "AddingMember" | "PromotingLearner" | "ReplacingMember" | "RemovingMember";

/** The reasons which mean that a change of the spec has not reached all pods and volumes yet. */
export const SPEC_CHANGE_REASONS = [
  "RollingUpdate",
  "CanaryFailed",
  "ReplacingVolumes",
  "ResizingVolumes",
  "VolumesNotGrowing",
] as const;
export type SpecChangeReason = (typeof SPEC_CHANGE_REASONS)[number];

/** The reason of an action of the operator that has not failed, but takes long or waits. */
export type SlowStepReason = "Restoring" | "CheckingBackups" | "BackupsExist";

type UnavailableReason =
  "QuorumLost" | "NoLeader" | "NodeNotReady" | "NotInitialized" | "Deleting" | "Suspended";

/** The conditions of a RaftCluster, with the reasons that each of their statuses can have. */
export interface ClusterReasons {
  Ready: {
    True: "MembersReady";
    False:
      | UnavailableReason
      | MemberChangeReason
      | SpecChangeReason
      | SlowStepReason
      | "AdminUnreachable"
      | "AdmittingClients"
      | "AppSecretMissing"
      | "BootstrapPending"
      | "SecretMissing"
      | "IdentityMismatch"
      | "VolumeLost"
      | "StepFailed"
      | "ScaleBlocked"
      | "ClaimDeleted"
      | "MovingMember"
      | "MemberRestarting"
      | "MembersTooOld"
      | "RolloutQueued"
      | "MembersNotReady";
  };
  Available: { True: "QuorumHealthy"; False: UnavailableReason; Unknown: "AdminUnreachable" };
  Initialized: { True: "BootstrapCompleted"; False: "BootstrapPending" };
  Progressing: {
    True:
      | MemberChangeReason
      | SpecChangeReason
      | SlowStepReason
      | "RolloutQueued"
      | "Bootstrapping"
      | "WaitingForMembers"
      | "Suspending"
      | "Deleting";
    False: "Reconciled" | "Paused" | "Suspended";
  };
  Degraded: {
    True: DegradedReason;
    False: "AllMembersHealthy" | "MemberRestarting" | "Deleting" | "Suspended";
  };
  ScaleBlocked: {
    True: ScaleBlockReason | "RefusedByLeader";
    False: "NotBlocked" | "Suspended";
    Unknown: "LeaderUnknown" | "NotInitialized";
  };
  EvenSize: { True: "EvenReplicas"; False: "OddReplicas" | "Suspended" };
  UpToDate: {
    True: "AllPodsUpdated";
    False:
      | SpecChangeReason
      | "RolloutQueued"
      | "OtherStorageClass"
      | "ChangedByHand"
      | "OperatorDefaultsChanged";
    Unknown: "NoWorkload";
  };
  Paused: { True: "PausedBySpec"; False: "NotPaused" };
  Reconciling: { True: "Suspending"; False: "Reconciled" | "Suspended" };
  Stalled: {
    True:
      | Exclude<DegradedReason, "AuthNotEnforced" | "MembersUnhealthy">
      | LastingBlockReason
      | "AdminUnreachable"
      | "AppSecretMissing"
      | "CanaryFailed"
      | "LoginImpossible"
      | "PodRefused"
      | "QuorumLost"
      | "RestartWouldStrandPod"
      | "VolumesNotGrowing";
    False: "NotStalled" | "Deleting" | "Suspended";
  };
  Closed: { True: "MirrorTarget" | "Fenced"; False: "TargetOpened" | "FenceLifted" };
  DataIntact: {
    True: "NoDamageFound";
    False: "MemberDamaged" | "NoGoodCopy" | "WritesDiffer" | "MembersDiffer" | "RepairingValues";
  };
  Encrypted: {
    True: "InForce";
    False: "InForce" | "CertificateProblem" | "CertificateExpires" | "Starting" | "Changing";
  };
  Authenticated: {
    True: "UsersRequired";
    False:
      | "UsersNotChecked"
      | "AnonymousAllowed"
      | "AnonymousClients"
      | "AuthModeRefused"
      | "AuthNotEnforced"
      | "RevocationNotInForce"
      | "CertificateProblem"
      | "ClusterClosed"
      | "Starting"
      | "Changing";
  };
  SpecSupported: { True: "AllFieldsSupported"; False: "KeyValueOnly" };
  UsersDeclared: { True: "AllUsersDeclared"; False: "UsersWithoutRaftUser" };
  TenantRulesApplied: { True: "AllRulesApplied"; False: "TenantRuleRefused" | "UnknownTenant" };
  CertificatesLoaded: { True: "Loaded"; False: "Loading" | "SecretUnusable" };
  StorageLimited: { True: "AllUsersLimited"; False: "UsersWithoutStorageLimit" };
  RoomToGrow: {
    True: "WithinLimit" | "Growing";
    False: "GrowthLimitReached" | "VolumesNotGrowing";
  };
  ZonesBalanced: { True: "NoZoneHasMajority"; False: "MajorityInOneZone" | "HalfInOneZone" };
  DeletionProtected: {
    True: "ProtectionEnforced";
    False: "ProtectionNotEnforced";
    Unknown: "ProtectionNotChecked";
  };
  FormatLimited: {
    True: "WithinFormatLimit";
    False: "FormatLimitPassed" | "FormatLimitNotEnforced";
  };
  MembersTooOld: { True: "UpgradeNeeded" | "ReleaseSkipped" };
  CredentialsRotated: {
    True: "Complete";
    False:
      | "Trusting"
      | "Issuing"
      | "UpdatingSecrets"
      | "WaitingForClients"
      | "CaReplaced"
      | "Revoking"
      | "Cancelled"
      | "Failed"
      | "EarlierRotationUnfinished";
  };
  BackupsHealthy: {
    True: "Scheduled";
    False:
      | "NoBackup"
      | "BackupFailed"
      | "Overdue"
      | "ArchiveBehind"
      | "TrialRestoreFailed"
      | "InvalidSchedule"
      | "BackupsSuspended"
      | "BackupsNotSupported"
      | "ClusterClosed";
  };
}

/** The reasons of a RaftBackup's conditions Complete and Failed, which share their reason. */
export type BackupReason =
  | "Waiting"
  | "ClusterClosed"
  | "NoCluster"
  | "Refused"
  | "NotStarted"
  | "Running"
  | "Retrying"
  | "Saved"
  | "DeadlineExceeded"
  | "JobFailed"
  | "JobDeleted"
  | "Copied"
  | "NameTaken";

/** The values of `status.archive.reason` that the operator finds in place of the archive's pod. */
export type ArchiveObstacle =
  | "NotSupported"
  | "Starting"
  | "Refused"
  | "PodNotRunning"
  | "NoAnswer"
  | "EncryptionKeyMissing"
  | "ClusterClosed"
  | "Suspended";

/** The reasons of a RaftMirror's condition Ready that the operator finds in place of the pod. */
export type MirrorObstacle =
  | "ClusterNotFound"
  | "ClusterNotReady"
  | "ClusterSuspended"
  | "ClusterReplaced"
  | "SecretNotFound"
  | "TargetTaken"
  | "NameTaken"
  | "NotSupported"
  | "Starting"
  | "PodNotRunning"
  | "Refused"
  | "NoAnswer"
  | "Deleting";

export type PromotionReason = "Promoted" | "NotPromoted";

/** The reasons of events by topic, except for the events that repeat the reason of a condition. */
export interface EventReasons {
  members:
    | "Bootstrapping"
    | "Adopted"
    | "RestoreSkipped"
    | "SecretsReplaced"
    | "SecretsReused"
    | "SecretsNotFound"
    | "SecretNotRetained"
    | "Restoring"
    | MemberChangeReason
    | "AddingLearner"
    | "MemberAdded"
    | "RemovingLearner"
    | "AdditionUndone"
    | "JoinTimeout"
    | "TransferringLeadership"
    | "RemovingNode"
    | "MemberRemoved"
    | "RemovalCalledOff"
    | "ReplacingDamagedMember"
    | "MemberReplaced"
    | "ReplacementUndone"
    | "MemberMoved"
    | "OtherOperator";
  pods:
    | "RollingUpdate"
    | "MovingMember"
    | "CanaryPassed"
    | "RestartingNode"
    | "WaitingForEviction"
    | "EvictionNotPermitted"
    | "SeveralDisruptionBudgets"
    | "LeadershipNotTransferred"
    | "ResizingVolume"
    | "DeletingVolume"
    | "ValuesRepaired";
  recovery:
    | "Recovering"
    | "Recovered"
    | "RecoveryRefused"
    | "RecoveryGivenUp"
    | "ReplacingCluster"
    | "Restored"
    | "RestoreCancelled"
    | "RestoreFailed"
    | "RevisionRaised"
    | "RevisionNotRaised"
    | "UsersLocked"
    | "AbandonmentCleared";
  backups:
    | "BackupComplete"
    | "BackupDelayed"
    | "BackupNotRecorded"
    | "BackupFailed"
    | "KeepForeverFailed"
    | "ArchiveDelayed"
    | "ArchiveGap"
    | "ArchiveComplete"
    | "ArchiveIncomplete"
    | "EncryptionKeyMissing"
    | "TrialRestoreComplete"
    | "TrialRestoreFailed";
  rotation: "Rotation" | "RotationRefused";
  users:
    | "UserCreated"
    | "CredentialsRevoked"
    | "SecretWritten"
    | "SecretRestored"
    | "PasswordLost"
    | "FenceRestored"
    | "InvisibleCharacters"
    | "UserDeleted";
  local: "Started" | "Adopted" | "Exited" | "PortTaken" | "PortFree" | "VolumeSetAside";
}

export type EventReason = EventReasons[keyof EventReasons];
