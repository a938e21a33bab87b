import { isUnschedulable } from "../facts/placement.ts";
import { assertNever } from "../../utils/assert.ts";
import type { RestoreStatus } from "../crd/api-types.ts";
import { STAGE_LIMITS_MS } from "../crd/archive-suspension.ts";
import { CLOSED_TEXTS } from "../crd/closed-cluster.ts";
import { podName } from "../crd/names.ts";
import {
  activeRestore,
  isIrreversible,
  type RestoreRequest,
  restoreRequestOf,
} from "../crd/restore.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { highestRevision } from "../facts/passed-revision.ts";
import { presentAccess } from "../facts/restore-host.ts";
import { DISCOVERED_ORDINALS_MAX, unadoptedClusterId } from "../members/identity.ts";
import type { PlanFacts } from "../members/membership-view.ts";
import { restoreOrdinal } from "../members/restore-places.ts";
import { hasCustomMachine } from "../crd/custom-machine.ts";
import { authRecord } from "../verdicts/auth-mode.ts";
import { closedNow } from "../verdicts/closed.ts";
import {
  enter,
  hasLasted,
  type RestoreDecision,
  type RestoreFacts,
  type RestoreInputs,
  waitWith,
} from "./restore-decision.ts";
import { whyNotAbandoned } from "./abandonment.ts";
import { accessChanges, carryStep, type NewPod, refreshAccess } from "./restore-access.ts";
import { abandonOld, continueSwitch, unconfirmedPods } from "./restore-switch.ts";
import { workloadFirstOrdinal, workloadSize } from "./workload.ts";
import { whyTooOld } from "../facts/old-members.ts";
import { retainedAccess } from "../verdicts/founding.ts";

/** No member is added or replaced during a restore, so a forgotten one must end by itself. */
const UNCONFIRMED_MAX_MS = 3_600_000;

/**
 * Decides the next step of a restore in place, or returns null if there is none to take now. This
 * file has the phases that leave the old cluster untouched, and restore-switch.ts has the others.
 *
 *     Restoring -> Starting -> Prepared -> Archiving -> Stopping -> Bootstrapping -> Opening
 *         |___________|___________|___________|                                        |
 *                     Undoing -> Cancelled, Failed                                 Complete
 */
export function decideRestore(inputs: RestoreInputs): RestoreDecision | null {
  const { cluster, restore: seen } = inputs.observation;
  const found = restoreRequestOf(cluster);
  const restore = activeRestore(cluster);
  if (seen === undefined) {
    return null;
  }
  if (restore === null || seen === null) {
    return restore === null ? reserve(inputs, found) : null;
  }
  const request = found?.id === restore.id && "clusterID" in found ? found : null;
  const facts = { ...inputs, restore, request, seen };
  if (restore.phase !== "Restoring" && seen.filling.kind !== "absent") {
    return { kind: "step", step: { kind: "clearRestore", restore } };
  }
  if (isIrreversible(restore)) {
    return continueSwitch(facts);
  }
  if (restore.phase === "Undoing") {
    return undo(facts);
  }
  if (request === null) {
    return enter(facts, "Undoing", { message: "the restore is being cancelled" });
  }
  const obstacle = whyNotRestorable(facts);
  if (obstacle !== null) {
    return fail(facts, obstacle);
  }
  return restore.phase === "Restoring" ? fill(facts, request) : prove(facts, request);
}

function reserve(
  inputs: RestoreInputs,
  request: ReturnType<typeof restoreRequestOf>,
): RestoreDecision | null {
  const { observation, nowMs } = inputs;
  const { spec, status } = observation.cluster;
  const replacedClusterID = status?.clusterID ?? unadoptedClusterId(inputs.assessment.identity);
  if (
    request === null ||
    replacedClusterID === undefined ||
    request.id === status?.restore?.id ||
    ("clusterID" in request && request.clusterID !== replacedClusterID)
  ) {
    return null;
  }
  const range = { firstOrdinal: workloadFirstOrdinal(inputs) ?? 0, size: workloadSize(inputs) };
  const ordinal = restoreOrdinal(observation, range);
  const restore: RestoreStatus = {
    id: request.id,
    phase: "Restoring",
    since: rfc3339(nowMs),
    message: "",
    clusterID: inputs.newClusterId,
    replacedClusterID,
    ordinal,
    ...range,
  };
  const noRoom = `the old volumes leave no ordinals below ${DISCOVERED_ORDINALS_MAX}: delete those in status.abandoned.volumes that you no longer need`;
  const obstacle =
    ("problem" in request ? request.problem : null) ??
    whyNotRestorable(inputs) ??
    (ordinal + spec.replicas > DISCOVERED_ORDINALS_MAX ? noRoom : null);
  return obstacle === null
    ? enter({ nowMs, restore }, "Restoring", { message: FILLING })
    : enter({ nowMs, restore }, "Failed", { message: `nothing was changed: ${obstacle}` });
}

