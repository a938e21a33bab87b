import { credentialsOf } from "../../tls/certificate-folder.ts";
import type { CertificateStore } from "../cluster-certificates/certificate-store.ts";
import { intactCa } from "../cluster-certificates/issue.ts";
import { readPair } from "../cluster-certificates/user-certificates.ts";
import type { Credential, RaftCluster } from "../crd/api-types.ts";
import { establishedCas, ownCredentials, reportedMissing } from "../crd/credential-secrets.ts";
import { usersSecretName } from "../crd/names.ts";
import { activeRotation } from "../crd/rotation.ts";

interface Seen {
  readonly cluster: RaftCluster;
  readonly hasToken: boolean;
  /** True if the members' certificate has just been read, and can be used. */
  readonly hasLeaf: boolean;
}

/**
 * Returns the credentials whose Secrets are gone, and that the operator cannot replace without
 * locking clients out. A lost CA does not count while the admin token and the members' certificate
 * exist, because those are enough for a rotation that keeps the old CA trusted.
 */
export async function findMissingCredentials(
  { cluster, hasToken, hasLeaf }: Seen,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<readonly Credential[]> {
  const missing: Credential[] = hasToken ? [] : ["admin-token"];
  const cas = hasToken ? establishedCas(cluster) : ownCredentials(cluster);
  const mayRotate = async (): Promise<boolean> => {
    const stored = hasLeaf ? null : await store.read(cluster, signal);
    return hasLeaf || (stored !== null && credentialsOf(stored) !== null);
  };
  // Secrets are put back one at a time, so one that was reported is awaited until it is back too.
  const rotated = activeRotation(cluster)?.credentials ?? [];
  const awaited =
    hasToken && cas.length > 0 && (await mayRotate())
      ? reportedMissing(cluster).filter((one) => cas.includes(one) && !rotated.includes(one))
      : cas;
  if (awaited.includes("members-ca")) {
    const ca = await store.readCa(cluster, signal);
    if (ca === null || intactCa(ca) === null) {
      missing.push("members-ca");
    }
  }
  if (awaited.includes("users-ca")) {
    const ca = await readPair(cluster, usersSecretName(cluster.metadata.name), store, signal);
    if (ca === null) {
      missing.push("users-ca");
    }
  }
  return missing;
}
