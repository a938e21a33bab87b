import type { RaftCluster } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import { podDisruptionBudgetName, selectorLabels } from "../../crd/names.ts";

export interface PodDisruptionBudgetManifest extends Manifest {
  readonly spec: {
    readonly minAvailable: number;
    readonly unhealthyPodEvictionPolicy: "IfHealthyBudget";
    readonly [field: string]: unknown;
  };
}

/**
 * Lets a drain remove as many pods as the quorum can spare; in clusters of one or two that is none,
 * by design. The number comes from the plan, which knows the members.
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
      // A pod that is not ready may still vote. It may go while enough ready ones are left.
      unhealthyPodEvictionPolicy: "IfHealthyBudget",
      selector: { matchLabels: selectorLabels(cluster.metadata.name) },
    },
  };
}
