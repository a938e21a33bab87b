import {
  createSecureContext,
  createServer,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  type TlsOptions,
} from "node:tls";
import { machineAuthorities } from "./machine-authorities.ts";
import { type Certificate, readCertificates, writeCertificates } from "./pem.ts";

type OtherOptions = Omit<SecureContextOptions, "ca">;

export interface TrustingContext {
  readonly context: SecureContext;
  readonly untilMs: number;
}

/**
 * Creates a TLS context in which every certificate of `trusted` is a trust anchor, as in Go
 * programs. That includes an intermediate CA without its root, and the other end's own certificate.
 * If `trusted` is null, the anchors are the CAs of Node.js and of this machine. Every outgoing
 * connection that verifies a certificate gets its context from here.
 *
 * At `untilMs` an anchor expires or becomes valid, and a new context is needed.
 *
 * @throws CertificateError if a certificate is damaged, or Error if OpenSSL refuses the options.
 */
export function createTrustingContext(
  trusted: string | null,
  others: OtherOptions,
): TrustingContext {
  const options = { ...others, allowPartialTrustChain: true };
  if (trusted !== null) {
    const { ca, untilMs } = trustedNow(readCertificates(trusted));
    return { context: createSecureContext({ ...options, ca }), untilMs };
  }
  const { ca, untilMs } = trustedNow(machineAuthorities());
  const context = createSecureContext(options);
  // The option `ca` would replace the CAs of Node.js, which Node.js 20 cannot list if they come
  // from OpenSSL's store. The method behind that option adds to them instead.
  const native: { readonly context: { addCACert(pem: string): void } } = context;
  ca.forEach((pem) => native.context.addCACert(pem));
  return { context, untilMs };
}

/**
 * Creates a TLS server for which every certificate of `trusted` is a trust anchor.
 *
 * @throws the same errors as `createTrustingContext`.
 */
export function createTrustingServer(
  trusted: string,
  { context: others, ...options }: { readonly context: OtherOptions } & TlsOptions,
): { readonly server: Server; readonly untilMs: number } {
  const { ca, untilMs } = trustedNow(readCertificates(trusted));
  const server = createServer({ ...others, ...options, ca });
  // Trusting an intermediate CA without its root needs the option `allowPartialTrustChain`, which
  // Node.js's TLS servers ignore. SNICallback could supply a context with that option, but is not
  // called for clients that connect to an IP address. So we replace the context in the server's
  // private field `_sharedCreds`. A version of Node.js without that field would still trust the
  // root CAs.
  const { context } = createTrustingContext(trusted, others);
  Object.assign(server, { _sharedCreds: context });
  return { server, untilMs };
}

function trustedNow(certificates: readonly Certificate[]): {
  readonly ca: string[];
  readonly untilMs: number;
} {
  const nowMs = Date.now();
  // Trusted CAs that are not valid now are left out. OpenSSL would otherwise prefer an expired CA
  // to a renewed certificate of the same CA that the peer sends, and refuse the connection.
  const valid = certificates.filter((one) => one.notBeforeMs <= nowMs && nowMs < one.notAfterMs);
  const changes = certificates.flatMap(({ notBeforeMs, notAfterMs }) => [notBeforeMs, notAfterMs]);
  return {
    // If no trusted certificate is currently valid, all of them are passed to OpenSSL, so that its
    // error says what is wrong.
    ca: [writeCertificates(valid.length === 0 ? certificates : valid)],
    untilMs: Math.min(...changes.filter((timeMs) => timeMs > nowMs)),
  };
}
