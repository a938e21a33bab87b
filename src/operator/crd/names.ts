/**
 * Names, labels, annotations and ports of all objects that the operator creates for a cluster. No
 * other code may spell them out.
 */

export interface ClusterKey {
  readonly namespace: string;
  readonly name: string;
}

export function keyText({ namespace, name }: ClusterKey): string {
  return `${namespace}/${name}`;
}

/** The listening ports of every node. */
export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;
export const HTTP_PORT = 2381;
export const ADMIN_PORT = 2382;

/**
 * Users cannot set this label in `podTemplate`, because the schema reserves its prefix. So it
 * selects exactly this cluster's objects.
 */
export const CLUSTER_LABEL = "raft.crabmq.io/cluster";
/** Hash of the pod template. Each pod carries the hash of the template that it was created from. */
export const TEMPLATE_HASH_ANNOTATION = "raft.crabmq.io/template-hash";
/**
 * Hash of the template's input. If it is equal while `TEMPLATE_HASH_ANNOTATION` differs, only the
 * operator's own defaults have changed.
 */
export const TEMPLATE_INPUT_HASH_ANNOTATION = "raft.crabmq.io/template-input-hash";
/** On the StatefulSet: `status.nodeImages`, in case that the status is lost. */
export const NODE_IMAGES_ANNOTATION = "raft.crabmq.io/node-images";
/** On the StatefulSet of a recovered cluster: the lowest ordinal that gets a pod. */
export const FIRST_ORDINAL_ANNOTATION = "raft.crabmq.io/first-ordinal";
/**
 * On the token's Secret: the version of the Secret at which a cluster was last listed as abandoned.
 */
export const ABANDONED_AT_ANNOTATION = "raft.crabmq.io/abandoned-at-version";

/** On the Job of a RaftBackup and its pods: the backup's name. */
export const BACKUP_LABEL = "raft.crabmq.io/backup";
/**
 * On a RaftBackup's pods: the cluster that they connect to. They do not have `CLUSTER_LABEL`, which
 * would count them as members.
 */
export const CLIENT_OF_LABEL = "raft.crabmq.io/client-of";
/** On the pod of a continuous backup: the cluster's name. */
export const ARCHIVE_LABEL = "raft.crabmq.io/archive-of";
/** On a RaftBackup that a schedule made: the cluster's name. */
export const SCHEDULED_LABEL = "raft.crabmq.io/scheduled-for";

/** On the Secret of a RaftUser: the resource's name, which may be too long for a label. */
export const USER_ANNOTATION = "raft.crabmq.io/user";
/** On the same Secret: `status.credentials` as it was when the Secret was written. */
export const CREDENTIALS_ANNOTATION = "raft.crabmq.io/credentials";

/** The field manager for server-side apply, and the value of `app.kubernetes.io/managed-by`. */
export const OPERATOR_NAME = "raft-operator";
export const CONTAINER_NAME = "node";
export const DATA_VOLUME_NAME = "data";
/**
 * The key of the admin token in its Secret, which is also the name of the file that a node reads.
 */
export const TOKEN_KEY = "token";
/** Where each pod of a cluster has that file. */
export const TOKEN_PATH = "/etc/raft/admin-token";
/** In the same Secret: the ids of clusters that were replaced, one on each line. */
export const ABANDONED_KEY = "abandoned-clusters";

export function statefulSetName(clusterName: string): string {
  return clusterName;
}

/** The headless Service, which has an address for every pod, ready or not. */
export function peerServiceName(clusterName: string): string {
  return `${clusterName}-peers`;
}

/** The Service for clients, with ready pods only. */
export function clientServiceName(clusterName: string): string {
  return `${clusterName}-client`;
}

export function podDisruptionBudgetName(clusterName: string): string {
  return clusterName;
}

/**
 * Never just the cluster's name: a cluster called `default` must not change its namespace's
 * ServiceAccount.
 */
export function serviceAccountName(clusterName: string): string {
  return `${clusterName}-node`;
}

