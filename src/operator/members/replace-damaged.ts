import type { RemoveMemberOperation, ScrubRequest } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { NodeScrub } from "../facts/node-integrity.ts";
import { obstacleToReplacing, riskToLastCopy } from "./damage-obstacles.ts";
import { actIn, blockedBy, type MembershipDecision, waitIn } from "./decision.ts";
import { waitingForVolume } from "./delete-volume.ts";
import { type MembershipView, namesOf, normalEvent, type ViewMember } from "./membership-view.ts";
import { lostMembers } from "./replace.ts";
import {
  cancelRemoval,
  cleanUpAfterRemoval,
  moveLeadership,
  removeVoter,
  victimOf,
} from "./scale-in.ts";

/**
 * Before a damaged member is removed, the other members must pass a scrub (a full check of their
 * stored data). The results stay valid for this long after the request, plus the time that the
 * slowest scrub took.
 */
const RESULT_VALID_MS = 600_000;
/**
 * The minimum time between two rounds of scrubs (full checks of the members' stored data), so that
 * a scrub which fails at once does not cause a busy loop.
 */
const SCRUB_AGAIN_MS = 60_000;

/**
 * Begins to replace a voter whose data is permanently damaged. The other voters scrub (fully check)
 * their data, the damaged one is removed from the configuration, and only then is its volume
 * deleted. A new member is then added as usual.
 *
 * Removing the member first has two advantages over deleting its volume first. The leader refuses
 * the removal if the members have changed since the scrubs. And the others have committed the
 * removal, so they hold every entry before it.
 */
export function startReplacingDamaged(
  view: MembershipView,
  damaged: ViewMember,
): MembershipDecision {
  const obstacle = obstacleOf(view, damaged);
  if (obstacle !== null) {
    return obstacle;
  }
  const volume = view.volumeAt(damaged.ordinal);
  const message = `replacing node ${damaged.nodeID} on ${damaged.podName}, whose volume is damaged: the other members scrub their data first`;
  return actIn(
    "Scrubbing",
    {
      kind: "reserve",
      operation: {
        type: "RemoveMember",
        nodeID: damaged.nodeID,
        ordinal: damaged.ordinal,
        storeID: damaged.storeID,
        ...(volume === null ? {} : { volumeUID: volume.uid }),
        scrub: newRequest(view, damaged),
        startedAt: rfc3339(view.nowMs),
      },
      highestNodeId: view.highestNodeId,
      event: normalEvent("ReplacingDamagedMember", message),
    },
    message,
  );
}

export function continueReplacingDamaged(
  view: MembershipView,
  operation: RemoveMemberOperation,
  request: ScrubRequest,
): MembershipDecision {
  const damaged = view.memberOf(operation.nodeID);
  if (damaged === null) {
    return giveUpVolume(view, operation);
  }
  const stays = `node ${damaged.nodeID} on ${damaged.podName} stays for now`;
  const [lost] = lostMembers(view);
  if (lost !== undefined) {
    return cancelRemoval(`${stays}: ${lost.podName}, whose volume is gone, is replaced first`);
  }
  if (view.nodeOf(damaged) === null) {
    // The damaged member that is to be replaced does not respond, so the replacement waits. Only
    // the member's own response can show that its data is still damaged and has not diverged from
    // the majority's.
    return waitIn("Scrubbing", view.silenceAt(damaged.ordinal));
  }
  if (view.damageOf(damaged)?.kind !== "Permanent") {
    return cancelRemoval(`${stays}: it no longer reports permanent damage`);
  }
  const obstacle = obstacleOf(view, damaged);
  if (obstacle !== null) {
    // Something prevents replacing the damaged member now. If another member reports a problem with
    // its data too, the replacement is cancelled instead of paused, so that it later starts with
    // new scrubs (full checks of the other members' data). Scrubs from before that problem was
    // fixed must not count.
    const isRisky = riskToLastCopy(view, damaged.nodeID) !== null;
    return isRisky || obstacle.reason === "MemberDamaged"
      ? cancelRemoval(obstacle.message)
      : { ...obstacle, phase: "Scrubbing" };
  }
  return (
    awaitScrubs(view, { operation, request, damaged }) ??
    (damaged.node.nodeId === view.leader.nodeId
      ? moveLeadership(view, damaged)
      : removeVoter(view, damaged))
  );
}

