import type { RaftClusterStatus } from "../crd/api-types.ts";
import { secretsOf } from "../crd/credential-secrets.ts";
import type { ClusterObservation } from "../facts/ask.ts";

/** Names the missing Secrets and both ways out, or returns null if none is missing. */
export function missingSecretsSentence({
  cluster,
  missingCredentials = [],
}: ClusterObservation): string | null {
  const names = secretsOf(cluster, missingCredentials);
  if (names.length === 0) {
    return null;
  }
  const { name, namespace } = cluster.metadata;
  const [which, them] =
    names.length === 1
      ? [`the Secret ${names.join()} is missing`, "it"]
      : [`the Secrets ${names.join(", ")} are missing`, "them"];
  return `${which}, so the operator repairs nothing, and a member that restarts may not come back: put ${them} back from a copy, or replace the credentials, which locks out all clients until they have the new ones: kubectl raft rotate all --skip-client-wait --cluster ${name} --namespace ${namespace}`;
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
