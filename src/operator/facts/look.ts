import type { StoredCertificates } from "../cluster-certificates/certificate-store.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { Host, HostObservation, PodObservation, SharedFiles } from "./host.ts";

/**
 * One observation of a cluster as its host (Kubernetes or this computer) sees it, with the
 * credentials that are needed to call its nodes.
 */
export interface Look extends HostObservation, Pick<SharedFiles, "retained" | "admission"> {
  /**
   * The token for the nodes' admin ports. It is null if there is no node to call, or until the
   * operator has created the token.
   */
  readonly adminToken: string | null;
  /**
   * The ids of the clusters that were replaced after losing their quorum, as the nodes see them.
   * The list is empty if there is no node to call.
   */
  readonly abandonedClusterIds: readonly string[];
  /**
   * The certificates that the nodes load, or null if they have none or there is no node to call.
   */
  readonly certificates: StoredCertificates | null;
}

/**
 * Reads a cluster's current state from Kubernetes or the local machine. Returns null if the
 * resource does not exist.
 *
 * @throws HostError if the state cannot be read.
 */
export async function look(host: Host, key: ClusterKey, signal: AbortSignal): Promise<Look | null> {
  const seen = await host.observe(key, signal);
  if (seen === null) {
    return null;
  }
  const { cluster } = seen;
  const hasNodes = podsToAsk(seen).length > 0;
  const shared = hasNodes
    ? await host.sharedFiles(cluster, signal)
    : { adminToken: null, abandonedClusterIds: [] };
  const certificates =
    hasNodes && cluster.status?.tls !== undefined
      ? await host.certificates.read(cluster, signal)
      : null;
  const pods = seen.pods.toSorted((one, other) => one.ordinal - other.ordinal);
  return { ...seen, ...shared, pods, certificates };
}

/**
 * Returns the running pods whose nodes should be asked for their status. While the resource is
 * being deleted, no node is asked.
 */
export function podsToAsk({ cluster, pods }: HostObservation): readonly PodObservation[] {
  return cluster.metadata.deletionTimestamp === undefined
    ? pods.filter((pod) => pod.running && !pod.terminating)
    : [];
}
