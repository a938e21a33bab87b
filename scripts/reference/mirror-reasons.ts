import type { Phase } from "../../src/mirror/plans.ts";
import type { MirrorObstacle, PromotionReason } from "../../src/operator/crd/reasons.ts";
import type { ReasonTexts } from "./reason-text.ts";

export const MIRROR_PHASES: ReasonTexts<Phase> = {
  Pending: "wait",
  Copying: ["The mirror is copying the source's keys.", "Wait. The message shows the progress."],
  Following: [
    "The copy is complete, and the mirror applies each change of the source. `status.lagSeconds` says how far it is behind.",
  ],
  Verifying: ["A promotion is comparing the target with the source.", "Wait."],
  Fencing: [
    "A promotion is stopping the writes to the source, and copying the last changes.",
    "Wait.",
  ],
  Promoted: [
    "The target is open to clients.",
    "Switch the clients to the target, and then [clean up](../operating/migration.md#3-clean-up).",
  ],
};

export const MIRROR_OBSTACLES: ReasonTexts<MirrorObstacle> = {
  ClusterNotFound: [
    "The target cluster does not exist in the mirror's namespace, or is being deleted.",
    "Create the cluster. If `spec.clusterName` is wrong, create another `RaftMirror`.",
  ],
  ClusterNotReady: [
    "The mirror has not started, because the target cluster is not ready yet.",
    "See the cluster's condition [`Ready`](#ready).",
  ],
  ClusterSuspended: [
    "The target cluster is suspended. The mirror continues when the cluster is resumed.",
  ],
  ClusterReplaced: [
    "The target cluster was restored, recovered or created again after the promotion.",
    "Make sure that no client uses the old source, and delete the `RaftMirror`.",
  ],
  SecretNotFound: [
    "The Secret with the credentials for the source does not exist.",
    "Create the Secret, or correct `spec.source.secretName`.",
  ],
  TargetTaken: ["Another `RaftMirror` has the same target.", "Delete one of the two."],
  NameTaken: [
    "The Deployment `NAME-mirror` belongs to something else.",
    "Give the `RaftMirror` another name.",
  ],
  NotSupported: [
    "The mirror's pod runs the target cluster's image, which is too old. Or the target runs a custom state machine, which cannot be mirrored.",
    "Set `spec.image` of a key-value store to the operator's image. Move a custom state machine with a backup instead.",
  ],
  Starting: ["The mirror's pod is starting.", "If this lasts, run the command in the message."],
  PodNotRunning: [
    "The mirror's pod cannot start, or has exited.",
    "Read the cause in the message. Check `spec.resources` and `spec.scratch`.",
  ],
  Refused: [
    "Kubernetes refuses to create the mirror's Deployment or pod.",
    "Adjust `spec.resources`, or the quota or policy that the message quotes.",
  ],
  NoAnswer: [
    "The mirror's pod runs, but does not respond to the operator.",
    "Allow the operator to reach port 2381 of the pod.",
  ],
  Deleting: [
    "The deleted `RaftMirror` stays until its pod is gone, because a running pod would fence the source again.",
    "If the pod's Kubernetes node is switched off for good, delete the pod with `--force`.",
  ],
};

export const PROMOTION_REASONS: ReasonTexts<PromotionReason> = {
  NotPromoted: [
    "The target has not been opened to clients.",
    "When you want to switch over, run `kubectl raft promote NAME`.",
  ],
  Promoted: "nothing",
};
