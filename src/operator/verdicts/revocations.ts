import { includesRevoked, type RevokedName } from "../../tls/revoked-names.ts";
import { someNames } from "../../utils/some-names.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { PodObservation } from "../facts/host.ts";
import { reportedRevocations } from "../facts/member-certificates.ts";

const NAMED_MAX = 5;

/** The revocations of client certificates, and the pods that have to be sent them. */
export interface RevocationPlan {
  readonly revoked: readonly RevokedName[];
  readonly pods: readonly PodObservation[];
}

/** While the operator's record cannot be read, a new member gets what the others have. */
export function planRevocations(observation: ClusterObservation): RevocationPlan {
  const revoked = observation.certificateState?.users?.revoked ?? reportedRevocations(observation);
  const pods = observation.pods.flatMap(({ pod, report }) => {
    const present = report.kind === "answered" ? report.status.tls?.revokedNames : undefined;
    return present === undefined || includesRevoked(present, revoked) ? [] : [pod];
  });
  return { revoked, pods };
}

/**
 * Says which responding members still accept a revoked certificate, or returns null if none does.
 */
export function whyNotRevoked(observation: ClusterObservation): string | null {
  const { revoked, pods } = planRevocations(observation);
  if (revoked.length === 0) {
    return null;
  }
  const names = revoked.map(({ name }) => name);
  const what = `the revocation of the certificates for ${someNames(names, NAMED_MAX)}`;
  const old = observation.pods.flatMap(({ pod, report }) =>
    report.kind === "answered" && report.status.tls?.revokedNames === undefined ? [pod.name] : [],
  );
  if (old.length > 0) {
    return `${what} is not in force, because the image of ${old.join(", ")} is too old: upgrade the members, or rotate users-ca`;
  }
  const lacking = pods.map(({ name }) => name);
  return lacking.length === 0 ? null : `${what} is not in force yet at ${lacking.join(", ")}`;
}
