import { API_GROUP, API_VERSION, KIND, type RaftCluster } from "../../crd/api-types.ts";
import { keptSecretNames, objectLabels } from "../../crd/names.ts";
import { retainsVolumes } from "../../crd/retention.ts";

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

/**
 * Argo CD can track objects by this label. It then prunes those without an owner whose label is the
 * name of an Application, so retained Secrets must not have it.
 */
export const INSTANCE_LABEL = "app.kubernetes.io/instance";

/** The metadata of a Secret, which has no owner if it has to outlive its cluster. */
export function secretMeta(cluster: RaftCluster, name: string): ManifestMeta {
  const owned = ownedMeta(cluster, name);
  const { [INSTANCE_LABEL]: _tracked, ...labels } = owned.labels;
  return retainsVolumes(cluster) && keptSecretNames(cluster.metadata.name).includes(name)
    ? { ...owned, labels, ownerReferences: [] }
    : owned;
}
