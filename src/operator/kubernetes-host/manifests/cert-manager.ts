import type { IssuerReference } from "../../cluster-certificates/certificate-store.ts";
import type { RaftCluster } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import { clientServiceName, issuedSecretName } from "../../crd/names.ts";
import { LEAF_LIFE_MS, LEAF_RENEWED_AT_PART } from "../../cluster-certificates/lifetimes.ts";
import type { CertificateNames } from "../../cluster-certificates/names.ts";

export interface CertificateManifest extends Manifest {
  readonly spec: {
    readonly secretName: string;
    readonly issuerRef: IssuerReference;
    readonly [field: string]: unknown;
  };
}

/** Asks cert-manager for the certificate that all members of the cluster share. */
export function buildCertificate(
  cluster: RaftCluster,
  request: {
    readonly issuer: IssuerReference;
    readonly names: CertificateNames;
    readonly hasCommonName: boolean;
  },
): CertificateManifest {
  const { name } = cluster.metadata;
  const { issuer, names, hasCommonName } = request;
  return {
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: ownedMeta(cluster, issuedSecretName(name)),
    spec: {
      secretName: issuedSecretName(name),
      issuerRef: { name: issuer.name, kind: issuer.kind, group: issuer.group },
      // The certificate's common name is the name of the client Service. Vault, as a cert-manager
      // issuer, requires a common name by default, and only accepts one that it also accepts as a
      // DNS name.
      ...(hasCommonName ? { commonName: clientServiceName(name) } : {}),
      dnsNames: names.dns,
      ipAddresses: names.ips,
      usages: ["digital signature", "server auth", "client auth"],
      privateKey: { algorithm: "ECDSA", size: 256, encoding: "PKCS8", rotationPolicy: "Always" },
      duration: hours(LEAF_LIFE_MS),
      renewBefore: hours(LEAF_LIFE_MS * LEAF_RENEWED_AT_PART),
    },
  };
}

/**
 * Formats a duration as the API server stores it, such as `720h0m0s`, so that applying the manifest
 * again changes nothing.
 */
function hours(milliseconds: number): string {
  return `${milliseconds / 3_600_000}h0m0s`;
}
