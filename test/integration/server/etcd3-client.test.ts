import { type Campaign, Etcd3, EtcdLockFailedError, type IKeyValue } from "etcd3";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { observe } from "../../support/gate.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";

const NODES = [1, 2, 3];
const HISTORY_VALUE_BYTES = 64 * 1024;

let cluster: RaftCluster;
const clients: Etcd3[] = [];

beforeAll(async () => {
  cluster = await RaftCluster.bootstrap({
    size: 3,
    elections: USUAL_ELECTIONS,
    keepsClientPorts: true,
  });
});

afterEach(() => {
  for (const client of clients.splice(0)) {
    client.close();
  }
});

afterAll(async () => {
  await cluster.close();
});

function connect(): Etcd3 {
  const hosts = NODES.map((nodeId) => `http://${cluster.node(nodeId).addresses.client}`);
  const client = new Etcd3({ hosts });
  clients.push(client);
  return client;
}

/** Kills the leader, and starts it again once another one leads. */
async function replaceLeader(): Promise<void> {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await cluster.leader();
  await cluster.start(leader);
}

/** What a program does for a request that it may repeat: it tries until it has an answer. */
async function untilAnswered<T>(request: () => PromiseLike<T>): Promise<T> {
  return await eventually(async () => await request());
}

/** May be repeated, unlike a put, which may have been carried out although no answer came. */
async function create(client: Etcd3, key: string, value: string | number): Promise<void> {
  await client.if(key, "Create", "==", 0).then(client.put(key).value(value)).commit();
}

/** Writes more than fits into one watch response. Returns the keys, and where to watch from. */
async function writeHistory(
  prefix: string,
): Promise<{ readonly written: readonly string[]; readonly start: string }> {
  const writer = connect();
  const { header } = await untilAnswered(() => writer.get(prefix).exec());
  const written = Array.from({ length: 64 }, (_, number) => `${prefix}${number}`);
  for (const key of written) {
    await untilAnswered(() => create(writer, key, "x".repeat(HISTORY_VALUE_BYTES)));
  }
  return { written, start: String(Number(header.revision) + 1) };
}

async function connectByProxy(): Promise<{ readonly client: Etcd3; readonly proxy: TcpProxy }> {
  const [host, port] = cluster.node(1).addresses.client.split(":");
  const proxy = await TcpProxy.start(() => ({ host: host!, port: Number(port) }));
  const client = new Etcd3({ hosts: `http://${proxy.address}` });
  clients.push(client);
  return { client, proxy };
}

