import { createPrivateKey, webcrypto } from "node:crypto";
import { mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ConnectionOptions } from "node:tls";
import {
  createCa,
  issueLeaf,
  type KeyPair,
} from "../../src/operator/cluster-certificates/issue.ts";

import * as x509 from "../../src/operator/cluster-certificates/x509.ts";

const DAY_MS = 24 * 3600 * 1000;

/** A CA, and what it signs for tests on loopback. */
export class TestCa {
  readonly #pair: KeyPair;

  private constructor(pair: KeyPair) {
    this.#pair = pair;
  }

  static async create(commonName: string): Promise<TestCa> {
    return new TestCa(await createCa({ commonName, nowMs: Date.now() }));
  }

  /** Creates a CA that is signed by `parent`, or else by a root that nobody has. */
  static async createIntermediate(commonName: string, parent?: TestCa): Promise<TestCa> {
    const nowMs = Date.now();
    const root = (parent ?? (await TestCa.create("root"))).#pair;
    const { certificate, key } = await createCa({ commonName, nowMs });
    const own = new x509.X509Certificate(certificate);
    const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
    const signer = createPrivateKey(root.key).export({ type: "pkcs8", format: "der" });
    const signed = await x509.X509CertificateGenerator.create({
      subject: own.subject,
      issuer: new x509.X509Certificate(root.certificate).subject,
      publicKey: own.publicKey,
      notBefore: own.notBefore,
      notAfter: own.notAfter,
      extensions: own.extensions,
      signingKey: await webcrypto.subtle.importKey("pkcs8", signer, algorithm, false, ["sign"]),
      signingAlgorithm: algorithm,
    });
    return new TestCa({ certificate: `${signed.toString("pem")}\n`, key });
  }

  get certificate(): string {
    return this.#pair.certificate;
  }

  /** By default for 127.0.0.1, as members on loopback have it. */
  async issue(
    options: {
      readonly ips?: readonly string[];
      readonly dns?: readonly string[];
      readonly commonName?: string;
    } = {},
  ): Promise<KeyPair> {
    const { ips = ["127.0.0.1"], dns = [], commonName = "test" } = options;
    return await issueLeaf(this.#pair, {
      commonName,
      names: { dns, ips },
      nowMs: Date.now(),
    });
  }

  /** For a client, as the operator issues it to users. */
  async issueTo(commonName: string): Promise<KeyPair> {
    return await issueLeaf(this.#pair, { commonName, names: null, nowMs: Date.now() });
  }

  /** Issues a client's certificate of 90 days that expires at the given time. */
  async issueUntil(commonName: string, expiresAtMs: number): Promise<KeyPair> {
    const nowMs = expiresAtMs - 90 * DAY_MS;
    return await issueLeaf(this.#pair, { commonName, names: null, nowMs });
  }

  /** One that ended yesterday. */
  async issueExpired(): Promise<KeyPair> {
    return await issueLeaf(this.#pair, {
      commonName: "test",
      names: { dns: [], ips: ["127.0.0.1"] },
      nowMs: Date.now() - 91 * DAY_MS,
    });
  }
}

/** Connects as the owner of this certificate, or without one, and trusts one CA. */
export function tlsOptions(ca: TestCa, pair: KeyPair | null): ConnectionOptions {
  return {
    ca: ca.certificate,
    allowPartialTrustChain: true,
    ...(pair === null ? {} : { cert: pair.certificate, key: pair.key }),
  };
}

/**
 * Writes what `--tls-dir` reads. Like the kubelet, it replaces all files at once: they are in a
 * folder that gets its name when it is complete.
 */
export async function writeCertificates(
  folder: string,
  files: {
    readonly pair: KeyPair;
    readonly trusted: readonly TestCa[];
    readonly clientAuthorities?: readonly TestCa[];
  },
): Promise<void> {
  const { pair, trusted, clientAuthorities } = files;
  const bundle = (cas: readonly TestCa[]): string =>
    cas.map(({ certificate }) => certificate).join("");
  const fresh = `${folder}.new`;
  await mkdir(fresh, { recursive: true });
  await writeFile(join(fresh, "tls.crt"), pair.certificate);
  await writeFile(join(fresh, "tls.key"), pair.key);
  await writeFile(join(fresh, "ca.crt"), bundle(trusted));
  if (clientAuthorities !== undefined) {
    await writeFile(join(fresh, "client-ca.crt"), bundle(clientAuthorities));
  }
  await rm(folder, { recursive: true, force: true });
  await rename(fresh, folder);
}
