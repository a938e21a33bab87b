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
  // Servers ignore `allowPartialTrustChain`, and SNICallback is not called for clients that connect
  // to an IP address, so we replace the server's private context. A version of Node.js without that
  // field would still trust the root CAs.
  const { context } = createTrustingContext(trusted, others);
  Object.assign(server, { _sharedCreds: context });
  return { server, untilMs };
}

function trustedNow(trusted: string): { readonly ca: string[]; readonly untilMs: number } {
  const nowMs = Date.now();
  const certificates = readCertificates(trusted);
  // Expired CAs are left out, since OpenSSL would prefer them to a renewed one that the peer sends.
  const valid = certificates.filter((one) => one.notBeforeMs <= nowMs && nowMs < one.notAfterMs);
  const changes = certificates.flatMap(({ notBeforeMs, notAfterMs }) => [notBeforeMs, notAfterMs]);
  return {
    // If no trusted certificate is currently valid, all of them are passed to OpenSSL, so that its
    // error says what is wrong.
    ca: [writeCertificates(valid.length === 0 ? certificates : valid)],
    untilMs: Math.min(...changes.filter((timeMs) => timeMs > nowMs)),
  };
}
