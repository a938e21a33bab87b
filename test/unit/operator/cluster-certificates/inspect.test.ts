import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  KeyObject,
  webcrypto,
} from "node:crypto";
import { beforeAll, describe, expect, it } from "vitest";
import {
  whyNotValidPair,
  type CertificateFiles,
} from "../../../../src/operator/cluster-certificates/inspect.ts";
import type { KeyPair } from "../../../../src/operator/cluster-certificates/issue.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import * as x509 from "../../../../src/operator/cluster-certificates/x509.ts";
import { findRefusal } from "./handshake.ts";
import { authority, DAY_MS, leafOf, NOW_MS, POD_HOST } from "./pairs.ts";

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

let ca: KeyPair;
let other: KeyPair;
let valid: CertificateFiles;

beforeAll(async () => {
  [ca, other] = [await authority(), await authority()];
  valid = { ...(await leafOf(ca)), trusted: ca.certificate };
});

function check(
  files: Partial<CertificateFiles>,
  expected: { readonly names?: readonly string[]; readonly nowMs?: number } = {},
): string | null {
  return whyNotValidPair({ ...valid, ...files }, { names: [POD_HOST], nowMs: NOW_MS, ...expected });
}

type Extensions = NonNullable<
  Parameters<typeof x509.X509CertificateGenerator.create>[0]["extensions"]
>;

