import type { RaftCluster } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import { podDisruptionBudgetName, selectorLabels } from "../../crd/names.ts";
import type { PodDisruptionBudgetSpec } from "../../kube-runtime/kube-types.ts";

export interface PodDisruptionBudgetManifest extends Manifest {
  readonly spec: PodDisruptionBudgetSpec & {
    readonly minAvailable: number;
    readonly unhealthyPodEvictionPolicy: "IfHealthyBudget";
  };
}

/**
 * Builds the PodDisruptionBudget, which lets a drain evict as many pods as the quorum can spare. In
 * clusters of one or two members that is none, by design. The caller computes `minAvailable` from
 * the current Raft membership.
 */
export function buildPodDisruptionBudget(
  cluster: RaftCluster,
  minAvailable: number,
): PodDisruptionBudgetManifest {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: ownedMeta(cluster, podDisruptionBudgetName(cluster.metadata.name)),
    spec: {
      minAvailable,
      // A pod that is not ready may still vote, so it may only be evicted while enough ready pods
      // remain.
      unhealthyPodEvictionPolicy: "IfHealthyBudget",
      selector: { matchLabels: selectorLabels(cluster.metadata.name) },
    },
  };
}
