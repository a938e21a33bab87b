import type { RaftCluster } from "../crd/api-types.ts";
import { currentRollout } from "../crd/rollout.ts";
import type { PodObservation } from "./host.ts";

/**
 * Returns which versions of an application's rules the members may switch to. An earlier build
 * cannot start after a switch, so none is allowed while such a build may return.
 *
 * That covers a rollout until it is complete. Once the last voter has the new template, the
 * operator no longer takes it back, but the owner may if that voter fails. It also covers outdated
 * pods, such as those that are about to get the earlier template again.
 */
export function rulesLimitOf(
  cluster: RaftCluster,
  pods: readonly PodObservation[],
): { readonly version: number; readonly isHeld: boolean } {
  const phase = currentRollout(cluster)?.phase;
  const isUnproven = phase === "Canary" || phase === "Rolling" || phase === "Held";
  return {
    version: cluster.spec.maxRulesVersion ?? 0,
    isHeld: isUnproven || pods.some(({ outdatedBy }) => outdatedBy === "spec"),
  };
}
