import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import {
  CERTIFICATE_FILE,
  CLIENT_AUTHORITIES_FILE,
  type Credentials,
  credentialsOf,
  filesOf,
  KEY_FILE,
  OTHER_SITE_FILE,
  textsOf,
  TRUSTED_FILE,
} from "../../tls/certificate-folder.ts";
import { pemText } from "../../tls/pem-text.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import { intactCa, type KeyPair } from "../cluster-certificates/issue.ts";
import {
  type CertificateStore,
  ISSUED_NAMES_KEY,
  type IssuedCertificate,
  type StoredCertificates,
} from "../cluster-certificates/certificate-store.ts";
import { HostError } from "../crd/host-error.ts";
import { writingTo } from "./disk-space.ts";
import { replaceFolder } from "./replace-folder.ts";
import { OTHER_USERS_KEY } from "../cluster-certificates/client-authorities.ts";

/**
 * The names that Kubernetes allows for a Secret. They are enforced here too, because the name
 * becomes part of a path.
 */
const SECRET_NAME = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/** Returns the folder from which the nodes of a local cluster load their certificates. */
export function certificateFolder(folder: string): string {
  return join(folder, "tls");
}

/**
 * Returns the folder in which a local cluster (one that runs as processes on this machine) keeps
 * its equivalent of Kubernetes Secrets, with one subfolder for each.
 */
export function secretsFolder(folder: string): string {
  return join(folder, "secrets");
}

/** The certificate that all nodes of the cluster in this folder share; null if there is none. */
export async function readNodeCredentials(folder: string): Promise<Credentials | null> {
  const path = certificateFolder(folder);
  const files = await readFiles(path, [
    CERTIFICATE_FILE,
    KEY_FILE,
    TRUSTED_FILE,
    CLIENT_AUTHORITIES_FILE,
    OTHER_SITE_FILE,
  ]);
  return credentialsOf(textsOf(files));
}

/**
 * Keeps the certificates of a local cluster in its folder. Files that somebody has damaged count as
 * missing, so the operator replaces them.
 */
export class LocalCertificates implements CertificateStore {
  readonly #folder: string;
  readonly #ca: string;
  /** The record has its own folder, because that of the users' CA is replaced as a whole. */
  readonly #issuedNames: string;

  constructor(options: { readonly folder: string }) {
    this.#folder = options.folder;
    this.#ca = join(options.folder, "authority");
    this.#issuedNames = join(options.folder, "issued-names");
  }

  /** Whether the nodes of this cluster have ever had a certificate. */
  exist(): boolean {
    return existsSync(certificateFolder(this.#folder));
  }

  read(): Promise<StoredCertificates | null> {
    return readNodeCredentials(this.#folder);
  }

  async write(_cluster: RaftCluster, files: StoredCertificates): Promise<void> {
    await this.#replace(certificateFolder(this.#folder), filesOf(files));
  }

  async readCa(): Promise<KeyPair | null> {
    const files = await readFiles(this.#ca, [CERTIFICATE_FILE, KEY_FILE]);
    return intactCa(textsOf(files));
  }

  async writeCa(_cluster: RaftCluster, { certificate, key }: KeyPair): Promise<void> {
    await this.#replace(this.#ca, { [CERTIFICATE_FILE]: certificate, [KEY_FILE]: key });
  }

  async readOwn(_cluster: RaftCluster, name: string): Promise<CertificateFiles | null> {
    const path = join(secretsFolder(this.#folder), name);
    const files = await readFiles(path, [CERTIFICATE_FILE, KEY_FILE, TRUSTED_FILE]);
    return Object.keys(files).length === 0 ? null : textsOf(files);
  }

  async writeOwn(
    _cluster: RaftCluster,
    { name, files }: { readonly name: string; readonly files: CertificateFiles },
  ): Promise<void> {
    const path = join(secretsFolder(this.#folder), name);
    await this.#replace(path, filesOf({ ...files, clientAuthorities: null }));
  }

  async readIssuedNames(): Promise<string> {
    return (await readFiles(this.#issuedNames, [ISSUED_NAMES_KEY]))[ISSUED_NAMES_KEY] ?? "";
  }

  async writeIssuedNames(_cluster: RaftCluster, text: string): Promise<void> {
    await this.#replace(this.#issuedNames, { [ISSUED_NAMES_KEY]: text });
  }

  /**
   * Always reports that cert-manager is unavailable. `raftctl local up` already refuses manifests
   * that need it.
   */
  readIssued(): Promise<IssuedCertificate> {
    const why = "spec.tls.issuerRef needs cert-manager, which only runs on Kubernetes";
    return Promise.resolve({ kind: "pending", why });
  }

  /**
   * Reads the folder that stands for a Secret named in the spec.
   *
   * @throws HostError that says where to put the files, if any are missing.
   */
  async readUserSecret(
    { spec }: RaftCluster,
    name: string,
  ): Promise<Readonly<Record<string, string>>> {
    if (!SECRET_NAME.test(name)) {
      throw new HostError(`spec.tls: ${JSON.stringify(name)} cannot be the name of a Secret`, {
        code: "INVALID",
        what: "spec.tls",
      });
    }
    const path = join(secretsFolder(this.#folder), name);
    const needed = [
      ...(name === spec.tls?.secretName ? [CERTIFICATE_FILE, KEY_FILE] : []),
      TRUSTED_FILE,
      ...(name === spec.tls?.client?.otherSiteSecretName ? [OTHER_USERS_KEY] : []),
    ];
    const files = await readFiles(path, [...needed, ISSUED_NAMES_KEY]);
    const missing = needed.filter((file) => files[file] === undefined);
    if (missing.length > 0) {
      throw new HostError(
        `spec.tls names the Secret ${name}, which is a folder for a local cluster: put ${missing.join(", ")} into ${path}`,
        { code: "NOT_FOUND", what: path },
      );
    }
    return files;
  }

  #replace(path: string, files: Readonly<Record<string, string>>): Promise<void> {
    return writingTo(this.#folder, () => replaceFolder(path, files));
  }
}

/**
 * Reads the named files from a folder, and leaves out those that do not exist.
 *
 * @throws HostError if a file exists but cannot be read.
 */
async function readFiles(
  folder: string,
  names: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const files: Record<string, string> = {};
  for (const name of names) {
    const path = join(folder, name);
    try {
      files[name] = pemText(await readFile(path));
    } catch (error) {
      if (errorCode(error) !== "ENOENT") {
        throw new HostError(
          `${path} cannot be read: ${errorText(error)}`,
          { code: "INVALID", what: path },
          { cause: error },
        );
      }
    }
  }
  return files;
}
