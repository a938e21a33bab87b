import type { ConditionType } from "../../src/operator/crd/api-types.ts";
import type {
  ClusterReasons,
  MemberChangeReason,
  SpecChangeReason,
} from "../../src/operator/crd/reasons.ts";
import type { ReasonText, ReasonTexts } from "./reason-text.ts";

const AWAITED_MEMBER =
  "Wait. If this lasts, repair the member or the Secret that the message names.";

export interface ConditionText<Reasons> {
  /** One sentence that says what the status True means. */
  readonly whenTrue: string;
  readonly notes?: string;
  /** The page links to these conditions for the texts that they share with this one. */
  readonly refersTo?: readonly ConditionType[];
  readonly reasons: { readonly [Status in keyof Reasons]: ReasonTexts<Reasons[Status]> };
}

const Suspended: ReasonText = "nothing";
const Suspending: ReasonText = "wait";
const Deleting: ReasonText = "nothing";
const Starting: ReasonText = "wait";
const Restoring: ReasonText = [
  "A Job is restoring a backup onto the first volume of a new cluster, or a [restore in place](../operating/restore.md#restore-in-place) is in progress.",
  "Wait, unless the message asks for a confirmation. Give that with `kubectl raft restore --continue`.",
];
const BackupsExist: ReasonText = [
  "A new cluster is not created, because its backup destination has backups under its name that are newer than what it would start from.",
  "Run one of the two commands in the message, which [restore the backups or ignore them](../operating/restore.md#a-new-cluster-finds-earlier-backups).",
];
const SLOW_STEPS = {
  Restoring,
  CheckingBackups: [
    "A Job is looking for earlier backups of a new cluster, or the operator is making sure that no running cluster still adds to them.",
    "Wait. If the Job's pod does not start, remove the cause that the message names.",
  ] satisfies ReasonText,
  BackupsExist,
};
const BootstrapPending: ReasonText = [
  "The first member has not formed the cluster yet.",
  "If this lasts, find out [why the new cluster does not start](../operating/troubleshooting.md#a-new-cluster-does-not-become-ready).",
];
const MemberRestarting: ReasonText = [
  "A member is restarting in an orderly way or is about to, for example during a drain.",
  "Wait for `Ready` before you stop another member.",
];
const AdminUnreachable: ReasonText = [
  "Too few members respond to the operator, but the others may still be serving clients. Their pods have started, are being deleted, or are on Kubernetes nodes that are not ready.",
  "Check the Kubernetes nodes that the message names, and look for a NetworkPolicy or a network failure between the operator and port 2382 of the members.",
];

const UNAVAILABLE: ReasonTexts<ClusterReasons["Available"]["False"]> = {
  QuorumLost: [
    "Fewer than a majority of the voters are healthy, so the cluster accepts no writes.",
    "Bring back the pods that the message names, and never delete their volumes. If those volumes are destroyed, [recover from a surviving member](../operating/something-is-lost.md#recover-from-a-lost-quorum).",
  ],
  NoLeader: [
    "Enough members respond to the operator, but they have not elected a leader.",
    "Look for network failures between the members, and for `peer refused` in their logs.",
  ],
  NodeNotReady: [
    "The leader is not ready, for example because its disk hangs. This reason is not about Kubernetes nodes.",
    "Read the cause in the message. If the leader cannot write, another member takes over.",
  ],
  NotInitialized: ["The cluster has not been formed yet.", "See [`Initialized`](#initialized)."],
  Deleting,
  Suspended,
};

const MEMBER_CHANGES: ReasonTexts<MemberChangeReason> = {
  AddingMember: "wait",
  PromotingLearner: [
    "A new member is catching up with the leader, and then becomes a voter.",
    "Wait. `status.members[].lagEntries` shows how far it is behind.",
  ],
  ReplacingMember: "wait",
  RemovingMember: "wait",
};

const RolloutQueued: ReasonText = [
  "The members keep their proven image, because [other clusters try the new one first](../operating/upgrading.md#upgrade-many-clusters).",
  "Wait, unless the message says that the image has failed elsewhere.",
];

const SPEC_CHANGES: ReasonTexts<SpecChangeReason> = {
  RollingUpdate: [
    "Some pods still run with an older spec. The operator replaces them one at a time, and first waits for [a canary](../operating/upgrading.md#how-a-change-is-rolled-out).",
    "Wait, or find out [why the update does not finish](../operating/troubleshooting.md#a-change-of-the-spec-does-not-finish).",
  ],
  CanaryFailed: [
    "A member with a new pod template has crashed or did not become ready, so no further member gets it. The message has the pod's last exit, and says whether the proven template was put back.",
    "Correct the spec, or [continue anyway](../operating/upgrading.md#if-the-canary-fails).",
  ],
  ReplacingVolumes: [
    "The operator is [moving the members to other volumes](../operating/replacing-members.md#change-the-storageclass), because the StorageClass or the size has changed.",
    "Wait. The message names the current step.",
  ],
  ResizingVolumes: "wait",
  VolumesNotGrowing: [
    "Kubernetes or the storage driver refuses to expand a volume. The message quotes the refusal. The cluster counts as `Progressing` while a retry may still succeed, and as `Stalled` otherwise.",
    "Check that the StorageClass allows volume expansion. Some drivers only [expand the volumes of a suspended cluster](../operating/full-volumes.md#volumes-that-cannot-be-expanded).",
  ],
};

