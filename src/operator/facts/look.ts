import type { StoredCertificates } from "../cluster-certificates/certificate-store.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { Host, HostObservation, PodObservation } from "./host.ts";

/** What the host knows of a cluster, and what it takes to ask its nodes. */
export interface Look extends HostObservation {
  /** Null if there is no node to ask, or before the first `ensure`. */
  readonly adminToken: string | null;
  /** The clusters that the nodes are told are abandoned. Empty if there is no node to ask. */
  readonly abandonedClusterIds: readonly string[];
  /** What the nodes load; null if there is no node to ask, or if they have no certificates. */
  readonly certificates: StoredCertificates | null;
}

/**
 * Reads the current state from the host. Returns null if the resource does not exist.
 *
 * @throws HostError if the host cannot be read.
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

/** During a deletion no node is asked. */
export function podsToAsk({ cluster, pods }: HostObservation): readonly PodObservation[] {
  return cluster.metadata.deletionTimestamp === undefined
    ? pods.filter((pod) => pod.running && !pod.terminating)
    : [];
}
