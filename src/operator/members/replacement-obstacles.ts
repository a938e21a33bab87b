import { type Blocked, blockedBy } from "./decision.ts";
import { majorityOf, type MembershipView, namesOf, type ViewMember } from "./membership-view.ts";
import { becauseOf, isSurplus, type Replacement } from "./replacement-cause.ts";
import { closedZoneOf } from "./spread.ts";
import { isNewerThan } from "./volume-change.ts";

interface Obstacle {
  /** Explains what forbids the replacement or, if that ends by itself, what to wait for. */
  readonly why: string;
  readonly endsByItself: boolean;
}

/**
 * Returns why a voter must not be replaced now, or null if it can be replaced once the other voters
 * have passed a scrub (a full check of their stored data). The reason is MembersNotHealthy unless a
 * person has to act. `raftctl member replace` calls this too, before it asks for confirmation.
 */
export function obstacleToReplacing(
  view: MembershipView,
  replacement: Replacement,
): Blocked | null {
  const { member, cause, acceptsDataLoss } = replacement;
  if (view.tooOld !== null) {
    return blockedBy("MembersTooOld", `${member.podName} is not replaced, because ${view.tooOld}`);
  }
  const obstacle =
    whyTooFewVoters(view, replacement) ??
    (acceptsDataLoss ? null : riskToLastCopy(view, member.nodeID)) ??
    whyNotBySpec(view, replacement) ??
    whyNotHealthy(view, replacement) ??
    (acceptsDataLoss ? null : whyNotProven(view, member)) ??
    whyNotAgain(view, replacement) ??
    whyNotInItsZone(view, replacement);
  if (obstacle === null) {
    return null;
  }
  return obstacle.endsByItself
    ? blockedBy(
        "MembersNotHealthy",
        `${member.podName} is to be replaced because ${becauseOf(cause)}, but not until ${obstacle.why}`,
      )
    : blockedBy(
        cause === "Damaged" ? "MemberDamaged" : "ReplacementRefused",
        `${member.podName} is not replaced, because ${obstacle.why}`,
      );
}

/** Returns the voters that have to pass a scrub before this member is removed. */
export function votersToScrub(view: MembershipView, member: ViewMember): readonly ViewMember[] {
  return othersOf(view, member).filter(({ isHealthy }) => isHealthy);
}

function othersOf(view: MembershipView, member: ViewMember): readonly ViewMember[] {
  return view.voters.filter(({ nodeID }) => nodeID !== member.nodeID);
}

function refusal(why: string): Obstacle {
  return { why, endsByItself: false };
}

function delay(until: string): Obstacle {
  return { why: until, endsByItself: true };
}

function commandFor(view: MembershipView, { ordinal }: ViewMember): string {
  return view.podAt(ordinal)?.pod.rescue.replace ?? "raftctl member replace";
}

function whyTooFewVoters(view: MembershipView, { member, cause }: Replacement): Obstacle | null {
  const others = othersOf(view, member);
  const isExtra = cause === "VolumeChange" || isSurplus(view, member);
  if (others.length >= majorityOf(view.voters.length) || (others.length > 0 && isExtra)) {
    return null;
  }
  const which =
    others.length === 0
      ? "it has the only copy of the data"
      : `${namesOf(others)} alone is not a majority`;
  if (member.isHealthy) {
    return refusal(`${which}: scale the cluster to three members first`);
  }
  return refusal(
    others.length === 0
      ? `${which}: restore a backup`
      : `${which}: check it with raftctl check, stop the damaged member but keep its volume, and begin a new cluster with raftctl recover --down ${member.podName}`,
  );
}

function whyNotBySpec(view: MembershipView, { member, cause }: Replacement): Obstacle | null {
  const { paused, storage } = view.spec;
  if (paused) {
    return delay("spec.paused is false");
  }
  const isAllowed =
    storage.retentionPolicy.whenScaled === "Delete" ||
    cause === "Requested" ||
    (cause === "Damaged" && (view.mayDiscardVolumes || isSurplus(view, member)));
  if (!isAllowed) {
    return refusal(
      `spec.storage.retentionPolicy.whenScaled is Retain: set it to Delete, or replace the member yourself: ${commandFor(view, member)}`,
    );
  }
  return cause === "VolumeChange" && view.volumeChange?.isTemplateCurrent === false
    ? delay("the StatefulSet creates claims as spec.storage says")
    : null;
}

/**
 * Demands that all other voters are healthy, unless a user asks to replace a member that has
 * failed. Removing that member costs no vote, so a healthy majority is enough. Otherwise a cluster
 * of five could never get rid of two dead members.
 */
