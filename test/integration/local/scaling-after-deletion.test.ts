import { describe, expect, it, onTestFinished } from "vitest";
import { KV, LEASE } from "../../../src/gen/methods.ts";
import { bytes, TestClient } from "../server/grpc-client.ts";
import { TIMEOUT_MS } from "./crash-points.ts";
import { SteppedCluster } from "./stepped-cluster.ts";

/** So many keys are too many for one entry, and are deleted by sweeps. */
const DELETED_KEYS = 12_100;
const LEASED_KEYS = 3000;
const PUTS_PER_TXN = 100;
const LEASE_ID = 7;

async function putMany(
  client: TestClient,
  {
    prefix,
    count,
    lease,
  }: { readonly prefix: string; readonly count: number; readonly lease: number },
): Promise<void> {
  for (let first = 0; first < count; first += PUTS_PER_TXN) {
    const success = Array.from({ length: PUTS_PER_TXN }, (_, at) => ({
      requestPut: { key: bytes(`${prefix}/${first + at}`), value: bytes("v"), lease },
    }));
    await client.unary(KV.Txn, { success });
  }
}

async function connect(cluster: SteppedCluster, ordinal: number): Promise<TestClient> {
  const client = new TestClient((await cluster.clientAddresses())[ordinal] ?? "");
  onTestFinished(() => client.close());
  return client;
}

async function cpuSecondsOfFirstMember(cluster: SteppedCluster): Promise<number> {
  const [address] = await cluster.clientAddresses();
  const metrics = await (await fetch(`http://${address}/metrics`)).text();
  return Number(/^process_cpu_seconds_total (.+)$/m.exec(metrics)?.[1]);
}

async function writeAndDelete(client: TestClient): Promise<void> {
  await client.unary(LEASE.LeaseGrant, { ID: LEASE_ID, TTL: 3600 });
  await putMany(client, { prefix: "gone/deleted", count: DELETED_KEYS, lease: 0 });
  await putMany(client, { prefix: "gone/leased", count: LEASED_KEYS, lease: LEASE_ID });
  await client.unary(KV.DeleteRange, {
    key: bytes("gone/deleted/"),
    rangeEnd: bytes("gone/deleted0"),
  });
  await client.unary(LEASE.LeaseRevoke, { ID: LEASE_ID });
}

describe("a local cluster in which many keys were deleted", () => {
  it(
    "is scaled out and in under writes, without an election or much work for the leader",
    async () => {
      const cluster = await SteppedCluster.create();
      await cluster.setReplicas(1);
      await cluster.operate();
      const { leader } = await cluster.status();
      await writeAndDelete(await connect(cluster, 0));
      const cpuBefore = await cpuSecondsOfFirstMember(cluster);
      await using writer = cluster.writer();

      await cluster.setReplicas(2);
      await cluster.operate();
      expect((await cluster.status()).quorum).toMatchObject({ voters: 2, healthyVoters: 2 });
      // The member's start and the writes are the yardstick for this machine's speed. A snapshot
      // whose lookups cross the tombstones takes more than ten times as long as they did.
      expect((await cpuSecondsOfFirstMember(cluster)) - cpuBefore).toBeLessThan(4 * cpuBefore);
      const newMember = await connect(cluster, 1);
      const left = await newMember.unary(KV.Range, {
        key: bytes("gone/"),
        rangeEnd: bytes("gone0"),
      });
      expect(left.kvs).toEqual([]);
      await cluster.setReplicas(1);
      await cluster.operate();

      expect(await cluster.status()).toMatchObject({ leader, quorum: { voters: 1 } });
      expect(await cluster.findLost(writer)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
