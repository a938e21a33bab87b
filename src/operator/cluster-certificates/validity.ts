import { timeText } from "../../tls/chain.ts";
import {
  CA_RENEWED_BEFORE_MS,
  LEAF_RENEWED_AT_PART,
  WARNING,
  type Threshold,
} from "./lifetimes.ts";
import type { Certificate } from "../../tls/pem.ts";

type Validity = Pick<Certificate, "notBeforeMs" | "notAfterMs">;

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

export function isPast(certificate: Validity, threshold: Threshold, nowMs: number): boolean {
  return certificate.notAfterMs - nowMs < thresholdMs(certificate, threshold);
}

/** Returns how long before its expiry a certificate reaches the threshold. */
export function thresholdMs(
  { notBeforeMs, notAfterMs }: Validity,
  { leftMs, part }: Threshold,
): number {
  return Math.min(leftMs, (notAfterMs - notBeforeMs) * part);
}
