import type { RaftCluster } from "./api-types.ts";

/** Whether certificates or client CAs come from a Secret that the operator does not write. */
export function hasProvidedCertificates({ spec: { tls } }: RaftCluster): boolean {
  return (tls?.secretName ?? tls?.issuerRef ?? tls?.client?.authoritySecretName) !== undefined;
}
