import type { RaftCluster } from "../../crd/api-types.ts";
import { secretMeta, type Manifest } from "./manifest.ts";
import { ABANDONED_KEY, TOKEN_KEY, tokenSecretName } from "../../crd/names.ts";
import { abandonedClusters, formatAbandoned } from "../../facts/abandoned-clusters.ts";

export interface TokenSecretManifest extends Manifest {
  readonly type: "Opaque";
  readonly data: Readonly<Record<string, string>>;
}

/**
 * The Secret with the token for the peer and admin ports. If it replaces a lost one, it must list
 * the abandoned clusters again, because their members rely on that list when they return.
 */
export function buildTokenSecret(cluster: RaftCluster, token: string): TokenSecretManifest {
  const abandoned = formatAbandoned(abandonedClusters(cluster.status ?? {}));
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: secretMeta(cluster, tokenSecretName(cluster.metadata.name)),
    type: "Opaque",
    data: {
      [TOKEN_KEY]: Buffer.from(token).toString("base64"),
      ...(abandoned !== "" && { [ABANDONED_KEY]: Buffer.from(abandoned).toString("base64") }),
    },
  };
}
