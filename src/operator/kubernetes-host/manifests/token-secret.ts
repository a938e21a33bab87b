import type { RaftCluster } from "../../crd/api-types.ts";
import { secretMeta, type Manifest } from "./manifest.ts";
import { TOKEN_KEY, tokenSecretName } from "../../crd/names.ts";

export interface TokenSecretManifest extends Manifest {
  readonly type: "Opaque";
  readonly data: Readonly<Record<string, string>>;
}

/**
 * The Secret with the token for the peer and admin ports. It is created but never applied: an
 * existing token is kept, because running nodes use it. Only a rotation changes it.
 */
export function buildTokenSecret(cluster: RaftCluster, token: string): TokenSecretManifest {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: secretMeta(cluster, tokenSecretName(cluster.metadata.name)),
    type: "Opaque",
    data: { [TOKEN_KEY]: Buffer.from(token, "utf8").toString("base64") },
  };
}
