import type { MemberStatus, RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { claimName, CONTAINER_NAME, podName } from "../../../../src/operator/crd/names.ts";
import type {
  Claim,
  ContainerStatus,
  Pod,
} from "../../../../src/operator/kube-runtime/kube-types.ts";
import type { ClusterRef } from "../clients.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { check } from "../scenario.ts";

/** What Kubernetes says about a cluster that has a namespace to itself. */
export interface World {
  readonly cluster: RaftCluster;
  readonly pods: readonly Pod[];
  readonly claims: readonly Claim[];
}

export async function readWorld(kubernetes: Kubernetes, { namespace }: ClusterRef): Promise<World> {
  const objects = await kubernetes.list<RaftCluster | Pod | Claim>("raftclusters,pods,pvc", {
    namespace,
  });
  const cluster = objects.find((one): one is RaftCluster => one.kind === "RaftCluster");
  check(cluster !== undefined, "the cluster is gone");
  return {
    cluster,
    pods: objects.filter((one): one is Pod => one.kind === "Pod"),
    claims: objects.filter((one): one is Claim => one.kind === "PersistentVolumeClaim"),
  };
}

export function membersOf({ cluster }: World): readonly MemberStatus[] {
  return cluster.status?.members ?? [];
}

export function nodeIdAt(world: World, ordinal: number): string | undefined {
  return membersOf(world).find((member) => member.ordinal === ordinal)?.nodeID;
}

/** Returns the pod with this ordinal, unless it is missing or terminating. */
export function podAt({ cluster, pods }: World, ordinal: number): Pod | undefined {
  const name = podName(cluster.metadata.name, ordinal);
  return pods.find(
    ({ metadata }) => metadata.name === name && metadata.deletionTimestamp === undefined,
  );
}

export function claimAt({ cluster, claims }: World, ordinal: number): Claim | undefined {
  return claims.find(({ metadata }) => metadata.name === claimName(cluster.metadata.name, ordinal));
}

/** Returns the only Kubernetes node that can use this ordinal's volume, as each node is a zone. */
export function machineAt(world: World, ordinal: number): string | undefined {
  return claimAt(world, ordinal)?.metadata.annotations?.["volume.kubernetes.io/selected-node"];
}

export function containerOf(pod: Pod | undefined): ContainerStatus | undefined {
  return pod?.status?.containerStatuses?.find(({ name }) => name === CONTAINER_NAME);
}

/** Whether the client Service sends connections to this pod. */
export function isServing(pod: Pod | undefined): boolean {
  const ready = pod?.status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "True" && pod?.metadata.deletionTimestamp === undefined;
}

/** Returns the scheduler's reason why the pod has no Kubernetes node, or an empty text. */
export function schedulerMessage(pod: Pod | undefined): string {
  return pod?.status?.conditions?.find(({ type }) => type === "PodScheduled")?.message ?? "";
}
