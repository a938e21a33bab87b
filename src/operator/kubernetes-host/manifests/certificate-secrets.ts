import { CERTIFICATE_FILE, filesOf, KEY_FILE } from "../../../tls/certificate-folder.ts";
import type { RaftCluster } from "../../crd/api-types.ts";
import type { CertificateFiles } from "../../cluster-certificates/inspect.ts";
import type { KeyPair } from "../../cluster-certificates/issue.ts";
import type { StoredCertificates } from "../../cluster-certificates/certificate-store.ts";
import { secretMeta, type Manifest } from "./manifest.ts";
import { authoritySecretName, tlsSecretName } from "../../crd/names.ts";

export interface CertificateSecretManifest extends Manifest {
  readonly type: "kubernetes.io/tls";
  readonly data: Readonly<Record<string, string>>;
}

/**
 * Builds the Secret with the members' certificate, key and trusted CAs, which every pod of the
 * cluster mounts.
 */
export function buildTlsSecret(
  cluster: RaftCluster,
  files: StoredCertificates,
): CertificateSecretManifest {
  return secret(cluster, tlsSecretName(cluster.metadata.name), filesOf(files));
}

export function buildCaSecret(
  cluster: RaftCluster,
  { certificate, key }: KeyPair,
): CertificateSecretManifest {
  return secret(cluster, authoritySecretName(cluster.metadata.name), {
    [CERTIFICATE_FILE]: certificate,
    [KEY_FILE]: key,
  });
}

/**
 * Builds the Secret for a user's client certificate, or for the CA that signs such certificates.
 */
export function buildCertificateSecret(
  cluster: RaftCluster,
  name: string,
  files: CertificateFiles,
): CertificateSecretManifest {
  return secret(cluster, name, filesOf({ ...files, clientAuthorities: null }));
}

function secret(
  cluster: RaftCluster,
  name: string,
  texts: Readonly<Record<string, string>>,
): CertificateSecretManifest {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: secretMeta(cluster, name),
    type: "kubernetes.io/tls",
    data: Object.fromEntries(
      Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]),
    ),
  };
}
