import type { Certificate } from "./pem.ts";

export const DAY_MS: number = 24 * 60 * 60_000;

export type Validity = Pick<Certificate, "notBeforeMs" | "notAfterMs">;

/**
 * Defines when a certificate counts as close to expiry: when it has less than `leftMs` left, or
 * less than the fraction `part` of its lifetime if that is shorter. The fraction is for short-lived
 * certificates, which would otherwise always count.
 */
export interface Threshold {
  readonly leftMs: number;
  readonly part: number;
}

/**
 * How close to its expiry a certificate must be for a warning: 14 days, or a sixth of its lifetime
 * if that is shorter. Automatic renewal would have replaced it long before, so the user has to act.
 */
export const WARNING: Threshold = { leftMs: 14 * DAY_MS, part: 1 / 6 };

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
