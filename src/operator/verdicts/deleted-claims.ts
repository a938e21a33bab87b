import { deletedClaims, indispensablePods } from "../members/deleted-claims.ts";
import type { ConditionFacts } from "./verdict.ts";

/** Names the members' deleted claims and their rescue, or returns null if there are none. */
export function deletedClaimsSentence(facts: ConditionFacts): string | null {
  const claims = deletedClaims(facts);
  if (claims.length === 0) {
    return null;
  }
  const { name, namespace } = facts.observation.cluster.metadata;
  const names = claims.map(({ volume }) => volume.name).join(", ");
  const pods = claims.map(({ pod }) => pod.name).join(", ");
  const [danger, deletion] =
    claims.length === 1
      ? [`the claim ${names} is being deleted, and loses its data with its pod`, `the pod ${pods}`]
      : [
          `the claims ${names} are being deleted, and lose their data with their pods`,
          `the pods ${pods} one at a time, each`,
        ];
  const growth = facts.assessment.quorum.voters < 3 ? ", scale the cluster to three members" : "";
  return [
    `${danger}: save a snapshot at once (kubectl raft snapshot save ${name}.snapshot --cluster ${name} --namespace ${namespace})${growth}, and then delete ${deletion} while all other members are ready, so that the operator replaces its member`,
    ...(indispensablePods(facts).length === 0
      ? []
      : [
          `the operator does not restart or suspend ${pods} until a majority of the voters runs on intact claims`,
        ]),
    ...claims.flatMap(({ volume }) => volume.problem ?? []),
  ].join("; ");
}