export function tokenSecretName(clusterName: string): string {
  return `${clusterName}-admin-token`;
}

/** On a volume claim: the uid of the RaftCluster whose snapshot is restored to it. */
export const RESTORED_FOR_ANNOTATION = "raft.crabmq.io/restored-for";
/** On the same claim, once it holds the whole snapshot. */
export const RESTORED_ANNOTATION = "raft.crabmq.io/restored";

/** The Job that makes a RaftBackup. */
export function backupJobName(backupName: string): string {
  return `${backupName}-backup`;
}

/** The Deployment of a continuous backup. */
export function archiveName(clusterName: string): string {
  return `${clusterName}-archive`;
}

/** The Secret in which cert-manager keeps the certificate that it issues for the cluster. */
export function issuedSecretName(clusterName: string): string {
  return `${clusterName}-issued-tls`;
}

/** What every node loads: its certificate, the key, and whom it trusts. */
export function tlsSecretName(clusterName: string): string {
  return `${clusterName}-tls`;
}

/** The cluster's own CA with its key. No pod mounts it. */
export function authoritySecretName(clusterName: string): string {
  return `${clusterName}-authority`;
}

/** The CA that signs for clients only, with its key. No pod mounts it. */
export function usersSecretName(clusterName: string): string {
  return `${clusterName}-users`;
}

/** A certificate of that CA, for this user. */
export function userSecretName(clusterName: string, user: string): string {
  return `${clusterName}-user-${user}`;
}

export function podName(clusterName: string, ordinal: number): string {
  return `${clusterName}-${ordinal}`;
}

/** The ordinal of this cluster's pod; null for any other name. */
export function podOrdinal(clusterName: string, name: string): number | null {
  return ordinalAfter(`${clusterName}-`, name);
}

export function claimName(clusterName: string, ordinal: number): string {
  return `${DATA_VOLUME_NAME}-${clusterName}-${ordinal}`;
}

/** The ordinal of this cluster's volume claim; null for any other name. */
export function claimOrdinal(clusterName: string, name: string): number | null {
  return ordinalAfter(`${DATA_VOLUME_NAME}-${clusterName}-`, name);
}

/**
 * The stable host name of a pod: `<pod>.<service>.<namespace>.svc`, which works with any cluster
 * domain.
 */
export function podHost(cluster: ClusterKey, ordinal: number): string {
  return `${podName(cluster.name, ordinal)}.${peerServiceName(cluster.name)}.${cluster.namespace}.svc`;
}

export function peerAddress(cluster: ClusterKey, ordinal: number): string {
  return `${podHost(cluster, ordinal)}:${PEER_PORT}`;
}

export function adminAddress(cluster: ClusterKey, ordinal: number): string {
  return `${podHost(cluster, ordinal)}:${ADMIN_PORT}`;
}

/**
 * Selects the cluster's pods and claims. A StatefulSet's selector is immutable, so no label may
 * ever be added here.
 */
export function selectorLabels(clusterName: string): Readonly<Record<string, string>> {
  return { [CLUSTER_LABEL]: clusterName };
}

/** The selector as text, for `status.selector` (the scale subresource) and for lists. */
export function selectorText(clusterName: string): string {
  return `${CLUSTER_LABEL}=${clusterName}`;
}

/**
 * The labels of all objects of the cluster. They contain no version, because a new one would change
 * the pod template with each operator.
 */
export function objectLabels(clusterName: string): Readonly<Record<string, string>> {
  return {
    "app.kubernetes.io/name": "raftcluster",
    "app.kubernetes.io/instance": clusterName,
    "app.kubernetes.io/component": "node",
    "app.kubernetes.io/managed-by": OPERATOR_NAME,
    ...selectorLabels(clusterName),
  };
}

function ordinalAfter(prefix: string, name: string): number | null {
  if (!name.startsWith(prefix)) {
    return null;
  }
  const text = name.slice(prefix.length);
  return /^(0|[1-9][0-9]{0,8})$/.test(text) ? Number(text) : null;
}
