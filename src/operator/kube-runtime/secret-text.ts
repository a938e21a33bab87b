import { decodeText } from "../../utils/decode-text.ts";
import type { Secret } from "./kube-types.ts";

/** Returns the decoded value of a key, or an empty text if the Secret has no such key. */
export function textIn(secret: Secret | null, key: string): string {
  return decodeText(bytesIn(secret, key));
}

/** Like `textIn`, but for a password, of which a byte order mark is a part. */
export function exactTextIn(secret: Secret | null, key: string): string {
  return bytesIn(secret, key).toString();
}

function bytesIn(secret: Secret | null, key: string): Buffer {
  return Buffer.from(secret?.data?.[key] ?? "", "base64");
}
