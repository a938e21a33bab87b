import {
  createSecureContext,
  createServer,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  type TlsOptions,
} from "node:tls";
import { readCertificates, writeCertificates } from "./pem.ts";

type OtherOptions = Omit<SecureContextOptions, "ca">;

/**
 * Creates a TLS context in which every certificate of `trusted` is a trust anchor, as in Go
 * programs. That includes an intermediate CA without its root, and the other end's own certificate.
 * At `untilMs` one of them expires or becomes valid, and a new context is needed.
 *
 * @throws CertificateError if a certificate is damaged, or Error if OpenSSL refuses the options.
 */
export function createTrustingContext(
  trusted: string,
  others: OtherOptions,
): { readonly context: SecureContext; readonly untilMs: number } {
  const { ca, untilMs } = trustedNow(trusted);
  return {
    context: createSecureContext({ ...others, ca, allowPartialTrustChain: true }),
    untilMs,
  };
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
  const { ca, untilMs } = trustedNow(trusted);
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

function trustedNow(trusted: string): { readonly ca: string[]; readonly untilMs: number } {
  const nowMs = Date.now();
  const certificates = readCertificates(trusted);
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
