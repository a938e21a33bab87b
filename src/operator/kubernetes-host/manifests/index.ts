import type { RaftCluster } from "../../crd/api-types.ts";
import type { WorkloadRequest } from "../../facts/host.ts";
import {
  buildAuxiliaryPolicy,
  buildNetworkPolicy,
  type NetworkPolicyManifest,
} from "./network-policy.ts";
import {
  buildPodDisruptionBudget,
  type PodDisruptionBudgetManifest,
} from "./pod-disruption-budget.ts";
import { buildServiceAccount, type ServiceAccountManifest } from "./service-account.ts";
import { buildClientService, buildPeerService, type ServiceManifest } from "./services.ts";
import { buildStatefulSet, type StatefulSetManifest } from "./stateful-set.ts";

export interface ClusterResources {
  readonly serviceAccount: ServiceAccountManifest;
  readonly peerService: ServiceManifest;
  readonly clientService: ServiceManifest;
  /** Null if the spec asks for no PodDisruptionBudget. An existing one must then be deleted. */
  readonly podDisruptionBudget: PodDisruptionBudgetManifest | null;
  /** Null if the spec asks for no NetworkPolicy. An existing one must then be deleted. */
  readonly networkPolicy: NetworkPolicyManifest | null;
  /** The NetworkPolicy of the pods of backups and mirrors. It is null if `networkPolicy` is. */
  readonly auxiliaryPolicy: NetworkPolicyManifest | null;
  readonly statefulSet: StatefulSetManifest;
}

/**
 * Builds all objects that the operator applies for a cluster, in the order of applying them:
 * Services come before the pods that need their names. The Secret with the admin token is not
 * included, because the token is random and created only once (`buildTokenSecret`); pods wait for
 * it.
 */
export function buildResources(
  cluster: RaftCluster,
  workload: Pick<WorkloadRequest, "size" | "firstOrdinal" | "image" | "minAvailable">,
  /** The namespace of the operator's pods, or null if the operator runs outside of Kubernetes. */
  operatorNamespace: string | null = null,
): ClusterResources {
  const { networkPolicy } = cluster.spec;
  return {
    serviceAccount: buildServiceAccount(cluster),
    peerService: buildPeerService(cluster),
    clientService: buildClientService(cluster),
    podDisruptionBudget: cluster.spec.podDisruptionBudget.enabled
      ? buildPodDisruptionBudget(cluster, workload.minAvailable)
      : null,
    networkPolicy:
      networkPolicy === undefined
        ? null
        : buildNetworkPolicy(cluster, networkPolicy, operatorNamespace),
    auxiliaryPolicy:
      networkPolicy === undefined
        ? null
        : buildAuxiliaryPolicy(cluster, networkPolicy, operatorNamespace),
    statefulSet: buildStatefulSet(cluster, workload),
  };
}