describe("the client etcd3 of npm", () => {
  it("keeps every put that it was told of, with the leader killed meanwhile", async () => {
    const client = connect();
    const written = new Map<string, string>();
    const replaced = replaceLeader();
    const replacing = observe(replaced);
    for (let number = 0; replacing.state === "pending" || number < 50; number += 1) {
      await untilAnswered(() => client.put(`kv/${number}`).value(number));
      written.set(`kv/${number}`, String(number));
    }
    await replaced;

    expect(new Map(Object.entries(await client.getAll().prefix("kv/").strings()))).toEqual(written);
    expect(await client.delete().prefix("kv/")).toMatchObject({ deleted: String(written.size) });
    expect(await client.get("kv/0")).toBeNull();
  });

  it("has transactions, and namespaces", async () => {
    const client = connect();
    const prefixed = client.namespace("space/");
    const create = (value: string): Promise<{ readonly succeeded: boolean }> =>
      prefixed
        .if("key", "Create", "==", 0)
        .then(prefixed.put("key").value(value))
        .else(prefixed.get("key"))
        .commit();

    expect(await create("first")).toMatchObject({ succeeded: true });
    expect(await create("second")).toMatchObject({
      succeeded: false,
      responses: [{ response_range: { kvs: [{ value: Buffer.from("first") }] } }],
    });
    expect(await client.get("space/key")).toBe("first");
    expect(await prefixed.getAll().keys()).toEqual(["key"]);
  });

  it("counts right in software transactions that collide", async () => {
    const counts = await Promise.all(
      [connect(), connect(), connect()].map(async (client) => {
        for (let count = 0; count < 10; count += 1) {
          await client.stm({ retries: 1000 }).transact(async (tx) => {
            const before = Number((await tx.get("counter")) ?? 0);
            await tx.put("counter").value(before + 1);
          });
        }
        return 10;
      }),
    );

    expect(counts).toEqual([10, 10, 10]);
    expect(await connect().get("counter")).toBe("30");
  });

  it("keeps a lease alive, with the leader killed meanwhile, and revokes it", async () => {
    const client = connect();
    const lease = client.lease(30);
    const lost: unknown[] = [];
    lease.on("lost", (error) => lost.push(error));
    await lease.put("leased").value("here");

    await replaceLeader();
    await untilAnswered(() => lease.keepaliveOnce());

    expect(await client.get("leased")).toBe("here");
    await untilAnswered(() => lease.revoke());
    expect(await client.get("leased")).toBeNull();
    expect(lost).toEqual([]);
  });

  it("sees every change once and in order, with the leader killed meanwhile", async () => {
    const client = connect();
    const seen: string[] = [];
    const watcher = await client.watch().prefix("watched/").create();
    watcher.on("put", (kv: IKeyValue) => seen.push(kv.value.toString()));
    const expected: string[] = [];
    const replaced = replaceLeader();
    const replacing = observe(replaced);
    for (let number = 0; replacing.state === "pending" || number < 50; number += 1) {
      await untilAnswered(() => create(client, `watched/${number}`, number));
      expected.push(String(number));
    }
    await replaced;

    await eventually(() => expect(seen.length).toBeGreaterThanOrEqual(expected.length));
    expect(seen).toEqual(expected);
    await watcher.cancel();
  });

  // It resumes after the revision of the last header, whatever events came with it.
  it("misses nothing if its connection breaks while it reads the history", async () => {
    const { written, start } = await writeHistory("history/");
    const { client, proxy } = await connectByProxy();

    const seen: string[] = [];
    let seenAtBreak: number | null = null;
    const watcher = await client.watch().prefix("history/").startRevision(start).create();
    watcher.on("data", () => {
      if (seenAtBreak === null) {
        seenAtBreak = seen.length;
        proxy.reset();
      }
    });
    watcher.on("put", (kv: IKeyValue) => seen.push(kv.key.toString()));

    await eventually(() => expect(seen.length).toBeGreaterThanOrEqual(written.length));
    expect(seen).toEqual(written);
    expect(seenAtBreak).toBeLessThan(written.length);
    await watcher.cancel();
    await proxy.close();
  });

  it("misses nothing if its connection breaks before the history's first event", async () => {
    const { written, start } = await writeHistory("unread/");
    const { client, proxy } = await connectByProxy();
    // This is enough for the response that confirms the watch, but not for an event.
    const bytesMax = HISTORY_VALUE_BYTES / 2;
    proxy.tamper(
      (bytes) => bytes.subarray(0, Math.max(0, bytes.length + bytesMax - proxy.bytes("backward"))),
      "backward",
    );

    const seen: string[] = [];
    const watcher = await client.watch().prefix("unread/").startRevision(start).create();
    watcher.on("put", (kv: IKeyValue) => seen.push(kv.key.toString()));
    proxy.reset();
    proxy.heal();
    const writer = connect();
    await untilAnswered(() => create(writer, "unread/last", ""));

    await eventually(() => expect(seen).toContain("unread/last"));
    expect(seen).toEqual([...written, "unread/last"]);
    await watcher.cancel();
    await proxy.close();
  });

  it("locks", async () => {
    const client = connect();
    const held = await client.lock("resource").ttl(60).acquire();

    await expect(client.lock("resource").acquire()).rejects.toThrow(EtcdLockFailedError);
    await held.release();
    expect(await client.lock("resource").do(() => "mine")).toBe("mine");
  });

  it("elects one after another, with the leader killed meanwhile", async () => {
    const elect = (name: string): Campaign => {
      const campaign = connect().election("job", 60).campaign(name);
      campaign.on("error", () => undefined);
      return campaign;
    };
    const first = elect("first");
    await first.wait();
    const second = elect("second");
    const secondElected = second.wait();
    const observer = await connect().election("job").observe();
    await eventually(() => expect(observer.leader()).toBe("first"));

    await replaceLeader();
    expect(observer.leader()).toBe("first");
    await untilAnswered(() => first.resign());

    await secondElected;
    await eventually(() => expect(observer.leader()).toBe("second"));
    await observer.cancel();
    await second.resign();
  });
});
