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
  // The two `stage` crash points are passed while a peer's snapshot is received and written to
  // disk. That happens independently of the run loop's processing of Readies (batches of Raft
  // work).
  "node-before-stage",
  "node-after-stage",
  // The two `give-up` crash points are passed only by a member that deletes its applied state
  // before it receives a snapshot, because its volume has no space for both.
  "node-before-give-up",
  "node-after-give-up",
] as const;

export type NodeCrashPoint = (typeof NODE_CRASH_POINTS)[number];
