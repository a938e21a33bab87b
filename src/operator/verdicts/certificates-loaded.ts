import type { Credentials } from "../../tls/certificate-folder.ts";
import { someNames } from "../../utils/some-names.ts";
import { hasProvidedCertificates } from "../crd/provided-certificates.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { memberCertificates } from "../facts/member-certificates.ts";
import { conditionOf, kept, no, type VerdictOf, yes } from "./verdict.ts";

type MemberReport = ReturnType<typeof memberCertificates>["reports"][number];

/** A bundle may have hundreds of CAs, which would not fit into a condition's message. */
const FINGERPRINTS_MAX = 20;

/**
 * Computes the status condition CertificatesLoaded, which shows whether the members use the present
 * contents of the owner's Secrets. A cluster without such Secrets does not have it.
 */
export function certificatesLoadedVerdict(
  observation: ClusterObservation,
): VerdictOf<"CertificatesLoaded"> | null {
  const { cluster, certificateState: state, certificates = null } = observation;
  if (!hasProvidedCertificates(cluster)) {
    return null;
  }
  const before = conditionOf(cluster, "CertificatesLoaded");
  const unchanged = before === undefined ? null : kept(before);
  if (state === undefined) {
    return unchanged;
  }
  if (state.problem !== null) {
    return no("SecretUnusable", state.problem);
  }
  if (state.waitingFor !== null) {
    return no("Loading", state.waitingFor);
  }
  const { reports } = memberCertificates(observation);
  if (certificates === null || reports.length === 0) {
    return unchanged;
  }
  const fingerprints = fingerprintsOf(certificates);
  const message = `every running member has loaded ${fingerprints}`;
  // A member that has loaded these files still has them while it restarts or is unreachable.
  const wasLoaded = before?.message === message;
  const behind = reports
    .filter((report) => !(report.leaf === null && wasLoaded) && !hasLoaded(report, certificates))
    .map(({ name }) => name);
  return behind.length === 0
    ? yes("Loaded", message)
    : no("Loading", `waiting for ${behind.join(", ")} to load ${fingerprints}`);
}

function hasLoaded(report: MemberReport, wanted: Credentials): boolean {
  const isSame = (loaded: readonly string[], others: Iterable<string>): boolean =>
    [...new Set(loaded)].toSorted().join() === [...new Set(others)].toSorted().join();
  return (
    report.leaf === wanted.fingerprint &&
    isSame(report.trusted, wanted.trustedFingerprints) &&
    isSame(report.clientAuthorities, wanted.clientFingerprints)
  );
}

function fingerprintsOf({
  fingerprint,
  trustedFingerprints,
  clientFingerprints,
}: Credentials): string {
  const list = (all: Iterable<string>): string => someNames([...all], FINGERPRINTS_MAX) || "none";
  return `these SHA-256 fingerprints: certificate ${fingerprint}; members' CAs ${list(trustedFingerprints)}; client CAs ${list(clientFingerprints)}`;
}
