import { once } from "node:events";
import { connect, constants } from "node:http2";
import { afterAll, beforeAll, expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { observe } from "../../support/gate.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { WatchClient } from "../../support/watch-client.ts";

const NODES = [1, 2, 3];
let cluster: RaftCluster;
/** The same after every restart. */
let addresses: ReadonlyMap<number, string>;

beforeAll(async () => {
  cluster = await RaftCluster.bootstrap({
    size: 3,
    elections: USUAL_ELECTIONS,
    keepsClientPorts: true,
  });
  addresses = new Map(NODES.map((nodeId) => [nodeId, cluster.node(nodeId).addresses.client]));
});

afterAll(async () => {
  await cluster.close();
});

function watchAt(nodeId: number, headers: Readonly<Record<string, string>> = {}): WatchClient {
  return WatchClient.connect(addresses.get(nodeId) ?? "", { headers });
}

/** One that was not answered may have been carried out, and is then one revision more. */
async function put(key: string, value: string): Promise<void> {
  await eventually(async () => await cluster.put(await cluster.leader(), key, value));
}

/**
 * Watches all keys at one member, and goes on there behind the last event when the stream fails.
 */
class ResumingWatch {
  readonly revisions: number[] = [];
  readonly #nodeId: number;
  #isOver = false;
  #client: WatchClient | null = null;
  readonly #running: Promise<void>;

  constructor(nodeId: number, from: number) {
    this.#nodeId = nodeId;
    this.#running = this.#run(from);
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await this.#client?.leave();
    await this.#running;
  }

  async #run(from: number): Promise<void> {
    while (!this.#isOver) {
      const client = watchAt(this.#nodeId);
      this.#client = client;
      const startRevision = (this.revisions.at(-1) ?? from - 1) + 1;
      client.create({ key: "\0", rangeEnd: "\0", startRevision });
      let response = await client.receive().catch(() => null);
      while (response) {
        for (const { kv } of response.events) {
          this.revisions.push(kv?.modRevision ?? 0);
        }
        response = await client.receive().catch(() => null);
      }
      await client.leave();
      await new Promise((resolve) => {
        setTimeout(resolve, 20);
      });
    }
  }
}

async function revisionAt(nodeId: number): Promise<number> {
  const client = watchAt(nodeId);
  client.create({ key: "none" });
  const created = await client.receive();
  await client.leave();
  return created?.header?.revision ?? 0;
}

it("every member tells every event once and in order, while each of them is killed", async () => {
  await put("first", "1");
  await cluster.allApplied();
  const from = await revisionAt(1);
  const watches = NODES.map((nodeId) => new ResumingWatch(nodeId, from));
  const restarting = (async () => {
    for (const nodeId of [await cluster.leader(), ...NODES]) {
      await cluster.kill(nodeId);
      await cluster.leader();
      await cluster.start(nodeId);
    }
  })();
  const restarted = observe(restarting);
  for (let number = 0; restarted.state === "pending" || number < 50; number += 1) {
    await put(`key-${number % 7}`, String(number));
  }
  await restarting;

  const through = await revisionAt(await cluster.leader());
  // Each revision is one put, so none may be missing.
  const expected = Array.from({ length: through - from + 1 }, (_, at) => from + at);
  for (const { revisions } of watches) {
    await eventually(() => expect(revisions.length).toBeGreaterThanOrEqual(expected.length));
    expect(revisions).toEqual(expected);
  }
  await Promise.all(watches.map(async (watch) => await watch.end()));
});

it("a member without a leader ends only the streams that require one", async () => {
  const leader = await cluster.leader();
  const [survivor = 0, ...others] = NODES.toSorted((id) => (id === leader ? 1 : -1));
  const patient = watchAt(survivor);
  const strict = watchAt(survivor, { hasleader: "true" });
  for (const client of [patient, strict]) {
    client.create({ key: "later" });
    expect(await client.next()).toContain("created");
  }
  const told = patient.next();

  const ended = expect(strict.receive()).rejects.toMatchObject({
    code: 14,
    details: "etcdserver: no leader",
  });
  for (const nodeId of others) {
    await cluster.kill(nodeId);
  }
  await ended;
  const refused = watchAt(survivor, { hasleader: "true" });
  await expect(refused.receive()).rejects.toMatchObject({ details: "etcdserver: no leader" });

  for (const nodeId of others) {
    await cluster.start(nodeId);
  }
  await put("later", "now");
  expect(await told).toContain("later=now@");
  await Promise.all([patient, strict, refused].map(async (client) => await client.leave()));
});

it("a member stops in time beside a client that takes none of its events", async () => {
  const [nodeId = 0] = NODES;
  // More than an HTTP/2 window together.
  for (let number = 0; number < 25; number += 1) {
    await put("large", "x".repeat(10_000));
  }
  const session = connect(`http://${addresses.get(nodeId)}`);
  session.on("error", () => undefined);
  const stream = session.request({
    [constants.HTTP2_HEADER_METHOD]: "POST",
    [constants.HTTP2_HEADER_PATH]: "/etcdserverpb.Watch/Watch",
    "content-type": "application/grpc",
    te: "trailers",
  });
  stream.on("error", () => undefined);
  const createRequest = { key: Buffer.from("large"), startRevision: 1 };
  const request = etcdserverpb.WatchRequest.encode({ createRequest }).finish();
  const head = Buffer.alloc(5);
  head.writeUInt32BE(request.length, 1);
  stream.write(Buffer.concat([head, request]));
  // It receives the beginning and takes nothing, so its window fills and the server waits.
  await once(stream, "readable");

  const node = cluster.node(nodeId);
  node.kill("SIGTERM");
  expect(await node.exited).toEqual({ code: 0, signal: null });
  session.destroy();
});