const IdentityMismatch: ReasonText = [
  "A volume belongs to another cluster or another member. The operator changes no members while this lasts.",
  "Put the right volume back for the pod that the message names. If the message says that the cluster is abandoned, delete nothing, and [recover](../operating/something-is-lost.md#recover-from-a-lost-quorum) or [restore](../operating/restore.md) it.",
];
const SecretMissing: ReasonText = [
  "A Secret with a CA or the admin token is gone. The running members keep serving, but the operator repairs nothing, and a member that restarts may not come back.",
  "[Put the Secret back, or replace the credentials](../operating/rotating-credentials.md#if-a-secret-is-missing).",
];
const VolumeLost: ReasonText = [
  "So many voters have empty volumes that the others are not a majority. The operator therefore cannot replace them.",
  "Bring the volumes back, or recover from [a surviving member](../operating/something-is-lost.md#recover-from-a-lost-quorum) or [a backup](../operating/restore.md).",
];
const StepFailed: ReasonText = [
  "The Kubernetes API server or a member has refused an action of the operator, which keeps retrying. A new cluster also has this reason if its restore fails, or if its backup destination cannot be listed.",
  "Correct the cause that the message quotes, such as a missing permission or an invalid field.",
];
const MemberDiverged: ReasonText = [
  "A member has different committed data from the majority. It may hold the only copy of acknowledged writes, so the operator does not remove it.",
  "[Read its data](../operating/something-is-lost.md#a-member-has-diverged) before you replace the member.",
];
const MemberDamaged: ReasonText = [
  "A member's volume is damaged beyond repair. The operator replaces the member if that is safe.",
  "If the operator cannot replace the member, `Stalled` is True, and you have to [remove the obstacle](../operating/damage.md#a-damaged-member-is-not-replaced) that the message names.",
];
const NoGoodCopy: ReasonText = [
  "Some values are damaged, and no member has a good copy of them. The message names their keys and the backup to use.",
  "Delete no volume. [Restore the backup, or overwrite or delete the keys](../operating/damage.md#no-good-copy).",
];
const MemberCrashLooping: ReasonText = [
  "A pod has restarted at least five times and is not ready. The message quotes why it exited.",
  "[Act on its exit code](../operating/troubleshooting.md#a-member-keeps-crashing).",
];
const VolumesFull: ReasonText = [
  "A member's volume is nearly full, which makes the cluster refuse writes.",
  "[Free some space, or expand the volumes](../operating/full-volumes.md#free-some-space).",
];
const AuthNotEnforced: ReasonText = [
  "A cluster with a custom state machine serves every client although `spec.auth.mode` is `Require`. It was open before an upgrade and waits for your confirmation. The message names the addresses of recent anonymous clients.",
  "[Give the clients credentials, and confirm the switch](../operating/upgrading.md#a-cluster-that-was-open-in-spite-of-require).",
];
const ClaimDeleted: ReasonText = [
  "A member's PersistentVolumeClaim is being deleted, and loses its data with its pod. Rolling updates, suspending and scaling in wait if no majority of the voters would keep its data.",
  "[Save a snapshot, and have the member replaced](../operating/something-is-lost.md#rescue-a-deleted-claim).",
];
const UPGRADE_OLD_MEMBERS =
  "[Upgrade through 0.7.0, or by suspending the cluster](../operating/upgrading.md#clusters-older-than-070).";
