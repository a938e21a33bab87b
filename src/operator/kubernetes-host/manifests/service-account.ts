import type { RaftCluster } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import { serviceAccountName } from "../../crd/names.ts";

export interface ServiceAccountManifest extends Manifest {
  readonly automountServiceAccountToken: false;
}

/**
 * An account without permissions and without a token in the pod, because nodes never use the API
 * server.
 */
export function buildServiceAccount(cluster: RaftCluster): ServiceAccountManifest {
  return {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: ownedMeta(cluster, serviceAccountName(cluster.metadata.name)),
    automountServiceAccountToken: false,
  };
}
