import { someNames } from "../../utils/some-names.ts";
import { keepsClientsOut } from "../crd/admission.ts";
import type { RestoreStatus } from "../crd/api-types.ts";
import { retainedFor } from "../crd/retention.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { describeFailure } from "../crd/tenant-rules.ts";
import { endsProcesses, servingPods } from "../members/restore-places.ts";
import { type Unaccounted, unaccountedPods } from "./abandonment.ts";
import { lastCheck } from "./restore-access.ts";
import {
  enter,
  type RestoreDecision,
  type RestoreFacts,
  type RestoreRecord,
  waitWith,
} from "./restore-decision.ts";

/**
 * Records that the old cluster is abandoned, which is the point of no return. An unfinished
 * recovery from quorum loss may have begun another cluster unnoticed, which is abandoned too.
 */
export function abandonOld(facts: RestoreFacts, warning: string | null): RestoreRecord {
  const { abandoned, recovery } = facts.observation.cluster.status ?? {};
  const { replacedClusterID } = facts.restore;
  const clusterIDs = new Set([...(abandoned?.clusterIDs ?? []), replacedClusterID]);
  if (recovery !== undefined) {
    clusterIDs.add(recovery.clusterID);
  }
  const { fields, ...record } = enter(facts, "Stopping", {
    message: `stopping the old cluster ${replacedClusterID}${warning === null ? "" : `; ${warning}`}`,
    ...(warning === null ? {} : withWarning(facts.restore, warning)),
  });
  const volumes = abandoned?.volumes ?? [];
  return { ...record, fields: { ...fields, abandoned: { clusterIDs: [...clusterIDs], volumes } } };
}

function withWarning(
  { report }: RestoreStatus,
  ...warnings: readonly string[]
): Partial<RestoreStatus> {
  return report === undefined
    ? {}
    : { report: { ...report, warnings: [...report.warnings, ...warnings] } };
}

/** Decides the next step of a restore in place whose old cluster has been abandoned. */
export function continueSwitch(facts: RestoreFacts): RestoreDecision | null {
  const { observation, restore, assessment } = facts;
  const volume = observation.volumes.find(({ uid }) => uid === restore.volumeUID);
  const { report } = observation.pods.find(({ pod }) => pod.ordinal === restore.ordinal) ?? {};
  const isEmptied = report?.kind === "answered" && report.status.storeId !== restore.storeID;
  if (volume === undefined || volume.terminating || isEmptied) {
    const message =
      "the restored volume was lost after the old cluster had been abandoned: restore again; the old volumes are kept";
    return enter(facts, "Failed", { message });
  }
  if (restore.phase === "Stopping") {
    return endsProcesses(restore, observation)
      ? stopProcesses(facts, volume.ordinal)
      : stopMembers(facts);
  }
  if (assessment.leader === null) {
    const why = report?.kind === "unreachable" ? ` (${report.reason})` : "";
    return waitWith(facts, `starting the new cluster ${restore.clusterID}${why}`);
  }
  return restore.phase === "Bootstrapping"
    ? enter(facts, "Opening", { message: "putting the present users in force" })
    : open(facts);
}

/** Returns the old pods that keep a restore from abandoning their cluster. */
export function unconfirmedPods({ observation, restore, request }: RestoreFacts): Unaccounted {
  return unaccountedPods(observation, restore, request?.down);
}

/** Each call for a member's status has told it that its cluster is abandoned. */
function stopMembers(facts: RestoreFacts): RestoreDecision | null {
  const { observation } = facts;
  const { cluster, adminToken, abandonedClusterIds: listed = [] } = observation;
  const clusterIds = cluster.status?.abandoned?.clusterIDs ?? [];
  if (adminToken !== null && clusterIds.some((id) => !listed.includes(id))) {
    return { kind: "step", step: { kind: "abandonCluster", clusterIds } };
  }
  const { unnamed, stillReady } = unconfirmedPods(facts);
  const awaited = [...servingPods(observation), ...unnamed, ...stillReady];
  if (awaited.length > 0) {
    return waitWith(facts, `waiting for ${someNames(awaited)} to stop serving`, unnamed);
  }
  const check = lastCheck(facts);
  if (check.kind === "pending") {
    return check.decision;
  }
  const checked = { ...facts.restore, ...check.changes };
  const restore = { ...checked, ...(check.warning && withWarning(checked, check.warning)) };
  return observation.setsVolumesAside
    ? { kind: "record", fields: { restore }, events: [] }
    : reserveNew({ ...facts, restore }, {});
}

