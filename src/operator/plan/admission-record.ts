/** Decides when an admission of clients begins, and when its record can rest. */
import type { Admission } from "../crd/admission.ts";
import { activeRestore } from "../crd/restore.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { VolumeObservation } from "../facts/host.ts";
import { assess, isHealthy, isSelf } from "../members/assess.ts";
import { assignedPods } from "../members/identity.ts";
import { isFounding } from "../verdicts/founding.ts";

/** Returns the record that the cluster should have. `newId` is used if an admission begins. */
export function nextAdmission(
  stored: Admission | undefined,
  observation: ClusterObservation,
  newId: string,
): Admission {
  const { cluster, volumes } = observation;
  const { clusterID } = cluster.status ?? {};
  const fresh = { id: newId, resourceUid: cluster.metadata.uid, claims: copiesAmong(volumes) };
  const restore = activeRestore(cluster);
  // A restore in place has raised the revision and dealt with the old passwords on its new volume.
  if (restore !== null && restore.clusterID === clusterID) {
    return stored?.id === clusterID ? stored : { ...fresh, id: clusterID, phase: "Waiting" };
  }
  // Such a cluster was running before the operator kept a record, or has lost its Secret.
  if (stored === undefined && clusterID !== undefined) {
    const isBarred = assignedPods(observation).some(({ node }) => node.holdsClients === true);
    return isBarred ? { ...fresh, phase: "Waiting" } : { ...fresh, id: "", phase: "Done" };
  }
  const isOwn = stored?.resourceUid === fresh.resourceUid;
  if (clusterID === undefined && isFounding(observation)) {
    const phase = mayHaveBackup(observation) ? "Resetting" : "Done";
    return { ...fresh, ...(isOwn && { id: stored.id }), phase };
  }
  const claims = stored?.claims ?? [];
  if (isFromSnapshots(observation, claims)) {
    return { ...fresh, phase: "Resetting", isFromSnapshots: true };
  }
  if (!isOwn) {
    // A reset that the earlier resource did not finish is still due.
    return stored?.phase === "Resetting"
      ? { ...stored, ...fresh, claims }
      : { ...fresh, claims, phase: "Waiting" };
  }
  return stored.phase === "Admitted" || stored.phase === "Done"
    ? settled(stored, observation)
    : stored;
}

/** Returns the uids of the claims that have a `dataSource`. */
export function copiesAmong(volumes: readonly VolumeObservation[]): readonly string[] {
  return volumes.flatMap(({ uid, claim }) => (claim?.hasDataSource === true ? [uid] : []));
}

/** Members of 0.7.0 do not report a volume that a backup has filled, so the spec counts too. */
function mayHaveBackup({ cluster, pods }: ClusterObservation): boolean {
  const { restore, ifBackupsExist } = cluster.spec.bootstrap ?? {};
  return (
    restore !== undefined ||
    ifBackupsExist === "Restore" ||
    pods.some(
      ({ report }) =>
        report.kind === "answered" &&
        report.status.state === "Unassigned" &&
        (report.status.holdsClients === true ||
          report.status.isCheckingRestore === true ||
          report.status.restoreRefusal !== undefined),
    )
  );
}

/**
 * Whether a majority of the voters' claims is new and has a `dataSource`. Until the voters are
 * known, all claims count.
 */
function isFromSnapshots(observation: ClusterObservation, known: readonly string[]): boolean {
  const { cluster, volumes } = observation;
  const voters = (cluster.status?.members ?? []).filter(({ role }) => role === "Voter");
  const counted = volumes.filter(
    ({ ordinal }) => voters.length === 0 || voters.some((voter) => voter.ordinal === ordinal),
  );
  const copies = copiesAmong(counted).filter((uid) => !known.includes(uid));
  return copies.length > Math.max(voters.length, counted.length) / 2;
}

function settled(stored: Admission, observation: ClusterObservation): Admission {
  const { leader, members } = assess(observation);
  const own = assignedPods(observation);
  const isKnownToAll =
    leader !== null &&
    members.every((member) =>
      own.some(({ node }) => isSelf(node, member) && node.holdsClients !== true),
    );
  // A single copy is harmless only once its member has caught up, because more copies may follow.
  const caughtUp = observation.volumes.filter(({ ordinal }) =>
    members.some((member) => member.ordinal === ordinal && isHealthy(member, leader, own)),
  );
  const added = copiesAmong(caughtUp).filter((uid) => !stored.claims.includes(uid));
  const present = copiesAmong(observation.volumes);
  const claims =
    added.length === 0
      ? stored.claims
      : [...stored.claims.filter((uid) => present.includes(uid)), ...added];
  return { ...stored, claims, ...(isKnownToAll && { phase: "Done" }) };
}