function obstacleOf(
  view: MembershipView,
  damaged: ViewMember,
): ReturnType<typeof obstacleToReplacing> {
  const isSurplus =
    view.voters.length > view.spec.replicas && victimOf(view)?.nodeID === damaged.nodeID;
  return obstacleToReplacing(view, damaged, { isSurplus });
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
function awaitScrubs(
  view: MembershipView,
  replacement: {
    readonly operation: RemoveMemberOperation;
    readonly request: ScrubRequest;
    readonly damaged: ViewMember;
  },
): MembershipDecision | null {
  const { operation, request, damaged } = replacement;
  const before = `before the damaged ${damaged.podName} is replaced`;
  const scrubAgain = (why: string): MembershipDecision =>
    actIn(
      "Scrubbing",
      { kind: "amend", operation: { ...operation, scrub: newRequest(view, damaged) } },
      `the other members scrub their data again ${before}, because ${why}`,
    );
  // A damaged member is only removed after the others have passed a scrub (a full check of their
  // data), and the scrubs are repeated if the spec or the members have changed since they were
  // requested. That includes pausing the cluster, which also changes the spec's generation.
  if (
    request.generation !== view.generation ||
    request.configurationIndex !== String(view.leader.configurationIndex)
  ) {
    return scrubAgain("the spec or the members have changed");
  }
  const others = view.voters
    .filter(({ nodeID }) => nodeID !== damaged.nodeID)
    .map((voter) => ({ voter, ...progressOf(view, voter, request) }));
  const idle = others.find(({ isRunning, result }) => !isRunning && result === null)?.voter;
  const pod = idle === undefined ? null : view.podOf(idle);
  if (pod !== null) {
    const node = { podName: pod.name, adminAddress: pod.adminAddress };
    return actIn(
      "Scrubbing",
      { kind: "startScrub", node, id: request.id },
      `asking ${pod.name} to scrub its data ${before}`,
    );
  }
  const pending = others.filter(({ result }) => result === null).map(({ voter }) => voter);
  if (pending.length > 0) {
    return waitIn("Scrubbing", `waiting for the scrub of ${namesOf(pending)} ${before}`);
  }
  const failed = others.filter(({ result }) => result?.passed !== true).map(({ voter }) => voter);
  if (failed.length > 0) {
    const why = `the scrub of ${namesOf(failed)} did not pass`;
    return view.hasPassedSince(request.requestedAt, SCRUB_AGAIN_MS)
      ? scrubAgain(why)
      : waitIn("Scrubbing", `${why}, and is repeated ${before}`);
  }
  const results = others.flatMap(({ result }) => result ?? []);
  return areOutdated(results, request, view.nowMs) ? scrubAgain("their results are too old") : null;
}

function progressOf(
  view: MembershipView,
  voter: ViewMember,
  { id }: ScrubRequest,
): { readonly isRunning: boolean; readonly result: NodeScrub | null } {
  const { runningScrub, lastScrub } = view.nodeOf(voter)?.integrity ?? {};
  return {
    isRunning: runningScrub?.ids.includes(id) === true,
    result: lastScrub?.ids.includes(id) === true ? lastScrub : null,
  };
}

/**
 * Whether the results of the scrubs (full checks of the members' stored data) are too old to
 * justify removing a member. The time since the request is measured on the operator's clock, and
 * the duration of each scrub on its member's clock, so clock skew does no harm.
 */
function areOutdated(results: readonly NodeScrub[], request: ScrubRequest, nowMs: number): boolean {
  const seconds = results.map((scrub) => scrub.finishedAtSeconds - scrub.startedAtSeconds);
  return nowMs - Date.parse(request.requestedAt) > Math.max(0, ...seconds) * 1000 + RESULT_VALID_MS;
}

/**
 * Deletes the volume of a damaged member whose removal is committed. The volume is kept while
 * another member reports a problem, because it may hold the last good copy of some data.
 */
function giveUpVolume(view: MembershipView, operation: RemoveMemberOperation): MembershipDecision {
  const { nodeID, ordinal, volumeUID } = operation;
  const volume = view.volumeAt(ordinal);
  if (volume === null || volume.uid !== volumeUID || !view.mayDiscardVolumes) {
    return cleanUpAfterRemoval(view, operation);
  }
  const risk = volume.terminating ? null : riskToLastCopy(view, nodeID);
  if (risk !== null) {
    const kept = `the damaged volume ${volume.name} is kept`;
    return risk.endsByItself
      ? waitIn("DeletingVolume", `${kept} until ${risk.why}`)
      : blockedBy("MemberDamaged", `${kept}, because ${risk.why}`, "DeletingVolume");
  }
  if (view.canRemovePodAt(ordinal)) {
    return cleanUpAfterRemoval(view, operation);
  }
  const pod = view.podAt(ordinal)?.pod;
  if (pod?.terminating === true) {
    return view.waitUntilGone(ordinal, {
      phase: "StoppingPod",
      message: `waiting until ${pod.name} is gone`,
    });
  }
  // Checks whether a pod still uses the removed member's damaged volume, which would block its
  // deletion. A pod that is not scheduled to a Kubernetes node yet is a new one and does not count.
  const isInUse = pod !== undefined && (pod.running || pod.machine !== null);
  if (volume.terminating && !isInUse) {
    return waitIn("DeletingVolume", waitingForVolume(volume));
  }
  const { uid, name } = volume;
  const because = `it is damaged, and node ${nodeID} was removed after the other members had passed a scrub`;
  return actIn(
    "DeletingVolume",
    { kind: "discardVolume", ordinal, uid, name, podUid: pod?.uid ?? null, because },
    `giving up the volume ${name}: ${because}`,
  );
}
