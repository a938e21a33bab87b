import { volumeChangeOf } from "../members/volume-change.ts";
import { type ConditionFacts, no, type VerdictOf } from "./verdict.ts";

/** Returns the status condition UpToDate while members move to other volumes, and else null. */
export function volumeChangeVerdict(facts: ConditionFacts): VerdictOf<"UpToDate"> | null {
  const change = volumeChangeOf(facts);
  if (change === null) {
    return null;
  }
  const { membership, assessment } = facts;
  const names = assessment.members
    .filter(({ ordinal }) => change.outdated.includes(ordinal))
    .map(({ podName }) => podName);
  const left = names.length === 0 ? "" : ` (still to move: ${names.join(", ")})`;
  const step = "message" in membership ? `; ${membership.message}` : "";
  return no("ReplacingVolumes", `the members move to new volumes${left}${step}`);
}

/** Reports members' claims of another StorageClass than the spec's, which nothing is changing. */
export function otherClassVerdict({
  observation: { cluster, volumes, workload },
  assessment: { members },
}: ConditionFacts): VerdictOf<"UpToDate"> | null {
  const wanted = cluster.spec.storage.storageClassName;
  const names = volumes
    .filter(({ ordinal }) => members.some((member) => member.ordinal === ordinal))
    .filter(({ claim }) => claim !== undefined && claim.storageClassName !== wanted)
    .filter(({ claim }) => claim?.storageClassName !== workload?.claimTemplate?.admittedClassName)
    .map(({ name }) => name);
  return wanted === undefined || names.length === 0
    ? null
    : no(
        "OtherStorageClass",
        `these claims do not have the StorageClass ${wanted}, and keep theirs until their members are replaced with kubectl raft member replace, which does not help if an admission policy sets the class: ${names.join(", ")}`,
      );
}
