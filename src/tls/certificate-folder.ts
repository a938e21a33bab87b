import type { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Clock } from "../utils/clock.ts";
import { fileVersion } from "../utils/file-version.ts";
import type { Logger } from "../utils/logger.ts";
import { errorCode, errorText, toError } from "../utils/thrown.ts";
import {
  CertificateError,
  joinCertificates,
  named,
  requireCertificates,
  requireKey,
} from "./pem.ts";
import { pemText } from "./pem-text.ts";
import { createTrustingContext } from "./trusting-context.ts";

/**
 * The names of the files in a node's certificate folder, which are also the keys of the Secret that
 * is mounted as that folder.
 */
export const CERTIFICATE_FILE = "tls.crt";
export const KEY_FILE = "tls.key";
export const TRUSTED_FILE = "ca.crt";
export const CLIENT_AUTHORITIES_FILE = "client-ca.crt";
/** Nodes never read this file, so the other site's members cannot pass as their own. */
export const OTHER_SITE_FILE = "other-site-ca.crt";
const FILES = [CERTIFICATE_FILE, KEY_FILE, TRUSTED_FILE, CLIENT_AUTHORITIES_FILE] as const;

/**
 * The certificate files are checked for changes at most this often, so a changed file may go
 * unnoticed for this long. A check costs one stat call for each file.
 */
const RECHECK_MS = 1000;

/** A certificate with its key and the CAs that its owner trusts, all in PEM. */
export interface CertificateTexts {
  readonly certificate: string;
  readonly key: string;
  /** The CAs that sign the members' certificates, including this one. */
  readonly trusted: string;
  /** The CAs that sign clients' certificates, or null if there are none. */
  readonly clientAuthorities: string | null;
  /** The CAs of the members of a primary or standby, which only clients trust. */
  readonly otherSite?: string | undefined;
}

export interface Credentials extends CertificateTexts {
  /**
   * `fingerprint` is the SHA-256 fingerprint of the certificate, and `trustedFingerprints` has that
   * of each trusted CA.
   */
  readonly fingerprint: string;
  readonly trustedFingerprints: readonly string[];
  /** The SHA-256 fingerprints of the CAs that sign clients' certificates. */
  readonly clientFingerprints: ReadonlySet<string>;
  readonly expiresAtMs: number;
  /** The DNS names that the certificate is valid for. A wildcard is replaced by an example name. */
  readonly names: readonly string[];
}

type ClientTrust = Pick<Credentials, "clientAuthorities" | "clientFingerprints">;

/**
 * The value of `clientAuthorities` while their file has never been usable. No client CA is trusted
 * then, but clients are still asked for their certificates.
 */
export const UNKNOWN_AUTHORITIES = "";

/** A file could not be read. Unlike bad content, that can pass without a change of the file. */
class UnreadableFileError extends CertificateError {}

/**
 * Reads this node's certificate from a folder whose files may change while the process runs, such
 * as a mounted Secret. The certificate, its key and the members' CAs are adopted together, and only
 * if they match each other. The client CAs are adopted separately, so that a bad file affects only
 * what needs it. Each part keeps its last valid content. An empty folder is not an error.
 */
