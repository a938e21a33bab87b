import type { NodeScrub } from "../admin/node-integrity.ts";
import type { AbandonedStatus, RemoveMemberOperation } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { PodObservation } from "../facts/host.ts";
import { actIn, blockedBy, waitIn } from "./decision.ts";
import type { Blocked, MembershipDecision } from "./decision.ts";
import { deleteVolume } from "./delete-volume.ts";
import { majorityOf, namesOf, normalEvent } from "./membership-view.ts";
import type { MembershipView, ViewMember } from "./membership-view.ts";
import { lostMembers } from "./replace.ts";
import { awaitScrubs, requestIdsOf, startScrubs } from "./scrubs.ts";
import type { LeaderStep } from "./intent.ts";

/**
 * How long a removal waits for a leader to transfer its leadership before the leader is removed
 * anyway. The leader then steps down when its removal is committed, which causes an election.
 */
const TRANSFER_PATIENCE_MS = 60_000;
/**
 * The id of a scrub for scaling in is this prefix and the time of the request. The members report
 * that id with their results, so the status needs no record that outlasts a single removal.
 */
const SCRUB_PREFIX = "scale-in-";

/** Chooses the voter to remove when scaling in. */
export function victimOf(view: MembershipView): ViewMember | null {
  return inOrderOfRemoval(view)[0] ?? null;
}

/**
 * A StatefulSet can only remove pods at the ends of its range. So the voters whose ordinals are
 * unknown or below the wanted range leave first, and then the others from the highest ordinal down.
 */
function inOrderOfRemoval(view: MembershipView): readonly ViewMember[] {
  const voters = view.voters.toSorted((one, other) => one.ordinal - other.ordinal);
  const [firstWanted = 0] = view.wantedOrdinals;
  return [
    ...voters.filter(({ ordinal }) => ordinal < firstWanted),
    ...voters.filter(({ ordinal }) => ordinal >= firstWanted).toReversed(),
  ];
}

export function startRemoval(view: MembershipView, victim: ViewMember): MembershipDecision {
  // The scrubs come before the operation, which would hold up replacements for as long as they run.
  const delay = blockOf(view, victim) ?? awaitRemainingScrubs(view, victim);
  if (delay !== null) {
    return delay;
  }
  const volume = view.volumeAt(victim.ordinal);
  const operation: RemoveMemberOperation = {
    type: "RemoveMember",
    nodeID: victim.nodeID,
    ordinal: victim.ordinal,
    storeID: victim.storeID,
    ...(volume === null ? {} : { volumeUID: volume.uid }),
    startedAt: rfc3339(view.nowMs),
  };
  const message = `removing node ${victim.nodeID} on ${victim.podName}: scaling from ${view.voters.length} to ${view.target} members`;
  return actIn(
    null,
    {
      kind: "reserve",
      operation,
      highestNodeId: view.highestNodeId,
      event: normalEvent("RemovingMember", message),
    },
    message,
  );
}

export function continueRemoval(
  view: MembershipView,
  operation: RemoveMemberOperation,
): MembershipDecision {
  const victim = view.memberOf(operation.nodeID);
  if (victim === null) {
    return cleanUpAfterRemoval(view, operation);
  }
  if (view.target >= view.voters.length) {
    return cancelRemoval(
      `node ${victim.nodeID} on ${victim.podName} stays: ${view.target} members are requested`,
    );
  }
  const [damaged] = view.permanentlyDamagedVoters;
  if (damaged !== undefined) {
    return cancelRemoval(
      `node ${victim.nodeID} on ${victim.podName} stays until the other members have passed a scrub, because ${damaged.podName} is damaged`,
    );
  }
  const block = blockOf(view, victim);
  const lost = lostMembers(view).find(({ nodeID }) => nodeID !== victim.nodeID);
  if (block !== null && lost !== undefined) {
    return cancelRemoval(
      `node ${victim.nodeID} on ${victim.podName} stays until ${lost.podName}, whose volume is gone, is replaced`,
    );
  }
  if (block !== null) {
    return { ...block, phase: "Removing" };
  }
  const mayStillLead = view.hasPassedSince(operation.startedAt, TRANSFER_PATIENCE_MS);
  if (victim.node.nodeId === view.leader.nodeId && !mayStillLead) {
    return moveLeadership(view, victim);
  }
  return awaitRemainingScrubs(view, victim) ?? removeVoter(view, victim);
}

/**
 * Returns the next step towards a scrub (a full check of the stored data) of the voters that remain
 * when the scaling has ended, or null if the victim may go. A dead victim could repair nothing, so
 * its removal does not wait.
 */
