import type { LookupFunction } from "node:net";
import { connect, type SecureContext, type TLSSocket } from "node:tls";
import type { HostPort } from "../utils/host-port.ts";
import type { Credentials } from "./certificate-folder.ts";
import { expectOneOf } from "./certificate-hosts.ts";
import { createTrustingContext, type TrustingContext } from "./trusting-context.ts";

/** How a connection to a member is made. */
export type OutgoingSecurity =
  | { readonly kind: "plaintext" }
  | {
      readonly kind: "tls";
      readonly credentials: Credentials;
      /** The server's certificate must be for one of these names or IP addresses. */
      readonly hosts: readonly string[];
    }
  /** TLS is required but cannot be used. The node never falls back to plaintext. */
  | { readonly kind: "impossible"; readonly reason: string };

/**
 * Caches a TLS context for each certificate, because creating one takes longer than a handshake.
 */
const contexts = new WeakMap<Credentials, TrustingContext>();

export function secureContextOf(credentials: Credentials): SecureContext {
  let found = contexts.get(credentials);
  if (found === undefined || found.untilMs <= Date.now()) {
    const { certificate: cert, key, trusted } = credentials;
    found = createTrustingContext(trusted, { cert, key, minVersion: "TLSv1.2" });
    contexts.set(credentials, found);
  }
  return found.context;
}

/**
 * Opens a TLS connection to another member. Data that is written to the returned socket is held
 * back until the handshake is complete.
 *
 * TLS must open the connection itself. To try a name's second address, Node.js replaces the handle
 * of a socket, and the process dies of SIGSEGV if TLS has wrapped that socket beforehand.
 */
export function connectSecurely(
  target: HostPort & { readonly lookup: LookupFunction },
  { credentials, hosts }: Extract<OutgoingSecurity, { kind: "tls" }>,
): TLSSocket {
  return connect({
    ...target,
    secureContext: secureContextOf(credentials),
    checkServerIdentity: expectOneOf(hosts),
    ALPNProtocols: ["h2"],
  });
}
