/**
 * RFC 3339 with six decimals: in fields of type MicroTime, the API server refuses the three that
 * `Date` writes.
 */
export function microTime(unixMs: number): string {
  return new Date(unixMs).toISOString().replace("Z", "000Z");
}
