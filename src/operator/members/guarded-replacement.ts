import type { RemoveMemberOperation, ScrubRequest } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { overduePodSentence } from "../facts/overdue-pod.ts";
import { actIn, blockedBy, type MembershipDecision, waitIn } from "./decision.ts";
import { deleteVolume, waitingForVolume } from "./delete-volume.ts";
import { type MembershipView, normalEvent, type ViewMember } from "./membership-view.ts";
import { lostMembers } from "./replace.ts";
import {
  becauseOf,
  dueReplacements,
  type Replacement,
  replacementOf,
} from "./replacement-cause.ts";
import {
  obstacleToReplacing,
  riskToLastCopy,
  votersToScrub,
  waitsForScaling,
} from "./replacement-obstacles.ts";
import { cancelRemoval, cleanUpAfterRemoval, moveLeadership, removeVoter } from "./scale-in.ts";
import { awaitScrubs, requestIdsOf, startScrubs } from "./scrubs.ts";

/**
 * Begins the most urgent replacement that nothing prevents. The other voters scrub (fully check)
 * their data, the member is removed from the configuration, and only then is its volume deleted. A
 * new member is then added as usual. If all due replacements are prevented, the result is the
 * obstacle to the most urgent one. It is null if none is due.
 *
 * Removing the member first has two advantages over deleting its volume first. The leader refuses
 * the removal if the members have changed since the scrubs. And the others have committed the
 * removal, so they hold every entry before it.
 */
export function startGuardedReplacement(view: MembershipView): MembershipDecision | null {
  const decisions = dueReplacements(view).map(
    (replacement) => obstacleToReplacing(view, replacement) ?? reserve(view, replacement),
  );
  return decisions.find(({ kind }) => kind === "act") ?? decisions[0] ?? null;
}

function reserve(view: MembershipView, { member, cause }: Replacement): MembershipDecision {
  const volume = view.volumeAt(member.ordinal);
  const message = `replacing node ${member.nodeID} on ${member.podName}, because ${becauseOf(cause)}: the other members scrub their data first`;
  return actIn(
    "Scrubbing",
    {
      kind: "reserve",
      operation: {
        type: "RemoveMember",
        nodeID: member.nodeID,
        ordinal: member.ordinal,
        storeID: member.storeID,
        ...(volume === null ? {} : { volumeUID: volume.uid }),
        cause,
        scrub: newRequest(view, member),
        startedAt: rfc3339(view.nowMs),
      },
      highestNodeId: view.highestNodeId,
      event: normalEvent(
        cause === "Damaged" ? "ReplacingDamagedMember" : "ReplacingMember",
        message,
      ),
    },
    message,
  );
}

/**
 * Continues a replacement. Its cause and all obstacles are checked again before every step, until
 * the member's removal is committed.
 */
export function continueGuardedReplacement(
  view: MembershipView,
  operation: RemoveMemberOperation,
  request: ScrubRequest,
): MembershipDecision {
  const member = view.memberOf(operation.nodeID);
  if (member === null) {
    return giveUpVolume(view, operation);
  }
  const stays = `node ${member.nodeID} on ${member.podName} stays for now`;
  const [lost] = lostMembers(view);
  if (lost !== undefined) {
    return cancelRemoval(`${stays}: ${lost.podName}, whose volume is gone, is replaced first`);
  }
  const { cause = "Damaged" } = operation;
  const replacement = replacementOf(view, member);
  if (replacement === null && cause === "Damaged" && view.nodeOf(member) === null) {
    // The damaged member that is to be replaced does not respond, so the replacement waits. Only
    // the member's own response can show that its data is still damaged and has not diverged from
    // the majority's.
    return waitIn("Scrubbing", view.silenceAt(member.ordinal));
  }
  if (replacement === null) {
    return cancelRemoval(`${stays}: the cause of its replacement (${cause}) has ended`);
  }
  const obstacle = obstacleToReplacing(view, replacement);
  if (obstacle !== null) {
    // The replacement cannot go on now, so it is either paused or cancelled. It is only paused
    // while other members are unhealthy. If one of them reports a problem with its data, it is
    // cancelled, because the scrubs that have allowed it are outdated and must be repeated. It is
    // also cancelled if another replacement could begin, or if it waits for scaling, because both
    // would otherwise have to wait for it.
    const mayPause =
      obstacle.reason === "MembersNotHealthy" &&
      riskToLastCopy(view, member.nodeID) === null &&
      !waitsForScaling(view, member) &&
      startGuardedReplacement(view)?.kind !== "act";
    return mayPause ? { ...obstacle, phase: "Scrubbing" } : cancelRemoval(obstacle.message);
  }
  return (
    awaitRequestedScrubs(view, { operation, request, member }) ??
    (member.node.nodeId === view.leader.nodeId
      ? moveLeadership(view, member)
      : removeVoter(view, member))
  );
}

