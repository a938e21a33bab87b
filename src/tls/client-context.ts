import { createSecureContext, type SecureContext } from "node:tls";
import { errorText } from "../utils/thrown.ts";
import {
  CertificateError,
  named,
  requireCertificates,
  requireKey,
  writeCertificates,
} from "./pem.ts";
import { pemText } from "./pem-text.ts";
import { createTrustingContext } from "./trusting-context.ts";

/** A certificate or key that a user has given, and what to call it in errors. */
export interface GivenPem {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** What a client trusts, and how it identifies itself. */
interface ClientFiles {
  /** The CAs to trust. By default the client trusts those that come with Node.js. */
  readonly ca?: GivenPem | undefined;
  readonly own?: { readonly cert: GivenPem; readonly key: GivenPem } | undefined;
}

/**
 * Creates the TLS context of a client from the files that a user has given.
 *
 * @throws CertificateError that says which file cannot be used, and why.
 */
export function createClientContext({ ca, own }: ClientFiles): SecureContext {
  const trusted = ca && writeCertificates(certificatesIn(ca));
  const pair = own && readPair(own);
  try {
    return trusted === undefined
      ? createSecureContext(pair)
      : createTrustingContext(trusted, pair ?? {}).context;
  } catch (error) {
    throw new CertificateError(
      `${own?.cert.name ?? ca?.name} cannot be used for TLS: ${errorText(error)}`,
      { cause: error },
    );
  }
}

function readPair({ cert, key }: NonNullable<ClientFiles["own"]>): {
  readonly cert: string;
  readonly key: string;
} {
  const chain = certificatesIn(cert);
  const secret = named(key.name, () => requireKey(pemText(key.bytes)));
  if (!chain[0].x509.checkPrivateKey(secret)) {
    throw new CertificateError(`${key.name} is not the key of the certificate in ${cert.name}`);
  }
  return {
    cert: writeCertificates(chain),
    key: secret.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

function certificatesIn({ name, bytes }: GivenPem): ReturnType<typeof requireCertificates> {
  return named(name, () => requireCertificates(pemText(bytes)));
}
