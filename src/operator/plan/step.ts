import type { RaftClusterStatus, ClusterEvent, RestoreStatus } from "../crd/api-types.ts";
import type { BootstrapCall, RecoverCall } from "../admin/admin-client.ts";
import type { PodCounting, PodRemoval } from "../facts/host.ts";
import type { AccessChoices } from "../admin/node-access.ts";
import type { FillOrder } from "../facts/restore-host.ts";
import type {
  DeleteVolumeStep,
  DiscardVolumeStep,
  JoinStep,
  LeaderStep,
  NodeTarget,
  StartScrubStep,
} from "../members/intent.ts";

export type WaitReason =
  | "Steady"
  | "Paused"
  | "Suspended"
  | "Archiving"
  | "Deleting"
  | "NotOurs"
  | "Undecided"
  | "IdentityMismatch"
  | "VolumeLost"
  | "NoLeader"
  | "NodeStarting"
  | "NotReady"
  | "Scaling"
  | "StepFailed";

/** The values from which the workload (the StatefulSet on Kubernetes) is built. */
export interface WorkloadTarget {
  readonly size: number;
  /**
   * The lowest ordinal that gets a pod. It is only set for a cluster that has been recovered after
   * a loss of quorum.
   */
  readonly firstOrdinal?: number | undefined;
  readonly image: string;
  /**
   * How many pods the PodDisruptionBudget keeps available during a drain: all except those that the
   * quorum can spare.
   */
  readonly minAvailable: number;
}

interface StatusStep {
  readonly status: RaftClusterStatus;
  readonly events: readonly ClusterEvent[];
}

/**
 * One action that the operator's plan asks for next. Each step is idempotent or guarded by a
 * version, so that an operator may die before, during or after it.
 */