/**
 * Creates a request for the other voters to scrub (fully check) their stored data. The resource
 * version makes the request's id unique, because writing the request to the status changes that
 * version.
 */
function newRequest(view: MembershipView, { nodeID }: ViewMember): ScrubRequest {
  return {
    id: `replace-${nodeID}-${view.nowMs}-${view.resourceVersion}`,
    generation: view.generation,
    configurationIndex: String(view.leader.configurationIndex),
    requestedAt: rfc3339(view.nowMs),
  };
}

/**
 * Returns the next step towards having every other voter pass the requested scrub (a full check of
 * its stored data), or null once all of them have recently passed it.
 */
function awaitRequestedScrubs(
  view: MembershipView,
  replacement: {
    readonly operation: RemoveMemberOperation;
    readonly request: ScrubRequest;
    readonly member: ViewMember;
  },
): MembershipDecision | null {
  const { operation, request, member } = replacement;
  const before = `before ${member.podName} is replaced`;
  const scrubAgain = (why: string): MembershipDecision =>
    actIn(
      "Scrubbing",
      { kind: "amend", operation: { ...operation, scrub: newRequest(view, member) } },
      `the other members scrub their data again ${before}, because ${why}`,
    );
  // A member is only removed after the others have passed a scrub (a full check of their
  // data), and the scrubs are repeated if the spec or the members have changed since they were
  // requested. That includes pausing the cluster, which also changes the spec's generation.
  if (
    request.generation !== view.generation ||
    request.configurationIndex !== String(view.leader.configurationIndex)
  ) {
    return scrubAgain("the spec or the members have changed");
  }
  const scrubs = { voters: votersToScrub(view, member), phase: "Scrubbing", before } as const;
  return awaitScrubs(view, {
    ...scrubs,
    requestedAtMs: (scrub, pod) =>
      requestIdsOf(scrub, pod).includes(request.id) ? Date.parse(request.requestedAt) : null,
    start: (voters) => startScrubs(view, { ...scrubs, voters }, request.id),
    repeat: scrubAgain,
  });
}

/**
 * Deletes the volume of a member whose removal is committed. The volume is kept while another
 * member reports a problem, because it may hold the last good copy of some data.
 */
function giveUpVolume(view: MembershipView, operation: RemoveMemberOperation): MembershipDecision {
  const { nodeID, ordinal, volumeUID, cause = "Damaged" } = operation;
  const volume = view.volumeAt(ordinal);
  const request = view.replaceRequest?.nodeID === nodeID ? view.replaceRequest : null;
  const mayDiscard = view.mayDiscardVolumes || cause === "Requested" || request !== null;
  if (volume === null || volume.uid !== volumeUID || !mayDiscard) {
    return cleanUpAfterRemoval(view, operation);
  }
  const isGivenUp = volume.terminating || request?.acceptsDataLoss === true;
  const risk = isGivenUp ? null : riskToLastCopy(view, nodeID);
  if (risk !== null) {
    const kept = `the volume ${volume.name} of the removed node ${nodeID} is kept`;
    return risk.endsByItself
      ? waitIn("DeletingVolume", `${kept} until ${risk.why}`)
      : blockedBy("MemberDamaged", `${kept}, because ${risk.why}`, "DeletingVolume");
  }
  const pod = view.podAt(ordinal)?.pod;
  const { uid, name } = volume;
  const because = `node ${nodeID} was removed, because ${becauseOf(cause)}`;
  const discard = (force: boolean): MembershipDecision =>
    actIn(
      "DeletingVolume",
      { kind: "discardVolume", ordinal, uid, name, podUid: pod?.uid ?? null, force, because },
      `giving up the volume ${name}: ${because}`,
    );
  // A pod on a dead machine stays terminating forever, and blocks its claim and its ordinal. It is
  // safe to delete this one by force. If its process still runs, that process is no member any
  // more, and the next pod does not share its volume.
  if (pod?.termination?.isForced === false && overduePodSentence(pod, view.nowMs) !== null) {
    return discard(true);
  }
  if (view.canRemovePodAt(ordinal)) {
    // Scaling in would retain this volume, but a user has asked for its deletion.
    return pod === undefined && !view.mayDiscardVolumes
      ? deleteVolume(volume, { phase: "DeletingVolume", because })
      : cleanUpAfterRemoval(view, operation);
  }
  if (pod?.terminating === true) {
    return view.waitUntilGone(ordinal, {
      phase: "StoppingPod",
      message: `waiting until ${pod.name} is gone`,
    });
  }
  // Checks whether a pod still uses the removed member's volume, which would block its deletion. A
  // pod that is not scheduled to a Kubernetes node yet is a new one and does not count.
  const isInUse = pod !== undefined && (pod.running || pod.machine !== null);
  return volume.terminating && !isInUse
    ? waitIn("DeletingVolume", waitingForVolume(volume))
    : discard(false);
}
