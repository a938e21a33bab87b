import type { EventReasons } from "../../src/operator/crd/reasons.ts";
import type { ReasonTexts } from "./reason-text.ts";

export const EVENTS: {
  readonly [Topic in keyof EventReasons]: {
    readonly heading: string;
    readonly reasons: ReasonTexts<EventReasons[Topic]>;
  };
} = {
  backups: {
    heading: "Events about backups",
    reasons: {
      BackupComplete: "nothing",
      BackupDelayed: [
        "A `RaftBackup` cannot start, or its first attempt has failed.",
        "Look up [the backup's reason](#raftbackup).",
      ],
      BackupNotRecorded: [
        "The operator may not patch `RaftBackup`s, so [a copy](../operating/something-is-lost.md#restore-a-namespace) of this one would lose its result, and might run again. The backup itself is not affected.",
        "Give the operator the [permissions](permissions.md) of its release.",
      ],
      BackupFailed: [
        "A `RaftBackup` has failed. If the schedule has created it, the operator retries with a new `RaftBackup`.",
        "[Correct the cause](../operating/backups.md#when-a-backup-fails), and create another `RaftBackup`.",
      ],
      KeepForeverFailed: [
        "A change of `spec.keepForever` of a `RaftBackup` has not taken effect.",
        "Follow the message, which is also in `status.keptMessage`.",
      ],
      ArchiveDelayed: [
        "Changes do not reach the continuous backup.",
        "Follow the steps for [`RaftArchiveBehind`](alerts.md#raftarchivebehind).",
      ],
      ArchiveGap: [
        "The continuous backup cannot restore the period in the message.",
        "Follow the steps for [`RaftArchiveGap`](alerts.md#raftarchivegap).",
      ],
      ArchiveComplete: [
        "The cluster is suspended, and the continuous backup has its changes up to the revision in the message. Writes from the last 0.2 seconds before the members stopped may be missing.",
      ],
      ArchiveIncomplete: [
        "The cluster was suspended before the continuous backup had its last changes.",
        "Keep the volumes until you have resumed the cluster.",
      ],
      EncryptionKeyMissing: [
        "The Secret with the [encryption key](../operating/backup-encryption.md) of the continuous backup is missing or cannot be used.",
        "Correct the Secret that the message names.",
      ],
      TrialRestoreComplete: "nothing",
      TrialRestoreFailed: [
        "A trial restore has failed.",
        "Follow the steps for [`RaftTrialRestoreFailed`](alerts.md#rafttrialrestorefailed).",
      ],
    },
  },
  pods: {
    heading: "Events about pods and volumes",
    reasons: {
      RollingUpdate: "nothing",
      CanaryPassed: "nothing",
      MovingMember: ["The operator evicts a pod, so that it starts on another Kubernetes node."],
      RestartingNode: [
        "A member restarts inside its container, for example because its memory limit has changed.",
      ],
      WaitingForEviction: [
        "A PodDisruptionBudget does not allow the operator to evict the next pod yet.",
        "If this lasts, look for another pod of that budget that is not ready.",
      ],
      EvictionNotPermitted: [
        "The operator may not evict pods, so it deletes a pod instead. A drain at the same moment could stop a second member.",
        "Repeat `helm upgrade`, which grants the permission to create `pods/eviction`.",
      ],
      SeveralDisruptionBudgets: [
        "Several PodDisruptionBudgets select a pod. Kubernetes then refuses every eviction, so drains never finish.",
        "Keep only one of the budgets.",
      ],
      LeadershipNotTransferred: [
        "The operator could not move the leadership before replacing the leader's pod. The leader tries again when it stops.",
      ],
      ResizingVolume: "nothing",
      DeletingVolume: "nothing",
      ValuesRepaired: [
        "A member has repaired damaged values with copies from other members.",
        "If this happens again, check the member's disk.",
      ],
    },
  },
  members: {
    heading: "Events about members",
    reasons: {
      Bootstrapping: "nothing",
      Restoring: "nothing",
      Adopted: [
        "The operator has found an existing cluster on the volumes and taken it over, for example after the `RaftCluster` was created again.",
      ],
      RestoreSkipped: [
        "The resource was [created again](../operating/something-is-lost.md#restore-a-namespace) with the `spec.bootstrap.restore` that its cluster once began with. The cluster continues on its volumes, and nothing was restored.",
      ],
      SecretsReplaced: [
        "The new cluster does not continue the data of the deleted one, so it gets new CAs and a new admin token instead of [the retained ones](../operating/something-is-lost.md#retained-secrets).",
      ],
      SecretsReused: [
        "The operator could not tell which cluster the restored backup is from, so it has kept [the retained CAs and admin token](../operating/something-is-lost.md#retained-secrets).",
        "If the deleted cluster's clients must have no access, replace the credentials with `kubectl raft rotate`.",
      ],
      SecretsNotFound: [
        "The cluster continues on its volumes, but [its retained Secrets](../operating/something-is-lost.md#retained-secrets) were gone, so it has new CAs and a new admin token.",
        "Give the clients their new Secrets, or put copies of the old ones back with `kubectl replace`.",
      ],
      SecretNotRetained: [
        "The admission plugin `OwnerReferencesPermissionEnforcement`, which OpenShift enables, keeps the operator from removing the owner of a Secret that should outlive the cluster.",
        "Run the command in the message.",
      ],
      OtherOperator: [
        "This operator leaves the cluster alone, because another operator manages it.",
        "Uninstall one of them, or give each its own namespaces with the chart value `watchNamespaces`.",
      ],
      AddingMember: "nothing",
      AddingLearner: "nothing",
      PromotingLearner: "nothing",
      MemberAdded: "nothing",
      RemovingLearner: "nothing",
      AdditionUndone: [
        "An addition was undone, because the member is no longer needed, its volume is lost or damaged, or a repair has to come first.",
      ],
      JoinTimeout: [
        "An addition was undone, because the new member was unreachable after the join timeout.",
        "See the same reason under [`Stalled`](#stalled).",
      ],
      RemovingMember: "nothing",
      TransferringLeadership: "nothing",
      RemovingNode: ["The operator takes a member out of the Raft configuration."],
      MemberRemoved: "nothing",
      RemovalCalledOff: [
        "A member stays after all, for example because `spec.replicas` was raised again.",
      ],
      ReplacingMember: "nothing",
      ReplacingDamagedMember: "nothing",
      MemberReplaced: "nothing",
      ReplacementUndone: "nothing",
      MemberMoved: ["The operator records a member's new peer address in the Raft configuration."],
    },
  },
  recovery: {
    heading: "Events about a recovery from a lost quorum",
    reasons: {
      Recovering: [
        "Somebody has requested a [recovery](../operating/something-is-lost.md#recover-from-a-lost-quorum), and the operator starts a new cluster from the surviving member.",
        "Do not start the other members of the old cluster again.",
      ],
      Recovered: "nothing",
      RecoveryRefused: [
        "The operator has refused a recovery, for example because the quorum is not lost, or because a member neither responds nor was named with `--down`.",
        "Read the message, and request the recovery again if it is still needed.",
      ],
      RecoveryGivenUp: [
        "The operator has cancelled a recovery, for example because the old cluster has regained its quorum.",
        "Check that [`Available`](#available) is True.",
      ],
      ReplacingCluster: [
        "A [restore in place](../operating/restore.md#restore-in-place) was confirmed, and the members of the old cluster stop serving.",
      ],
      Restored: "nothing",
      RestoreCancelled: "nothing",
      RestoreFailed: [
        "A restore in place was refused or has failed. The message says why, and whether anything was changed.",
        "Remove the cause, and run `kubectl raft restore` again.",
      ],
      RevisionRaised: [
        "A majority of the volumes came from [storage snapshots](../operating/something-is-lost.md#restore-volumes-from-storage-snapshots), so the operator has raised the revision and ended the leases.",
      ],
      RevisionNotRaised: [
        "A majority of the volumes came from storage snapshots, but the members run release 0.7.0 or a custom state machine. Revisions or log indexes may be used twice.",
        "Restart the clients that watch or cache keys, or that hold leases or sessions.",
      ],
      UsersLocked: [
        "The cluster has started from earlier data, and [the users in the message are locked](../operating/restore.md#users-that-a-restore-brings-back), because no `RaftUser` has put them in force.",
        "Apply or repair their `RaftUser`s, or remove the users with `kubectl raft user remove`.",
      ],
      AbandonmentCleared: [
        "A recovery lists the cluster that it replaces in the Secret `NAME-admin-token`, so that the old members stop serving. That list named the running cluster although no recovery was in progress, and the operator has removed the entry.",
        "Keep all volumes. The members serve again once Kubernetes has updated their copy of the Secret, usually within two minutes.",
      ],
    },
  },
  rotation: {
    heading: "Events about the rotation of credentials",
    reasons: {
      Rotation: "nothing",
      RotationRefused: [
        "The request for a rotation was invalid or outdated, or the CRDs are older than the operator.",
        "Follow the message, and run `kubectl raft rotate` again.",
      ],
    },
  },
  users: {
    heading: "Events about users",
    reasons: {
      UserCreated: "nothing",
      SecretWritten: "nothing",
      SecretRestored: [
        "The user's Secret was deleted, and the operator has written it again. An earlier certificate or chosen password is still valid.",
        "If you meant to revoke it, change `spec.authentication.generation`.",
      ],
      FenceRestored: [
        "The tenant had moved to another cluster, and a restore has lost its fence. The operator has closed the tenant again.",
        "If the tenant is to use this copy again, run `kubectl raft reopen --tenant`.",
      ],
      PasswordLost: [
        "The Secret with a generated password was deleted or emptied. The operator revokes that password, and writes a new one.",
        "Restart the clients that read the password only when they start.",
      ],
      InvisibleCharacters: [
        "The password in the Secret of `spec.authentication.passwordSecretName` has a byte order mark, or white space at one end. These characters are part of the password, so a client that leaves them out is refused.",
        "Unless they are intended, remove them. The previous password keeps working for a day.",
      ],
      CredentialsRevoked: [
        "All earlier credentials of the user have stopped working.",
        "Restart clients that read their credentials only once.",
      ],
      UserDeleted: "nothing",
    },
  },
  local: {
    heading: "Events that only local clusters have",
    reasons: {
      Started: "nothing",
      Adopted: ["The operator has taken over a member's process that was still running."],
      Exited: [
        "A member's process has exited, and will be restarted.",
        "Read the cause in the message.",
      ],
      PortTaken: [
        "A member's usual client port is in use, so the member listens on another one.",
        "Connect to the address in the message.",
      ],
      PortFree: ["A member listens on its usual client port again."],
      VolumeSetAside: [
        "The data folder of an earlier member was kept under another name.",
        "Delete that folder when you no longer need it.",
      ],
    },
  },
};
