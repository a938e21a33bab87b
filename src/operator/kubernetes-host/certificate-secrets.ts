import { textsOf } from "../../tls/certificate-folder.ts";
import { pemText } from "../../tls/pem-text.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import type { KeyPair } from "../cluster-certificates/issue.ts";
import {
  type CertificateRequest,
  type CertificateStore,
  ISSUED_NAMES_KEY,
  type IssuedCertificate,
  type StoredCertificates,
} from "../cluster-certificates/certificate-store.ts";
import {
  buildCaSecret,
  buildCertificateSecret,
  buildTlsSecret,
} from "./manifests/certificate-secrets.ts";
import {
  authoritySecretName,
  issuedSecretName,
  retainedSecretNames,
  tlsSecretName,
  usersSecretName,
} from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { SECRETS } from "../kube-runtime/kube-kinds.ts";
import { requestCertificate } from "./certificate-request.ts";
import { checkUsable, type OwnedObjects } from "./owned-objects.ts";
import type { Secret } from "../kube-runtime/kube-types.ts";

/** Stores a cluster's certificates in Secrets in the RaftCluster's namespace. */
export class CertificateSecrets implements CertificateStore {
  readonly #client: KubeClient;
  readonly #objects: OwnedObjects;

  constructor(dependencies: { readonly client: KubeClient; readonly objects: OwnedObjects }) {
    this.#client = dependencies.client;
    this.#objects = dependencies.objects;
  }

  async read(cluster: RaftCluster, signal: AbortSignal): Promise<StoredCertificates | null> {
    const data = await this.#readData(cluster, tlsSecretName(cluster.metadata.name), signal);
    return data === null ? null : textsOf(data);
  }

  async write(cluster: RaftCluster, files: StoredCertificates, signal: AbortSignal): Promise<void> {
    const manifest = buildTlsSecret(cluster, files);
    await this.#objects.apply(cluster, { kind: SECRETS, manifest, keepsOwners: true }, signal);
  }

  async readCa(cluster: RaftCluster, signal: AbortSignal): Promise<KeyPair | null> {
    const data = await this.#readData(cluster, authoritySecretName(cluster.metadata.name), signal);
    if (data === null) {
      return null;
    }
    const { certificate, key } = textsOf(data);
    return { certificate, key };
  }

  async writeCa(cluster: RaftCluster, ca: KeyPair, signal: AbortSignal): Promise<void> {
    const manifest = buildCaSecret(cluster, ca);
    await this.#objects.apply(cluster, { kind: SECRETS, manifest, keepsOwners: true }, signal);
  }

  async readOwn(
    cluster: RaftCluster,
    name: string,
    signal: AbortSignal,
  ): Promise<CertificateFiles | null> {
    const data = await this.#readData(cluster, name, signal);
    return data === null ? null : textsOf(data);
  }

  async writeOwn(
    cluster: RaftCluster,
    { name, files }: { readonly name: string; readonly files: CertificateFiles },
    signal: AbortSignal,
  ): Promise<void> {
    const manifest = buildCertificateSecret(cluster, name, files);
    await this.#objects.apply(cluster, { kind: SECRETS, manifest, keepsOwners: true }, signal);
  }

  async readIssuedNames(cluster: RaftCluster, signal: AbortSignal): Promise<string> {
    const data = await this.#readData(cluster, usersSecretName(cluster.metadata.name), signal);
    return data?.[ISSUED_NAMES_KEY] ?? "";
  }

  /** A patch is used, because the next apply of the CA would remove a key that was applied. */
  async writeIssuedNames(
    { metadata: { namespace, name } }: RaftCluster,
    text: string,
    signal: AbortSignal,
  ): Promise<void> {
    const ref = { kind: SECRETS, namespace, name: usersSecretName(name) };
    const data = { [ISSUED_NAMES_KEY]: Buffer.from(text).toString("base64") };
    await this.#client.mergePatch(ref, { data }, signal);
  }

  async readIssued(
    cluster: RaftCluster,
    request: CertificateRequest,
    signal: AbortSignal,
  ): Promise<IssuedCertificate> {
    const problem = await requestCertificate(
      cluster,
      request,
      { client: this.#client, objects: this.#objects },
      signal,
    );
    const secretName = issuedSecretName(cluster.metadata.name);
    const data = await this.readUserSecret(cluster, secretName, signal);
    // A problem that cert-manager reports is passed on only if it has not written the certificate's
    // Secret yet. During a renewal, even a failing one, the Secret still holds the previous
    // certificate, which is usable.
    return data === null
      ? { kind: "pending", why: problem ?? "cert-manager has not written the certificate yet" }
      : { kind: "issued", data };
  }

  async readUserSecret(
    { metadata: { namespace } }: RaftCluster,
    name: string,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>> | null> {
    return decoded(await this.#client.get({ kind: SECRETS, namespace, name }, signal));
  }

  /**
   * Reads the data of a Secret that the operator owns. A Secret that has lost its owner reference
   * gets it back here, because a valid certificate is not written again for weeks. The owner of a
   * CA is left to `RetainedSecrets`.
   *
   * @throws HostError INVALID if somebody else created the Secret.
   */
  async #readData(
    cluster: RaftCluster,
    name: string,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>> | null> {
    const ref = { kind: SECRETS, namespace: cluster.metadata.namespace, name };
    const found = await this.#client.get(ref, signal);
    if (found !== null) {
      checkUsable(cluster, ref, found);
      if (!retainedSecretNames(cluster.metadata.name).includes(name)) {
        await this.#objects.adopt(cluster, { kind: SECRETS, found }, signal);
      }
    }
    return decoded(found);
  }
}

function decoded(secret: Secret | null): Readonly<Record<string, string>> | null {
  if (secret === null) {
    return null;
  }
  return Object.fromEntries(
    Object.entries(secret.data ?? {}).map(([key, value]) => [
      key,
      pemText(Buffer.from(value, "base64")),
    ]),
  );
}
