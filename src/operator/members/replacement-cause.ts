import type { ReplacementCause } from "../crd/api-types.ts";
import { hasFailingDisk } from "../facts/failing-disk.ts";
import type { MembershipView, ViewMember } from "./membership-view.ts";
import { victimOf } from "./scale-in.ts";

/** A voter that is to be removed, so that a new member with an empty volume takes its ordinal. */
export interface Replacement {
  readonly member: ViewMember;
  readonly cause: ReplacementCause;
  /** True if the user has agreed to lose whatever only this member's volume holds. */
  readonly acceptsDataLoss: boolean;
}

interface Cause {
  readonly applies: (view: MembershipView, member: ViewMember) => boolean;
  /** The words that follow "because" in a message about the member's replacement. */
  readonly because: string;
}

const CAUSES: Readonly<Record<ReplacementCause, Cause>> = {
  Requested: {
    applies: (view, { nodeID }) => view.replaceRequest?.nodeID === nodeID,
    because: "a user has asked for it",
  },
  Damaged: {
    applies: (view, member) => view.damageOf(member)?.kind === "Permanent",
    because: "its volume is damaged",
  },
  FailingDisk: {
    // A member may be healthy between two I/O errors. That only delays the start of a replacement,
    // or the scrubs of the other members would be thrown away at each of its restarts.
    applies: (view, member) =>
      isDiskFailingAt(view, member.ordinal) &&
      !isLeaving(view, member) &&
      (!member.isHealthy || view.operation?.nodeID === member.nodeID),
    because: "its disk keeps failing with I/O errors",
  },
  Unreachable: {
    applies: (view, member) => isUnreachableForTooLong(view, member) && !isLeaving(view, member),
    because: "it has been unreachable for too long",
  },
  VolumeChange: {
    applies: (view, { ordinal }) =>
      view.voters.length > view.spec.replicas &&
      view.voters.length === view.target &&
      view.volumeChange?.refusal === null &&
      view.volumeChange.outdated.includes(ordinal),
    because: "its volume does not match spec.storage",
  },
};

const MOST_URGENT_FIRST: readonly ReplacementCause[] = [
  "Requested",
  "Damaged",
  "FailingDisk",
  "Unreachable",
  "VolumeChange",
];

/** Returns the most urgent cause for replacing this voter, or null if there is none. */
export function replacementOf(view: MembershipView, member: ViewMember): Replacement | null {
  const cause = MOST_URGENT_FIRST.find((one) => CAUSES[one].applies(view, member));
  const acceptsDataLoss = cause === "Requested" && view.replaceRequest?.acceptsDataLoss === true;
  return cause === undefined ? null : { member, cause, acceptsDataLoss };
}

/**
 * Returns all replacements that are due, with the most urgent first. Among equally urgent ones the
 * leader is last, so that leadership moves only once.
 */
export function dueReplacements(view: MembershipView): readonly Replacement[] {
  const rank = ({ cause, member }: Replacement): number =>
    2 * MOST_URGENT_FIRST.indexOf(cause) + Number(member.node.nodeId === view.leader.nodeId);
  return view.voters
    .flatMap((member) => replacementOf(view, member) ?? [])
    .sort((one, other) => rank(one) - rank(other));
}

export function becauseOf(cause: ReplacementCause): string {
  return CAUSES[cause].because;
}

/** Whether scaling in removes this member anyway. */
export function isSurplus(view: MembershipView, { nodeID }: ViewMember): boolean {
  return view.voters.length > view.spec.replicas && victimOf(view)?.nodeID === nodeID;
}

/** Like `isSurplus`, but false for the extra member that a change of the volumes still needs. */
function isLeaving(view: MembershipView, member: ViewMember): boolean {
  return view.voters.length > view.target && isSurplus(view, member);
}

/** Whether the disk at this ordinal keeps failing, and the spec asks to replace such disks. */
export function isDiskFailingAt(view: MembershipView, ordinal: number): boolean {
  const pod = view.podAt(ordinal)?.pod;
  return (
    view.spec.membership.autoReplace?.failingDisks === true &&
    pod !== undefined &&
    hasFailingDisk(pod, view.nowMs)
  );
}

/**
 * Whether neither the operator nor the leader hears from this member. A member whose process keeps
 * exiting does not count. Its machine works, and a new volume would not cure what usually ends the
 * process, such as a lack of memory or a full volume.
 */
export function isUnreachable(view: MembershipView, member: ViewMember): boolean {
  const pod = view.podAt(member.ordinal)?.pod;
  const keepsExiting = pod !== undefined && !pod.running && !pod.terminating && pod.restarts > 0;
  return view.nodeAt(member.ordinal) === null && !view.isHeardFrom(member) && !keepsExiting;
}

function isUnreachableForTooLong(view: MembershipView, member: ViewMember): boolean {
  const seconds = view.spec.membership.autoReplace?.unreachableAfterSeconds;
  const since = view.replacements.unreachable?.find(({ nodeID }) => nodeID === member.nodeID);
  return (
    seconds !== undefined &&
    since !== undefined &&
    isUnreachable(view, member) &&
    !isStuckInRollingUpdate(view, member) &&
    view.hasPassedSince(since.time, seconds * 1000)
  );
}

/**
 * Whether this member's pod has a new spec that others do not have yet. The spec may be why it does
 * not start, as with a mistyped image, and a new volume would not cure that.
 */
function isStuckInRollingUpdate(view: MembershipView, { ordinal }: ViewMember): boolean {
  const isOutdatedAt = (at: number): boolean => view.podAt(at)?.pod.outdatedBy === "spec";
  return !isOutdatedAt(ordinal) && view.voters.some((voter) => isOutdatedAt(voter.ordinal));
}
