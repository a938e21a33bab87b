import type { Credential, RaftCluster } from "./api-types.ts";
import { authoritySecretName, tokenSecretName, usersSecretName } from "./names.ts";
import { CREDENTIALS, whyNotRotatable } from "./rotation.ts";

const SECRET_NAMES: Readonly<Record<Credential, (clusterName: string) => string>> = {
  "admin-token": tokenSecretName,
  "members-ca": authoritySecretName,
  "users-ca": usersSecretName,
};

export function secretOf({ metadata }: RaftCluster, credential: Credential): string {
  return SECRET_NAMES[credential](metadata.name);
}

/** Returns the names of the Secrets that hold these credentials. */
export function secretsOf(cluster: RaftCluster, credentials: readonly Credential[]): string[] {
  return credentials.map((credential) => secretOf(cluster, credential));
}

/** Returns the credentials that the operator keeps for a cluster with this spec. */
export function ownCredentials(cluster: RaftCluster): readonly Credential[] {
  return CREDENTIALS.filter((credential) => whyNotRotatable(cluster, credential) === null);
}

/** Returns the CAs that clients may rely on, so that only a rotation may replace them. */
export function establishedCas(cluster: RaftCluster): readonly Credential[] {
  return cluster.status?.certificatesIssued === true
    ? ownCredentials(cluster).filter((credential) => credential !== "admin-token")
    : [];
}

/** Returns the credentials whose Secrets the status reports as missing. */
export function reportedMissing(cluster: RaftCluster): readonly Credential[] {
  return CREDENTIALS.filter((one) =>
    cluster.status?.missingSecrets?.includes(secretOf(cluster, one)),
  );
}