const MembersTooOld: ReasonText = [
  "A member runs [a release before 0.7.0](#memberstooold). That alone makes the cluster `Degraded`. It is also `Stalled` and not `Ready` if a change of its members is due, if an upgrade has skipped 0.7.0, or if it has yet to be created.",
  UPGRADE_OLD_MEMBERS,
];
const DEGRADED_AND_STALLED = {
  MembersTooOld,
  ClaimDeleted,
  SecretMissing,
  IdentityMismatch,
  VolumeLost,
  BackupsExist,
  MemberDiverged,
  MemberDamaged,
  NoGoodCopy,
  StepFailed,
  MemberCrashLooping,
  VolumesFull,
};
const JoinTimeout: ReasonText = [
  "A new member was unreachable after `spec.membership.joinTimeoutSeconds` had passed since the operator began to add it. The operator undoes an addition, but keeps waiting for a member that replaces a lost one, or that the cluster needs [to reach three voters](../operating/scaling-and-drains.md#a-new-member-does-not-start). A member that responds never times out, however long its snapshot transfer takes.",
  "Correct the cause in the message, such as a pod that cannot be scheduled. The operator retries an undone addition after 10 minutes, and doubles that pause up to 6 hours. Any change of the spec makes it retry at once.",
];
const ReplacementRefused: ReasonText = [
  "A member is due to be replaced, but that would be unsafe, the spec forbids it, or an earlier replacement has not helped.",
  "Do what the message says. [Replacing members](../operating/replacing-members.md#when-a-replacement-is-refused) lists the causes.",
];
const MajorityInOneZone: ReasonText = [
  "A change of the volumes keeps its extra member, because one zone would otherwise hold a majority of the voters.",
  "[Move a member to another zone](../operating/zones.md), or accept the spread. The message has both commands.",
];
const StaleVolume: ReasonText = [
  "The pod of a new member has the volume of a member that was removed earlier.",
  "Delete the PersistentVolumeClaim that the message names, and then its pod if there is one. With `spec.storage.retentionPolicy.whenScaled: Delete`, scaling in leaves no such volumes.",
];
const PodStuckTerminating: ReasonText = [
  "A deleted pod still exists 30 seconds after the end of its grace period.",
  "Look for a finalizer on the pod, or for [a Kubernetes node that is down](../operating/something-is-lost.md#a-kubernetes-node-is-down).",
];

