import type { RaftCluster } from "./api-types.ts";

/** Whether certificates or client CAs come from a Secret that the operator does not write. */
export function hasProvidedCertificates({ spec: { tls } }: RaftCluster): boolean {
  const { authoritySecretName, otherSiteSecretName } = tls?.client ?? {};
  return (
    (tls?.secretName ?? tls?.issuerRef ?? authoritySecretName ?? otherSiteSecretName) !== undefined
  );
}