function whyNotHealthy(view: MembershipView, { member, cause }: Replacement): Obstacle | null {
  const { voters, spec } = view;
  const unhealthy = othersOf(view, member).filter(({ isHealthy }) => !isHealthy);
  const keepsQuorum = voters.length - 1 - unhealthy.length >= majorityOf(voters.length);
  if (cause === "Requested" && !member.isHealthy && unhealthy.length > 0) {
    return keepsQuorum
      ? null
      : delay(`the other voters are a healthy majority; not healthy: ${namesOf(unhealthy)}`);
  }
  if (unhealthy.length > 0) {
    return delay(`all other voters are healthy; not healthy: ${namesOf(unhealthy)}`);
  }
  return waitsForScaling(view, member)
    ? delay(`the cluster has the ${spec.replicas} members of spec.replicas`)
    : null;
}

/** Scaling comes first, or scaling in would leave a working member's ordinal empty. */
export function waitsForScaling(view: MembershipView, member: ViewMember): boolean {
  const { voters, spec } = view;
  const shrinks = voters.length > spec.replicas && view.volumeChange === null;
  const isScaling = voters.length < spec.replicas || (shrinks && !isSurplus(view, member));
  return member.isHealthy && isScaling;
}

/** Returns why nothing can prove that the other voters have all of this member's data. */
function whyNotProven(view: MembershipView, member: ViewMember): Obstacle | null {
  const command = `${commandFor(view, member)} --accept-data-loss`;
  return isAheadOfLeader(view, member)
    ? refusal(
        `it may hold committed entries that the leader lacks: read its data (${view.podOf(member)?.rescue.read ?? ""}), and then run ${command}`,
      )
    : null;
}

/** Keeps the operator from replacing disks endlessly if the new ones are no better. */
function whyNotAgain(view: MembershipView, { member, cause }: Replacement): Obstacle | null {
  return cause === "FailingDisk" && isNewerThan(view.replacements.failedDisk, member.nodeID)
    ? refusal(
        `it took the place of a member with a failing disk, and its own disk fails too: repair the storage, and then run ${commandFor(view, member)}`,
      )
    : null;
}

/** A planned change of volumes can wait, instead of moving a member out of its zone for good. */
function whyNotInItsZone(view: MembershipView, { member, cause }: Replacement): Obstacle | null {
  const zone = cause === "VolumeChange" ? closedZoneOf(view, member) : null;
  return zone === null
    ? null
    : refusal(
        `no Kubernetes node in its zone ${zone} accepts a new pod: add or uncordon one; if that zone is gone for good, allow the member another zone in spec.podTemplate, and then run ${commandFor(view, member)}`,
      );
}

/**
 * Returns why the volume of this node may hold the last good copy of some data, judging by what the
 * other members report. Returns null if nothing suggests that.
 */
export function riskToLastCopy(view: MembershipView, nodeID: string): Obstacle | null {
  const diverged = view.members.filter((member) => view.hasDiverged(member));
  if (diverged.length > 0) {
    const why = `${namesOf(diverged)} has diverged: the condition Degraded says what to do`;
    return { why, endsByItself: false };
  }
  if (view.difference !== null) {
    const why = `${view.difference}: find out which state is right, and compare again with raftctl check`;
    return { why, endsByItself: false };
  }
  const damaged = view.members.filter(
    (member) => member.nodeID !== nodeID && view.damageOf(member) !== null,
  );
  if (damaged.length === 0) {
    return null;
  }
  return damaged.every((member) => view.damageOf(member)?.kind === "Repairing")
    ? { why: `the damaged values of ${namesOf(damaged)} are repaired`, endsByItself: true }
    : {
        why: `${namesOf(damaged)} is damaged too, and the operator deletes no volume that may hold the last good copy of some data: the condition DataIntact says what to do`,
        endsByItself: false,
      };
}

/**
 * Whether the member may hold committed entries that the leader lacks, which only happens
 * after volumes were restored to an earlier state. A member that follows this leader never counts
 * as ahead, although its commit index can be higher if it was asked a moment later.
 */
function isAheadOfLeader(view: MembershipView, member: ViewMember): boolean {
  const node = view.nodeOf(member);
  const { nodeId, term, commitIndex } = view.leader;
  if (node === null) {
    return false;
  }
  const follows =
    node.leaderId === nodeId && node.term === term && view.damageOf(member)?.stopped !== true;
  return !follows && node.commitIndex > commitIndex;
}
