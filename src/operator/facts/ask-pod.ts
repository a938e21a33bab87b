import { assertNever } from "../../utils/assert.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import type { Credentials } from "../../tls/certificate-folder.ts";
import type { ChannelSecurity } from "../../grpc/unary-client.ts";
import { secureContextOf } from "../../tls/secure-socket.ts";
import { AdminError } from "../admin/admin-client.ts";
import type { AdminApi, NodeStatus, StatusCallOptions } from "../admin/admin-client.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { PodObservation } from "./host.ts";

/**
 * The result of asking one pod's node for its status. If the node does not respond, it is unknown
 * whether it belongs to a cluster.
 */
export type NodeReport =
  | { readonly kind: "answered"; readonly status: NodeStatus }
  | { readonly kind: "unreachable"; readonly reason: string };

export interface PodAnswer {
  readonly report: NodeReport;
  /** The TLS settings with which the node was reached. They are absent or null for plaintext. */
  readonly security?: ChannelSecurity | null;
}

/**
 * The range of volume sizes that the operator sends to a node as its storage limit. A node refuses
 * a size below the minimum, because it could store nothing. It also refuses a size above the
 * maximum, such as the one that a network file system without a size limit reports.
 */
const CLAIM_BYTES_MIN = 64 * 1024 * 1024;
const CLAIM_BYTES_MAX = Number.MAX_SAFE_INTEGER;

/**
 * Asks a pod's node for its status, over TLS or in plaintext as the cluster's status says. If a
 * cluster is older than TLS support and its status has no TLS policy yet, both are tried.
 */
export async function askSecurely(
  admin: Pick<AdminApi, "status">,
  pod: PodObservation,
  {
    cluster,
    certificates,
    request,
  }: {
    readonly cluster: RaftCluster;
    readonly certificates: Credentials | null;
    readonly request: PodRequest;
  },
): Promise<PodAnswer> {
  const ways = waysToReach(pod, cluster, certificates);
  let last: PodAnswer | null = null;
  for (const security of ways) {
    const report = await askPod(admin, pod, { ...request, security });
    last = { report, security };
    if (report.kind === "answered") {
      return last;
    }
  }
  const reason = "it must be reached by TLS, and the operator has no certificate for that";
  return last ?? { report: { kind: "unreachable", reason } };
}

/**
 * Returns the TLS settings with which to try to reach a pod, in order. A null entry stands for
 * plaintext.
 */
function waysToReach(
  { peerAddress }: PodObservation,
  { spec, status }: RaftCluster,
  certificates: Credentials | null,
): readonly (ChannelSecurity | null)[] {
  const host = parseHostPort(peerAddress)?.host;
  const tls: readonly (ChannelSecurity | null)[] =
    certificates === null || host === undefined
      ? []
      : [{ secureContext: secureContextOf(certificates), hosts: [host] }];
  const plaintext = [null];
  if (status?.tls === undefined) {
    return plaintext;
  }
  const { policy, peersByDefault } = status.tls;
  if (policy !== undefined) {
    return policy.peers === "Off" ? plaintext : tls;
  }
  // The resource's status has no TLS policy yet, so it is unknown whether the node expects TLS. If
  // `status.tls.peersByDefault` is recorded nevertheless, it was written when the cluster was
  // created with certificates. No node of such a cluster needs plaintext unless the spec turns TLS
  // off. The operator then does not fall back to plaintext, because an attacker who makes TLS fail
  // would get the admin token.
  const isCreatedWithTls = peersByDefault !== undefined && spec.tls?.peers?.enabled !== false;
  return isCreatedWithTls ? tls : [...tls, ...plaintext];
}

export interface PodRequest extends Omit<StatusCallOptions, "claimBytes"> {
  readonly token: string | null;
  readonly claimBytes: number | null;
}

async function askPod(
  admin: Pick<AdminApi, "status">,
  pod: PodObservation,
  options: PodRequest & { readonly security: ChannelSecurity | null },
): Promise<NodeReport> {
  const { token, security, claimBytes, ...request } = options;
  if (token === null) {
    return { kind: "unreachable", reason: "the admin token does not exist" };
  }
  try {
    const target = { address: pod.adminAddress, token, security };
    const isLimit =
      claimBytes !== null && claimBytes >= CLAIM_BYTES_MIN && claimBytes <= CLAIM_BYTES_MAX;
    const status = await admin.status(target, isLimit ? { ...request, claimBytes } : request);
    return { kind: "answered", status };
  } catch (error) {
    request.signal.throwIfAborted();
    if (error instanceof AdminError) {
      // If the node cannot be reached because its process is in a crash loop, the reason that the
      // process has logged tells the user more than the connection error.
      const isSilent = error.code === "UNREACHABLE" && pod.problem !== null;
      return { kind: "unreachable", reason: isSilent ? pod.problem : describe(error) };
    }
    throw error;
  }
}

/**
 * Describes a failed status call to a node without the details that differ with each attempt. The
 * text appears in the resource's status conditions, and every change there causes a write.
 */
function describe(error: AdminError): string {
  switch (error.detail.code) {
    case "UNREACHABLE":
      return "its admin port does not answer";
    case "UNAUTHENTICATED":
      return "its admin port refuses the cluster's token";
    case "REFUSED":
      return "its admin port refuses to report a status";
    case "INVALID_ANSWER":
      return error.message;
    default:
      return assertNever(error.detail);
  }
}

export function notDialled(pod: PodObservation): NodeReport {
  if (pod.terminating) {
    return { kind: "unreachable", reason: "it is being stopped" };
  }
  return { kind: "unreachable", reason: pod.problem ?? "it has not started yet" };
}

/** Returns why the node itself asks to be restarted, or an empty string if it does not. */
export function restartReasonOf(report: NodeReport): string {
  return report.kind === "answered" && report.status.state === "Assigned"
    ? report.status.restartReason
    : "";
}
