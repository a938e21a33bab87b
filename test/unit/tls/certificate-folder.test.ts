import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { connect } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { awaitFirstBytes } from "../../../src/grpc/http/first-bytes.ts";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { CertificateFolder, readCredentials } from "../../../src/tls/certificate-folder.ts";
import { Entrance } from "../../../src/tls/entrance.ts";
import { INITIAL_POLICY } from "../../../src/tls/policy.ts";
import { listen } from "../../../src/utils/listen.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";

async function createFolder() {
  const path = join(await createTestFolder("certificates-"), "tls");
  const members = await TestCa.create("members");
  const clients = await TestCa.createIntermediate("clients", members);
  const pair = await members.issue();
  await writeCertificates(path, { pair, trusted: [members], clientAuthorities: [clients] });
  const clock = new ManualClock();
  const folder = new CertificateFolder({ path }, { clock, logger: SILENT_LOGGER });
  const write = (name: string, text: string): void => {
    writeFileSync(join(path, name), text);
    clock.advance(1000);
  };
  return { path, members, clients, pair, folder, write };
}

/** Returns the kind of identity that the client port gives to the owner of a certificate. */
async function kindOf(folder: CertificateFolder, ca: TestCa, pair: KeyPair): Promise<unknown> {
  const entrance = new Entrance(
    { port: "client" },
    {
      credentials: () => folder.current(),
      policy: () => INITIAL_POLICY,
      memberHosts: () => ["127.0.0.1"],
      clock: new ManualClock(),
      logger: SILENT_LOGGER,
      expiringClients: null,
      revokedNames: () => [],
      onRefused: vi.fn(),
    },
  );
  const server = createServer((socket) =>
    awaitFirstBytes(socket, () => entrance.admitTls(socket, (tls, { kind }) => tls.end(kind))),
  );
  onTestFinished(() => void server.close());
  const address = { host: "127.0.0.1", port: 0 };
  const bound = await listen(server, { purpose: "this test", address });
  const socket = connect({ ...bound, ...tlsOptions(ca, pair) });
  onTestFinished(() => void socket.destroy());
  return String(await once(socket, "data"));
}

it("starts with unusable client CAs, and knows only members until they are corrected", async () => {
  const { path, members, clients, pair, folder, write } = await createFolder();
  // This client has a member's name, and its chain leads to the members' CA.
  const leaf = await clients.issue();
  const client = { ...leaf, certificate: leaf.certificate + clients.certificate };

  write("client-ca.crt", "");
  expect(folder.problem).toContain("client-ca.crt");
  expect(readCredentials(path)).not.toBeNull();
  expect(await kindOf(folder, members, pair)).toBe("member");
  expect(await kindOf(folder, members, client)).toBe("invalid");

  write("client-ca.crt", clients.certificate);
  expect(folder.problem).toBeNull();
  expect(await kindOf(folder, members, client)).toBe("client");
});

it("renews the certificate while the client CAs are unusable, and keeps the last ones", async () => {
  const { members, clients, folder, write } = await createFolder();
  const before = folder.current();
  write("client-ca.crt", "damaged");
  expect(folder.current()).toBe(before);

  const renewed = await members.issue();
  write("tls.crt", renewed.certificate);
  write("tls.key", renewed.key);

  expect(folder.current()).toMatchObject({ ...renewed, clientAuthorities: clients.certificate });
});

it("drops a client CA while the key is unusable", async () => {
  const { pair, folder, write } = await createFolder();
  const other = await TestCa.create("other clients");
  expect(folder.problem).toBeNull();

  write("tls.key", "damaged");
  write("client-ca.crt", other.certificate);

  expect(folder.current()).toMatchObject({ ...pair, clientAuthorities: other.certificate });
});

it("drops a client CA while the certificate is missing, but not for an empty folder", async () => {
  const { path, pair, folder, write } = await createFolder();
  const other = await TestCa.create("other clients");
  const before = folder.current();

  for (const name of ["tls.crt", "tls.key", "ca.crt", "client-ca.crt"]) {
    rmSync(join(path, name));
  }
  write("unrelated", "");
  expect(folder.current()).toBe(before);

  write("client-ca.crt", other.certificate);
  expect(folder.current()).toMatchObject({ ...pair, clientAuthorities: other.certificate });
});
