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
 * The label with the cluster's name. Users cannot set it in `podTemplate`, because the schema
 * reserves its prefix, so it selects exactly this cluster's objects.
 */
export const CLUSTER_LABEL = "raft.crabmq.io/cluster";
/**
 * A label on a member's pod that the cluster's topology spread constraints do not count, because
 * the pod will not stay, or would keep a member from its volume. `members/spread.ts` decides which
 * pods have it.
 */
export const UNCOUNTED_LABEL = "raft.crabmq.io/uncounted";
/** When `UNCOUNTED_LABEL` was last written. A new value makes the scheduler retry the pod. */
export const UNCOUNTED_AT_ANNOTATION = "raft.crabmq.io/uncounted-at";
/**
 * An annotation with the hash of the pod template. Each pod carries the hash of the template that
 * it was created from.
 */
export const TEMPLATE_HASH_ANNOTATION = "raft.crabmq.io/template-hash";
/**
 * An annotation with the hash of the inputs (spec and image) from which the pod template was built.
 * If this hash is unchanged although the template differs, only the operator's own defaults have
 * changed.
 */
export const TEMPLATE_INPUT_HASH_ANNOTATION = "raft.crabmq.io/template-input-hash";
/**
 * An annotation on the StatefulSet that records which CPU architectures the node image supports. It
 * is a copy of `status.nodeImages`, in case the resource's status is lost.
 */
export const NODE_IMAGES_ANNOTATION = "raft.crabmq.io/node-images";
/**
 * An annotation on the StatefulSet of a cluster that was recovered after losing its quorum. It
 * holds the lowest ordinal that gets a pod.
 */
export const FIRST_ORDINAL_ANNOTATION = "raft.crabmq.io/first-ordinal";
/**
 * An annotation on the StatefulSet or on a volume claim. It records what the operator has requested
 * for fields that admission may have changed.
 */
export const REQUESTED_ANNOTATION = "raft.crabmq.io/requested";
/**
 * An annotation on the admin token's Secret, which also lists the clusters that were replaced after
 * losing their quorum. It holds the resource version that the Secret had when a cluster was last
 * added to that list.
 */
export const ABANDONED_AT_ANNOTATION = "raft.crabmq.io/abandoned-at-version";
/** An annotation with the cluster's id, on the Secrets with its CAs and admin token. */
export const CLUSTER_ID_ANNOTATION = "raft.crabmq.io/cluster-id";
/** An annotation on the same Secrets, with the part of the status that outlives the resource. */
export const RETAINED_ANNOTATION = "raft.crabmq.io/retained-status";
/** An annotation that exempts an object from `spec.deletionProtection` if it holds its uid. */
export const DELETABLE_ANNOTATION = "raft.crabmq.io/deletable";
/** An annotation that the policy behind `spec.deletionProtection` refuses in a dry run. */
export const PROTECTION_PROBE_ANNOTATION = "raft.crabmq.io/protection-probe";

/** A label on the Job of a RaftBackup and on its pods. It holds the backup's name. */
export const BACKUP_LABEL = "raft.crabmq.io/backup";
/**
 * A label on the pods of backups and mirrors that names the cluster they connect to. These pods do
 * not have `CLUSTER_LABEL`, because it would make them count as members.
 */
export const CLIENT_OF_LABEL = "raft.crabmq.io/client-of";
/** A label on the pod of a continuous backup. It holds the cluster's name. */
export const ARCHIVE_LABEL = "raft.crabmq.io/archive-of";
/** A label on the Deployment and the pod of a RaftMirror. It holds the mirror's name. */
export const MIRROR_LABEL = "raft.crabmq.io/mirror";
/** A label on each RaftBackup that a schedule has created. It holds the cluster's name. */
export const SCHEDULED_LABEL = "raft.crabmq.io/scheduled-for";

/**
 * An annotation on the Secret of a RaftUser. It holds the RaftUser's name, which may be too long
 * for a label.
 */
export const USER_ANNOTATION = "raft.crabmq.io/user";
/**
 * An annotation on the Secret with a RaftUser's password or certificate. It holds a copy of the
 * RaftUser's `status.credentials` from the time at which the Secret was written.
 */
export const CREDENTIALS_ANNOTATION = "raft.crabmq.io/credentials";

/** The field manager for server-side apply, and the value of `app.kubernetes.io/managed-by`. */
export const OPERATOR_NAME = "raft-operator";
export const CONTAINER_NAME = "node";
export const DATA_VOLUME_NAME = "data";
/**
 * The key of the admin token in its Secret, which is also the name of the file that a node reads.
 */