function stopProcesses(facts: RestoreFacts, ordinal: number): RestoreDecision | null {
  const { observation, restore } = facts;
  if (observation.pods.length > 0 || observation.workload?.size !== 0) {
    return null;
  }
  return ordinal === 0
    ? reserveNew(facts, { ordinal, size: 1 })
    : { kind: "step", step: { kind: "moveRestoredVolume", restore } };
}

/** Makes the new cluster the resource's own, which is then bootstrapped like any other. */
function reserveNew(facts: RestoreFacts, place: Partial<RestoreStatus>): RestoreRecord {
  const { cluster, pods, volumes, retained } = facts.observation;
  // A resource that was created again has not adopted the old cluster, nor taken its settings.
  const { compaction, metricsKey } =
    cluster.status?.clusterID === undefined
      ? retainedFor(retained, facts.restore.replacedClusterID)
      : {};
  const { abandoned, nextNodeID: nodeID = "1" } = cluster.status ?? {};
  const message = `starting the new cluster ${facts.restore.clusterID}`;
  const { restore } = enter(facts, "Bootstrapping", { message, ...place }).fields;
  const { clusterID, ordinal, storeID = "" } = restore;
  const clusterIDs = abandoned?.clusterIDs ?? [];
  const old = volumes.filter(({ uid }) => uid !== restore.volumeUID);
  return {
    kind: "record",
    fields: {
      restore,
      clusterID,
      nextNodeID: String(Number(nodeID) + 1),
      members: [],
      ...(compaction && { compaction }),
      ...(metricsKey && { metricsKey }),
      operation: { type: "Bootstrap", nodeID, ordinal, storeID, startedAt: rfc3339(facts.nowMs) },
      abandoned: {
        clusterIDs,
        volumes: old.map((one) => ({ name: one.name, uid: one.uid, ordinal: one.ordinal })),
      },
    },
    events: [],
    abandon: clusterIDs,
    // If the machine of an unreachable pod returned, the Service would send clients to it.
    stale: pods
      .filter(({ pod, report }) => report.kind === "unreachable" && !pod.terminating)
      .filter(({ pod }) => pod.ordinal !== ordinal)
      .map(({ pod }) => ({ ordinal: pod.ordinal, uid: pod.uid, evict: false })),
  };
}

/** The member keeps its client port closed until the status says that the restore is complete. */
function open(facts: RestoreFacts): RestoreDecision | null {
  const { observation, restore, seen } = facts;
  if (keepsClientsOut(observation.admission)) {
    return waitWith(facts, observation.admissionWait ?? "putting the present users in force");
  }
  const awaited = (seen.users ?? []).flatMap(({ name, isHandled }) => (isHandled ? [] : [name]));
  const refused = (seen.users ?? []).flatMap(({ name, isRefused }) => (isRefused ? [name] : []));
  const warnings = [
    ...(observation.tenantRules?.failures ?? []).slice(0, 10).map(describeFailure),
    ...(awaited.length === 0
      ? []
      : [`${someNames(awaited, 10)} cannot log in until they are reconciled`]),
    ...(refused.length === 0
      ? []
      : [
          `these RaftUsers are not in force, and their condition Ready says why: ${someNames(refused, 10)}`,
        ]),
  ];
  return enter(facts, "Complete", {
    message: `cluster ${restore.clusterID} serves the backup, and continues at ${restore.report?.stateMachine === undefined ? "revision" : "log index"} ${restore.report?.revision}`,
    ...withWarning(restore, ...warnings),
  });
}
