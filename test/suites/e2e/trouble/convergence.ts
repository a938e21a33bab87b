import { RECOVER_FROM } from "../../../../src/operator/crd/api-types.ts";
import { UNCOUNTED_LABEL } from "../../../../src/operator/crd/names.ts";
import { conditionOf, isReady } from "../kubernetes.ts";
import { check } from "../scenario.ts";
import type { Trouble } from "./events.ts";
import {
  claimAt,
  containerOf,
  isServing,
  membersOf,
  nodeIdAt,
  podAt,
  type World,
} from "./world.ts";

/** Returns the first way in which the cluster differs from its spec, or null if there is none. */
export function whyNotConverged(world: World, trouble: Trouble): string | null {
  const { cluster, pods, claims } = world;
  const { replicas } = cluster.spec;
  const members = membersOf(world);
  const { clusterID, recovery } = cluster.status ?? {};
  check(
    clusterID === trouble.before.cluster.status?.clusterID && recovery === undefined,
    "a recovery has abandoned the cluster, although no member was named as down",
  );
  if (cluster.metadata.annotations?.[RECOVER_FROM] !== undefined) {
    return "the request for a recovery is still there";
  }
  if (!isReady(cluster)) {
    return `it is not Ready: ${conditionOf(cluster, "Ready")?.message}`;
  }
  for (const type of ["Degraded", "Stalled"]) {
    const condition = conditionOf(cluster, type);
    if (condition?.status === "True") {
      return `it is ${type}: ${condition.message}`;
    }
  }
  for (const [what, { length }] of Object.entries({ members, pods, claims })) {
    if (length !== replicas) {
      return `it has ${length} ${what} instead of ${replicas}`;
    }
  }
  const doomed = trouble.events.flatMap((event) =>
    event.kind === "replace" || event.kind === "deleteClaim"
      ? nodeIdAt(trouble.before, event.ordinal)
      : [],
  );
  const annotations = Object.entries(cluster.spec.podTemplate?.metadata?.annotations ?? {});
  for (const { nodeID, ordinal, podName, role, ready } of members) {
    const pod = podAt(world, ordinal);
    const flaw = Object.entries({
      "is not a ready voter": role !== "Voter" || !ready || !isServing(pod),
      "has not restarted": trouble.killedContainers.has(containerOf(pod)?.containerID),
      "has not been replaced": doomed.includes(nodeID),
      "has a deleted claim": claimAt(world, ordinal)?.metadata.deletionTimestamp !== undefined,
      "has an older template": annotations.some(
        ([key, value]) => pod?.metadata.annotations?.[key] !== value,
      ),
      "is not counted by the scheduler": UNCOUNTED_LABEL in (pod?.metadata.labels ?? {}),
    }).find(([, applies]) => applies);
    if (flaw !== undefined) {
      return `${podName} ${flaw[0]}`;
    }
  }
  return null;
}
