import type { SecureContext } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { errorText } from "../utils/thrown.ts";
import {
  CertificateError,
  named,
  requireCertificates,
  requireKey,
  writeCertificates,
} from "./pem.ts";
import { pemText } from "./pem-text.ts";
import { createTrustingContext, type TrustingContext } from "./trusting-context.ts";

/** A certificate or key that a user has given, and what to call it in errors. */
export interface GivenPem {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** What a client trusts, and how it identifies itself. */
interface ClientFiles {
  /** The CAs to trust. By default the client trusts those of Node.js and of this machine. */
  readonly ca?: GivenPem | undefined;
  readonly own?: { readonly cert: GivenPem; readonly key: GivenPem } | undefined;
}

/**
 * Creates the TLS context of a client from the files that a user has given.
 *
 * @throws CertificateError that says which file cannot be used, and why.
 */
export function createClientContext(files: ClientFiles): SecureContext {
  return contextOf(files).context;
}

/**
 * Returns a function like `createClientContext` for a client that runs for a long time. It keeps
 * its last context until the files differ, or until one of the CAs expires or becomes valid.
 */
export function keepClientContext(): (files: ClientFiles) => SecureContext {
  let kept: (TrustingContext & { readonly files: ClientFiles }) | null = null;
  return (files) => {
    if (kept === null || kept.untilMs <= Date.now() || !isDeepStrictEqual(kept.files, files)) {
      kept = { ...contextOf(files), files };
    }
    return kept.context;
  };
}

const keptDefault = keepClientContext();

/** Returns the context of a client that has been given neither a CA nor a certificate. */
export function defaultClientContext(): SecureContext {
  return keptDefault({});
}

function contextOf({ ca, own }: ClientFiles): TrustingContext {
  const trusted = ca === undefined ? null : writeCertificates(certificatesIn(ca));
  const pair = own && readPair(own);
  try {
    return createTrustingContext(trusted, pair ?? {});
  } catch (error) {
    throw new CertificateError(
      `${own?.cert.name ?? ca?.name ?? "the system's store of CAs"} cannot be used for TLS: ${errorText(error)}`,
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

/** @throws CertificateError that names the file. */
export function certificatesIn({ name, bytes }: GivenPem): ReturnType<typeof requireCertificates> {
  return named(name, () => requireCertificates(pemText(bytes)));
}
