/** The length of the secret from which members compute the ids of users in their metrics. */
export const METRICS_KEY_DIGITS = 32;

export function isMetricsKey(text: string): boolean {
  return text.length === METRICS_KEY_DIGITS && /^[\da-f]+$/.test(text);
}
