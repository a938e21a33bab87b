import type { RaftNode } from "../node.ts";

/** The parts of RaftNode that services use. */
export type ServedNode = Pick<
  RaftNode,
  | "propose"
  | "read"
  | "status"
  | "position"
  | "appliedState"
  | "addLearner"
  | "addPeer"
  | "removePeer"
  | "transferLeadership"
  | "compactLog"
  | "hashState"
  | "reclaimSpace"
>;
