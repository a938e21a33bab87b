import { parseHostPort } from "../../utils/host-port.ts";
import type { MemberCertificates } from "../cluster-certificates/certificate-keeper.ts";
import type { MemberReport } from "../cluster-certificates/plan-certificates.ts";
import type { ClusterObservation } from "./ask.ts";
import { mergeRevoked, type RevokedName } from "../../tls/revoked-names.ts";

/**
 * Collects which certificates the cluster's pods have loaded. This decides when the next
 * certificates can be rolled out.
 */
export function memberCertificates(observation: ClusterObservation): MemberCertificates {
  const { pods } = observation;
  const old = pods.find(
    ({ report }) => report.kind === "answered" && report.status.tls?.trustsIntermediates === false,
  );
  return {
    host: parseHostPort(pods[0]?.pod.peerAddress ?? "")?.host ?? null,
    needsRoot: old?.pod.name ?? null,
    reports: reportsOf(observation),
  };
}

function reportsOf({ pods }: ClusterObservation): readonly MemberReport[] {
  return pods
    .filter(({ pod }) => pod.running && !pod.terminating)
    .flatMap(({ pod, report }): readonly MemberReport[] => {
      if (report.kind === "unreachable") {
        return [{ name: pod.name, leaf: null, trusted: [], clientAuthorities: [] }];
      }
      const { tls } = report.status;
      // A pod that was created before the cluster got TLS certificates has loaded none, so it is
      // left out of the reports that a certificate rotation waits for.
      return tls === undefined || (tls.certificate === null && !pod.upToDate)
        ? []
        : [
            {
              name: pod.name,
              leaf: tls.certificate ?? "",
              trusted: tls.trusted,
              clientAuthorities: tls.clientAuthorities,
              ...(report.status.credentials?.outdatedStreams ? { isRenewing: true } : {}),
            },
          ];
    });
}

export function reportedRevocations({ pods }: ClusterObservation): readonly RevokedName[] {
  return mergeRevoked(
    pods.flatMap(({ report }) =>
      report.kind === "answered" ? (report.status.tls?.revokedNames ?? []) : [],
    ),
  );
}
