import type { RaftClusterStatus } from "../crd/api-types.ts";
import { secretsOf } from "../crd/credential-secrets.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { CLUSTER_ID_ANNOTATION } from "../crd/names.ts";

/** Names the missing Secrets and both ways out, or returns null if none is missing. */
export function missingSecretsSentence({
  cluster,
  missingCredentials = [],
  outdatedCopies = [],
}: ClusterObservation): string | null {
  const names = secretsOf(cluster, missingCredentials);
  if (names.length === 0) {
    return null;
  }
  const { name, namespace } = cluster.metadata;
  const rotate = `kubectl raft rotate all --skip-client-wait --cluster ${name} --namespace ${namespace}`;
  if (outdatedCopies.length > 0) {
    return `what was put back as ${secretsOf(cluster, outdatedCopies).join(", ")} is from before the last rotation, so revoked credentials may work again: replace ${names.join(", ")} with newer copies, or run ${rotate}; to use a copy anyway, remove its annotation ${CLUSTER_ID_ANNOTATION}`;
  }
  const [which, them] =
    names.length === 1
      ? [`the Secret ${names.join()} is missing`, "it"]
      : [`the Secrets ${names.join(", ")} are missing`, "them"];
  return `${which}, so the operator repairs nothing, and a member that restarts may not come back: put ${them} back from a copy, or replace the credentials, which locks out all clients until they have the new ones: ${rotate}`;
}

/** Returns the status fields from which a later reconcile knows which Secrets have existed. */
export function secretRecords(
  observation: ClusterObservation,
): Pick<RaftClusterStatus, "certificatesIssued" | "missingSecrets"> {
  const { cluster, certificates, usesSecrets, missingCredentials = [] } = observation;
  const isIssued =
    cluster.status?.certificatesIssued === true ||
    (usesSecrets === true && cluster.status?.clusterID !== undefined && Boolean(certificates));
  const missingSecrets = secretsOf(cluster, missingCredentials);
  return {
    ...(isIssued && { certificatesIssued: true }),
    ...(missingSecrets.length > 0 && { missingSecrets }),
  };
}