export const CLUSTER_CONDITIONS: {
  readonly [Type in ConditionType]: ConditionText<ClusterReasons[Type]>;
} = {
  Ready: {
    whenTrue: "The cluster runs as specified, and all members are ready.",
    notes:
      "A cluster that is not `Ready` often still serves clients, for example during a rolling update. If there are several problems, the reason names the most serious one.",
    refersTo: ["Available", "Initialized", "UpToDate", "Stalled", "Progressing"],
    reasons: {
      True: { MembersReady: "nothing" },
      False: {
        MembersNotReady: [
          "A member is not ready, or the number of voters differs from `spec.replicas`.",
          "[Look at the member](../operating/troubleshooting.md#a-member-is-down-or-behind) that the message names.",
        ],
        MemberRestarting,
        MovingMember: "wait",
        ClaimDeleted,
        MembersTooOld,
        AdmittingClients: [
          "The cluster starts from a backup, from storage snapshots or from the volumes of a deleted `RaftCluster`, and [its clients wait until the present access is in force](../operating/restore.md#users-that-a-restore-brings-back).",
          "Wait a few seconds. A `RaftUser` that cannot be reconciled is locked after five minutes. If it lasts longer, remove the cause that the message names.",
        ],
        AppSecretMissing: [
          "The new cluster's [user for applications](../operating/security.md#who-may-connect) has no Secret yet.",
          "Wait a few seconds. If the cluster is `Stalled`, look up the reason there.",
        ],
        ScaleBlocked: [
          "A change of the members cannot continue.",
          "Look up the reason of [`ScaleBlocked`](#scaleblocked).",
        ],
        ...UNAVAILABLE,
        AdminUnreachable,
        BootstrapPending,
        IdentityMismatch,
        VolumeLost,
        SecretMissing,
        StepFailed,
        ...SPEC_CHANGES,
        RolloutQueued,
        ...MEMBER_CHANGES,
        ...SLOW_STEPS,
      },
    },
  },
  Available: {
    whenTrue: "The cluster has a leader, and a majority of its voters is healthy.",
    notes:
      "An available cluster accepts writes, unless a volume is full or the cluster is [closed](#closed).",
    reasons: {
      True: {
        QuorumHealthy: "nothing",
      },
      False: UNAVAILABLE,
      Unknown: { AdminUnreachable },
    },
  },
  Stalled: {
    whenTrue: "The cluster has a problem that needs human action.",
    notes:
      "A stalled cluster may still serve clients, which [`Available`](#available) shows. A crash loop or a full volume does not count while the operator is applying a change that may fix it.",
    reasons: {
      True: {
        ...DEGRADED_AND_STALLED,
        MemberDamaged: [
          "A member's volume is damaged beyond repair, and something keeps the operator from replacing the member.",
          "[Remove the obstacle](../operating/damage.md#a-damaged-member-is-not-replaced) that the message names.",
        ],
        PodStuckTerminating,
        AdminUnreachable: [
          "The operator cannot reach a majority of the voters, which may still be serving clients. Either their Kubernetes nodes are not ready, or this has lasted for ten minutes.",
          "Repair the network or the Kubernetes nodes, and delete no volume. If the members are down for good, [recover from a surviving member](../operating/something-is-lost.md#recover-from-a-lost-quorum).",
        ],
        QuorumLost: [
          "The cluster has no quorum, and is unlikely to regain it by itself. Either too many voters cannot be scheduled or cannot start, or the outage has lasted for ten minutes.",
          "Remove the obstacles that the message names, and delete no volume. If the volumes are destroyed, [recover from a surviving member](../operating/something-is-lost.md#recover-from-a-lost-quorum).",
        ],
        AppSecretMissing: [
          "The new cluster's RaftUser `NAME-app` cannot get its Secret, for example because another Secret has that name.",
          "Change the RaftUser as the message says, or delete it if you do not need it.",
        ],
        LoginImpossible: [
          "A new cluster with a custom state machine would require a login, but refuses TLS, without which its clients cannot log in.",
          'Remove `spec.tls.client.mode`, or admit every client with `spec.auth.mode: "Off"`.',
        ],
        PodRefused: [
          "Kubernetes refuses to create a member's pod, usually because of a ResourceQuota, a LimitRange or an admission policy.",
          "Change the rule that the message quotes, or adjust `spec.resources` or `spec.podTemplate` to satisfy it.",
        ],
        CanaryFailed: SPEC_CHANGES.CanaryFailed,
        VolumesNotGrowing: SPEC_CHANGES.VolumesNotGrowing,
        JoinTimeout,
        StaleVolume,
        ReplacementRefused,
        MajorityInOneZone,
        RestartWouldStrandPod: [
          "A rolling update leaves a pod alone, because its successor could not be scheduled where its volume is.",
          "Do what the message says. [Zones](../operating/zones.md) has the details.",
        ],
      },
      False: {
        NotStalled: "nothing",
        Deleting,
        Suspended,
      },
    },
  },
  Degraded: {
    whenTrue: "A member is unhealthy or too old, or an action of the operator fails.",
    notes: "If there are several problems, the reason names the most serious one.",
    refersTo: ["Stalled"],
    reasons: {
      True: {
        AuthNotEnforced,
        MembersUnhealthy: [
          "A voter is unreachable, is not ready or does not [keep up with the leader](../operating/troubleshooting.md#when-a-member-counts-as-healthy), and this is not an orderly restart. The message names the cause. The cluster is not `Stalled` while it has a quorum, because members usually come back.",
          "[Look at the member](../operating/troubleshooting.md#a-member-is-down-or-behind) that the message names.",
        ],
        ...DEGRADED_AND_STALLED,
      },
      False: {
        AllMembersHealthy: "nothing",
        MemberRestarting,
        Deleting,
        Suspended,
      },
    },
  },
  ScaleBlocked: {
    whenTrue: "The operator has to add, remove or replace a member, but cannot do so now.",
    refersTo: ["Stalled", "Degraded"],
    reasons: {
      True: {
        MembersNotHealthy: [
          "The change waits until the other voters are healthy and have no damaged values.",
          "[Repair the member](../operating/troubleshooting.md#a-member-is-down-or-behind) that the message names. The change then continues by itself.",
        ],
        WouldLoseQuorum: [
          "After the change, the healthy voters would not be a majority.",
          "[Bring back the members](../operating/troubleshooting.md#a-member-is-down-or-behind) that the message names.",
        ],
        ClaimDeleted,
        MembersTooOld,
        RefusedByLeader: [
          "The leader has refused the change at least twice in a row.",
          "Read the leader's reason in the message. The operator keeps retrying.",
        ],
        JoinTimeout,
        StaleVolume,
        ReplacementRefused,
        MajorityInOneZone,
        PodStuckTerminating,
        MemberDiverged,
        MemberDamaged,
      },
      False: {
        NotBlocked: "nothing",
        Suspended,
      },
      Unknown: {
        LeaderUnknown: [
          "A change is due, but there is no leader to make it.",
          "See [`Available`](#available).",
        ],
        NotInitialized: UNAVAILABLE.NotInitialized,
      },
    },
  },
  DataIntact: {
    whenTrue: "No member knows of damaged data.",
    notes:
      "This condition reports what the members' [checks](../operating/damage.md) have found. Most repairs end before the operator sees them, so they appear only as the event `ValuesRepaired` and in `status.members[].repairedValues`.",
    reasons: {
      True: { NoDamageFound: "nothing" },
      False: {
        RepairingValues: [
          "A member is fetching good copies of damaged values from other members.",
          "Wait. If the same member needs repairs again, check its disk.",
        ],
        NoGoodCopy,
        MemberDamaged,
        WritesDiffer: [
          "The members of a custom state machine have written different rows for the same command. All of them keep serving.",
          "[Correct the state machine, and then replace the members that differ](../operating/damage.md#writes-that-differ).",
        ],
        MembersDiffer: [
          "The last comparison found [members with different data](../operating/damage.md#members-that-differ) at the same log index.",
          "Delete no volume yet, because you may have to save its data. Follow the steps for [`RaftMembersDiffer`](alerts.md#raftmembersdiffer).",
        ],
      },
    },
  },
  UpToDate: {
    whenTrue: "All pods and volumes match the current spec.",
    reasons: {
      True: { AllPodsUpdated: "nothing" },
      False: {
        ...SPEC_CHANGES,
        RolloutQueued,
        OtherStorageClass: [
          "Some claims have another StorageClass than the spec names, and the operator has not seen that field change. This happens if a cluster adopts existing volumes. The cluster works normally.",
          "To move these members to the spec's class, [replace them](../operating/replacing-members.md#replace-a-member) one at a time.",
        ],
        ChangedByHand: [
          "Somebody has added fields to the pod template of the StatefulSet.",
          "Move these fields to `spec.podTemplate`. Then run the command in the message, which has the StatefulSet created again.",
        ],
        OperatorDefaultsChanged: [
          "An upgraded operator builds a different pod template from the same spec. It restarts no pod for this, so each pod gets the new template when it is next replaced.",
        ],
      },
      Unknown: {
        NoWorkload: [
          "The StatefulSet does not exist yet.",
          "If this lasts, read the message of `Ready`.",
        ],
      },
    },
  },
  Initialized: {
    whenTrue: "The first member has formed the cluster.",
    notes: "The condition then stays True, whatever happens later.",
    reasons: {
      True: { BootstrapCompleted: "nothing" },
      False: { BootstrapPending },
    },
  },
  Progressing: {
    whenTrue: "The operator is changing the cluster, or is waiting for its members.",
    notes:
      "While [`Stalled`](#stalled) is True, this condition is False and repeats the reason of `Stalled`.",
    refersTo: ["UpToDate", "Stalled"],
    reasons: {
      True: {
        Bootstrapping: BootstrapPending,
        ...SLOW_STEPS,
        ...MEMBER_CHANGES,
        WaitingForMembers: [
          "The cluster is not ready, and the operator has no change that it can make.",
          "Look up the reason of [`Ready`](#ready).",
        ],
        Suspending,
        Deleting,
        ...SPEC_CHANGES,
        RolloutQueued,
      },
      False: {
        Reconciled: "nothing",
        Paused: "nothing",
        Suspended,
      },
    },
  },
  Reconciling: {
    whenTrue: "The cluster is not ready yet, but is expected to become ready without help.",
    notes:
      "Deployment tools such as Flux read this condition together with `Stalled`. While it is True, it repeats the reason of [`Ready`](#ready), except during a suspension.",
    reasons: {
      True: { Suspending },
      False: {
        Reconciled: [
          "No change is in progress. Either the cluster is ready, or it cannot become ready without your help.",
          "If [`Stalled`](#stalled) is True, look up its reason.",
        ],
        Suspended,
      },
    },
  },
  EvenSize: {
    whenTrue: "`spec.replicas` is an even number.",
    reasons: {
      True: {
        EvenReplicas: [
          "The last member adds no fault tolerance. For example, four members survive one failure, just as three do.",
          "Use an odd number of members.",
        ],
      },
      False: { OddReplicas: "nothing", Suspended },
    },
  },
  Paused: {
    whenTrue:
      "The operator only updates the status, and does not repair, scale or delete the cluster.",
    reasons: {
      True: {
        PausedBySpec: [
          "`spec.paused` is true. The members keep serving clients.",
          "Set `spec.paused` to false when the operator should continue.",
        ],
      },
      False: { NotPaused: "nothing" },
    },
  },
  Closed: {
    whenTrue: "A mirror has closed the whole cluster to its clients.",
    notes:
      "A cluster has this condition only once it has been [closed](../operating/troubleshooting.md#a-cluster-is-closed).",
    reasons: {
      True: {
        MirrorTarget: [
          "A mirror is copying its source into this cluster.",
          "To open the cluster, run `kubectl raft promote MIRROR`. If you have deleted the mirror, `kubectl raft reopen --discard --cluster NAME` deletes the copy and opens the empty cluster.",
        ],
        Fenced: [
          "This cluster is the source of a mirror whose target has taken over, or is about to.",
          "Point the clients at the target. To return to this cluster instead, delete the `RaftMirror` first, and then run `kubectl raft reopen --cluster NAME`.",
        ],
      },
      False: {
        TargetOpened: ["The cluster was a mirror's target, and is now open."],
        FenceLifted: ["The cluster was fenced, and is open again."],
      },
    },
  },
  Encrypted: {
    whenTrue: "The members use TLS as the spec asks, and their certificates have no problem.",
    notes:
      "Clients may still use plaintext, unless `spec.tls.client.mode` is `Require`. The condition is False if the spec turns TLS off completely, and is absent if the cluster has no certificates. It says nothing about encryption at rest.",
    reasons: {
      True: {
        InForce: [
          "TLS is on, as the spec asks. The message shows the TLS mode for clients, and whether members use TLS with each other.",
        ],
      },
      False: {
        CertificateProblem: [
          "A certificate is missing or cannot be used.",
          "Correct the Secret or the issuer that the message names.",
        ],
        CertificateExpires: [
          "A certificate has not been renewed, and expires within 14 days, or within a sixth of its lifetime if that is shorter.",
          "[Renew the certificate](../operating/security.md#a-certificate-expires) that the message names.",
        ],
        Changing: [
          "The members are switching to new TLS settings step by step.",
          "Wait. The message says what the next step waits for.",
        ],
        Starting,
        InForce: [
          "TLS is off for both clients and members, as the spec asks. This reason only says that the spec has been applied, so read the condition's status to learn whether TLS is on.",
        ],
      },
    },
  },
  Authenticated: {
    whenTrue: "Every client must authenticate as a user.",
    notes: "Every cluster has this condition, so it shows which clusters admit anonymous clients.",
    refersTo: ["Degraded"],
    reasons: {
      True: { UsersRequired: "nothing" },
      False: {
        UsersNotChecked: [
          "The authentication mode is `Off`, so every client may do everything.",
          "[Turn authentication on](../operating/security.md#secure-an-open-cluster) if you need it.",
        ],
        AnonymousAllowed: [
          "The mode is `Allow`, which admits clients without credentials. No such client has called yet.",
          "Set `spec.auth.mode: Require` once all clients have credentials.",
        ],
        AnonymousClients: [
          "The mode is `Allow`, and a client has called without credentials. The message has the address and time of such a call, and is updated at most every five minutes.",
          "Give that client credentials. Set `spec.auth.mode: Require` once the time has stopped advancing.",
        ],
        AuthNotEnforced,
        AuthModeRefused: [
          "The leader has refused `spec.auth.mode` or `spec.auth.defaultLimits`. For example, it refuses the mode `Off` while tenants exist.",
          "Remove the cause that the message quotes, or revert your change.",
        ],
        CertificateProblem: [
          "The operator cannot provide the certificates of users, for example because `spec.auth.certificates` is set in a cluster without TLS.",
          "Correct the setting or the Secret that the message names.",
        ],
        RevocationNotInForce: [
          "A name was removed from `spec.auth.certificates`, but a member still accepts its certificates. Members of release 0.7.0 cannot refuse them.",
          "Upgrade the members that the message names, or [rotate `users-ca`](../operating/rotating-credentials.md#the-cas).",
        ],
        ClusterClosed: ["A change of `spec.auth` waits until the [closed](#closed) cluster opens."],
        Changing: [
          "A change of `spec.auth` is not in force yet.",
          "Read in the message what it waits for, such as a leader or a newer image.",
        ],
        Starting,
      },
    },
  },
  SpecSupported: {
    whenTrue: "The spec has no field that only the key-value store supports.",
    notes: "A cluster has this condition only if it runs a custom state machine.",
    reasons: {
      True: { AllFieldsSupported: ["Every field of the spec works with a custom state machine."] },
      False: {
        KeyValueOnly: [
          "The fields in the message have no effect, because they [need the key-value store](../extending/operating.md#what-works). The cluster keeps running, and the operator keeps managing it.",
          "Remove these fields.",
        ],
      },
    },
  },
  UsersDeclared: {
    whenTrue: "Every user that the operator manages has a `RaftUser`.",
    notes: "A cluster has this condition only once a user without a `RaftUser` has been found.",
    reasons: {
      True: { AllUsersDeclared: ["All such users have since been declared or removed."] },
      False: {
        UsersWithoutRaftUser: [
          "The users in the message have no `RaftUser`. They are locked [after a restore](../operating/restore.md#users-that-a-restore-brings-back) or if the `RaftCluster` was created again, but can log in at a promoted standby. The message says which.",
          "Create a `RaftUser` for each of them, or remove them with the command in the message.",
        ],
      },
    },
  },
  TenantRulesApplied: {
    whenTrue:
      "Every cap and suspension of `spec.auth.maxLimits` and `spec.auth.tenants` is in force.",
    notes:
      "A cluster has this condition only once a rule has had no effect. It does not change while the cluster is paused or closed.",
    reasons: {
      True: { AllRulesApplied: ["All such rules have since been applied or removed."] },
      False: {
        TenantRuleRefused: [
          "The cluster has refused the caps or suspensions in the message, for example because its members are [too old](#memberstooold). The operator keeps trying, and applies all other rules.",
          "Remove the cause that the message quotes.",
        ],
        UnknownTenant: [
          "The entries in the message name neither a tenant nor retained data. They take effect if such a tenant is created.",
          "Correct their `namespace` and `name`, or remove them.",
        ],
      },
    },
  },
  CertificatesLoaded: {
    whenTrue:
      "Every running member uses the certificates and CAs that the operator last read from your Secrets.",
    notes:
      "A cluster has this condition only if `spec.tls` names a Secret or an issuer. The operator reads those Secrets about once a minute.",
    reasons: {
      True: {
        Loaded: ["The message has the SHA-256 fingerprints of the certificate and the CAs."],
      },
      False: {
        Loading: [
          "A Secret has changed, and some members have not loaded the change yet.",
          "Wait a few minutes. If the message keeps naming a member, check that it is reachable, and read its log.",
        ],
        SecretUnusable: [
          "A Secret cannot be used, so the members keep what they have loaded from it. Certificates from the operator are still renewed.",
          "Correct the Secret or the issuer that the message names.",
        ],
      },
    },
  },
  StorageLimited: {
    whenTrue: "The default storage limit applies to every user, except for root users.",
    notes: "A cluster has this condition only if it sets `spec.auth.defaultLimits.storage`.",
    reasons: {
      True: { AllUsersLimited: ["Every user is a tenant or a root user."] },
      False: {
        UsersWithoutStorageLimit: [
          "Only tenants have a storage limit. Users with `spec.access: Ranges`, and users that were created through the etcd API, such as Kamaji's, can fill the volumes.",
          "Make them [tenants](../using/tenants.md) if you can. Otherwise, [watch their usage](../operating/diagnosis.md#usage-by-tenant-and-key-prefix), or give them a cluster of their own.",
        ],
      },
    },
  },
  RoomToGrow: {
    whenTrue: "The volumes have room, or are growing.",
    notes:
      "A cluster on Kubernetes has this condition only if `spec.storage.growUpTo` is set, and it never affects `Ready`.",
    reasons: {
      True: {
        WithinLimit: ["The volumes are less than 65 % full."],
        Growing: ["The operator has asked for larger volumes, and waits for the storage driver."],
      },
      False: {
        GrowthLimitReached: [
          "The volumes should grow, but have reached `spec.storage.growUpTo`.",
          "Raise that limit, or [free some space](../operating/full-volumes.md#free-some-space).",
        ],
        VolumesNotGrowing: [
          "Kubernetes or the storage driver refuses to expand a volume.",
          "Follow the message, and see [Volumes that cannot be expanded](../operating/full-volumes.md#volumes-that-cannot-be-expanded).",
        ],
      },
    },
  },
  ZonesBalanced: {
    whenTrue:
      "No zone holds a majority of the voters, or half of them where a better spread is possible.",
    notes:
      "A cluster has this condition only if it has at least three voters, and its pods may run in at least three zones. An operator that is limited by `watchNamespaces` cannot see zones. A new zone may take 40 minutes to be noticed.",
    reasons: {
      True: { NoZoneHasMajority: "nothing" },
      False: {
        HalfInOneZone: [
          "The zone in the message holds exactly half of the voters, so its loss would stop all writes, although a better spread is possible.",
          "[Move a member to another zone](../operating/zones.md).",
        ],
        MajorityInOneZone: [
          "The loss of the zone in the message would stop all writes, although the members could use three zones.",
          "[Move a member to another zone](../operating/zones.md).",
        ],
      },
    },
  },
  DeletionProtected: {
    whenTrue:
      "The API server enforces [`spec.deletionProtection`](../operating/something-is-lost.md#deletion-protection).",
    notes:
      "A cluster has this condition only while that field is true. The operator checks it every five minutes.",
    reasons: {
      True: { ProtectionEnforced: ["The API server has refused the operator's test request."] },
      False: {
        ProtectionNotEnforced: [
          "The admission policy or its binding is missing. A cluster can also have this reason for about a minute after the installation, or after a restart of kube-apiserver.",
          "Apply `crds/raftclusters-policy.yaml`.",
        ],
      },
      Unknown: {
        ProtectionNotChecked: [
          "The operator's test request, a dry run of a patch of the `RaftCluster`, failed for another reason.",
          "If this lasts, fix the cause that the message names, such as an admission webhook that is down.",
        ],
      },
    },
  },
  FormatLimited: {
    whenTrue: "The cluster stays within the disk format of `spec.maxFormatVersion`.",
    notes: "A cluster has this condition only if that field is set. A value below 19 counts as 19.",
    reasons: {
      True: { WithinFormatLimit: "nothing" },
      False: {
        FormatLimitPassed: [
          "The cluster already used a newer format when you set the field.",
          "Raise or remove the field. To go back to an older release, [restore a backup](../operating/upgrading.md#downgrade-by-restoring-a-backup).",
        ],
        FormatLimitNotEnforced: [
          "A member that supports a newer format has not received the limit.",
          "Set `spec.paused` to false, because a paused operator sends no settings.",
        ],
      },
    },
  },
  MembersTooOld: {
    whenTrue: "A member runs a release before 0.7.0, or did so when it last responded.",
    notes:
      "A cluster has this condition only while it is True. The operator then does not scale the cluster or replace its members, and refuses a rotation of credentials, a recovery and a restore in place. It still renews certificates, makes backups, manages users, expands volumes, and follows a suspension and a change of `spec.image`.",
    reasons: {
      True: {
        UpgradeNeeded: ["The members keep running with their old release.", UPGRADE_OLD_MEMBERS],
        ReleaseSkipped: [
          "A pod runs a release after 0.7.0, so it and the old members refuse each other. The rolling update stops while the old members are a quorum. They keep serving, and no data is lost.",
          "Set `spec.image` to 0.7.0 or back to the old image, or [suspend and resume the cluster](../operating/upgrading.md#clusters-older-than-070).",
        ],
      },
    },
  },
  CredentialsRotated: {
    whenTrue: "No [rotation of credentials](../operating/rotating-credentials.md) is unfinished.",
    notes:
      "A cluster has this condition from its first rotation on. The reason is usually the phase of the latest rotation.",
    reasons: {
      True: { Complete: "nothing" },
      False: {
        Trusting: ["The members are learning to accept the new credentials.", AWAITED_MEMBER],
        Issuing: ["The members are switching to the new admin token.", AWAITED_MEMBER],
        UpdatingSecrets: [
          "The operator is writing the new certificates to the users' Secrets.",
          "Wait. If this lasts, describe the `RaftUser`s that the message names.",
        ],
        WaitingForClients: [
          "The old and the new credentials both work.",
          "Prepare the clients, and then run `kubectl raft rotate --continue`.",
        ],
        CaReplaced: [
          "The operator has begun a rotation because a CA's Secret was deleted, or because cert-manager uses another CA. The old CA is still trusted.",
          "[Prepare the clients and continue the rotation](../operating/rotating-credentials.md#if-a-ca-is-lost-or-changed) before `status.rotation.continuesAt`.",
        ],
        Revoking: [
          "The members are dropping the old credentials and their connections.",
          AWAITED_MEMBER,
        ],
        Cancelled: [
          "Somebody has cancelled the rotation, and the old credentials still work.",
          "Start another rotation if you need to revoke them.",
        ],
        Failed: [
          "The rotation cannot continue, for example because the members are [too old](#memberstooold). The old credentials may still work.",
          "Remove the cause that the message names, and start another rotation.",
        ],
        EarlierRotationUnfinished: [
          "The latest rotation is complete, but an earlier rotation of other credentials was cancelled or has failed. Those old credentials may still work.",
          "Rotate the credentials that the message names.",
        ],
      },
    },
  },
  BackupsHealthy: {
    whenTrue: "The present cluster has a backup, and the backups in `spec.backup` succeed.",
    notes:
      "`status.backup.recoverableUntil` is the time up to which the cluster can be restored. A cluster has this condition only if `spec.backup` is set, and it never affects `Ready`.",
    reasons: {
      True: { Scheduled: ["The next backup is due at `status.backup.nextTime`."] },
      False: {
        NoBackup: [
          "The cluster is new, restored or recovered, or has a new destination, and its first backup has not succeeded yet. That backup starts by itself.",
          "If this lasts, [remove the cause](../operating/backups.md#when-a-backup-fails) that the message names.",
        ],
        ArchiveBehind: [
          "The continuous backup lacks more than the last five minutes.",
          "Read the message, and see [Outages and gaps](../operating/point-in-time-recovery.md#outages-and-gaps).",
        ],
        BackupFailed: [
          "The last scheduled backup failed, and none has succeeded since.",
          "[Remove the cause](../operating/backups.md#when-a-backup-fails) that the message names.",
        ],
        Overdue: [
          "A backup was due more than an hour ago, and has not started.",
          "Check that `spec.paused` is not set, and that no earlier `RaftBackup` is unfinished.",
        ],
        TrialRestoreFailed: [
          "The last trial restore failed.",
          "Remove the cause, and run `kubectl raft trial-restore NAME`.",
        ],
        InvalidSchedule: [
          "A schedule or time zone is invalid. The message says whether this stops the backups or only the trial restores.",
          "[Correct the schedule](../operating/backups.md#schedules).",
        ],
        BackupsSuspended: [
          "`spec.backup.suspend` is true, so no backups are made.",
          "Set it to false to resume them.",
        ],
        BackupsNotSupported: [
          "This is a local cluster, and `spec.backup` only works on Kubernetes.",
          "Make backups with `raftctl snapshot save`.",
        ],
        ClusterClosed: [
          "The cluster is a mirror's target. Its backups begin after the promotion.",
          "Set `spec.backup.whileStandby` to make them now.",
        ],
      },
    },
  },
};
