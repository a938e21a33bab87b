import assert from "node:assert/strict";
import { test } from "node:test";
import { createTestCluster } from "raftcluster/testing";
import coordinator from "./coordinator.ts";

const ANN = { group: "billing", consumer: "ann", topic: "orders" };
const BOB = { ...ANN, consumer: "bob" };

async function withTopic() {
  const cluster = createTestCluster(coordinator, {
    module: new URL("./coordinator.ts", import.meta.url),
  });
  await cluster.client.createTopic({ topic: "orders", partitions: 4 });
  return cluster;
}

await test("a consumer learns of each rebalance", async () => {
  const { client } = await withTopic();
  const first = await client.joinGroup(ANN);
  const assignments = client.watch.assignment(ANN);
  assert.deepEqual((await assignments.next()).value, { ...first, partitions: [0, 1, 2, 3] });

  const { generation, partitions } = await client.joinGroup(BOB);
  assert.ok(generation > first.generation);
  assert.deepEqual(partitions, [1, 3]);
  assert.deepEqual((await assignments.next()).value, { generation, partitions: [0, 2] });

  await client.leaveGroup(BOB);
  assert.deepEqual((await assignments.next()).value?.partitions, [0, 1, 2, 3]);
});

await test("a consumer without heartbeats loses its partitions", async () => {
  const cluster = await withTopic();
  await cluster.client.joinGroup(ANN);
  await cluster.client.joinGroup(BOB);

  await cluster.advance(9000);
  await cluster.client.heartbeat(BOB);
  await cluster.advance(1000);

  assert.deepEqual((await cluster.client.query.assignment(BOB)).partitions, [0, 1, 2, 3]);
  await assert.rejects(cluster.client.heartbeat(ANN), { code: "NO_SUCH_CONSUMER" });
});

await test("only the owner of a partition commits, and only in the current generation", async () => {
  const { client } = await withTopic();
  const first = await client.joinGroup(ANN);
  await client.commit({ ...ANN, generation: first.generation, partition: 0, offset: 7 });
  const second = await client.joinGroup(BOB);

  for (const late of [
    { generation: first.generation, partition: 0 },
    { generation: second.generation, partition: 1 },
  ]) {
    await assert.rejects(client.commit({ ...ANN, ...late, offset: 9 }), { code: "REBALANCED" });
  }
  assert.equal(await client.query.offset({ group: "billing", partition: 0 }), 7);
});

await test("the partitions of a silent broker move to the others", async () => {
  const cluster = await withTopic();
  const leaders = async () => new Set(await cluster.client.query.leaders({ topic: "orders" }));
  await cluster.client.registerBroker({ broker: "a", address: "a:9092", sessionMs: 1000 });
  await cluster.client.registerBroker({ broker: "b", address: "b:9092" });
  assert.deepEqual(await leaders(), new Set(["a:9092"]));

  await cluster.advance(1000);
  assert.deepEqual(await leaders(), new Set(["b:9092"]));
  await cluster.advance(9000);
  assert.deepEqual(await leaders(), new Set([null]));
});

await test("a caller cannot create topics, or speak for another's consumer", async () => {
  const cluster = await withTopic();
  await cluster.as("billing").joinGroup(ANN);
  const other = cluster.as("shipping");

  await assert.rejects(other.leaveGroup(ANN), { code: "NOT_ALLOWED" });
  await assert.rejects(other.createTopic({ topic: "x", partitions: 1 }), { code: "NOT_ALLOWED" });
});