export type Step =
  | { readonly kind: "addFinalizer" }
  | {
      readonly kind: "ensure";
      readonly workload: WorkloadTarget;
      /**
       * The StatefulSet's size when this action was planned. If the size has changed since,
       * somebody else is scaling it.
       */
      readonly observedSize: number | null;
      readonly observedVersion: number | null;
    }
  /** Records that the nodes get certificates, before any pod is created with them. */
  | ({ readonly kind: "recordTls" } & StatusStep)
  /**
   * Records the cluster id and the first member's node id in the status, before any node gets them.
   */
  | ({ readonly kind: "reserveBootstrap" } & StatusStep)
  | {
      readonly kind: "bootstrap";
      readonly ordinal: number;
      readonly podName: string;
      readonly adminAddress: string;
      readonly call: BootstrapCall;
    }
  /** Takes over an existing cluster that was found on the volumes. */
  | ({ readonly kind: "adopt" } & StatusStep)
  /**
   * The steps `reserveAddition`, `reserveRemoval` and `reserveReplacement` record the next
   * membership change in the resource's status, including any new node id, before any of it is
   * executed.
   */
  | ({ readonly kind: "reserveAddition" } & StatusStep)
  | ({ readonly kind: "reserveRemoval" } & StatusStep)
  | ({ readonly kind: "reserveReplacement" } & StatusStep)
  /** Records that the members move to another StorageClass, before the StatefulSet gets it. */
  | ({ readonly kind: "recordVolumeChange" } & StatusStep)
  /** Records which pods a scale-up starts early or takes back, before the StatefulSet does so. */
  | ({ readonly kind: "recordUpcomingPods" } & StatusStep)
  /** Records how far a new pod template may spread, and then gives the canary the leadership. */
  | ({
      readonly kind: "recordRollout";
      readonly handOver: Extract<LeaderStep, { kind: "transferLeadership" }> | null;
    } & StatusStep)
  /** Updates the details of the membership change in progress in the resource's status. */
  | ({ readonly kind: "amendOperation" } & StatusStep)
  /** Removes the membership change from the status, because it is complete or has been undone. */
  | ({ readonly kind: "endOperation" } & StatusStep)
  /**
   * Records the id of the new cluster that a recovery from quorum loss creates, before anything of
   * the old cluster is given up.
   */
  | ({ readonly kind: "reserveRecovery" } & StatusStep)
  /**
   * Tells the surviving member of a cluster that has lost its quorum to start a new cluster. From
   * then on, members of the old cluster that return do not serve clients.
   */
  | ({ readonly kind: "recover" } & SurvivorCall)
  | { readonly kind: "forgetRecoveryRequest"; readonly events: readonly ClusterEvent[] }
  | ({
      readonly kind: "endRecovery";
      /**
       * The unreachable pods of the cluster that lost its quorum and was replaced. They are
       * deleted, because Kubernetes would otherwise report them ready and send clients to them when
       * their Kubernetes nodes return.
       */
      readonly stale: readonly PodRemoval[];
    } & StatusStep)
  /**
   * Cancels a recovery from quorum loss because the old cluster continues, so that its members may
   * serve clients again.
   */
  | ({ readonly kind: "giveUpRecovery" } & SurvivorCall & StatusStep)
  /**
   * Takes a cluster off the list of abandoned clusters (those replaced after losing their quorum)
   * if it was listed by mistake, so that its members may serve clients again.
   */
  | { readonly kind: "clearWrongAbandonment"; readonly clusterId: string }
  /**
   * Records the next phase of a restore in place. The clusters in `abandon` are listed as abandoned
   * first, and the pods in `stale` are deleted, because nothing would retry that afterwards.
   */
  | ({
      readonly kind: "advanceRestore";
      readonly abandon: readonly string[];
      readonly stale: readonly PodRemoval[];
    } & StatusStep)
  /** Lists clusters as abandoned for all nodes, including those that start later. */
  | { readonly kind: "abandonCluster"; readonly clusterIds: readonly string[] }
  | RestoreHostStep
  | CarryAccessStep
  | JoinStep
  | LeaderStep
  | {
      readonly kind: "deletePod";
      readonly ordinal: number;
      readonly uid: string;
      readonly podName: string;
      /** The reason of the Kubernetes event that reports the pod's deletion. */
      readonly reason: "RollingUpdate" | "MovingMember";
      readonly because: string;
      /**
       * True to evict the pod, which respects the disruption budget, because the cluster can only
       * spare it while all other pods keep running.
       */
      readonly evict: boolean;
      /**
       * A transfer of leadership that is attempted once before the leader's pod is deleted. If it
       * fails, the node still transfers leadership when it is stopped.
       */
      readonly handOver: Extract<LeaderStep, { kind: "transferLeadership" }> | null;
    }
  /**
   * Restarts a Raft node inside its existing pod. Unlike deleting the pod, this keeps changes that
   * were made to the pod itself.
   */
  | {
      readonly kind: "restartNode";
      readonly node: NodeTarget;
      /** Why the node is restarted. The text appears in the Kubernetes event. */
      readonly because: string;
    }
  /** Changes which pods the scheduler counts when it spreads new ones over zones. */
  | { readonly kind: "setCounted"; readonly pods: readonly PodCounting[] }
  | { readonly kind: "deleteWorkload" }
  | {
      readonly kind: "resizeVolume";
      readonly ordinal: number;
      readonly uid: string;
      readonly name: string;
      /** The new size as a Kubernetes quantity, such as 10Gi. */
      readonly size: string;
    }
  | StartScrubStep
  | DiscardVolumeStep
  | DeleteVolumeStep
  | { readonly kind: "removeFinalizer" }
  /** Writes the status and ends this reconcile. */
  | ({ readonly kind: "writeStatus"; readonly requeueAfterMs: number | null } & StatusStep)
  /** Ends this reconcile without a change. The next one follows after `requeueAfterMs`. */
  | {
      readonly kind: "wait";
      readonly requeueAfterMs: number | null;
      readonly reason: WaitReason;
    };

/** The steps that provide the new volume of a restore in place, as `RestoreHost` describes them. */
export type RestoreHostStep =
  | { readonly kind: "fillRestoreVolume"; readonly order: FillOrder }
  | { readonly kind: "clearRestore"; readonly restore: RestoreStatus }
  | { readonly kind: "moveRestoredVolume"; readonly restore: RestoreStatus };

/** Passes an old member's users and fences to the node on the new volume of a restore in place. */
export interface CarryAccessStep {
  readonly kind: "carryAccess";
  readonly from: NodeTarget;
  readonly to: NodeTarget;
  readonly storeId: string;
  readonly pageBytesMax: number;
  readonly choices: AccessChoices;
}

export type StepKind = Step["kind"];

/**
 * The address of a surviving member, and the request that starts or cancels a recovery from quorum
 * loss on it.
 */
export interface SurvivorCall {
  readonly node: NodeTarget;
  readonly call: RecoverCall;
}