export class CertificateFolder {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #current: Credentials | null = null;
  #problem: string | null = null;
  #version: string | null = null;
  #checkedAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    options: { readonly path: string },
    dependencies: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#path = options.path;
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
  }

  /**
   * Returns the certificate in use, or null until the folder holds one. It returns the same object
   * until the files change, so the result can be the key of a cache.
   */
  current(): Credentials | null {
    this.#reloadIfChanged();
    return this.#current;
  }

  /**
   * The reason why the files now in the certificate folder could not be loaded, or null if they
   * were loaded or the folder is empty.
   */
  get problem(): string | null {
    this.#reloadIfChanged();
    return this.#problem;
  }

  #reloadIfChanged(): void {
    const now = this.#clock.now();
    if (now - this.#checkedAtMs < RECHECK_MS) {
      return;
    }
    this.#checkedAtMs = now;
    const version = this.#filesVersion();
    if (version === this.#version) {
      return;
    }
    const path = this.#path;
    const own = attempt(() => readCredentials(path));
    const clients = attempt(() => clientTrustOf(readIfPresent(path, CLIENT_AUTHORITIES_FILE)));
    // If the certificate files were replaced while we read them, the result may mix old and new
    // files. It is discarded, and the next check reads them again.
    if (this.#filesVersion() !== version) {
      return;
    }
    const errors = [own, clients].filter((part) => part instanceof Error);
    this.#version = errors.some((error) => error instanceof UnreadableFileError) ? null : version;
    const problem = errors.length === 0 ? null : errors.map(errorText).join("; ");
    if (problem !== null && problem !== this.#problem) {
      const part = own instanceof Error ? "certificate" : "client CAs";
      this.#logger.warn(`${part} not loaded`, { path, error: problem });
    }
    this.#problem = problem;
    const usable = own instanceof Error || own === null ? this.#current : own;
    // An empty folder, as after the deletion of its Secret, leaves everything as it is.
    const isEmpty =
      own === null && !(clients instanceof Error) && clients.clientAuthorities === null;
    if (usable !== null && !isEmpty) {
      this.#adopt({ ...usable, ...(clients instanceof Error ? this.#lastClientTrust() : clients) });
    }
  }

  #lastClientTrust(): ClientTrust {
    const { clientAuthorities = UNKNOWN_AUTHORITIES, clientFingerprints = new Set<string>() } =
      this.#current ?? {};
    return { clientAuthorities, clientFingerprints };
  }

  #adopt(credentials: Credentials): void {
    if (!isDeepStrictEqual(credentials, this.#current)) {
      this.#current = credentials;
      const { fingerprint, expiresAtMs } = credentials;
      const expiresAt = new Date(expiresAtMs).toISOString();
      this.#logger.info("certificate loaded", { path: this.#path, fingerprint, expiresAt });
    }
  }

  #filesVersion(): string {
    return FILES.map((name) => fileVersion(join(this.#path, name))).join(" ");
  }
}

function attempt<Part>(read: () => Part): Part | Error {
  try {
    return read();
  } catch (error) {
    return toError(error);
  }
}

/**
 * Reads a certificate folder without its client CAs, which only the client port needs. Returns null
 * if it holds neither a certificate nor a key.
 *
 * @throws CertificateError if the files are incomplete, damaged or do not match.
 */
export function readCredentials(path: string): Credentials | null {
  const certificate = readIfPresent(path, CERTIFICATE_FILE);
  const key = readIfPresent(path, KEY_FILE);
  if (certificate === null && key === null) {
    return null;
  }
  const trusted = readIfPresent(path, TRUSTED_FILE);
  if (certificate === null || key === null || trusted === null) {
    const missing = [CERTIFICATE_FILE, KEY_FILE, TRUSTED_FILE].filter(
      (_name, at) => [certificate, key, trusted][at] === null,
    );
    throw new CertificateError(`${path} lacks ${missing.join(" and ")}`);
  }
  return createCredentials({ certificate, key, trusted, clientAuthorities: null });
}

/**
 * Picks the certificate, key and CAs out of a map of file contents. A missing file counts as empty.
 */
export function textsOf(files: Readonly<Record<string, string | undefined>>): CertificateTexts {
  return {
    certificate: files[CERTIFICATE_FILE] ?? "",
    key: files[KEY_FILE] ?? "",
    trusted: files[TRUSTED_FILE] ?? "",
    clientAuthorities: files[CLIENT_AUTHORITIES_FILE] ?? null,
    ...(files[OTHER_SITE_FILE] === undefined ? {} : { otherSite: files[OTHER_SITE_FILE] }),
  };
}

/** Converts a certificate, its key and its CAs to a map of file contents, by file name. */
export function filesOf(texts: CertificateTexts): Readonly<Record<string, string>> {
  const { certificate, key, trusted, clientAuthorities, otherSite } = texts;
  return {
    [CERTIFICATE_FILE]: certificate,
    [KEY_FILE]: key,
    [TRUSTED_FILE]: trusted,
    ...(clientAuthorities === null ? {} : { [CLIENT_AUTHORITIES_FILE]: clientAuthorities }),
    ...(otherSite === undefined ? {} : { [OTHER_SITE_FILE]: otherSite }),
  };
}

/** Returns the CAs with which clients verify the members of both sites. */
export function trustedAtBothSites(texts: Pick<CertificateTexts, "trusted" | "otherSite">): string {
  return texts.otherSite === undefined
    ? texts.trusted
    : joinCertificates(texts.trusted, texts.otherSite);
}

/** Parses a certificate, its key and its CAs. Returns null if they are damaged or do not match. */
export function credentialsOf(texts: CertificateTexts): Credentials | null {
  try {
    return createCredentials(texts);
  } catch (error) {
    if (error instanceof CertificateError) {
      return null;
    }
    throw error;
  }
}

/**
 * Parses a certificate, its key and its CAs.
 *
 * @throws CertificateError if they are damaged or do not match.
 */
export function createCredentials(texts: CertificateTexts): Credentials {
  const { certificate, trusted, clientAuthorities } = texts;
  const [own] = named(CERTIFICATE_FILE, () => requireCertificates(certificate));
  const key = named(KEY_FILE, () => requireKey(texts.key));
  if (!own.x509.checkPrivateKey(key)) {
    throw new CertificateError(
      `${KEY_FILE} is not the key of the certificate in ${CERTIFICATE_FILE}`,
    );
  }
  const trustedFingerprints = fingerprintsOf(TRUSTED_FILE, trusted);
  const { clientFingerprints } = clientTrustOf(clientAuthorities);
  try {
    createTrustingContext(trusted, { cert: certificate, key: texts.key });
  } catch (error) {
    // The certificate and key could be parsed, but OpenSSL refuses to use them. It has rules of its
    // own, for example on the length of keys.
    throw new CertificateError(`${CERTIFICATE_FILE} cannot be used for TLS: ${errorText(error)}`, {
      cause: error,
    });
  }
  return {
    ...texts,
    fingerprint: own.fingerprint,
    trustedFingerprints,
    clientFingerprints,
    expiresAtMs: own.notAfterMs,
    names: namesOf(own.x509),
  };
}

function clientTrustOf(clientAuthorities: string | null): ClientTrust {
  const clientFingerprints = new Set(
    clientAuthorities === null ? [] : fingerprintsOf(CLIENT_AUTHORITIES_FILE, clientAuthorities),
  );
  return { clientAuthorities, clientFingerprints };
}

function fingerprintsOf(file: string, text: string): readonly string[] {
  return named(file, () => requireCertificates(text)).map(({ fingerprint }) => fingerprint);
}

function namesOf({ subjectAltName = "" }: X509Certificate): readonly string[] {
  return subjectAltName
    .split(", ")
    .flatMap((entry) => /^DNS:(.+)$/.exec(entry)?.[1] ?? [])
    .map((name) => name.replace(/^\*\./, "any."));
}

function readIfPresent(path: string, name: string): string | null {
  try {
    return pemText(readFileSync(join(path, name)));
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return null;
    }
    throw new UnreadableFileError(`cannot read ${join(path, name)}: ${errorText(error)}`, {
      cause: error,
    });
  }
}
