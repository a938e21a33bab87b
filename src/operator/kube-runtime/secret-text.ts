import type { Secret } from "./kube-types.ts";

/** Returns the decoded value of a key, or an empty text if the Secret has no such key. */
export function textIn(secret: Secret | null, key: string): string {
  return Buffer.from(secret?.data?.[key] ?? "", "base64").toString();
}
