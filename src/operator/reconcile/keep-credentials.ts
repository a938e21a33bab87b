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
import { orProblem } from "../cluster-certificates/problem.ts";
import type { Credential } from "../crd/api-types.ts";
import { reportedMissing } from "../crd/credential-secrets.ts";
import { findMissingCredentials } from "../rotation/missing-credentials.ts";
import { CREDENTIALS } from "../crd/rotation.ts";

interface Dependencies extends Pick<ClusterReconcilerDependencies, "rotation" | "logger"> {
  readonly host: Pick<Host, "certificates" | "sharedFiles" | "writeStatus" | "recordEvent">;
  readonly looks: Pick<Looks, "update" | "forget">;
  readonly nowMs: number;
  /** True if the observation comes from the cache, so that its Secrets may be gone by now. */
  readonly isCached?: boolean;
}

/**
 * Issues and renews a cluster's certificates, and advances a rotation of its credentials. Returns
 * the observation with the state of both, and with the credentials that are missing.
 */
export async function keepCredentials(
  asked: ClusterObservation,
  dependencies: Dependencies,
  signal: AbortSignal,
): Promise<ClusterObservation> {
  const { rotation, looks } = dependencies;
  const observation = await withSecrets(asked, dependencies, signal);
  if (observation.cluster.spec.paused) {
    return observation;
  }
  const keep = (nextCa: string, missing: readonly Credential[]): Promise<KeptCertificates> =>
    keepAllCertificates(observation, { nextCa, missing }, dependencies, signal);
  if (rotation === undefined) {
    const { files: _files, ...state } = await keep("", observation.missingCredentials ?? []);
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

/** Adds what the cluster's Secrets say. Those that the look has just read are not read again. */
async function withSecrets(
  observation: ClusterObservation,
  { host, rotation, isCached = false }: Dependencies,
  signal: AbortSignal,
): Promise<ClusterObservation> {
  const { cluster, usesSecrets } = observation;
  if (cluster.status?.clusterID === undefined) {
    return observation;
  }
  const isRead = observation.adminToken !== null && !isCached;
  const { adminToken, retained } = isRead ? observation : await host.sharedFiles(cluster, signal);
  const hasLeaf = Boolean(observation.certificates) && !isCached;
  const seen = { cluster, hasToken: adminToken !== null, hasLeaf };
  const found = usesSecrets
    ? await orProblem(findMissingCredentials(seen, host.certificates, signal), signal)
    : [];
  // A Secret that cannot be read is reported with the certificates, and may still be missing.
  const absent = "problem" in found ? reportedMissing(cluster) : found;
  const outdatedCopies = (await rotation?.outdatedCopies?.(cluster, signal)) ?? [];
  const missingCredentials = CREDENTIALS.filter(
    (one) => absent.includes(one) || outdatedCopies.includes(one),
  );
  return { ...observation, ...(retained && { retained }), missingCredentials, outdatedCopies };
}

async function keepAllCertificates(
  observation: ClusterObservation,
  wish: { readonly nextCa: string; readonly missing: readonly Credential[] },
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
      { cluster, members, ...wish },
      dependencies,
      signal,
    );
    looks.update(cluster.metadata, { certificates: files });
    if (wish.missing.length > 0) {
      return { certificateState: state, files };
    }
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
