import type { Step, StepKind } from "../plan/step.ts";

export type ActingStep = Exclude<Step, { kind: "wait" }>;

const ACTING_KINDS = [
  "addFinalizer",
  "recordTls",
  "recordVolumeChange",
  "recordUpcomingPods",
  "recordRollout",
  "ensure",
  "reserveBootstrap",
  "bootstrap",
  "adopt",
  "reserveAddition",
  "reserveRemoval",
  "reserveReplacement",
  "amendOperation",
  "join",
  "addLearnerNode",
  "addNode",
  "transferLeadership",
  "removeNode",
  "endOperation",
  "reserveRecovery",
  "recover",
  "forgetRecoveryRequest",
  "endRecovery",
  "giveUpRecovery",
  "clearWrongAbandonment",
  "advanceRestore",
  "fillRestoreVolume",
  "clearRestore",
  "carryAccess",
  "abandonCluster",
  "moveRestoredVolume",
  "deletePod",
  "restartNode",
  "setCounted",
  "resizeVolume",
  "deleteWorkload",
  "startScrub",
  "discardVolume",
  "deleteVolume",
  "removeFinalizer",
  "writeStatus",
] as const;

/** With this type, the compiler reports a kind of step that the list lacks or has in excess. */
type ListedKind = (typeof ACTING_KINDS)[number] & StepKind;

/**
 * The points at which a test can kill the operator with the environment variable `RAFT_CRASH_AT`:
 * right before and right after each kind of action.
 */
export const OPERATOR_CRASH_POINTS: readonly string[] = ACTING_KINDS.flatMap((kind) => [
  crashPointName("before", kind),
  crashPointName("after", kind),
]).concat("operator-before-record-admission", "operator-after-record-admission");

export function crashPointName(when: "before" | "after", kind: ListedKind): string {
  return `operator-${when}-${kind.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
