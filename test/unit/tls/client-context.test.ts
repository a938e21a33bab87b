import { createPrivateKey, X509Certificate } from "node:crypto";
import { beforeAll, describe, expect, it } from "vitest";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { createClientContext } from "../../../src/tls/client-context.ts";
import { readCertificates } from "../../../src/tls/pem.ts";
import { pemText } from "../../../src/tls/pem-text.ts";
import { TestCa } from "../../support/test-certificates.ts";

let pair: KeyPair;
let other: KeyPair;

beforeAll(async () => {
  const authority = await TestCa.create("test");
  [pair, other] = [await authority.issue(), await authority.issue()];
});

const der = (type: "pkcs8" | "sec1") =>
  createPrivateKey(pair.key).export({ type, format: "der" }) as Buffer;

function connectWith(cert: string | Buffer, key: string | Buffer): void {
  createClientContext({
    ca: { name: "--cacert: ca.crt", bytes: Buffer.from(cert) },
    own: {
      cert: { name: "--cert: tls.crt", bytes: Buffer.from(cert) },
      key: { name: "--key: tls.key", bytes: Buffer.from(key) },
    },
  });
}

describe("a certificate and its key", () => {
  it.each([
    ["CRLF and a byte order mark", (pem: string) => `\uFEFF${pem.replaceAll("\n", "\r\n")}`],
    ["text around it", (pem: string) => `subject=CN=x\n${pem}issued -- 2026\n`],
    ["the indentation of a YAML file", (pem: string) => pem.replaceAll(/^/gm, "    ")],
    ["UTF-16", (pem: string) => Buffer.from(`\uFEFF${pem}`, "utf16le")],
    ["big-endian UTF-16", (pem: string) => Buffer.from(`\uFEFF${pem}`, "utf16le").swap16()],
  ])("may be saved with %s", (_how, save) => {
    connectWith(save(pair.certificate), save(pair.key));

    const read = readCertificates(pemText(Buffer.from(save(pair.certificate))));
    expect(read).toEqual(readCertificates(pair.certificate));
  });

  it("may be saved as DER", () => {
    const { raw } = new X509Certificate(pair.certificate);

    connectWith(raw, der("pkcs8"));
    connectWith(raw, der("sec1"));
    expect(readCertificates(pemText(raw))).toEqual(readCertificates(pair.certificate));
  });

  it("may have one of OpenSSL's other names", () => {
    const rename = (label: string) => pair.certificate.replaceAll(" CERTIFICATE", ` ${label}`);

    connectWith(rename("X509 CERTIFICATE"), pair.key);
    connectWith(rename("TRUSTED CERTIFICATE"), pair.key);
  });

  it("gets an error that says which file is wrong, and what is in it", () => {
    const wrong =
      (cert: string, key = pair.key) =>
      () =>
        connectWith(cert, key);

    expect(wrong("")).toThrow("--cacert: ca.crt has no content; it must have a certificate in PEM");
    expect(wrong("PK\u0003\u0004")).toThrow("--cacert: ca.crt has no PEM;");
    expect(wrong(pair.key)).toThrow("--cacert: ca.crt has only PRIVATE KEY;");
    expect(wrong(pair.certificate.slice(0, 300))).toThrow(
      "--cacert: ca.crt has only a part of a PEM block, without its end;",
    );
    expect(wrong(pair.certificate.replace(/\n.{20}/, "\n"))).toThrow(
      "--cacert: ca.crt cannot be read: certificate 1 is damaged:",
    );
    expect(wrong(pair.certificate, pair.certificate)).toThrow(
      "--key: tls.key has only CERTIFICATE; it must have the private key of the certificate in PEM",
    );
    expect(wrong(pair.certificate, other.key)).toThrow(
      "--key: tls.key is not the key of the certificate in --cert: tls.crt",
    );
  });
});
