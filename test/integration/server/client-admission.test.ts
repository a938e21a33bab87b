import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN, KV, LEASE } from "../../../src/gen/methods.ts";
import type { raft } from "../../../src/gen/proto.js";
import { formatAdmission } from "../../../src/operator/crd/admission.ts";
import { ADMISSION_KEY } from "../../../src/operator/crd/names.ts";
import { CLIENTS_BARRED } from "../../../src/process/identity/client-bar.ts";
import { eventually } from "../../support/eventually.ts";
import { type RaftNodeProcess, TOKEN } from "../../support/raft-node-process.ts";
import { newFolder, startCluster, startNode } from "../../support/test-members.ts";
import { bytes, TestClient } from "./grpc-client.ts";

function clientOf(address: string): TestClient {
  const client = new TestClient(address);
  onTestFinished(() => client.close());
  return client;
}

async function record(folder: string, id: string): Promise<void> {
  const text = formatAdmission({ id, phase: "Waiting", resourceUid: "uid", claims: [] });
  await writeFile(join(folder, ADMISSION_KEY), text);
}

function tell(
  node: RaftNodeProcess,
  admission: raft.v1.Admission.$Shape,
): Promise<raft.v1.StatusResponse> {
  return clientOf(node.addresses.admin).unary(ADMIN.Status, { admission }, { token: TOKEN });
}

async function restart(node: RaftNodeProcess): Promise<RaftNodeProcess> {
  await node.stop();
  return await startNode({ folder: node.folder });
}

async function untilOnlyBarred(node: RaftNodeProcess): Promise<void> {
  await eventually(async () => expect((await node.status()).notReadyReason).toBe(CLIENTS_BARRED));
}

describe("a member that is told to wait for an admission", () => {
  it("waits only if it has data, and only once", async () => {
    const folder = await newFolder();
    await record(folder, "one");
    let node = await startNode({ folder });
    await node.lead();
    await clientOf(node.addresses.client).put("k", "1");
    expect(await tell(node, { id: "one" })).toMatchObject({ holdsClients: false });

    await record(folder, "two");
    node = await restart(node);
    await untilOnlyBarred(node);
    expect(await tell(node, { id: "one", isComplete: true })).toMatchObject({ ready: false });
    await expect(clientOf(node.addresses.client).get("k")).rejects.toThrow();
    expect(await tell(node, { id: "two", isComplete: true })).toMatchObject({ ready: true });

    node = await restart(node);
    await node.ready();
    expect(await clientOf(node.addresses.client).get("k")).toBe("1");
    await rm(join(folder, ADMISSION_KEY));
    expect(await tell(node, { id: "three", closesPort: true })).toMatchObject({ ready: false });
  });

  it("keeps its clients out until it knows that it has caught up", async () => {
    const cluster = await startCluster();
    const learner = await cluster.addLearner(2);
    await tell(learner, { id: "one", closesPort: true });

    await cluster.node(1).stop();

    const status = await tell(learner, { id: "one", isComplete: true });
    expect(status.holdsClients).toBe(true);
  });

  it("lets no lease expire meanwhile (real time)", async () => {
    const node = await startNode({ args: ["--tick-ms=20", "--election-ticks=10"] });
    await node.lead();
    const { ID, TTL } = await clientOf(node.addresses.client).unary(LEASE.LeaseGrant, { TTL: 2 });
    await tell(node, { id: "one", closesPort: true });

    await sleep(TTL * 1000 + 1000);
    const { appliedIndex } = await node.status();
    await tell(node, { id: "one", isComplete: true });
    await node.ready();

    await eventually(async () => {
      const left = await clientOf(node.addresses.client).unary(LEASE.LeaseTimeToLive, { ID });
      expect(left.TTL).toBe(-1);
    });
    expect((await node.status()).appliedIndex).toBeGreaterThan(appliedIndex);
  });
});

it("ContinueAfterLoss raises the revision and hides the history once for each loss", async () => {
  const node = await startNode();
  await node.lead();
  const [client, admin] = [clientOf(node.addresses.client), clientOf(node.addresses.admin)];
  await client.put("k", "1");
  await client.put("k", "2");
  const raise = async (highestKnown: number): Promise<number> =>
    (await admin.unary(ADMIN.ContinueAfterLoss, { highestKnown }, { token: TOKEN })).revision;

  const revision = await raise(500);
  const { ID } = await client.unary(LEASE.LeaseGrant, { TTL: 3600 });

  expect(revision).toBeGreaterThanOrEqual(1_000_000_500);
  expect(await raise(500)).toBe(revision);
  expect((await client.unary(LEASE.LeaseKeepAlive, { ID })).TTL).toBe(3600);
  const past = client.unary(KV.Range, { key: bytes("k"), revision: 2 });
  await expect(past).rejects.toMatchObject({ details: expect.stringContaining("compacted") });
  expect(await client.get("k")).toBe("2");
  expect(await raise(revision)).toBeGreaterThan(revision);
});
