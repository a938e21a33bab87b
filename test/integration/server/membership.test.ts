import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { ADMIN } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { type RaftNodeProcess, TOKEN } from "../../support/raft-node-process.ts";
import { startCluster } from "../../support/test-members.ts";
import { type TestMethod, TestClient } from "./grpc-client.ts";

const { v1 } = raft;

interface Member {
  readonly nodeId: number;
  readonly child: RaftNodeProcess;
  readonly admin: TestClient;
  readonly client: TestClient;
  readonly peerAddress: string;
  readonly storeId: string;
}

/** Calls a method of a member's admin port. */
async function call<Request, Response>(
  member: Member,
  method: TestMethod<Request, Response>,
  request: Request,
): Promise<Response> {
  return await member.admin.unary(method, request, { token: TOKEN });
}

async function configurationOf(member: Member): Promise<number> {
  return (await member.admin.status()).configurationIndex;
}

async function addNode(leader: Member, request: { nodeId: number; replacesNodeId?: number }) {
  await call(leader, ADMIN.AddNode, {
    configurationIndex: await configurationOf(leader),
    ...request,
  });
}

async function memberOf(cluster: RaftCluster, nodeId: number): Promise<Member> {
  const child = cluster.node(nodeId);
  const admin = new TestClient(child.addresses.admin);
  const client = new TestClient(child.addresses.client);
  onTestFinished(() => [admin, client].forEach((one) => one.close()));
  const { storeId } = await admin.status();
  return { nodeId, child, admin, client, storeId, peerAddress: child.addresses.peer };
}

async function startVoters(size: number): Promise<readonly Member[]> {
  const cluster = await startCluster({ size, isDirect: true });
  return await Promise.all([...cluster.nodes.keys()].map((nodeId) => memberOf(cluster, nodeId)));
}

describe("three node processes", () => {
  it("grow, agree, hand leadership over at SIGTERM, and remove one that then says so", async () => {
    const [first, second, third] = await startVoters(3);
    await first!.client.put("a", "1");

    expect(await third!.client.get("a")).toBe("1");
    // A leader forgets now and then who was active, until the next heartbeats are answered.
    await eventually(async () => {
      const status = await first!.admin.status();
      expect(status.members).toMatchObject(
        [first, second, third].map((member) => ({
          nodeId: member!.nodeId,
          address: member!.peerAddress,
          storeId: member!.storeId,
          voter: true,
          recentlyActive: true,
          pace: v1.Pace.PACE_KEEPING_UP,
          receivingSnapshot: false,
        })),
      );
    });

    const exit = await first!.child.stop("SIGTERM");
    const handedOver = first!.child.log.find(({ msg }) => msg === "leadership handed over");
    await second!.client.put("b", "2");

    expect(exit).toEqual({ code: 0, signal: null });
    expect([2, 3]).toContain(handedOver?.["leader"]);
    const leader = handedOver?.["leader"] === 2 ? second! : third!;
    const follower = leader === second ? third! : second!;
    expect(await leader.admin.status()).toMatchObject({ leaderId: leader.nodeId });
    expect(await follower.client.get("b")).toBe("2");

    // Without node 1, one of the two voters that are left cannot be spared.
    const removal = {
      configurationIndex: await configurationOf(leader),
      nodeId: follower.nodeId,
    };
    await call(leader, ADMIN.RemoveNode, { ...removal, nodeId: 1 });
    await expect(call(leader, ADMIN.RemoveNode, removal)).rejects.toMatchObject({
      code: GRPC_STATUS.FAILED_PRECONDITION,
      details: expect.stringContaining("was planned on the configuration"),
    });
    await call(leader, ADMIN.RemoveNode, {
      ...removal,
      configurationIndex: await configurationOf(leader),
    });
    await leader.client.put("c", "3");

    const reason = await eventually(async () => {
      const { ready, notReadyReason } = await follower.admin.status();
      expect(ready).toBe(false);
      expect(notReadyReason).toContain("was removed");
      return notReadyReason;
    });
    expect(reason).toContain(`node ${follower.nodeId}`);
  });

  it("have no voter made of a learner too early: FAILED_PRECONDITION, and why", async () => {
    const cluster = await startCluster({ isDirect: true });
    await cluster.start(2);
    const [first, learner] = [await memberOf(cluster, 1), await memberOf(cluster, 2)];
    await learner.admin.join({ clusterId: "test", nodeId: 2, storeId: learner.storeId });
    await learner.child.stop("SIGKILL");
    await call(first, ADMIN.AddLearnerNode, {
      configurationIndex: await configurationOf(first),
      nodeId: 2,
      storeId: learner.storeId,
      peerAddress: learner.peerAddress,
    });

    await expect(addNode(first, { nodeId: 2 })).rejects.toMatchObject({
      code: GRPC_STATUS.FAILED_PRECONDITION,
      details: expect.stringMatching(/learner 2/),
    });

    const { members } = await first.admin.status();
    expect(members).toMatchObject([
      { nodeId: 1, voter: true },
      { nodeId: 2, voter: false },
    ]);
  });

  it("refuse and answer by the rules of the admin port, and hold the same state", async () => {
    const [first, second, third] = await startVoters(3);
    const planned = { configurationIndex: await configurationOf(first!) };

    await expect(
      call(second!, ADMIN.TransferLeadership, { ...planned, nodeId: 3 }),
    ).rejects.toMatchObject({ code: GRPC_STATUS.FAILED_PRECONDITION });
    const follower = await call(second!, ADMIN.TransferLeadership, {
      ...planned,
      nodeId: 3,
    }).catch((error: { metadata: { get(name: string): unknown[] } }) =>
      error.metadata.get("raft-leader-id"),
    );
    expect(follower).toEqual(["1"]);
    const { leaderId } = await call(first!, ADMIN.TransferLeadership, planned);
    expect([2, 3]).toContain(leaderId);

    const leader = leaderId === 2 ? second! : third!;
    await leader.client.put("k", "v");
    await expect(call(leader, ADMIN.Snapshot, {})).resolves.toMatchObject({
      index: (await leader.admin.status()).appliedIndex,
    });
    expect(await leader.admin.status()).toMatchObject({
      firstIndex: (await leader.admin.status()).appliedIndex + 1,
    });

    const hashes = await eventually(async () => {
      const found = await Promise.all(
        [first!, second!, third!].map(async (member) => await call(member, ADMIN.HashState, {})),
      );
      expect(new Set(found.map(({ index }) => index)).size).toBe(1);
      return found.map((answer) => Buffer.from(answer.hash).toString("hex"));
    });
    expect(new Set(hashes).size).toBe(1);
    expect(hashes[0]).toHaveLength(64);
  });
});
