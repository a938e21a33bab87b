import { oneLineName, type Certificate } from "./pem.ts";

/**
 * Returns why TLS would reject the first certificate of `chain` when it trusts `trusted`, or null
 * if it would accept it. The text continues a sentence whose subject is the certificate. Signatures
 * are followed up to any trusted certificate, or with `rootsOnly` up to a self-signed one.
 */
export function findChainProblem(
  chain: readonly Certificate[],
  trusted: readonly Certificate[],
  nowMs: number,
  { rootsOnly = false }: { readonly rootsOnly?: boolean } = {},
): string | null {
  const issuers = [...chain.slice(1), ...trusted];
  const anchors = new Set(
    trusted
      .filter((one) => !rootsOnly || isIssuedBy(one, one))
      .map(({ fingerprint }) => fingerprint),
  );
  const reached = new Map(chain.slice(0, 1).map((leaf) => [leaf.fingerprint, leaf]));
  let expired: Certificate | undefined;
  // Walks from the leaf certificate up through its issuers until it reaches a trusted one. Each
  // issuer is added to the Map during the loop, and iterating over a Map also visits such new
  // entries.
  for (const certificate of reached.values()) {
    if (anchors.has(certificate.fingerprint)) {
      return null;
    }
    for (const issuer of issuers.filter((other) => isIssuedBy(certificate, other))) {
      if (issuer.notAfterMs > nowMs) {
        reached.set(issuer.fingerprint, issuer);
      } else {
        expired = issuer;
      }
    }
  }
  if (expired !== undefined) {
    return `is signed by ${expired.subject}, which expired at ${timeText(expired.notAfterMs)}`;
  }
  const issuer = [...reached.values()].at(-1)?.x509.issuer;
  return trusted.some(({ x509 }) => x509.subject === issuer)
    ? `is signed by a CA with the name, but not the key, of ${oneLineName(issuer)} in ca.crt`
    : `is signed by ${oneLineName(issuer)}, which is not in ca.crt`;
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function isIssuedBy({ x509 }: Certificate, issuer: Certificate): boolean {
  return x509.checkIssued(issuer.x509) && x509.verify(issuer.x509.publicKey);
}
