import type { RaftCluster, RaftClusterSpec } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import {
  ADMIN_PORT,
  CLIENT_OF_LABEL,
  CLIENT_PORT,
  HTTP_PORT,
  PEER_PORT,
  selectorLabels,
} from "../../crd/names.ts";

type PolicySpec = NonNullable<RaftClusterSpec["networkPolicy"]>;

interface IngressRule {
  readonly ports: readonly { readonly port: number; readonly protocol: "TCP" }[];
  /** The sources that may connect. If it is absent or empty, everybody may. */
  readonly from?: NonNullable<PolicySpec["clients"]>;
}

export interface NetworkPolicyManifest extends Manifest {
  readonly spec: {
    readonly ingress: readonly IngressRule[];
    readonly [field: string]: unknown;
  };
}

export function networkPolicyName(clusterName: string): string {
  return clusterName;
}

/**
 * Builds the NetworkPolicy of a cluster's pods. If the operator's namespace is unknown, the admin
 * port (through which the operator controls the nodes) has to stay open to everybody, and only the
 * admin token and certificates protect it.
 */
export function buildNetworkPolicy(
  cluster: RaftCluster,
  { clients, metrics }: PolicySpec,
  operatorNamespace: string | null,
): NetworkPolicyManifest {
  const members = { podSelector: { matchLabels: selectorLabels(cluster.metadata.name) } };
  const operators =
    operatorNamespace === null
      ? []
      : [
          {
            namespaceSelector: {
              matchLabels: { "kubernetes.io/metadata.name": operatorNamespace },
            },
          },
        ];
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

function tcp(...ports: readonly number[]): IngressRule["ports"] {
  return ports.map((port) => ({ port, protocol: "TCP" }));
}