function awaitRemainingScrubs(view: MembershipView, victim: ViewMember): MembershipDecision | null {
  if (view.nodeOf(victim) === null && !view.isHeardFrom(victim)) {
    return null;
  }
  const voters = inOrderOfRemoval(view)
    .filter(({ nodeID }) => nodeID !== victim.nodeID)
    .slice(-view.target)
    // A member that reports nothing about its integrity cannot scrub.
    .filter((voter) => view.nodeOf(voter)?.integrity !== undefined)
    .toReversed();
  const scrubs = { voters, phase: null, before: `before ${victim.podName} is removed` };
  // All voters begin together, or the results of long scrubs could keep expiring in turn.
  const start = (): MembershipDecision => startScrubs(view, scrubs, SCRUB_PREFIX + view.nowMs);
  return awaitScrubs(view, {
    ...scrubs,
    requestedAtMs: (scrub, pod) => requestTimeOf(scrub, pod, view.nowMs),
    start,
    repeat: start,
  });
}

/**
 * Returns when a scrub was requested, or null if that was before the pod's process started. Only
 * the member's clock tells the time of a regular scrub, or of one by `raftctl check`. If that clock
 * is wrong, the operator asks for another scrub, which is timed by its own clock.
 */
function requestTimeOf(scrub: NodeScrub, pod: PodObservation, nowMs: number): number | null {
  const own = requestIdsOf(scrub, pod).findLast((id) => id.startsWith(SCRUB_PREFIX));
  if (own !== undefined) {
    return Number(own.slice(SCRUB_PREFIX.length));
  }
  const startedMs = scrub.startedAtSeconds * 1000;
  const isOfThisProcess = pod.runsSince !== null && startedMs > Date.parse(pod.runsSince);
  return isOfThisProcess && startedMs <= nowMs ? startedMs : null;
}

export function removeVoter(view: MembershipView, victim: ViewMember): MembershipDecision {
  const message = `removing node ${victim.nodeID} on ${victim.podName} from the configuration`;
  return actIn(
    "Removing",
    {
      kind: "removeNode",
      leader: view.leaderTarget,
      call: {
        configurationIndex: view.leader.configurationIndex,
        nodeId: victim.node.nodeId,
      },
      event: normalEvent("RemovingNode", message),
    },
    message,
  );
}

/**
 * Cancels the removal of a member. This is safe while the removal is not committed. If it commits
 * after all, the next configuration shows that.
 */
export function cancelRemoval(message: string): MembershipDecision {
  return actIn(
    "Finishing",
    { kind: "end", event: normalEvent("RemovalCalledOff", message), joinTimeout: null },
    message,
  );
}

/**
 * Returns why the member must not be removed now, or null if it may be: its data has not diverged
 * from the majority's, all remaining voters are healthy and undamaged, and a majority of them has
 * intact claims.
 */
function blockOf(view: MembershipView, victim: ViewMember): Blocked | null {
  if (view.hasDiverged(victim)) {
    return blockedBy(
      "MemberDiverged",
      `${victim.podName} (node ${victim.nodeID}) may hold the only copy of acknowledged writes, and is not removed until you give up that data: the condition Degraded says how`,
    );
  }
  const staying = view.voters.filter(({ nodeID }) => nodeID !== victim.nodeID);
  const damaged = staying.filter((voter) => view.damageOf(voter) !== null);
  if (damaged.length > 0) {
    return blockedBy(
      "MembersNotHealthy",
      `${victim.podName} may have the last good copy of values that are damaged on ${namesOf(damaged)}, and is not removed until they are repaired: the condition DataIntact says more`,
    );
  }
  const unhealthy = staying.filter((voter) => !voter.isHealthy);
  if (unhealthy.length === 0) {
    return blockByClaims(view, victim, staying);
  }
  const healthy = staying.length - unhealthy.length;
  return healthy < majorityOf(staying.length)
    ? blockedBy(
        "WouldLoseQuorum",
        `without node ${victim.nodeID} on ${victim.podName} only ${healthy} of ${staying.length} voters would be healthy, ${majorityOf(staying.length)} are needed: ${namesOf(unhealthy)} must come back first`,
      )
    : blockedBy(
        "MembersNotHealthy",
        `scaling from ${view.voters.length} to ${view.target} members; waiting until the remaining members are healthy: ${namesOf(unhealthy)}`,
      );
}

