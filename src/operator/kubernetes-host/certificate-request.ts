import { isDeepStrictEqual } from "node:util";
import type { RaftCluster } from "../crd/api-types.ts";
import { buildCertificate } from "./manifests/cert-manager.ts";
import type { CertificateRequest } from "../cluster-certificates/certificate-store.ts";
import { HostError } from "../crd/host-error.ts";
import { issuedSecretName } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { CERTIFICATES } from "../kube-runtime/kube-kinds.ts";
import { conditionOf } from "../kube-runtime/kube-object.ts";
import { isOurs, type OwnedObjects } from "./owned-objects.ts";
import type { IssuedCertificate } from "../kube-runtime/kube-types.ts";

/**
 * Creates or updates the Certificate that cert-manager acts on. Returns a sentence that says why no
 * certificate has been issued yet, or null if no problem is known.
 */
export async function requestCertificate(
  cluster: RaftCluster,
  request: CertificateRequest,
  { client, objects }: { readonly client: KubeClient; readonly objects: OwnedObjects },
  signal: AbortSignal,
): Promise<string | null> {
  const { namespace } = cluster.metadata;
  const name = issuedSecretName(cluster.metadata.name);
  try {
    const found = await client.get({ kind: CERTIFICATES, namespace, name }, signal);
    const hasCommonName = found === null || !isIssuedWithoutCommonName(found, request);
    const manifest = buildCertificate(cluster, { ...request, hasCommonName });
    if (found !== null && isDeepStrictEqual(found.spec, manifest.spec)) {
      if (isOurs(cluster, found)) {
        await objects.adopt(cluster, { kind: CERTIFICATES, found }, signal);
      }
      return whyNotIssued(found);
    }
    await objects.apply(cluster, { kind: CERTIFICATES, manifest }, signal);
    return null;
  } catch (error) {
    if (error instanceof HostError && error.code === "NOT_FOUND") {
      return "spec.tls.issuerRef needs cert-manager, which is not installed in this Kubernetes cluster";
    }
    throw error;
  }
}

/**
 * Whether the requested issuer has already issued this cert-manager Certificate without a common
 * name, which is how earlier operator releases requested it. The operator then adds no common name,
 * because the issuer's policy may forbid one.
 */
function isIssuedWithoutCommonName(
  certificate: IssuedCertificate,
  { issuer }: CertificateRequest,
): boolean {
  return (
    certificate.status?.revision !== undefined &&
    certificate.spec?.commonName === undefined &&
    isDeepStrictEqual(certificate.spec?.issuerRef, { ...issuer })
  );
}

function whyNotIssued(certificate: IssuedCertificate): string | null {
  const ready = conditionOf(certificate, "Ready");
  return ready === undefined || ready.status === "True"
    ? null
    : `cert-manager has not issued the Certificate ${certificate.metadata.name} yet: ${ready.message ?? "it gives no reason"}`;
}
