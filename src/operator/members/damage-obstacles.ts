import { type Blocked, blockedBy } from "./decision.ts";
import { majorityOf, type MembershipView, namesOf, type ViewMember } from "./membership-view.ts";

/**
 * Returns why a voter with permanently damaged data must not be replaced now, or null if it can be
 * replaced once the other voters have passed a scrub (a full check of their stored data). The
 * reason is MemberDamaged if a person has to act.
 *
 * `isSurplus` is true if scaling in removes this member anyway.
 */
export function obstacleToReplacing(
  view: MembershipView,
  damaged: ViewMember,
  { isSurplus }: { readonly isSurplus: boolean },
): Blocked | null {
  const others = view.voters.filter(({ nodeID }) => nodeID !== damaged.nodeID);
  const refusal = (why: string): Blocked =>
    blockedBy("MemberDamaged", `${damaged.podName} is not replaced, because ${why}`);
  const delay = (until: string): Blocked =>
    blockedBy("MembersNotHealthy", `${damaged.podName} is damaged, and is replaced once ${until}`);
  const { read = "", replace = "" } = view.podOf(damaged)?.rescue ?? {};
  const byHand = `check the other members with raftctl check, and then delete its volume yourself: ${replace}`;
  if (others.length === 0) {
    return refusal("it has the only copy of the data: restore a backup");
  }
  if (others.length < majorityOf(view.voters.length) && !isSurplus) {
    return refusal(
      `${namesOf(others)} alone is not a majority: check it with raftctl check, delete the damaged volume, and begin a new cluster with raftctl recover`,
    );
  }
  const risk = riskToLastCopy(view, damaged.nodeID);
  if (risk !== null) {
    return risk.endsByItself ? delay(risk.why) : refusal(risk.why);
  }
  if (view.spec.paused) {
    return delay("spec.paused is false");
  }
  if (!view.mayDiscardVolumes && !isSurplus) {
    return refusal(
      `spec.storage.retentionPolicy.whenScaled is Retain, so the operator deletes no volume: set it to Delete, or ${byHand}`,
    );
  }
  const unhealthy = others.filter(({ isHealthy }) => !isHealthy);
  if (unhealthy.length > 0) {
    return delay(`all other voters are healthy; not healthy: ${namesOf(unhealthy)}`);
  }
  const older = others.filter((voter) => view.nodeOf(voter)?.integrity === undefined);
  if (older.length > 0) {
    return refusal(
      `the release of ${namesOf(older)} cannot scrub its data: make a backup, and then delete the damaged volume yourself: ${replace}`,
    );
  }
  return isAheadOfLeader(view, damaged)
    ? refusal(
        `it may hold committed entries that the leader lacks: read its data (${read}), ${byHand}`,
      )
    : null;
}

interface Risk {
  /**
   * Explains why deleting a damaged member's volume could destroy the last good copy of some data.
   * If that risk ends by itself, the text says what to wait for instead.
   */
  readonly why: string;
  readonly endsByItself: boolean;
}

/**
 * Returns why the volume of this node may hold the last good copy of some data, judging by what the
 * other members report. Returns null if nothing suggests that.
 */
export function riskToLastCopy(view: MembershipView, nodeID: string): Risk | null {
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
 * Whether the damaged member may hold committed entries that the leader lacks, which only happens
 * after volumes were restored to an earlier state. A member that follows this leader never counts
 * as ahead, although its commit index can be higher if it was asked a moment later.
 */
function isAheadOfLeader(view: MembershipView, damaged: ViewMember): boolean {
  const node = view.nodeOf(damaged);
  const { nodeId, term, commitIndex } = view.leader;
  if (node === null) {
    return false;
  }
  const follows =
    node.leaderId === nodeId && node.term === term && view.damageOf(damaged)?.stopped !== true;
  return !follows && node.commitIndex > commitIndex;
}
