import { hasCertificates, type RaftCluster } from "../../crd/api-types.ts";
import { ownedMeta, type Manifest } from "./manifest.ts";
import {
  ADMIN_PORT,
  CLIENT_PORT,
  clientServiceName,
  HTTP_PORT,
  PEER_PORT,
  peerServiceName,
  selectorLabels,
} from "../../crd/names.ts";
import type { ServiceSpec } from "../../kube-runtime/kube-types.ts";

export interface ServiceManifest extends Manifest {
  readonly spec: ServiceSpec & Required<Pick<ServiceSpec, "ports" | "selector">>;
}

/**
 * Builds the headless Service that gives every pod a host name, for peers and for the operator. It
 * includes pods that are not ready, because a member becomes ready only after it has found its
 * peers, and a node that is not a member yet only after the operator has reached it.
 */
export function buildPeerService(cluster: RaftCluster): ServiceManifest {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: ownedMeta(cluster, peerServiceName(cluster.metadata.name)),
    spec: {
      type: "ClusterIP",
      clusterIP: "None",
      publishNotReadyAddresses: true,
      selector: selectorLabels(cluster.metadata.name),
      ports: [
        { name: "peer", port: PEER_PORT, targetPort: "peer", protocol: "TCP" },
        { name: "admin", port: ADMIN_PORT, targetPort: "admin", protocol: "TCP" },
        { name: "http", port: HTTP_PORT, targetPort: "http", protocol: "TCP" },
      ],
    },
  };
}

/**
 * Builds the Service that clients connect to. It routes only to ready pods, so never to a node that
 * is not a member yet, is still joining, or has been removed.
 */
export function buildClientService(cluster: RaftCluster): ServiceManifest {
  const {
    type = "ClusterIP",
    annotations: given,
    ipFamilyPolicy,
    appProtocol = protocolOf(cluster),
  } = cluster.spec.clientService ?? {};
  const metadata = ownedMeta(cluster, clientServiceName(cluster.metadata.name));
  const annotations =
    appProtocol === "https" && type === "LoadBalancer" ? { ...azureProbe(given), ...given } : given;
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: annotations === undefined ? metadata : { ...metadata, annotations },
    spec: {
      type,
      ...(ipFamilyPolicy === undefined ? {} : { ipFamilyPolicy }),
      selector: selectorLabels(cluster.metadata.name),
      ports: [
        {
          name: "client",
          port: CLIENT_PORT,
          targetPort: "client",
          protocol: "TCP",
          appProtocol,
        },
      ],
    },
  };
}

/**
 * Returns the protocol that gateways and service meshes should assume for the client port. A port
 * that accepts both TLS and plaintext is plain TCP, because Istio would otherwise parse a client's
 * TLS handshake as HTTP/2.
 */
function protocolOf(cluster: RaftCluster): string {
  const { tls } = cluster.spec;
  const mode =
    tls?.client?.mode ?? (tls !== undefined || hasCertificates(cluster) ? "Allow" : "Off");
  return { Off: "kubernetes.io/h2c", Allow: "tcp", Require: "https" }[mode];
}

/**
 * Returns the annotation that makes an Azure load balancer use a TCP health probe, unless the user
 * has configured the probe. With `appProtocol: https`, Azure would request `/`, which no member
 * serves, and consider all members down. Azure's annotation for one port overrides `appProtocol`,
 * which overrides its annotation for all ports.
 */
function azureProbe(
  given: Readonly<Record<string, string>> = {},
): Readonly<Record<string, string>> {
  const allPorts = "service.beta.kubernetes.io/azure-load-balancer-health-probe";
  const onePort = `service.beta.kubernetes.io/port_${CLIENT_PORT}_health-probe`;
  const hasPath = `${allPorts}-request-path` in given || `${onePort}_request-path` in given;
  return hasPath ? {} : { [`${onePort}_protocol`]: given[`${allPorts}-protocol`] ?? "tcp" };
}
