import { type ChildProcess, spawn } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { connect, createSecureContext, type TLSSocket } from "node:tls";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseHostPort } from "../../../src/utils/host-port.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const CLIENTS = 1000;

let folder: string;
let cluster: RaftCluster;
let authority: TestCa;
const busy: ChildProcess[] = [];

beforeAll(async () => {
  folder = await createTempFolder("raft-tls-");
  authority = await TestCa.create("cluster");
  const tlsDir = join(folder, "tls");
  await writeCertificates(tlsDir, { pair: await authority.issue(), trusted: [authority] });
  // An election after two seconds, which a thousand handshakes at once would take together.
  cluster = await RaftCluster.bootstrap({
    size: 3,
    elections: USUAL_ELECTIONS,
    tickMs: 40,
    args: [`--tls-dir=${tlsDir}`],
    isDirect: true,
  });
  for (let count = 0; count < 2; count += 1) {
    busy.push(spawn(process.execPath, ["--eval", "for (;;);"], { stdio: "ignore" }));
  }
});

afterAll(async () => {
  for (const loop of busy) {
    loop.kill("SIGKILL");
  }
  await cluster.close();
  await rm(folder, { recursive: true, force: true });
});

it("holds no election while a thousand clients connect to the leader by TLS at once", async () => {
  const leaderId = await cluster.leader();
  const leader = cluster.node(leaderId);
  const { term } = await leader.status();
  const secureContext = createSecureContext({ ca: authority.certificate });
  const address = parseHostPort(leader.addresses.client);

  const open = (): Promise<TLSSocket> =>
    new Promise((resolve) => {
      const socket = connect({ ...address, secureContext, ALPNProtocols: ["h2"] });
      socket.once("secureConnect", () => resolve(socket));
      // The server gives up on those that wait too long, and clients try again.
      socket.once("error", () => resolve(open()));
    });
  const sockets = await Promise.all(Array.from({ length: CLIENTS }, open));

  expect(sockets).toHaveLength(CLIENTS);
  expect(await leader.status()).toMatchObject({ leaderId, term });
  for (const socket of sockets) {
    socket.destroy();
  }
});
