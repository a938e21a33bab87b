import { isIP } from "node:net";
import type { Certificate } from "../../tls/pem.ts";
import { MEMBERS_MAX } from "../crd/api-types.ts";
import { clientServiceName, peerServiceName, podName } from "../crd/names.ts";

/** The DNS names and IP addresses that a certificate is valid for. */
export interface CertificateNames {
  readonly dns: readonly string[];
  readonly ips: readonly string[];
}

export type CertificateNamesResult =
  | { readonly kind: "names"; readonly names: CertificateNames }
  | { readonly kind: "invalid"; readonly problem: string };

const EXTRA_NAMES_MAX = 100;
const DNS_NAME_LENGTH_MAX = 253;
const DNS_NAME =
  /^(?:\*\.)?[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)*$/;

/**
 * All names by which members and clients reach a cluster's pods. `extra` are the user's: DNS names
 * and IP addresses, for example of a load balancer, or those in another cluster domain.
 */
export function certificateNames(
  clusterName: string,
  namespace: string,
  extra: readonly string[],
): CertificateNamesResult {
  const problem = whyNotValidExtraNames(extra);
  if (problem !== null) {
    return { kind: "invalid", problem };
  }
  const peers = peerServiceName(clusterName);
  const service = clientServiceName(clusterName);
  const own = [`*.${peers}`, service].flatMap((name) => [
    `${name}.${namespace}.svc`,
    `${name}.${namespace}.svc.cluster.local`,
    `${name}.${namespace}`,
    name,
  ]);
  // OpenSSL and curl ignore a wildcard that is followed by only one label, such as `*.demo-peers`.
  // So the certificate lists each pod's short name, such as `demo-0.demo-peers`. All possible
  // members are included, so that scaling out needs no new certificate.
  const pods = Array.from(
    { length: MEMBERS_MAX },
    (_, ordinal) => `${podName(clusterName, ordinal)}.${peers}`,
  );
  const extraDns = extra.filter((name) => isIP(name) === 0).map((name) => name.toLowerCase());
  const extraIps = extra.filter((name) => isIP(name) !== 0).map(canonicalAddress);
  const names = {
    dns: [...new Set([...own, ...pods, "localhost", ...extraDns])],
    ips: [...new Set(["127.0.0.1", "::1", ...extraIps])],
  };
  return { kind: "names", names };
}

/** Returns the names in a certificate that the operator has issued, which never need quoting. */
export function namesIn({ x509 }: Certificate): CertificateNames {
  const entries = x509.subjectAltName?.split(", ") ?? [];
  const after = (label: string): string[] =>
    entries.filter((entry) => entry.startsWith(label)).map((entry) => entry.slice(label.length));
  return { dns: after("DNS:"), ips: after("IP Address:").map(canonicalAddress) };
}

function whyNotValidExtraNames(names: readonly string[]): string | null {
  if (names.length > EXTRA_NAMES_MAX) {
    return `${names.length} additional names are too many for a certificate: at most ${EXTRA_NAMES_MAX} are allowed`;
  }
  const wrong = names.find((name) => !isDnsName(name) && !isAddress(name));
  return wrong === undefined
    ? null
    : `${JSON.stringify(wrong)} cannot be in a certificate: allowed are IP addresses and DNS names such as db.example.com or *.example.com, without a scheme or port`;
}

function isDnsName(name: string): boolean {
  return name.length <= DNS_NAME_LENGTH_MAX && DNS_NAME.test(name.toLowerCase());
}

/**
 * Whether `name` is an IP address without a zone. A zone, as in `fe80::1%eth0`, is only meaningful
 * on one machine.
 */
function isAddress(name: string): boolean {
  return isIP(name) !== 0 && !name.includes("%");
}

/**
 * Normalizes an IP address, so that spellings such as `::ffff:10.0.0.1` and `::FFFF:a00:1` become
 * equal.
 */
function canonicalAddress(address: string): string {
  return isIP(address) === 6 ? new URL(`http://[${address}]`).hostname.slice(1, -1) : address;
}
