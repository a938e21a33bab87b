import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { expect } from "vitest";
import { ADMIN } from "../../../src/gen/methods.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestClient } from "./grpc-client.ts";

/** False if it is refused. */
export async function recover(node: RaftNodeProcess, change: object = {}): Promise<boolean> {
  node.expectExit();
  return await isAccepted(node, ADMIN.Recover, change);
}

/** False if it is refused. */
export async function giveUpRecovery(node: RaftNodeProcess, change: object = {}): Promise<boolean> {
  return await isAccepted(node, ADMIN.GiveUpRecovery, change);
}

async function isAccepted(
  node: RaftNodeProcess,
  method: typeof ADMIN.Recover,
  change: object,
): Promise<boolean> {
  const { storeId } = await node.status();
  const request = { clusterId: "new", abandonedClusterId: "test", storeId, ...change };
  const admin = new TestClient(node.addresses.admin);
  try {
    await admin.unary(method, request, { token: node.token });
    return true;
  } catch (error) {
    expect(error).toMatchObject({ code: GRPC_STATUS.FAILED_PRECONDITION });
    return false;
  } finally {
    admin.close();
  }
}

/** Node.js before 22.15 cannot replace a process by itself: whoever started it starts it again. */
export async function restart(nodes: RaftCluster, nodeId: number): Promise<void> {
  await nodes.kill(nodeId);
  await nodes.start(nodeId);
}

/** Waits until the members have stopped by themselves to start again, and then restarts them. */
export async function followRestarts(
  nodes: RaftCluster,
  nodeIds: readonly number[],
): Promise<void> {
  for (const nodeId of nodeIds) {
    nodes.node(nodeId).expectExit();
  }
  await nodes.until(`nodes ${nodeIds.join(", ")} have stopped`, async () =>
    nodeIds.every((nodeId) => {
      const { child, logLines } = nodes.node(nodeId);
      const starts = logLines.filter((line) => line.includes('"msg":"listening"'));
      return child.exitCode !== null || starts.length > 1;
    }),
  );
  await Promise.all(nodeIds.map((nodeId) => restart(nodes, nodeId)));
}

export async function leadsNewCluster(nodes: RaftCluster, nodeId: number): Promise<void> {
  await nodes.until(`node ${nodeId} leads the new cluster`, async () => {
    const status = await nodes
      .node(nodeId)
      .status()
      .catch(() => null);
    return status?.clusterId === "new" && status.leaderId === nodeId && status.ready;
  });
}

/** Resolves once these members serve nobody because their cluster was replaced. */
export async function withdrawn(nodes: RaftCluster, nodeIds: readonly number[]): Promise<void> {
  await nodes.until(`nodes ${nodeIds.join(", ")} serve nobody`, async () => {
    const reasons = await Promise.all(
      nodeIds.map(async (nodeId) => (await nodes.node(nodeId).status()).notReadyReason),
    );
    return reasons.every((reason) => reason.includes("replaced by a new one"));
  });
}
