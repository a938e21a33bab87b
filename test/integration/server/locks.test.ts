import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { KV, LEASE, LOCK } from "../../../src/gen/methods.ts";
import { eventually } from "../../support/eventually.ts";
import { PATIENT_NODE } from "../../support/patience.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { bytes, text, TestClient } from "./grpc-client.ts";

const MEMBERS = [1, 2, 3];

describe("a lock of three processes", () => {
  let cluster: RaftCluster;
  const clients: TestClient[] = [];

  beforeAll(async () => {
    cluster = await RaftCluster.bootstrap({
      size: 3,
      elections: USUAL_ELECTIONS,
      args: [PATIENT_NODE],
    });
  });

  afterAll(async () => {
    for (const client of clients) {
      client.close();
    }
    await cluster.close();
  });

  function connect(nodeId: number): TestClient {
    const client = new TestClient(cluster.node(nodeId).addresses.client);
    clients.push(client);
    return client;
  }

  async function grant(client: TestClient): Promise<number | bigint> {
    const { ID } = await eventually(() => client.unary(LEASE.LeaseGrant, { TTL: 3600 }));
    return ID;
  }

  async function lock(client: TestClient, lease: number | bigint): Promise<Uint8Array> {
    const { key } = await client.unary(LOCK.Lock, { name: bytes("l"), lease });
    return key;
  }

  async function waitingCount(client: TestClient): Promise<number> {
    const { count } = await client.unary(KV.Range, {
      key: bytes("l/"),
      rangeEnd: bytes("l0"),
      countOnly: true,
    });
    return count;
  }

  it("goes from one client to the next, at other members, though the leader is killed", async () => {
    const leader = await cluster.leader();
    const [one = 0, other = 0] = MEMBERS.filter((nodeId) => nodeId !== leader);
    const [holder, waiter] = [connect(one), connect(other)];
    const holderLease = await grant(holder);
    // Calls with the same lease share one key, so a repeated call takes no second place.
    const key = await eventually(() => lock(holder, holderLease));
    const lease = await grant(waiter);
    let isHeld = false;
    const next = lock(waiter, lease).then((found) => {
      isHeld = true;
      return found;
    });
    // The waiter's own member must have applied its key, or the kill could interrupt that write.
    await eventually(async () => expect(await waitingCount(waiter)).toBe(2));
    await cluster.kill(leader);
    await eventually(async () => expect(await waitingCount(holder)).toBe(2));
    expect(isHeld).toBe(false);
    await eventually(() => holder.unary(LOCK.Unlock, { key }));

    expect(text(await next)).toBe(`l/${lease.toString(16)}`);
  });
});