const FILLING = "writing the backup to a new volume";
const NO_PLACE = "the new member cannot be placed on any Kubernetes node";

function whyNotRestorable({ observation, assessment: { identity } }: PlanFacts): string | null {
  const closed = closedNow(observation);
  if (closed !== null) {
    return `the cluster is ${CLOSED_TEXTS[closed]}, and a restore would open it beside the cluster that serves the clients`;
  }
  return identity.kind === "mismatch" && identity.abandonedId === undefined
    ? identity.message
    : whyTooOld(observation);
}

function fail(facts: RestoreFacts, failure: string): RestoreDecision {
  return enter(facts, "Undoing", { message: `removing the new volume: ${failure}`, failure });
}

function isLate(facts: RestoreFacts): boolean {
  return hasLasted(facts, facts.observation.cluster.spec.membership.joinTimeoutSeconds * 1000);
}

function fill(facts: RestoreFacts, request: RestoreRequest): RestoreDecision | null {
  const { observation, restore, seen, image, refusal } = facts;
  const { filling, volumeUid: volumeUID } = seen;
  switch (filling.kind) {
    case "absent": {
      if (refusal !== null) {
        return fail(facts, refusal);
      }
      const mode =
        authRecord(observation)?.mode ??
        observation.cluster.spec.auth?.mode ??
        retainedAccess(observation).authMode;
      const order = { restore, request, image, access: presentAccess(mode, seen.users) };
      const above = highestRevision(observation);
      return { kind: "step", step: { kind: "fillRestoreVolume", order: { ...order, above } } };
    }
    case "running": {
      const problem = filling.problem === null ? "" : `: ${filling.problem}`;
      // The pod that reads the backup needs what the new member needs, so it finds a place only if
      // the member would.
      const hasNoPlace = isUnschedulable(filling);
      if (!filling.hasStarted && isLate(facts)) {
        const what = hasNoPlace ? NO_PLACE : "the pod that reads the backup did not start";
        return fail(facts, `${what}${problem}`);
      }
      const what = hasNoPlace
        ? `waiting before anything is restored, because ${NO_PLACE}`
        : FILLING;
      return waitWith(facts, `${what}${problem}`);
    }
    case "failed":
      return fail(facts, `the backup cannot be restored: ${filling.message}`);
    case "complete": {
      const { report } = filling;
      if (volumeUID === null) {
        return fail(facts, "the new volume was deleted");
      }
      // Without a report the restore runs again, which leaves a finished volume as it is.
      return report === null
        ? { kind: "step", step: { kind: "clearRestore", restore } }
        : enter(facts, "Starting", {
            message: "starting a pod on the new volume",
            volumeUID,
            report,
          });
    }
    default:
      return assertNever(filling);
  }
}

/**
 * Checks that a node runs on the restored volume, in every reconcile until the old cluster is
 * abandoned. The node has no identity yet, so it serves nobody.
 */
function prove(facts: RestoreFacts, request: RestoreRequest): RestoreDecision | null {
  const { observation, restore, seen } = facts;
  const name = podName(observation.cluster.metadata.name, restore.ordinal);
  const { pod, report } = observation.pods.find((one) => one.pod.ordinal === restore.ordinal) ?? {};
  if (seen.volumeUid !== restore.volumeUID) {
    return fail(facts, "the new volume was deleted");
  }
  if (pod === undefined || report?.kind !== "answered") {
    const reason = report?.kind === "unreachable" ? report.reason : undefined;
    const why = reason ?? observation.workload?.whyPodIsMissing ?? "it does not exist yet";
    const message = `waiting for ${name} (${why})`;
    if (restore.phase !== "Starting") {
      return enter(facts, "Starting", { message });
    }
    return isLate(facts) ? fail(facts, `${name} did not start: ${why}`) : waitWith(facts, message);
  }
  const node = report.status;
  if (node.state === "Unassigned" && node.isCheckingRestore === true) {
    const message = `waiting for ${name} to try its state machine on the backup`;
    if (restore.phase !== "Starting") {
      return enter(facts, "Starting", { message });
    }
    return isLate(facts)
      ? fail(facts, `${name} did not finish trying its state machine on the backup`)
      : waitWith(facts, message);
  }
  if (node.state !== "Unassigned" || node.holdsClients !== true) {
    const refusal = node.state === "Unassigned" ? node.restoreRefusal : undefined;
    return fail(
      facts,
      `${name} cannot begin a cluster with the backup: ${refusal ?? "its volume has lost the data"}`,
    );
  }
  const fresh = { pod, node };
  const isCarried = (node.carriedAccess?.version ?? "") !== "";
  const first = isCarried ? null : carryStep(facts, fresh);
  if (first !== null) {
    return hasLasted(facts, UNCONFIRMED_MAX_MS)
      ? fail(facts, "the present users could not be passed to the new volume within an hour")
      : first;
  }
  const changed = whyOutrun(facts) ?? (isCarried ? null : whyOtherAuthMode(facts));
  if (changed !== null) {
    return fail(facts, changed);
  }
  if (restore.phase === "Starting" || node.storeId !== restore.storeID) {
    return enter(facts, "Prepared", {
      message: UNCONFIRMED,
      storeID: node.storeId,
      replacedRevision: highestRevision(observation),
      unreachable: unconfirmedPods(facts).unnamed,
      ...accessChanges(facts, fresh),
    });
  }
  return awaitOwner(facts, request, fresh);
}

