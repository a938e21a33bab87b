import { assertNever } from "../../utils/assert.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import type { Credentials } from "../../tls/certificate-folder.ts";
import type { TlsPolicy } from "../../tls/policy.ts";
import type { ChannelSecurity } from "../../grpc/unary-client.ts";
import { secureContextOf } from "../../tls/secure-socket.ts";
import { AdminError } from "./admin-client.ts";
import type { AdminApi, CheckSchedule, NodeStatus, StatusCallOptions } from "./admin-client.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { HistoryBounds } from "../crd/compaction.ts";
import type { PodObservation } from "./host.ts";

/** The result of asking one pod. A pod that does not answer is neither assigned nor unassigned. */
export type NodeReport =
  | { readonly kind: "answered"; readonly status: NodeStatus }
  | { readonly kind: "unreachable"; readonly reason: string };

export interface PodAnswer {
  readonly report: NodeReport;
  /** How the node was reached. Default: plaintext. */
  readonly security?: ChannelSecurity | null;
}

/**
 * A node refuses smaller limits, with which it could store nothing, and larger ones, which a
 * network's file system without a size has.
 */
const CLAIM_BYTES_MIN = 64 * 1024 * 1024;
const CLAIM_BYTES_MAX = Number.MAX_SAFE_INTEGER;

/**
 * Asks by TLS or in plaintext. While the status of a cluster from before TLS does not say what is
 * used, it is whatever works.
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
  const reason = "it must be reached by TLS, and the operator has no certificate for that yet";
  return last ?? { report: { kind: "unreachable", reason } };
}

/** Null is plaintext. */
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
  // Recorded before the policy only if the cluster was created with certificates. Then no node
  // needs plaintext, and whoever makes TLS fail must not get the token.
  const isCreatedWithTls = peersByDefault !== undefined && spec.tls?.peers?.enabled !== false;
  return isCreatedWithTls ? tls : [...tls, ...plaintext];
}

export interface PodRequest {
  readonly token: string | null;
  readonly deadlineMs: number;
  readonly claimBytes: number | null;
  readonly peerPlaces: NonNullable<StatusCallOptions["peerPlaces"]>;
  readonly scaleCommand: string;
  readonly historyBounds: HistoryBounds | undefined;
  readonly historyBoundsAreDefault: boolean;
  readonly tlsPolicy: TlsPolicy | undefined;
  readonly abandonedClusterIds: readonly string[] | undefined;
  readonly checkSchedule?: CheckSchedule | undefined;
  readonly signal: AbortSignal;
}

async function askPod(
  admin: Pick<AdminApi, "status">,
  pod: PodObservation,
  options: PodRequest & { readonly security: ChannelSecurity | null },
): Promise<NodeReport> {
  const { token, deadlineMs, claimBytes, peerPlaces, scaleCommand, signal } = options;
  const { historyBounds, historyBoundsAreDefault, tlsPolicy } = options;
  const { abandonedClusterIds, checkSchedule, security } = options;
  if (token === null) {
    return { kind: "unreachable", reason: "the admin token does not exist yet" };
  }
  try {
    const target = { address: pod.adminAddress, token, security };
    const status = await admin.status(target, {
      deadlineMs,
      signal,
      peerPlaces,
      ...(claimBytes === null || claimBytes < CLAIM_BYTES_MIN || claimBytes > CLAIM_BYTES_MAX
        ? {}
        : { claimBytes }),
      scaleCommand,
      ...(historyBounds === undefined ? {} : { historyBounds, historyBoundsAreDefault }),
      ...(tlsPolicy === undefined ? {} : { tlsPolicy }),
      ...(abandonedClusterIds === undefined ? {} : { abandonedClusterIds }),
      ...(checkSchedule === undefined ? {} : { checkSchedule }),
    });
    return { kind: "answered", status };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof AdminError) {
      // A process in a crash loop has logged the reason.
      const isSilent = error.code === "UNREACHABLE" && pod.problem !== null;
      return { kind: "unreachable", reason: isSilent ? pod.problem : describe(error) };
    }
    throw error;
  }
}

/**
 * Leaves out details that differ with each attempt: the text appears in conditions, and every
 * change of a condition is a write.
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

/** Why the node itself asks for a restart; empty if it does not. */
export function restartReasonOf(report: NodeReport): string {
  return report.kind === "answered" && report.status.state === "Assigned"
    ? (report.status.restartReason ?? "")
    : "";
}
