import type { RaftClusterStatus, ClusterEvent } from "../crd/api-types.ts";
import type { BootstrapCall, RecoverCall } from "../facts/admin-client.ts";
import type { PodRemoval } from "../facts/host.ts";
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

/** The values that the workload is built from. */
export interface WorkloadTarget {
  readonly size: number;
  /** The lowest ordinal that gets a pod. Only a recovered cluster has one. */
  readonly firstOrdinal?: number | undefined;
  readonly image: string;
  /** How many pods must stay available during a drain; see `minAvailable`. */
  readonly minAvailable: number;
}

interface StatusStep {
  readonly status: RaftClusterStatus;
  readonly events: readonly ClusterEvent[];
}

/**
 * The next thing to do. Each step is idempotent or guarded by a version, so that an operator may
 * die before, during or after it.
 */
export type Step =
  | { readonly kind: "addFinalizer" }
  | {
      readonly kind: "ensure";
      readonly workload: WorkloadTarget;
      /** The observed size. If it has changed, somebody else is scaling the workload. */
      readonly observedSize: number | null;
      readonly observedVersion: number | null;
    }
  /** Records that the nodes get certificates, before any pod is created with them. */
  | ({ readonly kind: "recordTls" } & StatusStep)
  /** Records the identity of the first member before it is used. */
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
   * These record the next membership change, including its new node id, before any of it is
   * executed.
   */
  | ({ readonly kind: "reserveAddition" } & StatusStep)
  | ({ readonly kind: "reserveRemoval" } & StatusStep)
  | ({ readonly kind: "reserveReplacement" } & StatusStep)
  /** Adds new facts to the change in progress. */
  | ({ readonly kind: "amendOperation" } & StatusStep)
  /** The change in progress is complete or undone. */
  | ({ readonly kind: "endOperation" } & StatusStep)
  /** Records the identity of the new cluster before anything of the old one is given up. */
  | ({ readonly kind: "reserveRecovery" } & StatusStep)
  /** From here on, members of the old cluster that return serve nobody. */
  | ({ readonly kind: "recover" } & SurvivorCall)
  | { readonly kind: "forgetRecoveryRequest"; readonly events: readonly ClusterEvent[] }
  | ({
      readonly kind: "endRecovery";
      /** Of the old cluster, and out of reach: they must not be ready again when they return. */
      readonly stale: readonly PodRemoval[];
    } & StatusStep)
  /** The old cluster goes on, so its members may serve again. */
  | ({ readonly kind: "giveUpRecovery" } & SurvivorCall & StatusStep)
  /** The cluster was listed as abandoned by mistake, so its members may serve again. */
  | { readonly kind: "clearWrongAbandonment"; readonly clusterId: string }
  | JoinStep
  | LeaderStep
  | {
      readonly kind: "deletePod";
      readonly ordinal: number;
      readonly uid: string;
      readonly podName: string;
      /** Why, for the event. */
      readonly reason: "RollingUpdate" | "MovingMember";
      readonly because: string;
      /** As for the host: the cluster can do without this pod only while all others stay. */
      readonly evict: boolean;
      /**
       * Attempted once before a leader's pod is deleted. If it fails, the node still hands over
       * when it is stopped.
       */
      readonly handOver: Extract<LeaderStep, { kind: "transferLeadership" }> | null;
    }
  /** Restarts a node in its container, which keeps changes that were made to the pod itself. */
  | {
      readonly kind: "restartNode";
      readonly node: NodeTarget;
      /** Why, for the event. */
      readonly because: string;
    }
  | { readonly kind: "deleteWorkload" }
  | {
      readonly kind: "resizeVolume";
      readonly ordinal: number;
      readonly uid: string;
      readonly name: string;
      /** A quantity. */
      readonly size: string;
    }
  | StartScrubStep
  | DiscardVolumeStep
  | DeleteVolumeStep
  | { readonly kind: "removeFinalizer" }
  /** Ends this reconcile. */
  | ({ readonly kind: "writeStatus"; readonly requeueAfterMs: number | null } & StatusStep)
  /** Ends this reconcile. */
  | {
      readonly kind: "wait";
      readonly requeueAfterMs: number | null;
      readonly reason: WaitReason;
    };

export type StepKind = Step["kind"];

/** A recovery, as the member that survives is told of it. */
export interface SurvivorCall {
  readonly node: NodeTarget;
  readonly call: RecoverCall;
}