/** The old cluster serves until the switch, and a tenant's restore or mirror can make it jump. */
function whyOutrun({ observation, restore }: RestoreFacts): string | null {
  const { revision: filled = 0, backupRevision = 0 } = restore.report ?? {};
  const reached = highestRevision(observation);
  return filled > backupRevision && reached >= filled
    ? `the cluster has reached revision ${reached} since the backup was read, so the restored one would go back to ${filled}: restore it again`
    : null;
}

/**
 * Unless the access is carried over, the new volume has the mode that was in force when it was
 * filled. The operator puts only `spec.auth.mode` in force again, so a later `etcdctl auth enable`
 * would be undone.
 */
function whyOtherAuthMode({ observation, restore, assessment }: RestoreFacts): string | null {
  const filled = restore.report?.authMode;
  const present = assessment.leader?.node.auth?.mode;
  const isUndone =
    observation.cluster.spec.auth?.mode === undefined &&
    filled !== undefined &&
    present !== undefined &&
    present !== filled;
  return isUndone
    ? `the authentication mode has changed from ${filled} to ${present} since the backup was read: restore it again`
    : null;
}

const UNCONFIRMED = "a member can run on the restored volume; waiting for the confirmation";

function awaitOwner(
  facts: RestoreFacts,
  request: RestoreRequest,
  fresh: NewPod,
): RestoreDecision | null {
  const { restore } = facts;
  const pods = unconfirmedPods(facts);
  const { unnamed: unreachable } = pods;
  const why = whyNotAbandoned(pods);
  const isConfirmed = request.confirm === restore.clusterID;
  if (!isConfirmed || why !== null) {
    const message = isConfirmed ? `waiting, because ${why}` : UNCONFIRMED;
    if (restore.phase !== "Prepared") {
      return enter(facts, "Prepared", { message, unreachable });
    }
    return hasLasted(facts, UNCONFIRMED_MAX_MS)
      ? fail(
          facts,
          isConfirmed
            ? `an hour has passed, and ${why}`
            : "the restore was not confirmed within an hour",
        )
      : (waitWith(facts, message, unreachable) ?? refreshAccess(facts, fresh));
  }
  return restore.phase === "Prepared" ? beginArchiving(facts) : awaitArchive(facts);
}

function beginArchiving(facts: RestoreFacts): RestoreDecision {
  const { spec } = facts.observation.cluster;
  const targetRevision = facts.assessment.leader?.node.revision;
  const isArchived = spec.backup?.continuous !== undefined && !spec.backup.suspend;
  if (!isArchived || targetRevision === undefined || hasCustomMachine(facts.observation.cluster)) {
    return abandonOld(facts, null);
  }
  const message = `waiting until the archive has revision ${targetRevision} of the old cluster`;
  return enter(facts, "Archiving", { message, targetRevision });
}

/**
 * The target is not raised while clients go on writing. An archive that has reached it follows the
 * cluster closely, and its pod uploads the rest before it moves to the new cluster's folder.
 */
function awaitArchive(facts: RestoreFacts): RestoreDecision | null {
  const { periods = [] } = facts.observation.cluster.status?.archive ?? {};
  const reached = periods.at(-1)?.untilRevision ?? 0;
  if (reached >= (facts.restore.targetRevision ?? 0)) {
    return abandonOld(facts, null);
  }
  return hasLasted(facts, STAGE_LIMITS_MS.CatchingUp)
    ? abandonOld(
        facts,
        `the archive did not catch up within ${STAGE_LIMITS_MS.CatchingUp / 1000} s, so changes after revision ${reached} may be only on the old volumes`,
      )
    : null;
}

/** Removes the new volume once its pod has been told to stop. It never belonged to a cluster. */
function undo(facts: RestoreFacts): RestoreDecision | null {
  const { observation, restore, seen } = facts;
  const pod = observation.pods.find((one) => one.pod.ordinal === restore.ordinal)?.pod;
  const volume = observation.volumes.find(({ uid }) => uid === seen.volumeUid);
  if (volume !== undefined && !volume.terminating) {
    const { ordinal, uid, name } = volume;
    const because = "the restore for which it was created has ended";
    return pod === undefined || (pod.terminating && !observation.setsVolumesAside)
      ? { kind: "step", step: { kind: "deleteVolume", ordinal, uid, name, because } }
      : null;
  }
  return restore.failure === undefined
    ? enter(facts, "Cancelled", { message: "nothing was changed: the restore was cancelled" })
    : enter(facts, "Failed", { message: `nothing was changed: ${restore.failure}` });
}
