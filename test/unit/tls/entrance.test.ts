import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { connect, type TLSSocket } from "node:tls";
import { expect, it, onTestFinished } from "vitest";
import { awaitFirstBytes } from "../../../src/grpc/http/first-bytes.ts";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { NodeTls } from "../../../src/tls/node-tls.ts";
import type { Identity } from "../../../src/tls/policy.ts";
import { listen } from "../../../src/utils/listen.ts";
import { type Logger, SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";

it("refuses TLS beyond its limit, says why, and accepts it again when one has left", async () => {
  const dataDir = await createTestFolder("raft-entrance-");
  const certificateDir = join(dataDir, "tls");
  const authority = await TestCa.create("cluster");
  await writeCertificates(certificateDir, { pair: await authority.issue(), trusted: [authority] });
  const logged: unknown[] = [];
  const logger: Logger = { ...SILENT_LOGGER, warn: (_text, fields) => void logged.push(fields) };
  const tls = new NodeTls(
    { certificateDir, dataDir },
    { clock: new ManualClock(), logger, memberHosts: () => [] },
  );
  let refusals = 0;
  const entrance = tls.entranceOf(
    { port: "client", connectionsMax: 2 },
    { onRefused: () => void (refusals += 1) },
  );
  const accepted: Socket[] = [];
  const server = createServer((socket) => {
    accepted.push(socket);
    awaitFirstBytes(socket, () => entrance.admitTls(socket, (secured) => secured.resume()));
  });
  onTestFinished(() => void server.close());
  const address = await listen(server, {
    purpose: "this test",
    address: { host: "127.0.0.1", port: 0 },
  });
  const open = async (): Promise<TLSSocket> => {
    const socket = connect({ ...address, ...tlsOptions(authority, null) });
    onTestFinished(() => void socket.destroy());
    await once(socket, "secureConnect");
    return socket;
  };
  const first = await open();
  await open();

  await expect(open()).rejects.toMatchObject({ code: "ECONNRESET" });
  expect(refusals).toBe(1);
  expect(logged).toMatchObject([
    { port: "client", reason: expect.stringMatching(/^2 connections with TLS .* memory limit/) },
  ]);

  first.destroy();
  await Promise.all(accepted.slice(0, 1).map((socket) => once(socket, "close")));
  await expect(open()).resolves.toMatchObject({ authorized: true });
  await expect(open()).rejects.toMatchObject({ code: "ECONNRESET" });
});

it("revokes a name only in the certificates that the operator has issued for it", async () => {
  const dataDir = await createTestFolder("raft-entrance-");
  const certificateDir = join(dataDir, "tls");
  const members = await TestCa.create("cluster");
  const users = await TestCa.create("users of default/demo");
  const owners = await TestCa.create("the owner's");
  const pair = await members.issue({ commonName: "root" });
  const clientAuthorities = [users, owners];
  await writeCertificates(certificateDir, { pair, trusted: [members], clientAuthorities });
  const tls = new NodeTls(
    { certificateDir, dataDir },
    { clock: new ManualClock(), logger: SILENT_LOGGER, memberHosts: () => ["127.0.0.1"] },
  );
  const entrance = tls.entranceOf({ port: "client" }, { onRefused: () => undefined });
  let onAdmitted = (_socket: TLSSocket, _identity: Identity): void => undefined;
  const server = createServer((socket) => {
    awaitFirstBytes(socket, () => entrance.admitTls(socket, onAdmitted));
  });
  onTestFinished(() => void server.close());
  const address = await listen(server, {
    purpose: "this test",
    address: { host: "127.0.0.1", port: 0 },
  });
  const open = (own: KeyPair) =>
    new Promise<{ readonly socket: TLSSocket; readonly identity: Identity }>((resolve) => {
      onAdmitted = (socket, identity) => resolve({ socket, identity });
      const client = connect({ ...address, ...tlsOptions(members, own) });
      client.on("error", () => client.destroy());
      onTestFinished(() => void client.destroy());
    });
  const pairs = [
    await users.issueTo("root"),
    await users.issueTo("app"),
    await owners.issueTo("root"),
    pair,
  ];
  const openAll = async () => {
    const opened = [];
    for (const own of pairs) {
      opened.push(await open(own));
    }
    return opened;
  };
  const before = await openAll();

  const beforeSeconds = Math.floor(Date.now() / 1000);
  tls.setRevokedNames([{ name: "root", beforeSeconds, untilSeconds: 2 ** 40 }]);

  expect(before.map(({ socket }) => socket.destroyed)).toEqual([true, false, false, false]);
  expect((await openAll()).map(({ identity }) => identity)).toMatchObject([
    { kind: "invalid", problem: "the certificate has been revoked" },
    { kind: "client", name: "app" },
    { kind: "client", name: "root" },
    { kind: "member" },
  ]);
});
