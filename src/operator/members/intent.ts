import type { MembershipOperation, ClusterEvent } from "../crd/api-types.ts";
import type {
  AddLearnerNodeCall,
  AddNodeCall,
  JoinCall,
  RemoveNodeCall,
  TransferLeadershipCall,
} from "../admin/admin-client.ts";
import type { AbandonedStatus } from "../crd/api-types.ts";

/** How to reach a pod's node. */
export interface NodeTarget {
  readonly podName: string;
  readonly adminAddress: string;
}

/**
 * The operator's actions that are calls to the Raft leader. The leader refuses them if the Raft
 * configuration has changed since they were planned.
 */
export type LeaderStep =
  | {
      readonly kind: "addLearnerNode";
      readonly leader: NodeTarget;
      readonly call: AddLearnerNodeCall;
      readonly event: ClusterEvent;
    }
  | {
      readonly kind: "addNode";
      readonly leader: NodeTarget;
      readonly call: AddNodeCall;
      readonly event: ClusterEvent;
    }
  | {
      readonly kind: "removeNode";
      readonly leader: NodeTarget;
      readonly call: RemoveNodeCall;
      readonly event: ClusterEvent;
    }
  | {
      readonly kind: "transferLeadership";
      readonly leader: NodeTarget;
      readonly call: TransferLeadershipCall;
      readonly event: ClusterEvent;
    };

export type JoinStep = {
  readonly kind: "join";
  readonly node: NodeTarget;
  readonly call: JoinCall;
};

export type DeleteVolumeStep = {
  readonly kind: "deleteVolume";
  readonly ordinal: number;
  readonly uid: string;
  readonly name: string;
  /** Why the volume is deleted. The text appears in the Kubernetes event. */
  readonly because: string;
};

/** Deletes a volume together with the pod that uses it, so that the next pod gets an empty one. */
export type DiscardVolumeStep = Omit<DeleteVolumeStep, "kind"> & {
  readonly kind: "discardVolume";
  readonly podUid: string | null;
  /** True to delete the pod without waiting for its machine to confirm that it has stopped. */
  readonly force: boolean;
};

export type StartScrubStep = {
  readonly kind: "startScrub";
  readonly scrubs: readonly { readonly node: NodeTarget; readonly id: string }[];
};

/** The kinds of operator actions that are calls to the Raft leader. */
export const LEADER_STEPS: ReadonlySet<string> = new Set<LeaderStep["kind"]>([
  "addLearnerNode",
  "addNode",
  "removeNode",
  "transferLeadership",
]);

/**
 * The action that a membership change needs next, such as adding a learner or deleting a volume.
 * The operator's planner turns it into a step that the reconciler can execute.
 */
export type MembershipIntent =
  | {
      readonly kind: "reserve";
      readonly operation: MembershipOperation;
      /**
       * The highest node id that is in use or reserved, including the id in this membership change.
       */
      readonly highestNodeId: number;
      readonly event: ClusterEvent;
    }
  | { readonly kind: "amend"; readonly operation: MembershipOperation }
  | {
      readonly kind: "end";
      readonly event: ClusterEvent;
      /**
       * The message to record if the membership change ends because the new member did not join in
       * time. It is null if the change ends for any other reason.
       */
      readonly joinTimeout: string | null;
      /** The new `status.abandoned`, if the change leaves a volume that must be kept. */
      readonly abandoned?: AbandonedStatus;
    }
  | JoinStep
  | LeaderStep
  | StartScrubStep
  | DiscardVolumeStep
  | DeleteVolumeStep;
