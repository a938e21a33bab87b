import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { isForOneOf } from "./certificate-hosts.ts";
import { findChainProblem } from "./chain.ts";
import type { ShownCertificate } from "./expiring-clients.ts";
import { type Certificate, describeCertificate } from "./pem.ts";
import type { Identity } from "./policy.ts";

/** Plain descriptions of OpenSSL's error codes for a client's certificate. */
const PROBLEMS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: "the certificate has expired",
  CERT_NOT_YET_VALID: "the certificate is not valid yet",
  INVALID_PURPOSE: "the certificate is not made for clients (extended key usage clientAuth)",
};
const OTHER_CA = "the certificate is signed by a CA that this port does not trust";

export interface Authorities {
  /** The CAs that sign clients' certificates. */
  readonly clientAuthorities: readonly Certificate[];
  /** The CAs that sign members' certificates. */
  readonly memberAuthorities: readonly Certificate[];
  /**
   * The node's own certificate chain, given only while the client CAs are unknown. Any other
   * intermediate CA may then be one that signs only for clients.
   */
  readonly ownChain?: readonly Certificate[];
}

interface Peer {
  readonly identity: Identity;
  /** The trusted CAs that have signed the peer's certificate, directly or through other CAs. */
  readonly signers: readonly Certificate[];
  /** The peer's certificate, or null if it has shown no valid one. */
  readonly shown: ShownCertificate | null;
}

/**
 * Identifies the other end of a connection by its certificate. The signer matters more than the
 * name: a CA that only signs for clients cannot make anybody a member.
 */
export function identify(
  socket: TLSSocket,
  trust: Authorities & {
    /** The names and IP addresses of this cluster's members. */
    readonly memberHosts: readonly string[];
  },
): Peer {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) {
    return { identity: { kind: "none" }, signers: [], shown: null };
  }
  if (!socket.authorized) {
    // Node.js's types declare an Error here, but the value is OpenSSL's error code.
    const code = String(socket.authorizationError);
    return invalid(PROBLEMS[code] ?? `${OTHER_CA} (${code})`);
  }
  const leaf = socket.getPeerCertificate(true);
  const chain = chainOf(leaf).map(describeCertificate);
  const { clientAuthorities, memberAuthorities } = trust;
  const signersAmong = (authorities: readonly Certificate[]): readonly Certificate[] =>
    authorities.filter((one) => leadsTo(chain, one));
  const [ofClients, ofMembers] = [signersAmong(clientAuthorities), signersAmong(memberAuthorities)];
  const shared = new Set(memberAuthorities.map(({ fingerprint }) => fingerprint));
  if (trust.ownChain !== undefined) {
    const known = new Set([...shared, ...trust.ownChain.map(({ fingerprint }) => fingerprint)]);
    if (chain.slice(1).some(({ fingerprint }) => !known.has(fingerprint))) {
      return invalid(OTHER_CA);
    }
  }
  const shown = {
    name: commonNameOf(leaf),
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
  };
  const isOnlyForClients = ofClients.some(({ fingerprint }) => !shared.has(fingerprint));
  if (!isOnlyForClients && isForOneOf(certificate, trust.memberHosts)) {
    return { identity: { kind: "member" }, signers: ofMembers, shown };
  }
  return ofClients.length > 0
    ? {
        identity: { kind: "client", name: shown.name, notBeforeSeconds: shown.notBeforeMs / 1000 },
        signers: ofClients,
        shown,
      }
    : invalid("the certificate is for a name that no member of this cluster has");
}

export function invalid(problem: string): Peer {
  return { identity: { kind: "invalid", problem }, signers: [], shown: null };
}

function leadsTo(chain: readonly Certificate[], authority: Certificate): boolean {
  // Names are compared before signatures, because a bundle may have hundreds of CAs.
  const isNamed = chain.some(
    ({ fingerprint, x509 }) =>
      fingerprint === authority.fingerprint || x509.checkIssued(authority.x509),
  );
  return isNamed && findChainProblem(chain, [authority], Date.now()) === null;
}

/** Returns the certificate's common name. If it has several, the last one is used, as in etcd. */
function commonNameOf({ subject }: DetailedPeerCertificate): string | null {
  const names = [subject.CN].flat();
  return names.at(-1) ?? null;
}

/**
 * Returns the peer's certificate followed by its issuers, whether they were sent or are trusted.
 */
function chainOf(leaf: DetailedPeerCertificate): readonly X509Certificate[] {
  const chain = new Set<DetailedPeerCertificate>();
  // Follows the certificate's issuers until one repeats, because a root CA is its own issuer, or
  // until one is missing, which can happen although Node.js's types say otherwise.
  for (let one: DetailedPeerCertificate | undefined = leaf; one !== undefined && !chain.has(one);) {
    chain.add(one);
    one = one.issuerCertificate;
  }
  return [...chain].map(({ raw }) => new X509Certificate(raw));
}
