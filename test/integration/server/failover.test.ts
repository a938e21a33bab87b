import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { KV, LEASE } from "../../../src/gen/methods.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { startCluster } from "../../support/test-members.ts";
import { bytes, TestClient } from "./grpc-client.ts";

const FORGOTTEN = "the leader's stream has ended";
const FALSE_ALARM = "an early election has replaced a leader that was still running";

function timesLogged(cluster: RaftCluster, nodeId: number, text: string): number {
  return cluster.node(nodeId).logLines.filter((line) => line.includes(text)).length;
}

/** Cuts a member off for a second, as a restart of its sidecar proxy does. */
async function restartProxyOf(cluster: RaftCluster, nodeId: number): Promise<void> {
  const own = cluster.proxies.get(nodeId)!;
  const others = [...cluster.proxies.values()].filter((proxy) => proxy !== own);
  own.cut();
  for (const proxy of others) {
    // The other proxies recognize the member's new streams by the address in their handshake.
    proxy.tamper((piece) => (piece.includes(own.address) ? Buffer.alloc(0) : piece), "forward");
    proxy.reset();
  }
  await sleep(1000);
  for (const proxy of cluster.proxies.values()) {
    proxy.heal();
    proxy.reset();
  }
}

describe("a leader whose connections end", () => {
  it("is forgotten by its followers after a crash, which is no false alarm", async () => {
    const cluster = await startCluster({ size: 3, tickMs: 100 });

    await cluster.kill(1);
    await cluster.put(2, "after", "the crash");
    await cluster.start(1);
    await cluster.put(1, "after", "the restart");
    await cluster.allApplied();

    for (const nodeId of [2, 3]) {
      expect(timesLogged(cluster, nodeId, FORGOTTEN)).toBeGreaterThan(0);
      expect(timesLogged(cluster, nodeId, FALSE_ALARM)).toBe(0);
    }
  });

  fullOnly?.it(
    "lets a dead client's lease expire behind a flapping proxy (real time)",
    async () => {
      // No outage lasts as long as the election timeout, so only early elections restart the lease.
      const elections = ["--election-ticks=50", "--heartbeat-ticks=1"];
      const cluster = await startCluster({ size: 3, tickMs: 100, elections });
      const client = new TestClient(cluster.node(await cluster.leader()).addresses.client);
      onTestFinished(() => client.close());
      const { ID } = await client.unary(LEASE.LeaseGrant, { TTL: 60 });
      await client.unary(KV.Put, { key: bytes("lock"), value: bytes("held"), lease: ID });

      await cluster.until("the lease has expired", async () => {
        await restartProxyOf(cluster, await cluster.leader());
        await sleep(4000);
        return (await eventually(() => cluster.get(1, "lock"))) === null;
      });

      const alarmed = [1, 2, 3].filter((nodeId) => timesLogged(cluster, nodeId, FALSE_ALARM) > 0);
      expect(alarmed.length).toBeGreaterThanOrEqual(2);
    },
  );
});
