import type { RaftCluster } from "../crd/api-types.ts";
import {
  CLIENT_PORT,
  clientServiceName,
  podHost,
  TOKEN_KEY,
  TOKEN_PATH,
  tlsSecretName,
  tokenSecretName,
} from "../crd/names.ts";
import { TLS_PATH } from "../kubernetes-host/manifests/pod-template.ts";
import type {
  EnvVar,
  SecretVolumeSource,
  Volume,
  VolumeMount,
} from "../kube-runtime/kube-types.ts";

export interface ClusterAccess {
  /** The address of the cluster's client Service, which routes to any ready member. */
  readonly endpoint: string;
  readonly env: readonly EnvVar[];
  readonly mounts: readonly VolumeMount[];
  readonly volumes: readonly Volume[];
}

/**
 * Returns the endpoint, variables and volumes that raftctl needs in a pod to read all data of a
 * cluster.
 */
export function clusterAccess(cluster: RaftCluster): ClusterAccess {
  const { name, namespace } = cluster.metadata;
  const secretOf = (secretName: string): SecretVolumeSource => ({
    secretName,
    defaultMode: 0o400,
    optional: true,
  });
  return {
    endpoint: endpointOf(cluster, `${clientServiceName(name)}.${namespace}.svc`),
    env: [
      { name: "RAFT_TLS_DIR", value: TLS_PATH },
      // A member limits concurrent snapshot downloads, but reserves a slot for clients with the
      // admin token. The pod presents that token, so that other clients that are downloading
      // snapshots cannot block a backup.
      { name: "RAFT_ADMIN_TOKEN_FILE", value: `${TOKEN_PATH}/${TOKEN_KEY}` },
    ],
    mounts: [
      { name: "tls", mountPath: TLS_PATH, readOnly: true },
      { name: "admin-token", mountPath: TOKEN_PATH, readOnly: true },
    ],
    volumes: [
      { name: "tls", secret: secretOf(tlsSecretName(name)) },
      { name: "admin-token", secret: secretOf(tokenSecretName(name)) },
    ],
  };
}

/**
 * Returns the client address of each voter, for a program that must be able to avoid a particular
 * member.
 */
export function voterEndpoints(cluster: RaftCluster): readonly string[] {
  return (cluster.status?.members ?? [])
    .filter(({ role }) => role === "Voter")
    .map(({ ordinal }) => endpointOf(cluster, podHost(cluster.metadata, ordinal)));
}

/**
 * Formats a client endpoint for raftctl. A plaintext port needs `http://`, because raftctl uses TLS
 * by default when it has the members' certificate.
 */
function endpointOf({ spec, status }: RaftCluster, host: string): string {
  const isPlaintext = (status?.tls?.policy?.client ?? spec.tls?.client?.mode) === "Off";
  return `${isPlaintext ? "http://" : ""}${host}:${CLIENT_PORT}`;
}
