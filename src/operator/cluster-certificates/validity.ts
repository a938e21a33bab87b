import { timeText } from "../../tls/chain.ts";
import { isPast, type Validity, WARNING } from "../../tls/expiry.ts";
import type { Certificate } from "../../tls/pem.ts";
import { CA_RENEWED_BEFORE_MS, LEAF_RENEWED_AT_PART } from "./lifetimes.ts";

export function renewalTimeMs({ notBeforeMs, notAfterMs }: Validity): number {
  return notAfterMs - (notAfterMs - notBeforeMs) * LEAF_RENEWED_AT_PART;
}

export function isRenewalDue(leaf: Validity, nowMs: number): boolean {
  return nowMs >= renewalTimeMs(leaf);
}

export function isCaRenewalDue({ notAfterMs }: Validity, nowMs: number): boolean {
  return nowMs >= notAfterMs - CA_RENEWED_BEFORE_MS;
}

/** A sentence for the user if the certificate expires soon or has expired; otherwise null. */
export function expiryWarning(certificate: Certificate, nowMs: number): string | null {
  const { subject, notAfterMs } = certificate;
  if (!isPast(certificate, WARNING, nowMs)) {
    return null;
  }
  const verb = notAfterMs <= nowMs ? "expired" : "expires";
  return `the certificate ${subject} ${verb} at ${timeText(notAfterMs)} and has not been renewed`;
}
