import { createServer } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { INITIAL_POLICY } from "../../../src/tls/policy.ts";
import { storePolicy } from "../../../src/tls/stored-policy.ts";
import { listen } from "../../../src/utils/listen.ts";
import { startDnsServer } from "../../support/dns-server.ts";
import { describeInPrivateSystem } from "../../support/private-system.ts";
import { type RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startCluster } from "../../support/test-members.ts";

const nameOf = (nodeId: number): string => `member-${nodeId}.svc`;
const portOf = (nodeId: number): number => 7000 + nodeId;

/** Forms a cluster and kills its members. From their next start on, they use TLS. */
async function stoppedCluster({ size = 3, ip = "127.0.0.1", hostOf = nameOf } = {}) {
  const dns = await startDnsServer();
  const nodeIds = Array.from({ length: size }, (_, at) => at + 1);
  for (const nodeId of nodeIds) {
    dns.set(nameOf(nodeId), [ip]);
  }
  const folder = join(await createTestFolder("names-"), "tls");
  const ca = await TestCa.create("members");
  const pair = await ca.issue({ dns: nodeIds.map(nameOf), ips: [ip] });
  await writeCertificates(folder, { pair, trusted: [ca] });
  const host = ip.includes(":") ? `[${ip}]` : ip;
  const cluster = await startCluster({
    size,
    peerAddresses: new Map(nodeIds.map((id) => [id, `${hostOf(id)}:${portOf(id)}`])),
    args: [`--tls-dir=${folder}`],
    argsOf: new Map(nodeIds.map((id) => [id, [`--listen-peer=${host}:${portOf(id)}`]])),
    environment: { UV_THREADPOOL_SIZE: "4" },
  });
  // The write makes the last change of the membership durable on every member.
  await cluster.put(1, "formed", "yes");
  await cluster.allApplied();
  for (const nodeId of nodeIds) {
    await cluster.kill(nodeId);
    await storePolicy(cluster.dataFolder(nodeId), { ...INITIAL_POLICY, peers: "Prefer" });
  }
  cluster.elections = USUAL_ELECTIONS;
  return { dns, cluster };
}

async function startAndWrite(cluster: RaftCluster, nodeIds: readonly number[]): Promise<void> {
  await Promise.all(nodeIds.map((nodeId) => cluster.start(nodeId)));
  for (const nodeId of nodeIds) {
    await cluster.node(nodeId).ready();
    await cluster.put(nodeId, "key", "value");
  }
}

async function untilLogged(cluster: RaftCluster, nodeId: number, text: RegExp): Promise<void> {
  await cluster.until(`node ${nodeId} logs ${text}`, () =>
    cluster.node(nodeId).logLines.some((line) => text.test(line)),
  );
}

describeInPrivateSystem("members with host names and IPv6", import.meta.url, () => {
  it("serve while a peer's name has no address, and find the peer when it returns", async () => {
    const { dns, cluster } = await stoppedCluster();

    dns.set(nameOf(1), "missing");
    await startAndWrite(cluster, [2, 3]);
    await untilLogged(cluster, 2, /ENOTFOUND member-1/);
    dns.set(nameOf(1), "failing");
    await untilLogged(cluster, 2, /EAI_AGAIN member-1/);

    dns.set(nameOf(1), ["127.0.0.1"]);
    await startAndWrite(cluster, [1]);
  });

  it("serve while three of seven names hang, which is more than there are threads", async () => {
    const { dns, cluster } = await stoppedCluster({ size: 7 });

    for (const nodeId of [1, 2, 3]) {
      dns.set(nameOf(nodeId), "silent");
    }
    await startAndWrite(cluster, [4, 5, 6, 7]);

    dns.set(nameOf(3), ["127.0.0.1"]);
    await startAndWrite(cluster, [3]);
  });

  it("use the address that works, and report each one if none does", async () => {
    const { dns, cluster } = await stoppedCluster({ ip: "127.0.0.9" });

    for (const nodeId of [1, 2, 3]) {
      dns.set(nameOf(nodeId), ["::1", "127.0.0.1", "127.0.0.9"]);
    }
    await startAndWrite(cluster, [2, 3]);

    await untilLogged(cluster, 2, /ended: connect ECONNREFUSED .*; connect ECONNREFUSED/);
  });

  it("pass over an address at which another server listens", async () => {
    const { dns, cluster } = await stoppedCluster({ size: 2, ip: "127.0.0.9" });
    const called = new Set<number>();
    for (const nodeId of [1, 2]) {
      dns.set(nameOf(nodeId), ["127.0.0.1", "127.0.0.9"]);
      const server = createServer((socket) => {
        called.add(nodeId);
        socket.destroy();
      });
      const address = { host: "127.0.0.1", port: portOf(nodeId) };
      await listen(server, { purpose: "another server", address });
      onTestFinished(() => void server.close());
    }

    await startAndWrite(cluster, [1, 2]);

    expect(called.size).toBe(2);
  });

  it.each([
    ["names", nameOf],
    ["addresses", () => "[::1]"],
  ])("form a cluster and restart with only IPv6 %s", async (_kind, hostOf) => {
    const { cluster } = await stoppedCluster({ size: 2, ip: "::1", hostOf });

    await startAndWrite(cluster, [1, 2]);

    expect(await cluster.node(1).line("peer connected")).toMatchObject({ host: "::1" });
  });
});
