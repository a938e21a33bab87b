import type { RaftCluster, RaftClusterSpec } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import {
  ADMIN_PORT,
  ARCHIVE_LABEL,
  CLIENT_OF_LABEL,
  CLIENT_PORT,
  CLUSTER_LABEL,
  HTTP_PORT,
  OPERATOR_NAME,
  PEER_PORT,
  selectorLabels,
} from "../../crd/names.ts";
import type { NetworkPolicyIngressRule, NetworkPolicySpec } from "../../kube-runtime/kube-types.ts";

type PolicySpec = NonNullable<RaftClusterSpec["networkPolicy"]>;

export interface NetworkPolicyManifest extends Manifest {
  readonly spec: NetworkPolicySpec & {
    readonly ingress: readonly NetworkPolicyIngressRule[];
  };
}

export function networkPolicyName(clusterName: string): string {
  return clusterName;
}

/** A cluster's name has no dot, so this name cannot be that of another cluster's policy. */
export function auxiliaryPolicyName(clusterName: string): string {
  return `${clusterName}.auxiliary`;
}

/**
 * Builds the NetworkPolicy of the members' pods. If the operator's namespace is unknown, the admin
 * port (through which the operator controls the nodes) has to stay open to everybody, and only the
 * admin token and certificates protect it.
 */
export function buildNetworkPolicy(
  cluster: RaftCluster,
  { clients, metrics }: PolicySpec,
  operatorNamespace: string | null,
): NetworkPolicyManifest {
  const members = { podSelector: { matchLabels: selectorLabels(cluster.metadata.name) } };
  const operators = operatorNamespace === null ? [] : [inNamespace(operatorNamespace)];
  const backups = { podSelector: { matchLabels: { [CLIENT_OF_LABEL]: cluster.metadata.name } } };
  const openPorts = [
    ...(metrics === undefined ? [HTTP_PORT] : []),
    ...(clients === undefined ? [CLIENT_PORT] : []),
    ...(operatorNamespace === null ? [ADMIN_PORT] : []),
  ];
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: ownedMeta(cluster, networkPolicyName(cluster.metadata.name)),
    spec: {
      ...members,
      policyTypes: ["Ingress"],
      ingress: [
        { ports: tcp(CLIENT_PORT, PEER_PORT, ADMIN_PORT), from: [members] },
        ...(operators.length === 0 ? [] : [{ ports: tcp(ADMIN_PORT), from: operators }]),
        // This ingress rule allows everybody to reach the ports that the spec does not restrict. It
        // is left out if there are no such ports, because a NetworkPolicy rule without ports would
        // open all ports.
        ...(openPorts.length === 0 ? [] : [{ ports: tcp(...openPorts) }]),
        ...(metrics === undefined ? [] : [{ ports: tcp(HTTP_PORT), from: [...metrics, members] }]),
        ...(clients === undefined
          ? []
          : [{ ports: tcp(CLIENT_PORT), from: [...clients, backups] }]),
      ],
    },
  };
}

/**
 * Builds the NetworkPolicy of the pods of a cluster's backups, restores and mirrors. The operator
 * reads their status from the port of the metrics, which therefore stays open to everybody if the
 * operator's namespace is unknown.
 */
export function buildAuxiliaryPolicy(
  cluster: RaftCluster,
  { metrics }: PolicySpec,
  operatorNamespace: string | null,
): NetworkPolicyManifest {
  const { name } = cluster.metadata;
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: ownedMeta(cluster, auxiliaryPolicyName(name)),
    spec: {
      // The pods of all releases have these labels, so no pod has to be replaced to be selected.
      podSelector: {
        matchLabels: {
          "app.kubernetes.io/managed-by": OPERATOR_NAME,
          "app.kubernetes.io/instance": name,
        },
        matchExpressions: [{ key: CLUSTER_LABEL, operator: "DoesNotExist" }],
      },
      policyTypes: ["Ingress"],
      ingress: [
        // A new pod of the continuous backup fetches the buffered changes from the old one.
        {
          ports: tcp(PEER_PORT),
          from: [{ podSelector: { matchLabels: { [ARCHIVE_LABEL]: name } } }],
        },
        metrics === undefined || operatorNamespace === null
          ? { ports: tcp(HTTP_PORT) }
          : { ports: tcp(HTTP_PORT), from: [...metrics, inNamespace(operatorNamespace)] },
      ],
    },
  };
}

function inNamespace(name: string): NonNullable<NetworkPolicyIngressRule["from"]>[number] {
  return { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } };
}

function tcp(...ports: readonly number[]): NonNullable<NetworkPolicyIngressRule["ports"]> {
  return ports.map((port) => ({ port, protocol: "TCP" }));
}
