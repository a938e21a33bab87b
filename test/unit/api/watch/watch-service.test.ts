import { describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { eventually } from "../../../support/eventually.ts";
import { StoredKv } from "../../../support/stored-kv.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { txn, WatchDriver } from "./watch-driver.ts";

const { NOPUT, NODELETE } = etcdserverpb.WatchCreateRequest.FilterType;

describe("etcdserverpb.Watch", () => {
  it("reports what happens to a key, a prefix and all keys from some key on", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "0"));
    const client = watch.open();
    client.create({ key: "a", watchId: 1 });
    client.create({ key: "b", rangeEnd: "c", watchId: 2 });
    client.create({ key: "b1", rangeEnd: "\0", watchId: 3 });
    expect(await client.take(3)).toEqual(["1 r2 created", "2 r2 created", "3 r2 created"]);

    await watch.kv.apply(put("a", "1"));
    expect(await client.next()).toBe("1 r3 | a=1@3");
    await watch.kv.apply(put("a1", "1"), put("b", "1"));
    expect(await client.next()).toBe("2 r5 | b=1@5");
    await watch.kv.apply(put("b1", "1"));
    expect(await client.take(2)).toEqual(["2 r6 | b1=1@6", "3 r6 | b1=1@6"]);
    await watch.kv.apply(remove("a", "\0"));
    expect(await client.take(3)).toEqual([
      "1 r7 | delete a=@7",
      "2 r7 | delete b=@7 | delete b1=@7",
      "3 r7 | delete b1=@7",
    ]);
    await client.leave();
  });

  it("begins at any revision of the past, with what each event replaced if that is wanted", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"), put("b", "1"), put("a", "2"), remove("a"), put("a", "3"));
    const client = watch.open();
    client.create({ key: "a", startRevision: 1, prevKv: true });
    client.create({ key: "a", rangeEnd: "c", startRevision: 3 });

    expect(await client.take(4)).toEqual([
      "0 r1 created",
      "1 r2 created",
      "0 r6 | a=1@2 | a=2@4 was a=1@2 | delete a=@5 was a=2@4 | a=3@6",
      "1 r6 | b=1@3 | a=2@4 | delete a=@5 | a=3@6",
    ]);
    await watch.kv.apply(put("a", "4"));
    expect(await client.take(2)).toEqual(["0 r7 | a=4@7 was a=3@6", "1 r7 | a=4@7"]);
  });

  it("leaves out puts or deletions that are filtered", async () => {
    const watch = await WatchDriver.create();
    const client = watch.open();
    client.create({ key: "a", watchId: 1, filters: [NOPUT] });
    client.create({ key: "a", watchId: 2, filters: [NODELETE] });
    client.create({ key: "a", watchId: 3, filters: [NOPUT, NODELETE] });
    await client.take(3);
    await watch.kv.apply(put("a", "1"), remove("a"), put("a", "2"));
    await watch.kv.apply(put("a", "3"));

    expect(await client.take(2)).toEqual(["2 r5 | a=1@2 | a=2@4 | a=3@5", "1 r3 | delete a=@3"]);
    client.requestProgress();
    expect(await client.next()).toBe("-1 r5");
  });

  it("gives ids that are free, and refuses what etcd refuses in its words", async () => {
    const watch = await WatchDriver.create();
    const client = watch.open();
    client.create({ key: "a", watchId: 1 });
    client.create({ key: "a" });
    client.create({ key: "a" });
    client.create({ key: "a", watchId: 2 });
    client.create({ key: "b", rangeEnd: "a" });

    expect(await client.take(5)).toEqual([
      "1 r1 created",
      "0 r1 created",
      "2 r1 created",
      "-1 r1 created canceled mvcc: duplicate watch ID provided on the WatchStream",
      "-1 r1 created canceled mvcc: watcher range is empty",
    ]);
  });

  it("sends nothing more of a watch that was cancelled, whose id is free again", async () => {
    const watch = await WatchDriver.create();
    const client = watch.open();
    client.create({ key: "a", watchId: 5 });
    client.create({ key: "a", watchId: 6 });
    await client.take(2);
    await watch.kv.apply(put("a", "1"));
    client.cancel(7);
    client.cancel(5);
    client.create({ key: "b", watchId: 5 });

    expect(await client.take(3)).toEqual(["5 r2 canceled", "5 r2 created", "6 r2 | a=1@2"]);
  });

  it("says which revision was compacted, and begins at that one", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"), put("a", "2"), remove("a"), put("a", "3"));
    await watch.kv.done({ type: "compact", revision: 4 });
    const client = watch.open();
    client.create({ key: "a", startRevision: 3 });
    expect(await client.take(2)).toEqual(["0 r2 created", "0 r0 canceled compacted 4"]);

    client.create({ key: "a", startRevision: 4 });
    expect(await client.take(2)).toEqual(["1 r3 created", "1 r5 | delete a=@4 | a=3@5"]);
  });

  it("keeps the id of a watch that a compaction has ended until its client cancels it", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"), put("a", "2"), put("a", "3"));
    await watch.kv.done({ type: "compact", revision: 4 });
    const client = watch.open();
    client.create({ key: "a", startRevision: 2, watchId: 7 });
    expect(await client.take(2)).toEqual(["7 r1 created", "7 r0 canceled compacted 4"]);

    client.create({ key: "a", watchId: 7 });
    expect(await client.next()).toContain("duplicate watch ID");
    client.cancel(7);
    client.cancel(7);
    client.create({ key: "a", watchId: 7 });
    expect(await client.take(2)).toEqual(["7 r4 canceled", "7 r4 created"]);
  });

  it("refuses to begin at a revision below 0, as etcd does", async () => {
    const watch = await WatchDriver.create();
    await watch.kv.apply(put("a", "1"));
    const client = watch.open();
    client.create({ key: "a", startRevision: -1 });

    expect(await client.next()).toBe(
      "-1 r2 created canceled etcdserver: mvcc: required revision has been compacted",
    );
  });

  it("keeps the events of a revision together, however many there are", async () => {
    const watch = await WatchDriver.create();
    const value = "x".repeat(50_000);
    const keys = ["a", "b", "c", "d"];
    const live = watch.open();
    live.create({ key: "a", rangeEnd: "z" });
    await live.next();
    await watch.kv.apply(txn(...keys.map((key) => put(key, value))), put("a", "1"));
    const late = watch.open();
    late.create({ key: "a", rangeEnd: "z", startRevision: 2 });
    await late.next();

    const expected = [
      `0 r2 | ${keys.map((key) => `${key}=50000 bytes@2`).join(" | ")}`,
      "0 r3 | a=1@3",
    ];
    expect(await live.take(2)).toEqual(expected);
    expect(await late.take(2)).toEqual(expected);
  });

  it("divides them for a watch that takes fragments, and says where they end", async () => {
    const watch = await WatchDriver.create({ fragmentBytesMax: 110_000 });
    const value = "x".repeat(50_000);
    await watch.kv.apply(txn(...["a", "b", "c", "d", "e"].map((key) => put(key, value))));
    await watch.kv.apply(put("a", "1"));
    const client = watch.open();
    client.create({ key: "a", rangeEnd: "z", startRevision: 2, fragment: true });

    expect(await client.take(4)).toEqual([
      "0 r1 created",
      "0 r2 fragment | a=50000 bytes@2 | b=50000 bytes@2",
      "0 r2 fragment | c=50000 bytes@2 | d=50000 bytes@2",
      "0 r3 | e=50000 bytes@2 | a=1@3",
    ]);
  });

  it("sends nothing between the parts of a revision, since clients would lose it", async () => {
    const watch = await WatchDriver.create({ fragmentBytesMax: 60_000 });
    const client = watch.open();
    client.create({ key: "a", rangeEnd: "z", fragment: true });
    client.create({ key: "a", rangeEnd: "z", progressNotify: true });
    await client.take(2);
    const value = "x".repeat(50_000);
    await watch.kv.apply(txn(...["a", "b", "c"].map((key) => put(key, value))));

    expect(await client.next()).toBe("0 r2 fragment | a=50000 bytes@2");
    client.create({ key: "b" });
    client.requestProgress();
    expect(await client.take(5)).toEqual([
      "0 r2 fragment | b=50000 bytes@2",
      "0 r2 | c=50000 bytes@2",
      "2 r2 created",
      "1 r2 | a=50000 bytes@2 | b=50000 bytes@2 | c=50000 bytes@2",
      "-1 r2",
    ]);
  });

  it("begins anew for a client that cancels a watch between the parts of a revision", async () => {
    const watch = await WatchDriver.create({ fragmentBytesMax: 60_000 });
    const client = watch.open();
    client.create({ key: "a", rangeEnd: "z", fragment: true });
    await client.next();
    const value = "x".repeat(50_000);
    await watch.kv.apply(txn(...["a", "b", "c"].map((key) => put(key, value))));

    expect(await client.next()).toBe("0 r2 fragment | a=50000 bytes@2");
    client.cancel(0);
    client.create({ key: "c", startRevision: 2 });
    await yieldToIo();
    expect(await client.take(3)).toEqual([
      "0 r2 canceled",
      "1 r1 created",
      "1 r2 | c=50000 bytes@2",
    ]);
  });

  it("tells quiet watches the revision from time to time, if they want to know it", async () => {
    const watch = await WatchDriver.create();
    const client = watch.open();
    client.create({ key: "a", watchId: 1, progressNotify: true });
    client.create({ key: "b", watchId: 2, progressNotify: true });
    client.create({ key: "c", watchId: 3 });
    await client.take(3);
    await watch.kv.apply(put("a", "1"), put("z", "1"));
    expect(await client.next()).toBe("1 r2 | a=1@2");

    watch.clock.advance(10_000);
    expect(await client.next()).toBe("2 r3");
    watch.clock.advance(10_000);
    expect(await client.take(2)).toEqual(["1 r3", "2 r3"]);
  });

  it("ends with OK when the client asks for nothing more and has no watch", async () => {
    const watch = await WatchDriver.create();
    const client = watch.open();
    client.create({ key: "a" });
    client.end();
    expect(await client.next()).toBe("0 r1 created");
    await watch.kv.apply(put("a", "1"));
    expect(await client.next()).toBe("0 r2 | a=1@2");

    const other = watch.open();
    other.requestProgress();
    other.end();
    expect(await other.next()).toBe("end");
  });

  it("fails with UNAVAILABLE when the node stops or is withdrawn, so that clients go elsewhere", async () => {
    const watch = await WatchDriver.create();
    const stopping = new AbortController();
    const client = watch.open(fakeContext({ stopping: stopping.signal }));
    const other = watch.open();
    client.create({ key: "a" });
    other.create({ key: "a" });
    await Promise.all([client.next(), other.next()]);

    const ended = client.next();
    stopping.abort();
    await expect(ended).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
      message: "etcdserver: server stopped",
    });
    const withdrawn = other.next();
    watch.failure = new RpcError(RPC_CODE.UNAVAILABLE, "this member is withdrawn");
    watch.clock.advance(1000);
    await expect(withdrawn).rejects.toMatchObject({
      code: RPC_CODE.UNAVAILABLE,
      message: "this member is withdrawn",
    });
  });

  it.each([{ applied: 0 }, { isStateMissing: true }])(
    "sends clients to another member while this one has no state: %j",
    async (status) => {
      const watch = await WatchDriver.create();
      watch.status = status;

      const refused = (async () => {
        const client = watch.open();
        client.create({ key: "a" });
        return await client.next();
      })();

      await expect(refused).rejects.toMatchObject({ code: RPC_CODE.UNAVAILABLE });
      watch.status = {};
      const client = watch.open();
      client.create({ key: "a" });
      expect(await client.next()).toBe("0 r1 created");
      await client.leave();
    },
  );

  it("refuses watches beyond its memory, until others are gone", async () => {
    const watch = await WatchDriver.create({ watchesBytesMax: 3500 });
    const client = watch.open();
    for (const key of ["a", "b", "c", "d"]) {
      client.create({ key });
    }
    const [, , , refused] = await client.take(4);
    expect(refused).toContain("-1 r1 created canceled etcdserver: too many watches");

    client.cancel(0);
    client.create({ key: "d" });
    expect(await client.take(2)).toEqual(["0 r1 canceled", "3 r1 created"]);
    const other = watch.open();
    other.create({ key: "a" });
    expect(await other.next()).toContain("use another member");
    await client.leave();
    other.create({ key: "a" });
    expect(await other.next()).toBe("0 r1 created");
  });

  it("disconnects a client that takes nothing when others need the memory", async () => {
    const watch = await WatchDriver.create({ messagesBytesMax: 1000 });
    const context = fakeContext({});
    const slow = watch.open(context);
    const other = watch.open();
    slow.create({ key: "a" });
    await slow.next();
    other.create({ key: "a" });
    await other.next();
    await watch.kv.apply(put("a", "x".repeat(5000)));
    // It counts as taken only when the client wants the next one.
    await slow.next();
    const told = other.next();
    await yieldToIo();
    watch.clock.advance(29_000);
    expect(context.isDestroyed).toBe(false);
    watch.clock.advance(1000);
    expect(context.isDestroyed).toBe(true);

    await slow.leave();
    expect(await told).toBe("0 r2 | a=5000 bytes@2");
  });

  it("wakes only the watches that a snapshot concerns", async () => {
    const watch = await WatchDriver.create();
    const leader = await StoredKv.create();
    onTestFinished(async () => await leader.close());
    const client = watch.open();
    const keys = Array.from({ length: 100 }, (_, at) => `key-${at}`);
    for (const key of keys) {
      client.create({ key });
    }
    await client.take(keys.length);
    await leader.apply(...Array.from({ length: 1000 }, () => put("other")), put("key-7", "1"));
    await watch.kv.install(leader);

    await eventually(() => expect(watch.hubs.counts).toEqual({ all: 100, behind: 1 }));
    expect(await client.next()).toBe("7 r1002 | key-7=1@1002");
  });

  it("collects nothing while nobody watches", async () => {
    const watch = await WatchDriver.create();
    const listeners: boolean[] = [];
    const { machine } = watch.kv;
    const listen = machine.listen.bind(machine);
    machine.listen = (listener) => {
      listeners.push(listener !== null);
      listen(listener);
    };
    const client = watch.open();
    client.create({ key: "a" });
    client.create({ key: "b" });
    await client.take(2);
    expect(listeners).toEqual([true]);
    await client.leave();
    expect(listeners).toEqual([true, false]);
  });
});
