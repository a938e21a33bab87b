import type { MembershipOperation, ClusterEvent } from "../crd/api-types.ts";
import type {
  AddLearnerNodeCall,
  AddNodeCall,
  JoinCall,
  RemoveNodeCall,
  TransferLeadershipCall,
} from "../facts/admin-client.ts";

/** How to reach a pod's node. */
export interface NodeTarget {
  readonly podName: string;
  readonly adminAddress: string;
}

/**
 * Calls to the leader. The leader refuses them if the configuration has changed since they were
 * planned.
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
  /** Why, for the event. */
  readonly because: string;
};

/** Deletes a volume together with the pod that uses it, so that the next pod gets an empty one. */
export type DiscardVolumeStep = Omit<DeleteVolumeStep, "kind"> & {
  readonly kind: "discardVolume";
  readonly podUid: string | null;
};

export type StartScrubStep = {
  readonly kind: "startScrub";
  readonly node: NodeTarget;
  readonly id: string;
};

/** Steps that are calls to the leader. */
export const LEADER_STEPS: ReadonlySet<string> = new Set<LeaderStep["kind"]>([
  "addLearnerNode",
  "addNode",
  "removeNode",
  "transferLeadership",
]);

/** The result of planning a membership change, before it becomes a status update. */
export type MembershipIntent =
  | {
      readonly kind: "reserve";
      readonly operation: MembershipOperation;
      /** The highest id in use or reserved, including this operation's. */
      readonly highestNodeId: number;
      readonly event: ClusterEvent;
    }
  | { readonly kind: "amend"; readonly operation: MembershipOperation }
  | {
      readonly kind: "end";
      readonly event: ClusterEvent;
      /** Why the new member was given up if it did not join in time; null for every other end. */
      readonly joinTimeout: string | null;
    }
  | JoinStep
  | LeaderStep
  | StartScrubStep
  | DiscardVolumeStep
  | DeleteVolumeStep;