export const TOKEN_KEY = "token";
/** The path at which each pod of a cluster mounts the admin token's Secret. */
export const TOKEN_PATH = "/etc/raft/admin-token";
/**
 * The key in the admin token's Secret that lists the ids of abandoned clusters, one per line. A
 * cluster is abandoned when it has lost its quorum for good and a new cluster replaces it.
 */
export const ABANDONED_KEY = "abandoned-clusters";
/** The key in the admin token's Secret that has the record of the latest admission of clients. */
export const ADMISSION_KEY = "admission";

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
 * Returns the name of the pods' ServiceAccount. It has a suffix so that a cluster called `default`
 * does not overwrite its namespace's default ServiceAccount.
 */
export function serviceAccountName(clusterName: string): string {
  return `${clusterName}-node`;
}

export function tokenSecretName(clusterName: string): string {
  return `${clusterName}-admin-token`;
}

/**
 * An annotation on a volume claim that a snapshot is restored to. It holds the uid of the
 * RaftCluster that the restore is for.
 */
export const RESTORED_FOR_ANNOTATION = "raft.crabmq.io/restored-for";
/**
 * An annotation that is set on a volume claim once a snapshot has been completely restored to it.
 */
export const RESTORED_ANNOTATION = "raft.crabmq.io/restored";
/** An annotation on a restored volume claim with the hash of its `spec.bootstrap.restore`. */
export const RESTORED_SPEC_ANNOTATION = "raft.crabmq.io/restored-spec";
/** An annotation on a restored volume claim with the cluster id in the backup, if that is known. */
export const RESTORED_FROM_ANNOTATION = "raft.crabmq.io/restored-from";

/** The Job that makes a RaftBackup. */
export function backupJobName(backupName: string): string {
  return `${backupName}-backup`;
}

/** The Deployment of a continuous backup. */
export function archiveName(clusterName: string): string {
  return `${clusterName}-archive`;
}

export function mirrorDeploymentName(mirrorName: string): string {
  return `${mirrorName}-mirror`;
}

/** The Secret in which cert-manager keeps the certificate that it issues for the cluster. */
export function issuedSecretName(clusterName: string): string {
  return `${clusterName}-issued-tls`;
}

/**
 * Returns the name of the Secret that every node loads, with its certificate, its key and the
 * trusted CAs.
 */
export function tlsSecretName(clusterName: string): string {
  return `${clusterName}-tls`;
}

/** Returns the name of the Secret with the cluster's own CA and that CA's key. No pod mounts it. */
export function authoritySecretName(clusterName: string): string {
  return `${clusterName}-authority`;
}

/**
 * Returns the name of the Secret with the CA that signs only client certificates, and that CA's
 * key. No pod mounts it.
 */
export function usersSecretName(clusterName: string): string {
  return `${clusterName}-users`;
}

/** Returns the names of the Secrets that are retained with the volumes. */
export function retainedSecretNames(clusterName: string): readonly string[] {
  return [tokenSecretName, authoritySecretName, usersSecretName].map((name) => name(clusterName));
}

/** The key of the new credentials in the Secret of a rotation. */
export const PENDING_KEY = "pending.json";

/** Returns the name of the Secret with the new credentials of a rotation. No pod mounts it. */
export function rotationSecretName(clusterName: string): string {
  return `${clusterName}-rotation`;
}

/** Returns the names of the retained Secrets, and of the one that a rotation adds to them. */
export function keptSecretNames(clusterName: string): readonly string[] {
  return [...retainedSecretNames(clusterName), rotationSecretName(clusterName)];
}

/** Returns the name of the Secret with this user's client certificate. */
export function userSecretName(clusterName: string, user: string): string {
  return `${clusterName}-user-${user}`;
}

/** Returns the name of the RaftUser and Secret that a new cluster gets for applications. */
export function appUserName(clusterName: string): string {
  return `${clusterName}-app`;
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

/**
 * Returns the label selector of the cluster's pods as text, for `status.selector` (the scale
 * subresource) and for list requests.
 */
export function selectorText(clusterName: string): string {
  return `${CLUSTER_LABEL}=${clusterName}`;
}

/**
 * Returns the labels of all objects of the cluster. They contain no version, because each operator
 * upgrade would then change the pod template.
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

/** Selects the members of a cluster together with the pods of its backups and mirrors. */
export function instanceSelectorText(clusterName: string): string {
  return `app.kubernetes.io/managed-by=${OPERATOR_NAME},app.kubernetes.io/instance=${clusterName}`;
}

function ordinalAfter(prefix: string, name: string): number | null {
  if (!name.startsWith(prefix)) {
    return null;
  }
  const text = name.slice(prefix.length);
  return /^(0|[1-9][0-9]{0,8})$/.test(text) ? Number(text) : null;
}
