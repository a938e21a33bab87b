/**
 * Points between the node's steps where a test can kill the process, in the order in which they are
 * passed while a Ready (one batch of Raft work) is processed.
 */
export const NODE_CRASH_POINTS = [
  "node-after-ready",
  "node-before-send-immediate",
  "node-before-install",
  "node-before-persist",
  "node-after-persist",
  "node-before-send-persisted",
  "node-before-apply",
  "node-after-apply",
  "node-before-answer",
  "node-before-compact",
  "node-after-compact",
  // These two points are passed while a peer's snapshot is received and written to disk,
  // independently of the processing of Readies.
  "node-before-stage",
  "node-after-stage",
  // These two points are passed only by a member whose volume has no space for a second copy of the
  // state.
  "node-before-give-up",
  "node-after-give-up",
] as const;

export type NodeCrashPoint = (typeof NODE_CRASH_POINTS)[number];
