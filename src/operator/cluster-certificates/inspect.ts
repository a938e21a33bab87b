import type { KeyObject } from "node:crypto";
import { isIP } from "node:net";
import { createSecureContext } from "node:tls";
import { errorText } from "../../utils/thrown.ts";
import { findChainProblem, timeText } from "../../tls/chain.ts";
import type { KeyPair } from "./issue.ts";
import {
  CertificateError,
  isCertificate,
  named,
  readBlocks,
  requireCertificates,
  requireKey,
  type Certificate,
} from "../../tls/pem.ts";

/** The files in every member's TLS folder: its certificate, its key and the trusted CAs, in PEM. */
export interface CertificateFiles extends KeyPair {
  /** The CA certificates against which members verify each other's certificates, in PEM. */
  readonly trusted: string;
}

/**
 * The longest PEM file that is accepted. It leaves room in the Secret, which holds both the old and
 * the new CAs during a CA rotation.
 */
const FILE_LENGTH_MAX = 256 * 1024;
const CHAIN_LENGTH_MAX = 10;
const TRUSTED_MAX = 300;
const USAGES = [
  { id: "1.3.6.1.5.5.7.3.1", name: "server authentication" },
  { id: "1.3.6.1.5.5.7.3.2", name: "client authentication" },
] as const;

/**
 * Why members cannot use these files, as a sentence for the user that names the key of the Secret;
 * null if they can. `names` are the DNS names and IP addresses that the certificate must be for.
 */
export function whyNotValidPair(
  files: CertificateFiles,
  expected: { readonly names: readonly string[]; readonly nowMs: number },
): string | null {
  return whyNotWithinLimits(files) ?? whyNotUsable(files, expected);
}

/**
 * Returns why members cannot use these certificate files, or null if they can. Unlike
 * `whyNotValidPair` it has no size limit, because a CA bundle that the operator has joined from old
 * and new CAs may be longer.
 */
export function whyNotUsable(
  files: CertificateFiles,
  { names, nowMs }: { readonly names: readonly string[]; readonly nowMs: number },
): string | null {
  const chain = readField("tls.crt", files.certificate);
  if (typeof chain === "string") {
    return chain;
  }
  const trusted = readField("ca.crt", files.trusted);
  if (typeof trusted === "string") {
    return trusted;
  }
  const [leaf] = chain;
  return (
    whyNotMatchingKey(chain, files.key) ??
    whyNotValidNow(leaf, nowMs) ??
    whyNotValidUsage(leaf) ??
    whyNotValidForNames(leaf, names) ??
    whyNotTrusted(chain, trusted, nowMs) ??
    whyNotAcceptedByOpenSsl(files)
  );
}

/**
 * Whether TLS accepts the certificate for this DNS name or IP address. If `name` is a wildcard such
 * as `*.x`, the certificate must list exactly that wildcard.
 */
export function isFor({ x509 }: Certificate, name: string): boolean {
  if (isIP(name) !== 0) {
    return x509.checkIP(name) !== undefined;
  }
  // OpenSSL's host name check (`checkHost`) ignores a wildcard that is followed by only one label,
  // such as `*.demo-peers`. So the name is also compared literally with the certificate's DNS
  // names.
  return (
    dnsNamesOf(x509.subjectAltName).includes(name) ||
    x509.checkHost(name, { subject: "never" }) !== undefined
  );
}

type Chain = readonly [Certificate, ...Certificate[]];

function whyNotWithinLimits(files: CertificateFiles): string | null {
  const sizes = [
    { field: "tls.crt", text: files.certificate, countMax: CHAIN_LENGTH_MAX },
    { field: "tls.key", text: files.key, countMax: 0 },
    { field: "ca.crt", text: files.trusted, countMax: TRUSTED_MAX },
  ];
  for (const { field, text, countMax } of sizes) {
    if (text.length > FILE_LENGTH_MAX) {
      return `${field} has ${text.length} characters; at most ${FILE_LENGTH_MAX} are allowed`;
    }
    const count = readBlocks(text).filter(isCertificate).length;
    if (field !== "tls.key" && count > countMax) {
      return `${field} has ${count} certificates; at most ${countMax} are allowed`;
    }
  }
  return null;
}

