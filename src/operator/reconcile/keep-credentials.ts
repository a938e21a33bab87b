import { trustedAtBothSites } from "../../tls/certificate-folder.ts";
import { keepCertificates } from "../cluster-certificates/certificate-keeper.ts";
import { keepUserCertificates } from "../cluster-certificates/user-certificates.ts";
import { HostError } from "../crd/host-error.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { Host } from "../facts/host.ts";
import { memberCertificates, reportedRevocations } from "../facts/member-certificates.ts";
import { type KeptCertificates, RotationRound } from "../rotation/rotation-round.ts";
import type { Looks } from "./looks.ts";
import type { ClusterReconcilerDependencies } from "./options.ts";

interface Dependencies extends Pick<ClusterReconcilerDependencies, "rotation" | "logger"> {
  readonly host: Pick<Host, "certificates" | "writeStatus" | "recordEvent">;
  readonly looks: Pick<Looks, "update" | "forget">;
  readonly nowMs: number;
}

/**
 * Issues and renews a cluster's certificates, and advances a rotation of its credentials. Returns
 * the observation with the state of both.
 */
export async function keepCredentials(
  observation: ClusterObservation,
  dependencies: Dependencies,
  signal: AbortSignal,
): Promise<ClusterObservation> {
  const { rotation, looks } = dependencies;
  const keep = (nextCa: string): Promise<KeptCertificates> =>
    keepAllCertificates(observation, nextCa, dependencies, signal);
  if (rotation === undefined) {
    const { files: _files, ...state } = await keep("");
    return { ...observation, ...state };
  }
  const round = new RotationRound(
    observation,
    { ...dependencies, rotation, keepCertificates: keep },
    signal,
  );
  const result = await round.run();
  if (result.cluster !== observation.cluster) {
    looks.forget(observation.cluster.metadata);
  }
  return result;
}

async function keepAllCertificates(
  observation: ClusterObservation,
  nextCa: string,
  { host, looks, nowMs }: Dependencies,
  signal: AbortSignal,
): Promise<KeptCertificates> {
  const { cluster } = observation;
  if (cluster.status?.tls === undefined) {
    return {};
  }
  const members = memberCertificates(observation);
  const dependencies = { store: host.certificates, nowMs };
  try {
    const { state, files } = await keepCertificates(
      { cluster, members, nextCa },
      dependencies,
      signal,
    );
    looks.update(cluster.metadata, { certificates: files });
    const known = {
      trusted: files && trustedAtBothSites(files),
      reports: members.reports,
      revoked: reportedRevocations(observation),
    };
    const hasUsers = cluster.spec.auth !== undefined || Boolean(files?.clientAuthorities);
    const users = hasUsers
      ? await keepUserCertificates(cluster, known, dependencies, signal)
      : { problem: null, waitingFor: null };
    return { certificateState: { ...state, users }, files };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof HostError)) {
      throw error;
    }
    return { certificateState: { problem: error.message, waitingFor: null, warning: null } };
  }
}
