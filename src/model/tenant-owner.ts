/** The Kubernetes namespace to which a tenant belongs. Names can be reused, but uids cannot. */
export interface TenantOwner {
  readonly namespaceUid: string;
  /**
   * The uid of the RaftCluster's own namespace. If it differs, the data has moved to another place,
   * where the uids of all namespaces may differ too.
   */
  readonly clusterNamespaceUid: string;
}
