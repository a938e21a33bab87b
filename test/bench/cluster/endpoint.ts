import { readFileSync } from "node:fs";
import { H2Connection } from "../../support/h2-client.ts";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Before an endpoint of a member that requires TLS. */
export const TLS_SCHEME = "https://";
/** Names the file of the authority that these members have. Go's clients read it by themselves. */
export const AUTHORITY_VARIABLE = "SSL_CERT_FILE";

export async function connect(endpoint: string): Promise<H2Connection> {
  const ca = authorityOf(endpoint);
  return await H2Connection.open(connectionAddress(endpoint), ca === null ? {} : { tls: { ca } });
}

/** Null for plaintext. */
export function authorityOf(endpoint: string): Buffer | null {
  return endpoint.startsWith(TLS_SCHEME)
    ? readFileSync(process.env[AUTHORITY_VARIABLE] ?? "")
    : null;
}

/** Of `host:port`, with a scheme or without. */
export function connectionAddress(text: string): Endpoint {
  const endpoint = text.replace(/^https?:\/\//, "");
  const at = endpoint.lastIndexOf(":");
  const port = Number(endpoint.slice(at + 1));
  if (at < 1 || !Number.isSafeInteger(port) || port < 1) {
    throw new Error(`an endpoint must be host:port, found ${JSON.stringify(endpoint)}`);
  }
  return { host: endpoint.slice(0, at), port };
}
