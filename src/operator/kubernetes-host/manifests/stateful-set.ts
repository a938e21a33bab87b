import { volumeSizeOf } from "../../crd/volume-size.ts";
import type { RaftCluster } from "../../crd/api-types.ts";
import { imageRecordText } from "../../crd/node-images.ts";
import type { WorkloadRequest } from "../../facts/host.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import {
  DATA_VOLUME_NAME,
  FIRST_ORDINAL_ANNOTATION,
  NODE_IMAGES_ANNOTATION,
  peerServiceName,
  selectorLabels,
  statefulSetName,
} from "../../crd/names.ts";
import { buildPodTemplate, type PodTemplate } from "./pod-template.ts";
import type { PersistentVolumeClaimSpec, StatefulSetSpec } from "../../kube-runtime/kube-types.ts";

export interface StatefulSetManifest extends Manifest {
  readonly spec: Omit<StatefulSetSpec, "template" | "volumeClaimTemplates"> & {
    readonly replicas: number;
    readonly template: PodTemplate;
    readonly volumeClaimTemplates: readonly ClaimTemplate[];
  };
}

export interface ClaimTemplate {
  readonly apiVersion: "v1";
  readonly kind: "PersistentVolumeClaim";
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: PersistentVolumeClaimSpec & {
    readonly resources: { readonly requests: { readonly storage: string } };
  };
}

export const UPDATE_STRATEGY = { type: "OnDelete" } as const;
export const CLAIM_RETENTION = { whenDeleted: "Retain", whenScaled: "Retain" } as const;

/**
 * The pods and volumes of the cluster. The StatefulSet only keeps its pods running. It is
 * Parallel, because a member that waits for a lower ordinal could wait for a quorum for ever;
 * OnDelete, because only the operator knows when a member may restart; and it never deletes a
 * volume, because that is safe only after the member's removal is committed.
 */
export function buildStatefulSet(
  cluster: RaftCluster,
  workload: Pick<WorkloadRequest, "size" | "firstOrdinal" | "image">,
): StatefulSetManifest {
  const { name } = cluster.metadata;
  const images = cluster.status?.nodeImages;
  const { size, firstOrdinal: start } = workload;
  const annotations = {
    ...(images && { [NODE_IMAGES_ANNOTATION]: imageRecordText(images) }),
    ...(start === undefined ? {} : { [FIRST_ORDINAL_ANNOTATION]: String(start) }),
  };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: {
      ...ownedMeta(cluster, statefulSetName(name)),
      ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    },
    spec: {
      replicas: size - (start ?? 0),
      ...(start === undefined ? {} : { ordinals: { start } }),
      serviceName: peerServiceName(name),
      podManagementPolicy: "Parallel",
      updateStrategy: UPDATE_STRATEGY,
      persistentVolumeClaimRetentionPolicy: CLAIM_RETENTION,
      selector: { matchLabels: selectorLabels(name) },
      template: buildPodTemplate(cluster, workload.image),
      volumeClaimTemplates: [dataClaim(cluster)],
    },
  };
}

/**
 * Builds the volume claim template of the members, which cannot be changed in an existing
 * StatefulSet. Claims have no owner, because they may have to outlive the cluster.
 */
export function dataClaim(cluster: RaftCluster): ClaimTemplate {
  const { storage } = cluster.spec;
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: DATA_VOLUME_NAME, labels: selectorLabels(cluster.metadata.name) },
    spec: {
      accessModes: ["ReadWriteOnce"],
      ...(storage.storageClassName === undefined
        ? {}
        : { storageClassName: storage.storageClassName }),
      resources: { requests: { storage: volumeSizeOf(cluster) } },
    },
  };
}
