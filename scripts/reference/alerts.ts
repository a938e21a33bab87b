export interface AlertText {
  /** Completes "The alert fires when". The duration comes from the rule. */
  readonly when: string;
  /**
   * The numbers in the rule's expression, other than 0 and 1. The generator compares them with the
   * rule, so that nobody changes a threshold without looking at `when`.
   */
  readonly numbers?: string;
  readonly meaning: string;
  readonly steps: readonly string[];
}

const lookUp = (condition: string): string =>
  `Run \`kubectl describe raft NAME\`, read the message of the condition \`${condition}\`, and [look up its reason](conditions.md#${condition.toLowerCase()}).`;
const READ_OPERATOR_LOG =
  "[Find the operator's pods, and read their logs](../operating/troubleshooting.md#the-operator-does-not-work).";
const FIND_USER =
  "Look up [the id in the label `user`](../operating/monitoring.md#from-an-id-to-a-tenant) with `kubectl raft tenant list`.";

const raiseLimit = (name: string): string =>
  `Find the user with \`kubectl get raftusers --all-namespaces\`, and raise its \`spec.limits.${name}\`. The cluster's \`spec.auth.maxLimits\` [caps that value](../using/tenants.md#limits), so you may have to raise both.`;

/** The texts of the chart's alerts, by the heading of their topic. */
export const ALERTS: Readonly<Record<string, Readonly<Record<string, AlertText>>>> = {
  Availability: {
    RaftClusterUnavailable: {
      when: "no member knows a leader, the condition `Available` is Unknown and no member reports a leader, or that condition is False although the cluster is not being created, suspended or deleted",
      meaning:
        "The cluster accepts no writes and no linearizable reads, unless a majority of its members is only cut off from Prometheus and the operator.",
      steps: [
        lookUp("Available"),
        "Bring back the pods that the message names. **Delete no volume.**",
        "If so many volumes are destroyed that no majority is left, [recover from a surviving member](../operating/something-is-lost.md#recover-from-a-lost-quorum).",
      ],
    },
    RaftMemberDown: {
      when: "a member is unreachable for all other members, or it is running but cannot serve although the cluster has a leader",
      meaning:
        "The cluster tolerates one failure less than usual. With three members, the next failure stops it.",
      steps: [
        "If the alert has the label `peer`, the member with that node id is unreachable. `kubectl raft status NAME` shows which pod has that id.",
        "If it has the label `pod` instead, that member cannot serve, and `kubectl raft status NAME` names the cause. For example, its disk hangs, or it hears the leader but cannot answer. A member that is cut off in both directions raises both forms of the alert.",
        "[Find out why the member is down](../operating/troubleshooting.md#a-member-is-down-or-behind). Do not restart or drain another member meanwhile.",
      ],
    },
    RaftMemberBehind: {
      when: "a member is more than five minutes behind in applying committed log entries",
      numbers: "5m",
      meaning:
        "Serializable reads and watches at this member return old data, and its linearizable reads time out.",
      steps: [
        "Run `kubectl raft status NAME` twice, to see whether the member is catching up.",
        "If it is not, [check its connections, free space, disk and CPU](../operating/troubleshooting.md#a-member-is-down-or-behind).",
      ],
    },
    RaftLeaderChangesOften: {
      when: "a member has changed its leader, or regained the same one after an interruption, more than four times within the last 15 minutes",
      numbers: "15m 4",
      meaning:
        "Each election interrupts writes. That usually takes less than a tenth of a second after a crash of the leader's process, and one or two seconds if its machine has died.",
      steps: [
        "Look for restarts and rolling updates in the events of `kubectl describe raft NAME`.",
        "If there are none, [check the disks, the CPU and the network](../operating/troubleshooting.md#the-leader-changes-often).",
      ],
    },
    RaftClusterStalled: {
      when: "the condition `Stalled` is True with an unchanged reason",
      meaning:
        "The cluster has a problem that the operator cannot solve. The label `reason` names it.",
      steps: [
        lookUp("Stalled"),
        "Check the condition `Available`, which says whether the cluster still has a quorum.",
      ],
    },
    RaftClaimDeleted: {
      when: "a member's PersistentVolumeClaim is `Terminating`",
      meaning:
        "Somebody has deleted the claim that the label `claim` names. Kubernetes keeps its data only for as long as its pod exists.",
      steps: [
        "Do not delete or drain any pod of the cluster yet.",
        "[Save a snapshot, and have the member replaced](../operating/something-is-lost.md#rescue-a-deleted-claim).",
      ],
    },
    RaftSecretMissing: {
      when: "`status.missingSecrets` names a Secret",
      meaning:
        "The Secret that the label `secret` names was deleted. The running members keep serving, but the operator repairs nothing, and a member that restarts may not come back.",
      steps: [
        "Do not delete or drain any pod of the cluster yet.",
        "[Put the Secret back, or replace the credentials](../operating/rotating-credentials.md#if-a-secret-is-missing).",
      ],
    },
    RaftZonesUnbalanced: {
      when: "the condition `ZonesBalanced` is False",
      meaning: "The cluster works, but the loss of one zone would cost its quorum.",
      steps: [
        "Read the message of `ZonesBalanced`, which names the zone.",
        "[Move a member to another zone](../operating/zones.md).",
      ],
    },
    RaftClusterDegraded: {
      when: "the condition `Degraded` is True with an unchanged reason, and the cluster is not `Stalled`",
      meaning:
        "A problem that usually ends by itself, such as an unreachable member, has not ended. With the reason `AuthNotEnforced`, the cluster [serves every client in spite of `Require`](../operating/upgrading.md#a-cluster-that-was-open-in-spite-of-require). With `MembersTooOld`, the operator repairs nothing until you [upgrade the members](../operating/upgrading.md#clusters-older-than-070).",
      steps: [
        lookUp("Degraded"),
        "Delete no volume unless the other members are a healthy majority.",
      ],
    },
    RaftClusterScaleBlocked: {
      when: "the condition `ScaleBlocked` is True with an unchanged reason, and the cluster is not `Stalled`",
      meaning:
        "The operator cannot add, remove or replace a member, usually because another member is unhealthy.",
      steps: [
        lookUp("ScaleBlocked"),
        "Repair the member that the message names. The change then continues by itself.",
      ],
    },
  },
  Volumes: {
    RaftDiskSlow: {
      when: "a tenth of a member's writes within the last 5 minutes took more than 0.25 seconds, or its current write has taken more than 5 seconds, or it has handed over the leadership because of its disk twice within the last hour",
      numbers: "0.9 5m 0.25 5 1h 2",
      meaning:
        "Every write waits for the disks of a majority. One slow disk delays the clients of its own member, and all clients once another member fails. A leader whose disk is much slower than its followers' disks hands the leadership over by itself.",
      steps: [
        "Compare `raft_persist_duration_seconds` among the members. A disk that hangs finishes no write, so it shows only in `raft_disk_wait_seconds`, which then keeps rising.",
        "If all members are slow, raise the volumes' limits of IOPS and throughput, or [use faster disks](../operating/sizing.md#disk). A member with too little CPU also measures slow writes, and its `raft_ticks_missed_total` rises.",
        "If one member is slow, look for other programs that use its disk, and for I/O errors in the kernel log of its Kubernetes node.",
        "If its disk does not recover, [replace the member](../operating/replacing-members.md#replace-a-member) while the others are healthy.",
      ],
    },
    RaftVolumeFull: {
      when: "a member has raised the alarm `NOSPACE`",
      meaning:
        "The member's volume is nearly full, so all members refuse writes with `database space exceeded`. Reads still work.",
      steps: [
        "[Expand the volumes](../operating/full-volumes.md#grow-the-volumes) by raising `spec.storage.size`.",
        "If you cannot, [compact the history](../operating/full-volumes.md#free-some-space), which removes all earlier values of the keys. The alarm ends by itself once enough space is free.",
      ],
    },
    RaftVolumeFilling: {
      when: "a member's free space is less than twice the [margin](../operating/full-volumes.md) at which writes are refused, and the member has not raised `NOSPACE` yet",
      numbers: "2",
      meaning:
        "The cluster will refuse writes if its data keeps growing. On a volume of 10Gi, the alert begins with 2.5 GiB free, and writes stop with 1.25 GiB free.",
      steps: [
        "Find out [which keys take the space](../operating/diagnosis.md#usage-by-tenant-and-key-prefix).",
        "[Expand the volumes](../operating/full-volumes.md#grow-the-volumes), or [keep less history](../operating/full-volumes.md#automatic-compaction).",
      ],
    },
    RaftVolumesCannotGrow: {
      when: "the condition `RoomToGrow` is False",
      meaning:
        "The volumes are about two thirds full and should [grow](../operating/full-volumes.md#grow-the-volumes), but they have reached `spec.storage.growUpTo` or cannot be expanded. Writes still work.",
      steps: [
        "Read the message of that condition in `kubectl describe raft NAME`.",
        "Raise `spec.storage.growUpTo`, or [deal with volumes that cannot be expanded](../operating/full-volumes.md#volumes-that-cannot-be-expanded).",
      ],
    },
    RaftHistoryCompactedEarly: {
      when: "the leader has compacted history to free space within the last hour",
      numbers: "1h",
      meaning:
        "The history did not fit the volumes, so [only its last five minutes were kept](../operating/full-volumes.md#how-much-space-the-history-takes). Writes were not refused for it, but earlier values can no longer be read.",
      steps: [
        "[Expand the volumes](../operating/full-volumes.md#grow-the-volumes) if you need the whole history, or else [lower its limits](../operating/full-volumes.md#automatic-compaction).",
      ],
    },
  },
  "Damaged data": {
    RaftMemberDiverged: {
      when: "a member has raised the alarm `CORRUPT`",
      meaning:
        "The member's data differs from the majority's, for example after volumes were restored from storage snapshots. It may hold the only copy of acknowledged writes.",
      steps: [
        "**Do not delete the member's volume yet.**",
        "[Read its keys, and write back what the cluster lacks](../operating/something-is-lost.md#a-member-has-diverged). Only then replace the member.",
      ],
    },
    RaftValuesDamaged: {
      when: "a member has damaged values, and its database is otherwise intact",
      meaning:
        "A repair normally takes less than a second. Damage that has lasted for minutes therefore means that no reachable member has a good copy. Reads of these values fail on this member, and so do its snapshots.",
      steps: [
        "**Delete no volume and no backup.**",
        "Run `kubectl raft status NAME`. If other members are down, bring them back, and the repair follows by itself.",
        "Otherwise, [restore or delete the keys](../operating/damage.md#no-good-copy) that the command lists.",
      ],
    },
    RaftDatabaseDamaged: {
      when: "a member has damage that cannot be repaired on its volume",
      meaning:
        "The member has [a damaged database](../operating/damage.md#a-damaged-database). The operator replaces it once all other voters are healthy and have verified their data, which ends the alert.",
      steps: [
        "If the alert lasts, `kubectl describe raft NAME` says [what the operator is waiting for](../operating/damage.md#a-damaged-member-is-not-replaced).",
        "If this is the cluster's only member, do not restart it. Copy out the keys that you need, and restore a backup.",
      ],
    },
    RaftValuesRepaired: {
      when: "a member has repaired at least one value within the last hour",
      numbers: "1h 60 60",
      meaning:
        "Nothing was lost, but a healthy disk does not change data, so this one may be failing.",
      steps: [
        "Run `kubectl raft check NAME` to look for more damage, and read the kernel log of the member's Kubernetes node.",
        "If the same member needs repairs again, [give it a new volume](../operating/replacing-members.md#replace-a-member) while the others are healthy.",
      ],
    },
    RaftMembersDiffer: {
      when: "the newest comparison has found members with different data at the same log index",
      meaning:
        "Clients may get different responses from [different members](../operating/damage.md#members-that-differ). With a custom state machine, the usual cause is code that is not deterministic.",
      steps: [
        "Run `kubectl raft check NAME` to see which members agree. **Delete no volume before you know which data is right.**",
        "If one member differs from the majority, [save its data and then replace it](../operating/something-is-lost.md#a-member-has-diverged). If no majority agrees, first bring back the members that are down, and check again. The alert lasts until the next comparison, which the leader starts as soon as one of the compared members is removed.",
      ],
    },
    RaftWritesDiffer: {
      when: "the members of a custom state machine have written different rows for the same command",
      meaning:
        "The state machine is not deterministic, or the members run different code under the same version. All members keep serving, so clients may get different answers from them.",
      steps: [
        "Run `kubectl raft status NAME` to see which members differ, and since which log entry. **Restart no member before you have noted that entry.**",
        "[Correct the state machine, and then replace the members that differ](../operating/damage.md#writes-that-differ).",
      ],
    },
    RaftTimersFailed: {
      when: "a failed timer of a custom state machine is kept, or one has thrown an error within the last hour",
      numbers: "1h 60 60",
      meaning:
        "The timer has written nothing, and does not fire again by itself. Whatever it was meant to do, such as ending a session, has not happened.",
      steps: [
        "Run `kubectl raft timers list` to see its input and its error. The log of each member also has the timers that were not kept.",
        "Correct the state machine, and then [retry or discard the timer](../extending/state-machines.md#failed-timers).",
      ],
    },
    RaftIndexFailed: {
      when: "the build of a definition's index has failed",
      numbers: "",
      meaning:
        "Existing rows violate a unique index, or have values that an index cannot hold. Commands and queries that read this index fail, and all others work.",
      steps: [
        "Find the keys of the rows in the record `an index cannot be built` in the log of any member.",
        "[Correct or delete the rows](../extending/indexes.md#if-the-build-fails) with a command.",
      ],
    },
    RaftScrubOverdue: {
      when: "a member's scrub is more than six hours overdue",
      numbers: "6 60 60",
      meaning:
        "A [scrub](../operating/damage.md#scrubs-and-comparisons) reads all data on a volume and verifies its checksums. Without it, new damage may go unnoticed. The alert does not fire if you have turned scrubs off.",
      steps: [
        "If `raft_scrub_bytes_total` is growing, either the pod restarts before the scrub ends, or the scrub is too slow for the amount of data. In the second case, raise `spec.integrityChecks.bytesPerSecond`.",
        "If it is not growing, read the member's log.",
      ],
    },
  },
  Certificates: {
    RaftCertificateExpired: {
      when: "the certificate that a member uses has expired, or expires within four hours",
      numbers: "4 3600",
      meaning:
        "Once the certificate has expired, clients and other members cannot open TLS connections to this member.",
      steps: [
        lookUp("Encrypted"),
        "[Renew the certificate](../operating/security.md#a-certificate-expires). If the operator issues it, check that [the operator works](../operating/troubleshooting.md#the-operator-does-not-work).",
      ],
    },
    RaftClientCertificateExpires: {
      when: "a client has connected with a certificate that expires within 14 days, or within a sixth of its lifetime if that is shorter, and it is still connected or was so within the last 15 minutes. Certificates that are valid for less than a week do not count",
      numbers: "15m",
      meaning:
        "The client has not loaded a newer certificate, and cannot connect once this one has expired. The label `user` is [the id](../operating/monitoring.md#from-an-id-to-a-tenant) of the certificate's common name, or that name itself, and `address` is the client's IP address as the members see it. The alert [stays quiet for clients that reload a renewed Secret](../using/users.md#the-warning-before-a-certificate-expires).",
      steps: [
        "Find the user in the column `METRICS-ID` of `kubectl get raftusers --all-namespaces --output=wide`, or find the client by its address. If the user's `status.certificateExpiresAt` is close too, the operator has not renewed the Secret, so check that the user is ready and [the operator works](../operating/troubleshooting.md#the-operator-does-not-work). If you have issued the certificate yourself, issue a new one.",
        "If the client has a copy of the files, as with [kubeadm](../using/platforms.md#renew-the-copied-certificate), k3s or a mirror, copy them again.",
        "Restart the client, so that it connects with the new certificate. The alert ends about 15 minutes later.",
      ],
    },
    RaftCertificateNotRenewed: {
      when: "the condition `Encrypted` has the reason `CertificateExpires` or `CertificateProblem`",
      meaning: "A certificate should have been renewed by now, or cannot be used.",
      steps: [
        lookUp("Encrypted"),
        "[Correct the Secret or the issuer](../operating/security.md#a-certificate-expires) that the message names.",
      ],
    },
    RaftRotationUnfinished: {
      when: "the latest rotation of credentials is still in progress or has failed",
      meaning:
        "The old credentials may still work. Usually, nobody has confirmed that the clients are ready.",
      steps: [
        lookUp("CredentialsRotated"),
        "[Prepare the clients and continue the rotation](../operating/rotating-credentials.md), or start it again if it has failed.",
      ],
    },
    RaftCaReplaced: {
      when: "the operator has begun a rotation because a CA was deleted or changed",
      meaning:
        "Clients still work, but the old CA cannot renew any certificate. If it is the members' CA, the rotation continues by itself at `status.rotation.continuesAt`, and locks out the clients that have not loaded the new one.",
      steps: [
        "[Prepare the clients and continue the rotation](../operating/rotating-credentials.md#if-a-ca-is-lost-or-changed).",
      ],
    },
  },
  Backups: {
    RaftBackupFailed: {
      when: "a scheduled backup has failed, and no backup to the same destination has succeeded since",
      meaning:
        "Your newest snapshot is older than planned. The operator retries the backup, by default five times.",
      steps: [
        "Read the cause in `kubectl get raftbackup --output=wide`, and [correct it](../operating/backups.md#when-a-backup-fails).",
        "[Make a backup now](../operating/backups.md#make-a-backup-now), with the destination of `spec.backup`. Its success ends the alert.",
      ],
    },
    RaftBackupOverdue: {
      when: "a scheduled backup was due more than an hour ago, and has not started",
      numbers: "3600",
      meaning: "The schedule is valid, but the operator does not create the next `RaftBackup`.",
      steps: [
        "Look for an unfinished backup with `kubectl describe raftbackup`, and [look up its reason](conditions.md#raftbackup).",
        "Check that `spec.paused` of the cluster is false, and that [the operator works](../operating/troubleshooting.md#the-operator-does-not-work).",
      ],
    },
    RaftBackupNotScheduled: {
      when: "the condition `BackupsHealthy` has the reason `InvalidSchedule`",
      meaning:
        "A schedule or time zone in `spec.backup` is invalid, so either the backups or the trial restores do not run.",
      steps: [
        "Read the message of that condition in `kubectl describe raft NAME`.",
        "[Correct the schedule](../operating/backups.md#schedules).",
      ],
    },
    RaftArchiveBehind: {
      when: "the newest state that the continuous backup can restore is more than four minutes old",
      numbers: "240",
      meaning:
        "Recent changes are not available for [point-in-time recovery](../operating/point-in-time-recovery.md). Clients are not affected. Compaction [waits for the archiver](../operating/full-volumes.md#compaction-waits-for-archivers-and-mirrors), by default until it is an hour behind. After that, or if a client compacts with `physical`, the backup gets a gap.",
      steps: [
        "Read the cause in `status.archive.message` of the `RaftCluster`.",
        "[Correct it](../operating/backups.md#when-a-backup-fails). The continuous backup then catches up by itself.",
        "If that takes longer than the wait, raise `spec.compaction.maxReaderLagSeconds`. `kubectl raft kv holds` shows whether the history is still held.",
      ],
    },
    RaftArchiveGap: {
      when: "the continuous backup has a gap that is still open, or that ended within the last hour",
      numbers: "3600",
      meaning:
        "You cannot restore to a time inside the gap, usually because the cluster compacted those changes before they were archived.",
      steps: [
        "Read the period in `status.archive.gaps` of the `RaftCluster`. The continuous backup ends a gap by saving a new snapshot. If it cannot, `status.archive.message` says why.",
        "To bridge longer outages in future, [let compaction wait longer](../operating/full-volumes.md#compaction-waits-for-archivers-and-mirrors).",
      ],
    },
    RaftTrialRestoreFailed: {
      when: "the last trial restore has failed",
      meaning:
        "The newest backup could not be restored and verified, so a real restore may fail too. The alert lasts until a trial restore succeeds.",
      steps: [
        "Read the cause in `status.archive.lastTrialRestore` of the `RaftCluster`.",
        "If a file is damaged, [make a new backup now](../operating/backups.md#make-a-backup-now), and keep the older ones.",
        "If [change files are missing](../operating/point-in-time-recovery.md#missing-or-damaged-files), find out what has deleted them, such as a lifecycle rule of the bucket.",
        "Repeat the trial with `kubectl raft trial-restore NAME`.",
      ],
    },
  },
  Mirrors: {
    RaftMirrorStopped: {
      when: "a mirror has a problem or no running pod, and its cluster is not suspended",
      meaning:
        "Before the promotion, the target receives no more changes. After the promotion, the mirror may be unable to keep the old source fenced.",
      steps: [
        "Run `kubectl get raftmirror --output=wide`, and [look up the reason](conditions.md#raftmirror).",
        "Remove the cause. The mirror then continues by itself.",
      ],
    },
    RaftMirrorBehind: {
      when: "a mirror reports no problem, but is more than 60 seconds behind its source",
      numbers: "60",
      meaning:
        "If you lost the source now, you would lose the writes that the mirror has not copied yet. With a lag of 90 seconds, these are the writes of the last 90 seconds. A `RaftCluster` as the source [keeps the history](../operating/full-volumes.md#compaction-waits-for-archivers-and-mirrors) until the mirror is an hour behind, by default. After that, the mirror must compare all keys.",
      steps: [
        "Watch the lag with `kubectl get raftmirror --watch`.",
        "If it does not fall, check the network to the source, the CPU of the mirror's pod and the disks of the target.",
      ],
    },
    RaftMirrorSourceWritten: {
      when: "the source of a promoted mirror has writes that the target lacks",
      meaning:
        "Some clients may still be using the old source, so the two copies are drifting apart.",
      steps: [
        "Point all clients at the target.",
        "**Keep the source's data** until you have checked those writes and copied the ones that you need. The message in `kubectl get raftmirror --output=wide` names the revision after which they begin.",
      ],
    },
  },
  "Users and tenants": {
    RaftUserNearStorageLimit: {
      when: "a tenant stores more than 80% of its storage limit",
      numbers: "0.8",
      meaning:
        "At the limit, the tenant's writes fail with `database space exceeded`. Other tenants are not affected.",
      steps: [
        FIND_USER,
        raiseLimit("storage"),
        "Alternatively, have the tenant delete keys. History counts too, so the space is freed only by a later compaction.",
      ],
    },
    RaftUserNearWatchLimit: {
      when: "a user has more than 90% of its allowed watches open at one member",
      numbers: "0.9",
      meaning: "At the limit, that member cancels the user's new watches.",
      steps: [
        FIND_USER,
        "If `raft_user_watches` grows steadily, look for a client that does not close its watches.",
        raiseLimit("watches"),
      ],
    },
    RaftUserNearCallLimit: {
      when: "a user's call rate at one member, averaged over five minutes, is above 90% of its limit",
      numbers: "5m 0.9",
      meaning: "Calls above the limit are delayed, and then refused with `too many requests`.",
      steps: [
        FIND_USER,
        "Check [which keys the calls use](../operating/diagnosis.md#usage-by-tenant-and-key-prefix), in case a client is stuck in a loop.",
        raiseLimit("callsPerSecond"),
      ],
    },
    RaftUserNotReady: {
      when: "a `RaftUser` is not ready for any reason other than `ClusterClosed` and `Suspended`",
      meaning:
        "A new user may have no credentials yet. For an existing user, the operator may be unable to apply changes or to renew its certificate.",
      steps: [
        "Run `kubectl get raftusers --output=wide`, and [look up the reason](conditions.md#raftuser).",
      ],
    },
  },
  "The operator": {
    RaftOperatorDown: {
      when: "no pod of the operator reports that it is the active one",
      numbers: "1d",
      meaning:
        "Clusters keep serving clients, but nothing repairs or scales them, starts their scheduled backups or renews their certificates. The other alerts that need the ServiceMonitor cannot be trusted meanwhile.",
      steps: [
        READ_OPERATOR_LOG,
        "If the operator is healthy, check that [Prometheus scrapes it](../operating/monitoring.md).",
      ],
    },
    RaftOperatorNotReady: {
      when: "a pod of the operator is not ready",
      meaning: "The pod cannot list or watch a kind of Kubernetes object, or cannot use its Lease.",
      steps: [READ_OPERATOR_LOG, "If permissions or CRDs are missing, repeat `helm upgrade`."],
    },
    RaftOperatorFailing: {
      when: "one of the operator's controllers has had a reconcile error within the last five minutes",
      numbers: "5m",
      meaning: "The operator keeps failing to update at least one resource.",
      steps: [READ_OPERATOR_LOG, "Run `kubectl describe` on the resource that the errors name."],
    },
    RaftOperatorForbidden: {
      when: "the operator has no permissions in a namespace that the chart value `watchNamespaces` lists",
      meaning:
        "The operator does not manage the resources in that namespace. This usually happens if the namespace was created, or created again, after the chart was installed.",
      steps: [
        "Create the namespace if it is missing, or remove it from `watchNamespaces`.",
        "Repeat `helm upgrade`, which grants the permissions.",
      ],
    },
  },
};
