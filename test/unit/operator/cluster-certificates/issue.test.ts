import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readCertificates } from "../../../../src/tls/pem.ts";
import { authority, DAY_MS, leafOf, namesOf, NOW_MS, POD_HOST } from "./pairs.ts";
import { findRefusal } from "./handshake.ts";

const hasOpenSsl = (() => {
  try {
    execFileSync("openssl", ["version"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
})();

describe("an issued certificate", () => {
  it("lets members accept each other as server and as client", async () => {
    const ca = await authority();
    const member = { ...(await leafOf(ca)), trusted: ca.certificate };

    expect(await findRefusal({ server: member, client: member })).toBeNull();
  });

  it("is refused by a server and by a client that trust another authority of the same name", async () => {
    const [ca, other] = [await authority(), await authority()];
    const member = { ...(await leafOf(ca)), trusted: ca.certificate };
    const stranger = { ...(await leafOf(other)), trusted: other.certificate };
    const credulous = { ...stranger, trusted: ca.certificate + other.certificate };

    expect(await findRefusal({ server: member, client: stranger })).toBe("client");
    expect(await findRefusal({ server: member, client: credulous })).toBe("server");
    expect(
      await findRefusal({
        server: { ...member, trusted: credulous.trusted },
        client: credulous,
      }),
    ).toBeNull();
  });

  it("is for the names of the cluster only", async () => {
    const ca = await authority();
    const certificate = new X509Certificate((await leafOf(ca)).certificate);

    expect(certificate.checkHost(POD_HOST)).toBeDefined();
    expect(certificate.checkHost("demo-0.other-peers.team-a.svc")).toBeUndefined();
    expect(certificate.checkIP("::1")).toBeDefined();
    expect(certificate.subjectAltName?.split(", ")).toHaveLength(
      namesOf().dns.length + namesOf().ips.length,
    );
  });

  it("lives for 90 days, but not longer than its authority", async () => {
    const ca = await authority();
    const [root] = readCertificates(ca.certificate);
    const [leaf] = readCertificates((await leafOf(ca)).certificate);
    const late = root!.notAfterMs - 10 * DAY_MS;
    const [last] = readCertificates((await leafOf(ca, late)).certificate);

    expect(leaf!.notBeforeMs).toBeLessThan(NOW_MS - 60_000);
    expect(Math.round((leaf!.notAfterMs - NOW_MS) / DAY_MS)).toBe(90);
    expect(last!.notAfterMs).toBe(root!.notAfterMs);
  });

  it("is not issued with the key of another authority", async () => {
    const [ca, other] = [await authority(), await authority()];

    await expect(leafOf({ ...ca, key: other.key })).rejects.toThrow("does not belong");
  });

  it("has its own serial number and key", async () => {
    const ca = await authority();
    const leaves = [await leafOf(ca), await leafOf(ca)];
    const serials = leaves.map(({ certificate }) => new X509Certificate(certificate).serialNumber);

    expect(new Set(serials).size).toBe(2);
    expect(serials[0]!.length).toBeGreaterThan(24);
    expect(leaves[0]!.key).not.toBe(leaves[1]!.key);
  });

  it.skipIf(!hasOpenSsl)(
    "passes the strict checks of OpenSSL for servers and clients (needs openssl)",
    async () => {
      const folder = mkdtempSync(join(tmpdir(), "raft-certificates-"));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      const ca = await authority();
      writeFileSync(join(folder, "ca.pem"), ca.certificate);
      writeFileSync(join(folder, "leaf.pem"), (await leafOf(ca)).certificate);

      for (const purpose of ["sslserver", "sslclient"]) {
        const output = execFileSync(
          "openssl",
          ["verify", "-x509_strict", "-purpose", purpose, "-CAfile", "ca.pem", "leaf.pem"],
          { cwd: folder, encoding: "utf8" },
        );
        expect(output).toBe("leaf.pem: OK\n");
      }
    },
  );
});
