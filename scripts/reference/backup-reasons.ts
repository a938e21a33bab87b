import type { BackupReason } from "../../src/operator/crd/reasons.ts";
import type { ReasonTexts } from "./reason-text.ts";

const TRY_AGAIN =
  "[Correct the cause](../operating/backups.md#when-a-backup-fails) in the message, and create another `RaftBackup`.";

export const BACKUP_REASONS: ReasonTexts<BackupReason> = {
  Waiting: [
    "The backup waits for an earlier one, because a cluster runs one backup at a time.",
    "Wait.",
  ],
  ClusterClosed: [
    "The cluster is a mirror's target. The backup waits for the promotion, without a timeout.",
  ],
  NoCluster: [
    "The cluster does not exist, has not been formed yet, or is suspended.",
    "Check `spec.clusterName`, or resume the cluster. The backup fails once `spec.timeoutSeconds` has passed.",
  ],
  Refused: [
    "Neither the backup nor its cluster has a destination, Kubernetes refuses to create the Job, or a Secret for the encryption or the bucket cannot be used.",
    "Correct the cause in the message. The backup fails once `spec.timeoutSeconds` has passed.",
  ],
  Running: "wait",
  NotStarted: [
    "The Job's pod has not started within 30 seconds.",
    "Correct the cause in the message, such as a quota, an image or a missing Secret.",
  ],
  Retrying: [
    "An attempt has failed, and the Job is trying again.",
    "[Correct the cause](../operating/backups.md#when-a-backup-fails) in the message.",
  ],
  Saved: ["The backup is complete, and `status.location` says where it is."],
  DeadlineExceeded: [
    "The backup has failed, because it did not finish within `spec.timeoutSeconds`.",
    "If the message shows no other cause, create another `RaftBackup` with a longer timeout.",
  ],
  JobFailed: ["The Job has failed, and Kubernetes gave no reason.", TRY_AGAIN],
  Copied: [
    "The resource is [a copy](../operating/something-is-lost.md#restore-a-namespace) of a backup whose result was not recorded, so it does not run again. The schedule ignores it.",
    "Its snapshot may be in the backup folder. You can delete the resource.",
  ],
  JobDeleted: [
    "The backup has failed, because its Job was deleted before it ended.",
    "Create another `RaftBackup`.",
  ],
  NameTaken: [
    "The backup has failed, because the Job `NAME-backup` belongs to something else.",
    "Create a `RaftBackup` with another name.",
  ],
};

/** The reasons that the operator copies from a failed Job. Kubernetes defines them. */
export const JOB_REASONS: ReasonTexts<"BackoffLimitExceeded" | "PodFailurePolicy"> = {
  BackoffLimitExceeded: ["All three attempts of the Job have failed.", TRY_AGAIN],
  PodFailurePolicy: [
    "The Job has failed in a way that another attempt cannot fix, such as a wrong setting.",
    TRY_AGAIN,
  ],
};
