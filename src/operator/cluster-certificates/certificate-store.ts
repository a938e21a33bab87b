import type { RaftCluster } from "../crd/api-types.ts";
import type { CertificateFiles } from "./inspect.ts";
import type { KeyPair } from "./issue.ts";
import type { CertificateNames } from "./names.ts";

/** The key of the record of issued and revoked names, in the Secret with the users' CA. */
export const ISSUED_NAMES_KEY = "issued-names.json";

/** The cert-manager issuer that `spec.tls.issuerRef` names. */
export interface IssuerReference {
  readonly name: string;
  readonly kind: string;
  readonly group: string;
}

/** The certificate, key and CAs that the nodes of a cluster load, all in PEM. */
export interface StoredCertificates extends CertificateFiles {
  /** The CAs that are trusted for client certificates, or null if there are none. */
  readonly clientAuthorities: string | null;
  /** The CAs of the other site's members, which only clients trust. */
  readonly otherSite?: string | undefined;
}

export interface CertificateRequest {
  readonly issuer: IssuerReference;
  readonly names: CertificateNames;
}

/**
 * The data of the Secret that cert-manager has written, or a sentence that says why there is none
 * yet.
 */
export type IssuedCertificate =
  | { readonly kind: "issued"; readonly data: Readonly<Record<string, string>> }
  | { readonly kind: "pending"; readonly why: string };

/** Keeps the certificates of clusters where their nodes and the operator read them. */
export interface CertificateStore {
  /** Returns the members' certificates, or null before the first `write`. */
  read(cluster: RaftCluster, signal: AbortSignal): Promise<StoredCertificates | null>;
  /** Stores the members' certificates. Running nodes load them soon afterwards. */
  write(cluster: RaftCluster, files: StoredCertificates, signal: AbortSignal): Promise<void>;
  /** The cluster's own CA, which nodes never see; null before the first `writeCa`. */
  readCa(cluster: RaftCluster, signal: AbortSignal): Promise<KeyPair | null>;
  writeCa(cluster: RaftCluster, ca: KeyPair, signal: AbortSignal): Promise<void>;
  /**
   * Reads another certificate Secret that the operator owns, such as a user's certificate or the CA
   * for users. Returns null if it has not been written yet.
   */
  readOwn(
    cluster: RaftCluster,
    name: string,
    signal: AbortSignal,
  ): Promise<CertificateFiles | null>;
  writeOwn(
    cluster: RaftCluster,
    secret: { readonly name: string; readonly files: CertificateFiles },
    signal: AbortSignal,
  ): Promise<void>;
  /** Returns the record of issued and revoked names, or an empty text if there is none. */
  readIssuedNames(cluster: RaftCluster, signal: AbortSignal): Promise<string>;
  /** Stores that record beside the users' CA, which must exist. It outlasts a change of that CA. */
  writeIssuedNames(cluster: RaftCluster, text: string, signal: AbortSignal): Promise<void>;
  /** Returns the certificate that cert-manager has issued, and requests it first if necessary. */
  readIssued(
    cluster: RaftCluster,
    request: CertificateRequest,
    signal: AbortSignal,
  ): Promise<IssuedCertificate>;
  /**
   * Reads a Secret that the user has created and named in the spec. Returns null if it does not
   * exist.
   */
  readUserSecret(
    cluster: RaftCluster,
    name: string,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>> | null>;
}
