import { createPrivateKey, X509Certificate } from "node:crypto";
import { decodeText } from "../utils/decode-text.ts";

/**
 * Converts certificates or a key to normalized PEM, however they were saved: as UTF-8 or UTF-16,
 * with any line endings, a byte order mark or YAML indentation, or as DER.
 */
export function pemText(bytes: Uint8Array): string {
  const content = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const text = fromDer(content) ?? decodeText(content);
  return text
    .split(/\r\n?|\n/)
    .map((line) => line.trim())
    .join("\n");
}

/** Converts DER to PEM. Returns null unless it is a certificate or an unencrypted key in DER. */
function fromDer(content: Buffer): string | null {
  // Tells binary DER from PEM text by the first bytes. A certificate or key in DER begins with an
  // ASN.1 sequence (0x30) that has a multi-byte length (0x80 or more) or whose first element is an
  // integer (0x02). No text begins like that.
  if (content[0] !== 0x30 || ((content[1] ?? 0) < 0x80 && content[2] !== 0x02)) {
    return null;
  }
  return (
    readOrNull(() => new X509Certificate(content).toString()) ??
    keyFromDer(content, "pkcs8") ??
    keyFromDer(content, "sec1") ??
    keyFromDer(content, "pkcs1")
  );
}

function keyFromDer(content: Buffer, type: "pkcs8" | "sec1" | "pkcs1"): string | null {
  return readOrNull(() =>
    createPrivateKey({ key: content, format: "der", type })
      .export({ type: "pkcs8", format: "pem" })
      .toString(),
  );
}

function readOrNull(read: () => string): string | null {
  try {
    return read();
  } catch {
    return null;
  }
}
