import { expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { type GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { startCluster } from "../../support/test-members.ts";

const CLIENTS = 4;

/** Puts as fast as it is answered, until the server ends the connection. */
async function putUntilClosed(channel: GrpcChannel, key: string): Promise<readonly GrpcAnswer[]> {
  const answers: GrpcAnswer[] = [];
  const request = { key: Buffer.from(key), value: Buffer.from("1") };
  const bytes = etcdserverpb.PutRequest.encode(request).finish();
  while (!channel.isClosed) {
    answers.push(await channel.unary("/etcdserverpb.KV/Put", bytes, { timeoutMs: WAIT_MAX_MS }));
  }
  return answers;
}

it("a member that is stopped refuses no write, whether or not it leads", async () => {
  const cluster = await startCluster({ size: 3 });

  for (const nodeId of [1, 2, 3]) {
    // As in a rolling update, the previous member must be back, or the cluster loses its majority.
    await cluster.until("all members are ready", async () => {
      const statuses = await Promise.all([1, 2, 3].map((id) => cluster.node(id).status()));
      return statuses.every(({ ready }) => ready);
    });
    const channel = GrpcChannel.open(cluster.node(nodeId).addresses.client);
    const clients = Array.from({ length: CLIENTS }, (_, at) => putUntilClosed(channel, `k${at}`));
    await cluster.put(nodeId, "first", "1");
    await cluster.kill(nodeId, "SIGTERM");
    const answers = (await Promise.all(clients)).flat();
    await cluster.start(nodeId);

    expect(answers.filter(({ kind }) => kind === "failed")).toEqual([]);
    expect(answers.filter(({ kind }) => kind === "answered").length).toBeGreaterThan(0);
  }
});