/** Parses the certificates in one entry of a Secret. Returns an error message if there are none. */
export function readField(field: "tls.crt" | "ca.crt", text: string): Chain | string {
  try {
    return named(field, () => requireCertificates(text));
  } catch (error) {
    return sentenceOf(error);
  }
}

/** Returns the message of a CertificateError, and rethrows any other error. */
function sentenceOf(error: unknown): string {
  if (error instanceof CertificateError) {
    return error.message;
  }
  throw error;
}

function whyNotMatchingKey(chain: Chain, text: string): string | null {
  let key: KeyObject;
  try {
    key = named("tls.key", () => requireKey(text));
  } catch (error) {
    return sentenceOf(error);
  }
  const at = chain.findIndex(({ x509 }) => x509.checkPrivateKey(key));
  if (at === 0) {
    return null;
  }
  return at < 0
    ? `tls.key is not the key of the certificate in tls.crt (${chain[0].subject})`
    : `tls.key is the key of certificate ${at + 1} in tls.crt; that certificate must be the first, followed by the ones that signed it`;
}

function whyNotValidNow({ notBeforeMs, notAfterMs }: Certificate, nowMs: number): string | null {
  if (notAfterMs <= nowMs) {
    return `the certificate in tls.crt expired at ${timeText(notAfterMs)}; replace it`;
  }
  return notBeforeMs > nowMs
    ? `the certificate in tls.crt is not valid before ${timeText(notBeforeMs)}; it is ${timeText(nowMs)} now`
    : null;
}

/**
 * Returns a problem unless the certificate allows both server and client authentication, since
 * members are each other's servers and clients. A certificate without an extended key usage allows
 * both.
 */
function whyNotValidUsage({ x509 }: Certificate): string | null {
  // Node.js's types say that `keyUsage` is always defined, but it is not.
  const usages: readonly string[] | undefined = x509.keyUsage;
  const missing = USAGES.filter(({ id }) => usages !== undefined && !usages.includes(id));
  return missing.length === 0
    ? null
    : `the certificate in tls.crt is not for ${missing.map(({ name }) => name).join(" and ")}; its extended key usage must have both serverAuth and clientAuth`;
}

function whyNotValidForNames(leaf: Certificate, names: readonly string[]): string | null {
  const missing = names.filter((name) => !isFor(leaf, name));
  return missing.length === 0
    ? null
    : `the certificate in tls.crt is not for ${missing.join(", ")}; its subject alternative names are ${leaf.x509.subjectAltName ?? "missing"}`;
}

function whyNotTrusted(
  chain: Chain,
  trusted: readonly Certificate[],
  nowMs: number,
): string | null {
  const problem = findChainProblem(chain, trusted, nowMs);
  return problem === null
    ? null
    : `the certificate in tls.crt ${problem}; ca.crt must have its CA, and tls.crt the intermediate ones between them`;
}

/**
 * Returns the error if OpenSSL refuses the files. It has rules of its own, for example on the
 * length of keys.
 */
function whyNotAcceptedByOpenSsl({ certificate, key, trusted }: CertificateFiles): string | null {
  try {
    createSecureContext({ cert: certificate, key, ca: trusted });
    return null;
  } catch (error) {
    return `tls.crt cannot be used for TLS: ${errorText(error)}`;
  }
}

function dnsNamesOf(subjectAltName: string | undefined): readonly string[] {
  // Node.js gives a certificate's subject alternative names as one comma-separated text, and quotes
  // entries that contain a comma or a quote. Such an entry is not a DNS name, but could look like
  // several after splitting, so quoted parts are removed first.
  const unquoted = (subjectAltName ?? "").replaceAll(/"(?:[^"\\]|\\.)*"/g, "");
  return unquoted
    .split(", ")
    .filter((entry) => entry.startsWith("DNS:"))
    .map((entry) => entry.slice("DNS:".length).toLowerCase());
}

/** Returns none if the text is too long, or has a PEM block that is not a valid certificate. */
export function certificatesIn(text: string, lengthMax = Infinity): readonly Certificate[] {
  const found = text.length < lengthMax ? readField("ca.crt", text) : "too long";
  return typeof found === "string" ? [] : found;
}

export function withoutThose(
  all: readonly Certificate[],
  those: readonly Certificate[],
): Certificate[] {
  return all.filter((one) => !those.some(({ fingerprint }) => fingerprint === one.fingerprint));
}