function blockByClaims(
  view: MembershipView,
  victim: ViewMember,
  staying: readonly ViewMember[],
): Blocked | null {
  const deleted = view.volumes
    .filter(
      ({ ordinal, terminating }) =>
        terminating && staying.some((voter) => voter.ordinal === ordinal),
    )
    .map(({ name }) => name);
  return deleted.length === 0 || view.hasIntactMajority(staying)
    ? null
    : blockedBy(
        "ClaimDeleted",
        `${victim.podName} is not removed, because no majority of the remaining voters would have intact claims (being deleted: ${deleted.join(", ")}): the condition Degraded says what to do`,
      );
}

/**
 * Chooses the next leader: the healthy voter with the longest log or, among equals, with the lowest
 * ordinal. Returns null if no voter other than `leaving` is healthy.
 */
export function successorOf(
  view: Pick<MembershipView, "voters">,
  leaving: string,
): ViewMember | null {
  return view.voters
    .filter(({ nodeID, isHealthy }) => isHealthy && nodeID !== leaving)
    .reduce<ViewMember | null>(
      (best, voter) =>
        best === null || voter.node.matchIndex > best.node.matchIndex ? voter : best,
      null,
    );
}

/** The call that transfers leadership to another voter; null if no voter can take it. */
export function transferFrom(
  view: MembershipView,
  leaving: string,
): Extract<LeaderStep, { kind: "transferLeadership" }> | null {
  const successor = successorOf(view, leaving);
  return successor && transferTo(view, successor);
}

export function transferTo(
  view: MembershipView,
  successor: ViewMember,
): Extract<LeaderStep, { kind: "transferLeadership" }> {
  return {
    kind: "transferLeadership",
    leader: view.leaderTarget,
    call: {
      configurationIndex: view.leader.configurationIndex,
      nodeId: successor.node.nodeId,
    },
    event: normalEvent(
      "TransferringLeadership",
      `handing leadership from ${view.leaderTarget.podName} to ${successor.podName} (node ${successor.nodeID})`,
    ),
  };
}

export function moveLeadership(view: MembershipView, victim: ViewMember): MembershipDecision {
  const transfer = transferFrom(view, victim.nodeID);
  const isUnderWay = view.leader.leadTransfereeId !== null;
  return transfer === null || isUnderWay
    ? waitIn("MovingLeadership", `waiting until ${victim.podName} has handed leadership over`)
    : actIn("MovingLeadership", transfer, transfer.event.message);
}

/**
 * Cleans up after a member's removal is committed: waits until its pod is gone, and then deletes
 * its volume if the retention policy says so. The survivor of a recovery keeps its volume like the
 * lost members, because nobody has asked to remove it.
 */
export function cleanUpAfterRemoval(
  view: MembershipView,
  operation: RemoveMemberOperation,
): MembershipDecision {
  const { nodeID, ordinal, volumeUID } = operation;
  const name = view.podNameAt(ordinal);
  const volume = view.volumeAt(ordinal);
  const abandoned = withSurvivor(view.abandoned, volume);
  if (view.canRemovePodAt(ordinal)) {
    if (view.podAt(ordinal) !== null) {
      return view.waitUntilGone(ordinal, {
        phase: "StoppingPod",
        message: `node ${nodeID} is removed: waiting until ${name} is gone`,
      });
    }
    const isKept = abandoned !== null || view.spec.storage.retentionPolicy.whenScaled !== "Delete";
    if (volume !== null && volume.uid === volumeUID && !isKept) {
      return deleteVolume(volume, {
        phase: "DeletingVolume",
        because: `node ${nodeID} was removed and storage.retentionPolicy.whenScaled is Delete`,
      });
    }
  }
  const kept = abandoned === null ? "" : "; its volume is kept in status.abandoned.volumes";
  const message = `node ${nodeID} on ${name} is removed: ${view.voters.length} members${kept}`;
  const event = normalEvent("MemberRemoved", message);
  return actIn(
    "Finishing",
    { kind: "end", event, joinTimeout: null, ...(abandoned && { abandoned }) },
    message,
  );
}

/** Returns null unless this is the survivor's volume, and old volumes are still in its way. */
function withSurvivor(
  before: AbandonedStatus | undefined,
  volume: AbandonedStatus["volumes"][number] | null,
): AbandonedStatus | null {
  if (volume === null || before?.survivorUID !== volume.uid || before.volumes.length === 0) {
    return null;
  }
  const { name, uid, ordinal } = volume;
  const volumes = [...before.volumes, { name, uid, ordinal }].toSorted(
    (one, other) => one.ordinal - other.ordinal,
  );
  return { clusterIDs: before.clusterIDs, volumes };
}