/** A certificate with any extensions, signed by `issuer`. */
async function certify(
  issuer: KeyPair,
  subject: string,
  extensions: Extensions,
  privateKey: KeyObject = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey,
  notAfterMs: number = NOW_MS + DAY_MS,
): Promise<KeyPair> {
  const publicKey = createPublicKey(privateKey).export({ type: "spki", format: "der" });
  const signer = createPrivateKey(issuer.key).export({ type: "pkcs8", format: "der" });
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${subject}`,
    issuer: new x509.X509Certificate(issuer.certificate).subject,
    publicKey: publicKey,
    signingKey: await webcrypto.subtle.importKey("pkcs8", signer, ALGORITHM, false, ["sign"]),
    notAfter: new Date(notAfterMs),
    notBefore: new Date(notAfterMs - 2 * DAY_MS),
    signingAlgorithm: ALGORITHM,
    extensions,
  });
  return {
    certificate: `${certificate.toString("pem")}\n`,
    key: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

const forPod = () => new x509.SubjectAlternativeNameExtension([{ type: "dns", value: POD_HOST }]);

const authorityExtensions = () => [
  new x509.BasicConstraintsExtension(true, undefined, true),
  new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
];

/** An authority that may sign other authorities. */
async function rootFor(commonName: string): Promise<KeyPair> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: `CN=${commonName}`,
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: authorityExtensions(),
  });
  return {
    certificate: `${certificate.toString("pem")}\n`,
    key: KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

describe("a Secret's certificate", () => {
  it("is accepted as people save it: with comments, CRLF and a long bundle", () => {
    const text = (pem: string) => `\uFEFF# our CA -- 2026\r\n${pem.replaceAll("\n", "\r\n")}\r\n`;
    const trusted = text(other.certificate) + text(ca.certificate);

    expect(check({ certificate: text(valid.certificate), trusted })).toBeNull();
    expect(readCertificates(trusted)).toEqual([
      ...readCertificates(other.certificate),
      ...readCertificates(ca.certificate),
    ]);
  });

  it("is refused without PEM, and the content is never quoted", () => {
    expect(check({ certificate: "" })).toMatch(/^tls.crt has no content; it must have a certifi/);
    expect(check({ certificate: "MIIB" })).toMatch(/^tls.crt has no PEM;/);
    expect(check({ certificate: valid.key })).toMatch(/^tls.crt has only PRIVATE KEY;/);
    expect(check({ trusted: "\n" })).toMatch(/^ca.crt has no content;/);
    expect(check({ key: valid.certificate })).toMatch(/^tls.key has only CERTIFICATE;/);
  });

  it("is refused if it is damaged", () => {
    const damaged = valid.certificate.replace(/\n.{20}/, "\n");

    expect(check({ trusted: ca.certificate + damaged })).toMatch(
      /^ca.crt cannot be read: certificate 2 is damaged: /,
    );
    expect(check({ key: valid.key.replace(/\n.{20}/, "\n") })).toMatch(
      /^tls.key has a private key that cannot be read: /,
    );
  });

  it("is refused with the key of another certificate", () => {
    expect(check({ key: ca.key })).toMatch(/^tls.key is not the key of .* \(CN=demo\)$/);
    expect(check({ certificate: ca.certificate + valid.certificate })).toMatch(
      /^tls.key is the key of certificate 2 in tls.crt; that certificate must be the first/,
    );
  });

  it("is refused with an encrypted key, in both forms that OpenSSL writes", () => {
    const encrypt = (type: "pkcs8" | "sec1") =>
      createPrivateKey(valid.key)
        .export({ type, format: "pem", cipher: "aes-256-cbc", passphrase: "secret" } as never)
        .toString();

    expect(check({ key: encrypt("pkcs8") })).toMatch(/^tls.key is encrypted;/);
    expect(check({ key: encrypt("sec1") })).toMatch(/^tls.key is encrypted;/);
  });

  it("is refused before and after its time", () => {
    expect(check({}, { nowMs: NOW_MS + 91 * DAY_MS })).toMatch(
      /^the certificate in tls.crt expired at \d{4}-.*Z; replace it$/,
    );
    expect(check({}, { nowMs: NOW_MS - DAY_MS })).toMatch(/is not valid before \d{4}-/);
  });

  it("is refused without a name, where a wildcard stands for one label", () => {
    expect(check({}, { names: ["demo-7.demo-peers.team-a.svc", "127.0.0.1", "::1"] })).toBeNull();
    expect(check({}, { names: ["*.demo-peers", "*.demo-peers.team-a.svc"] })).toBeNull();
    expect(check({}, { names: [POD_HOST, `x.${POD_HOST}`, "10.0.0.1"] })).toContain(
      `is not for x.${POD_HOST}, 10.0.0.1; its subject alternative names are DNS:*.demo-peers`,
    );
  });

  it("is refused without the names of another kind that only look like DNS names", async () => {
    const names = new x509.SubjectAlternativeNameExtension([
      { type: "url", value: "https://x/, DNS:*.demo-peers, DNS:y" },
    ]);
    const leaf = await certify(ca, "member", [names]);

    expect(check(leaf, { names: ["*.demo-peers"] })).toContain("is not for *.demo-peers;");
  });

  it("is refused if ca.crt does not have its authority", async () => {
    expect(check({ trusted: other.certificate })).toMatch(
      /is signed by a CA with the name, but not the key, of CN=demo in ca.crt;/,
    );
    const stranger = await certify(other, "corporate", []);
    expect(check({ trusted: stranger.certificate })).toMatch(
      /is signed by CN=demo, which is not in ca.crt;/,
    );
  });

  it("is refused if it is for servers only, as TLS refuses it", async () => {
    const usage = new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]);
    const leaf = await certify(ca, "member", [forPod(), usage]);
    const files = { ...leaf, trusted: ca.certificate };

    expect(check(files)).toMatch(/^the certificate in tls.crt is not for client authentication;/);
    expect(await findRefusal({ server: files, client: files })).toBe("server");
  });

  it("is accepted if signatures lead to any certificate of ca.crt, as in Go", async () => {
    const root = await rootFor("root");
    const middle = await certify(root, "middle", authorityExtensions());
    const expired = await certify(
      root,
      "middle",
      authorityExtensions(),
      createPrivateKey(middle.key),
      NOW_MS - DAY_MS,
    );
    const leaf = await certify(middle, "member", [forPod()]);
    const chain = { certificate: leaf.certificate + middle.certificate, key: leaf.key };
    const others = leaf.certificate + root.certificate + other.certificate + middle.certificate;
    const cases = [
      { files: { ...chain, trusted: root.certificate }, problem: null },
      { files: { ...leaf, trusted: root.certificate }, problem: "signed by CN=middle, which" },
      { files: { ...chain, trusted: middle.certificate }, problem: null },
      { files: { ...leaf, trusted: middle.certificate }, problem: null },
      { files: { ...leaf, trusted: leaf.certificate }, problem: null },
      { files: { key: leaf.key, certificate: others, trusted: root.certificate }, problem: null },
      { files: { ...chain, trusted: expired.certificate + root.certificate }, problem: null },
      { files: { ...leaf, trusted: expired.certificate }, problem: "CN=middle, which expired" },
    ];

    for (const { files, problem } of cases) {
      const found = check(files);
      expect(found).toEqual(problem === null ? null : expect.stringContaining(problem));
      // TLS agrees.
      expect((await findRefusal({ server: files, client: files })) === null).toBe(found === null);
    }
  });

  it("is refused if OpenSSL refuses it", async () => {
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 512 });

    expect(check(await certify(ca, "member", [forPod()], privateKey))).toMatch(
      /^tls.crt cannot be used for TLS: .*key too small/,
    );
  });

  it("is limited in size", () => {
    expect(check({ trusted: "#".repeat(300_000) })).toMatch(/^ca.crt has 300000 characters; at/);
    expect(check({ certificate: valid.certificate.repeat(11) })).toMatch(
      /^tls.crt has 11 certificates; at most 10/,
    );
  });
});
