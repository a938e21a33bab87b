import {
  MEMBERS_MAX,
  type MemberStatus,
  type RaftClusterSpec,
  type VolumeChangeStatus,
} from "../crd/api-types.ts";
import { type ClaimTemplateFacts, isTemplateOutdated } from "../crd/claim-template.ts";
import { activeRestore } from "../crd/restore.ts";
import { bytesOf, volumeSizeOf } from "../crd/volume-size.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { VolumeObservation } from "../facts/host.ts";
import { type OrdinalFacts, wantedOrdinals } from "./ordinals.ts";

/**
 * The move of all members to volumes of another StorageClass or size. The cluster first gets an
 * extra member on such a volume. Each outdated member is then replaced at its own ordinal, and the
 * extra member is removed last, so there are never fewer voters than `spec.replicas`.
 */
export interface VolumeChange {
  readonly record: VolumeChangeStatus;
  /** The ordinals of the members that still have to be replaced. */
  readonly outdated: readonly number[];
  /** Why the spec does not let these members be replaced, or null if it does. */
  readonly refusal: string | null;
  /** Whether the cluster needs its extra member in order to replace these members. */
  readonly needsExtraMember: boolean;
  /** Whether the StatefulSet already creates claims as the spec asks. */
  readonly isTemplateCurrent: boolean;
}

/** Returns the change of volumes that is in progress or has to begin, or null if there is none. */
export function volumeChangeOf(facts: OrdinalFacts): VolumeChange | null {
  const { cluster, volumes, workload } = facts.observation;
  const { spec, status } = cluster;
  const before = status?.replacements?.volumeChange;
  const movesClass = before?.storageClassName !== undefined || isClassChanged(facts.observation);
  const storageClassName = movesClass ? spec.storage.storageClassName : undefined;
  const size = spec.storage.resizePolicy === "Replace" ? volumeSizeOf(cluster) : undefined;
  if (status?.clusterID === undefined || (storageClassName ?? size ?? before) === undefined) {
    return null;
  }
  const goal = {
    ...(storageClassName === undefined ? {} : { storageClassName }),
    ...(size === undefined ? {} : { size }),
  };
  const isSameGoal = before?.storageClassName === storageClassName && before?.size === size;
  const firstNodeID = (isSameGoal ? before?.firstNodeID : undefined) ?? status.nextNodeID ?? "1";
  const record = { ...goal, firstNodeID };
  const wanted = wantedOrdinals(facts);
  const ordinals = facts.assessment.members.map(({ ordinal }) => ordinal);
  const all = ordinals.filter((ordinal) =>
    volumes.some((volume) => volume.ordinal === ordinal && isOutdated(volume, record)),
  );
  const hasExtraMember = ordinals.some((ordinal) => !wanted.includes(ordinal));
  // The volume that a restore has created may have the earlier class, and has no member yet.
  const awaitsRestore = storageClassName !== undefined && activeRestore(cluster) !== null;
  if (all.length === 0 && !awaitsRestore && (before === undefined || !hasExtraMember)) {
    return null;
  }
  const outdated = all.filter((ordinal) => wanted.includes(ordinal));
  const template = workload?.terminating === false ? workload.claimTemplate : undefined;
  const isTemplateCurrent = template !== undefined && !isTemplateOutdated(template, cluster);
  // A new member can also start on an older claim, for example if only the disk behind that was
  // lost. It is then replaced like the others, because its next claim comes from the template.
  const altered = volumes.filter(
    ({ ordinal, claim }) =>
      isTemplateCurrent && all.includes(ordinal) && claim?.isFromTemplate === true,
  );
  // Admission has given these claims another StorageClass than the present template requests.
  const overruled = altered.filter(
    ({ claim }) => storageClassName !== undefined && claim?.storageClassName !== storageClassName,
  );
  const misfit = facts.assessment.members.find(({ ordinal, nodeID }) =>
    (isNewerThan(record, nodeID) ? altered : overruled).some((one) => one.ordinal === ordinal),
  );
  const byAdmission =
    isTemplateCurrent && storageClassName !== undefined
      ? whyNotAdmitted(template, overruled)
      : null;
  const refusal = all.length === 0 ? null : (byAdmission ?? whyNotChanging(spec, misfit));
  return {
    record,
    outdated,
    refusal,
    // An extra member with an outdated volume does not prove that the new volumes work. Scaling in
    // removes it first, unless it is new, because the next one would be no better.
    needsExtraMember:
      refusal === null
        ? outdated.length > 0 && outdated.length === all.length
        : misfit !== undefined && hasExtraMember,
    isTemplateCurrent,
  };
}

/**
 * Whether this operator is the first to see that the user has changed the StorageClass. Claims of
 * another class are not enough to begin a change, or upgrading the operator would begin one in a
 * cluster that has adopted its volumes.
 */
function isClassChanged({ cluster, workload }: ClusterObservation): boolean {
  const { metadata, spec, status } = cluster;
  return (
    workload?.claimTemplate !== undefined &&
    workload.claimTemplate.storageClassName !== (spec.storage.storageClassName ?? null) &&
    status?.observedGeneration !== metadata.generation
  );
}

/** Explains that admission keeps new volumes from getting the requested StorageClass. */
function whyNotAdmitted(
  { admittedClassName }: ClaimTemplateFacts,
  [overruled]: readonly VolumeObservation[],
): string | null {
  const advice = "make spec.storage.storageClassName agree with that, or change the policy and";
  if (admittedClassName !== undefined) {
    return `admission has set the StorageClass of the StatefulSet to ${admittedClassName ?? "none"}: ${advice} delete the StatefulSet with --cascade=orphan`;
  }
  return overruled === undefined
    ? null
    : `admission has set the StorageClass of ${overruled.name} to ${overruled.claim?.storageClassName ?? "none"}: ${advice} replace that member with kubectl raft member replace`;
}

function whyNotChanging(
  { replicas, storage }: RaftClusterSpec,
  misfit: MemberStatus | undefined,
): string | null {
  if (misfit !== undefined) {
    return `${misfit.podName} is new, and yet its volume does not match spec.storage: find out what has changed its claim, and then replace it with kubectl raft member replace`;
  }
  if (storage.retentionPolicy.whenScaled === "Retain") {
    return "spec.storage.retentionPolicy.whenScaled is Retain, so the operator deletes no volume: set it to Delete";
  }
  return replicas < MEMBERS_MAX
    ? null
    : `a cluster of ${MEMBERS_MAX} members has no room for an extra member: lower spec.replicas until the volumes are replaced`;
}

/** Whether this node was added after the record was written. */
export function isNewerThan(
  record: { readonly firstNodeID: string } | undefined,
  nodeID: string,
): boolean {
  return record !== undefined && Number(nodeID) >= Number(record.firstNodeID);
}

/** Whether the volume's claim has another StorageClass or a smaller size than the change needs. */
export function isOutdated(
  { claim, bytes, requestedBytes }: VolumeObservation,
  { storageClassName, size }: VolumeChangeStatus,
): boolean {
  const wantedBytes = Math.floor(bytesOf(size));
  return (
    claim !== undefined &&
    ((storageClassName !== undefined && claim.storageClassName !== storageClassName) ||
      (bytes ?? requestedBytes ?? wantedBytes) < wantedBytes)
  );
}
