import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { KV, LEASE } from "../../../src/gen/methods.ts";
import type { etcdserverpb } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { LEASE_EXISTS } from "../../../src/state-machine/kv/commands/etcd-errors.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { bytes, text, TestClient } from "./grpc-client.ts";

const HOUR = 3600;
/** No safe integer, as some clients choose them. */
const LARGE = 2n ** 62n + 1n;
const MEMBERS = [1, 2, 3];

describe("leases of three processes", () => {
  let cluster: RaftCluster;
  let grantedAtMs = 0;

  beforeAll(async () => {
    cluster = await RaftCluster.bootstrap({
      size: 3,
      elections: USUAL_ELECTIONS,
      args: ["--request-timeout-ms=5000"],
    });
  });

  afterAll(async () => {
    await cluster.close();
  });

  /** The first answer that the member gives, since a leader may have lost its office meanwhile. */
  async function at<T>(nodeId: number, use: (client: TestClient) => Promise<T>): Promise<T> {
    return await eventually(async () => {
      const client = new TestClient(cluster.node(nodeId).addresses.client);
      try {
        return await use(client);
      } finally {
        client.close();
      }
    });
  }

  async function followers(): Promise<readonly number[]> {
    const leader = await cluster.leader();
    return MEMBERS.filter((nodeId) => nodeId !== leader && cluster.nodes.has(nodeId));
  }

  async function grant(nodeId: number, request: etcdserverpb.LeaseGrantRequest.$Shape) {
    return await at(nodeId, async (client) => {
      try {
        return await client.unary(LEASE.LeaseGrant, request);
      } catch (error) {
        // An attempt whose outcome was unknown has taken the id, which the next attempt needs.
        if (String(error).includes(LEASE_EXISTS)) {
          await client.unary(LEASE.LeaseRevoke, { ID: request.ID ?? 0 });
        }
        throw error;
      }
    });
  }

  async function put(nodeId: number, key: string, lease: number | bigint): Promise<void> {
    await at(nodeId, (client) => client.unary(KV.Put, { key: bytes(key), lease }));
  }

  async function keepAlive(nodeId: number, ID: number | bigint): Promise<number> {
    const { TTL } = await at(nodeId, (client) => client.unary(LEASE.LeaseKeepAlive, { ID }));
    return TTL;
  }

  async function timeToLive(nodeId: number, ID: number | bigint) {
    return await at(nodeId, (client) => client.unary(LEASE.LeaseTimeToLive, { ID, keys: true }));
  }

  it("are granted by any member and known to all at once", async () => {
    const [follower = 0, other = 0] = await followers();
    grantedAtMs = Date.now();
    expect(await grant(follower, { ID: LARGE, TTL: HOUR })).toMatchObject({ ID: LARGE, TTL: HOUR });
    await put(other, "long", LARGE);

    for (const nodeId of MEMBERS) {
      const { grantedTTL, keys } = await timeToLive(nodeId, LARGE);
      expect(grantedTTL).toBe(HOUR);
      expect(keys.map(text)).toEqual(["long"]);
    }
  });

  it("make a new cluster use checkpoints at once if they are long", async () => {
    await eventually(async () => {
      expect((await cluster.node(1).status()).formatVersionUsed).toBe(FORMAT_VERSION_CHECKPOINTS);
    });
  });

  it("are kept alive by any member", async () => {
    for (const nodeId of MEMBERS) {
      expect(await keepAlive(nodeId, LARGE)).toBe(HOUR);
      expect(await keepAlive(nodeId, 12345)).toBe(0);
    }
  });

  it("end by themselves with their keys, on all members", async () => {
    const [follower = 0] = await followers();
    // The lease may expire before the put arrives, so each attempt has a new lease.
    const ID = await at(follower, async (client) => {
      const lease = await client.unary(LEASE.LeaseGrant, { TTL: 5 });
      await client.unary(KV.Put, { key: bytes("short"), lease: lease.ID });
      return lease.ID;
    });

    for (const nodeId of MEMBERS) {
      await eventually(async () => {
        expect(await at(nodeId, (client) => client.get("short"))).toBeNull();
      });
      expect(await timeToLive(nodeId, ID)).toMatchObject({ TTL: -1 });
      expect(await at(nodeId, (client) => client.get("long"))).toBe("");
    }
  });

  it("have their full time again when the leader was killed, and are kept alive by the others", async () => {
    const victim = await cluster.leader();
    await cluster.kill(victim);
    const killedAtMs = Date.now();
    const [follower = 0] = await followers();

    const { TTL } = await timeToLive(follower, LARGE);
    expect(TTL).toBeGreaterThanOrEqual(HOUR - 1 - (Date.now() - killedAtMs) / 1000);
    for (const nodeId of cluster.nodes.keys()) {
      expect(await keepAlive(nodeId, LARGE)).toBe(HOUR);
    }
    await cluster.start(victim);
  });

  it("outlive a restart of all members", async () => {
    for (const nodeId of MEMBERS) {
      await cluster.kill(nodeId);
    }
    await Promise.all(MEMBERS.map(async (nodeId) => await cluster.start(nodeId)));

    for (const nodeId of MEMBERS) {
      const { TTL, keys } = await timeToLive(nodeId, LARGE);
      expect(TTL).toBeGreaterThan(HOUR - (Date.now() - grantedAtMs) / 1000 - 1);
      expect(keys.map(text)).toEqual(["long"]);
    }
  });
});
