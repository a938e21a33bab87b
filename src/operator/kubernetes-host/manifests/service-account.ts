import type { RaftCluster } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import { serviceAccountName } from "../../crd/names.ts";

export interface ServiceAccountManifest extends Manifest {
  readonly automountServiceAccountToken: false;
}

/**
 * Builds the ServiceAccount of a cluster's pods. It has no permissions and its token is not
 * mounted, because Raft nodes never use the API server.
 */
export function buildServiceAccount(cluster: RaftCluster): ServiceAccountManifest {
  return {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: ownedMeta(cluster, serviceAccountName(cluster.metadata.name)),
    automountServiceAccountToken: false,
  };
}
