import { API_GROUP, API_VERSION, KIND, type RaftCluster } from "../../crd/api-types.ts";
import { objectLabels } from "../../crd/names.ts";

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller: boolean;
  readonly blockOwnerDeletion: boolean;
}

export interface ManifestMeta {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences: readonly OwnerReference[];
}

/**
 * An object for server-side apply: plain JSON with only the fields that the operator owns, and no
 * `undefined`.
 */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ManifestMeta;
}

/** The metadata of an object that is deleted together with its cluster. */
export function ownedMeta(cluster: RaftCluster, name: string): ManifestMeta {
  return {
    name,
    namespace: cluster.metadata.namespace,
    labels: objectLabels(cluster.metadata.name),
    ownerReferences: [
      {
        apiVersion: `${API_GROUP}/${API_VERSION}`,
        kind: KIND,
        name: cluster.metadata.name,
        uid: cluster.metadata.uid,
        controller: true,
        blockOwnerDeletion: true,
      },
    ],
  };
}
